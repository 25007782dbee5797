import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "node:test";
import { assertCode } from "@quorate/testkit";
import fc from "fast-check";
import { type ImportSource, readRows } from "./rows.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-readers-"));
const path = join(dir, "source");
after(() => rmSync(dir, { recursive: true, force: true }));

async function read(
  format: "csv" | "json",
  text: string | Uint8Array,
): Promise<readonly (readonly [string, string][])[]> {
  writeFileSync(path, text);
  const rows: (readonly [string, string][])[] = [];
  for await (const { values } of readRows({ format, path } as ImportSource)) rows.push([...values]);
  return rows;
}

async function refused(reading: Promise<unknown>, why: RegExp): Promise<void> {
  assert.match((await assertCode(reading, "SOURCE_UNREADABLE")).message, why);
}

const text = fc.string({ unit: "grapheme", maxLength: 12 });
const cell = fc.oneof(text, fc.constantFrom('"', '""', ",", "\n", "\r\n", "\r", " ", "1,234.50", "\ufeff"));
/** Generates columns, and rows with a string in each. */
const table = fc
  .uniqueArray(
    text.filter((name) => name !== "" && name !== "__proto__"),
    { minLength: 1, maxLength: 5 },
  )
  .chain((columns) =>
    fc.record({
      columns: fc.constant(columns),
      rows: fc.array(fc.array(cell, { minLength: columns.length, maxLength: columns.length }), { maxLength: 5 }),
    }),
  );

describe("record files", () => {
  it("round-trip any table as JSON and as JSON Lines", async () => {
    await fc.assert(
      fc.asyncProperty(table, fc.boolean(), async ({ columns, rows }, isWritten) => {
        // An empty file is a failed export, not an empty table.
        const isArray = isWritten || rows.length === 0;
        const objects = rows.map((cells) => Object.fromEntries(columns.map((name, n) => [name, cells[n]])));
        const lines = objects.map((object) => `${JSON.stringify(object)}\n`).join("");
        const found = await read("json", isArray ? JSON.stringify(objects) : lines);
        assert.deepEqual(found, objects.map(Object.entries));
      }),
      { seed: 12, numRuns: 100 },
    );
  });

  it("are read or rejected promptly with the one error code when damaged", async () => {
    const samples = {
      csv: 'id,name\nE1,"Ada ""A""\nLovelace"\nE2,Bob\n',
      json: '[{"id":"E1","value":1.50,"in":{"a":[null]}}, {"id":"E2"}]',
    };
    const damage = fc.record({ at: fc.nat(60), cut: fc.nat(5), bytes: fc.uint8Array({ maxLength: 3 }) });
    await fc.assert(
      fc.asyncProperty(fc.constantFrom("csv", "json"), damage, async (format, { at, cut, bytes }) => {
        const sample = Buffer.from(samples[format]);
        const damaged = Buffer.concat([sample.subarray(0, at), bytes, sample.subarray(at + cut)]);
        await read(format, damaged).catch((error) => assert.equal(error.code, "SOURCE_UNREADABLE", error.stack));
      }),
      { seed: 13, numRuns: 200 },
    );
  });

  it("are limited to a megabyte per row", async () => {
    const long = "x".repeat(1_000_000);
    assert.deepEqual(await read("csv", `a,b\n"${long}",1\n`), [
      [
        ["a", long],
        ["b", "1"],
      ],
    ]);
    assert.deepEqual(await read("json", `[{"a":"${long}"},{"a":"${long}"}]`), [[["a", long]], [["a", long]]]);
    const endless = long.repeat(2);
    await refused(read("csv", `a,b\n1,2\n"${endless}`), /in line 3/);
    await refused(read("json", `[{"a":"${endless}"}]`), /1048576/);
  });

  it("may have as many columns as fit a row", async () => {
    const columns = Array.from({ length: 100_000 }, (_, n) => `c${n}`).join();
    assert.equal((await read("csv", `${columns}\n1${",".repeat(99_999)}\n`)).length, 1);
  });
});
