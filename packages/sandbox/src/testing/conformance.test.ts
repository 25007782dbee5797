import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { brotliDecompressSync } from "node:zlib";
import { conformancePackages } from "./conformance.ts";
import { runBatch, summarizeResult } from "./run-batch.ts";
import { compressPackages, STORED_PACKAGES } from "./stored-packages.ts";

const record = JSON.parse(
  readFileSync(new URL("../../../../test/vectors/answers.json", import.meta.url), "utf8"),
) as Readonly<Record<string, string>>;

test("the deepest JavaScript source gives its answer even when V8 has optimized the parser", async () => {
  const name = "js: depth of a nested program";
  const make = conformancePackages.get(name) ?? assert.fail(name);
  assert.deepEqual((await runBatch([make()], "process", ["--no-liftoff"])).map(summarizeResult), [record[name]]);
});

test("every recorded package gives its recorded answer, byte for byte", async () => {
  const packages = [...conformancePackages.values()].map((make) => make());
  const answers = (await runBatch(packages, "process")).map(summarizeResult);
  assert.deepEqual(Object.fromEntries([...conformancePackages.keys()].map((name, at) => [name, answers[at]])), record);
});

test("the stored packages are the recorded ones, in the record's order", () => {
  const stored = readFileSync(new URL(`../../../../test/vectors/${STORED_PACKAGES}`, import.meta.url));
  const current = compressPackages([...conformancePackages.values()].map((make) => make()));
  const isCurrent = brotliDecompressSync(stored).equals(brotliDecompressSync(current));
  assert.ok(isCurrent, "Run node scripts/store-conformance.ts");
  assert.deepEqual(Object.keys(record), [...conformancePackages.keys()]);
});

test("the check of a Node version names a result that differs from the record", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-record-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const [same, changed] = ["wasi: random bytes", "wasi: f32x4.min"] as const;
  const packages = [same, changed].map((name) => conformancePackages.get(name)?.() ?? assert.fail(name));
  writeFileSync(join(folder, STORED_PACKAGES), compressPackages(packages));
  writeFileSync(join(folder, "answers.json"), JSON.stringify({ [same]: record[same], [changed]: record[same] }));

  const { status, stdout } = spawnSync(process.execPath, [join(import.meta.dirname, "check-node.ts"), folder]);
  assert.equal(String(stdout), `Node ${process.versions.node} differs from the recorded result for "${changed}".\n`);
  assert.equal(status, 3);
});
