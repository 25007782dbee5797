import assert from "node:assert/strict";
import { it } from "node:test";
import { assertCode } from "@quorate/testkit";
import { payrollHistory } from "../../testing/careers.ts";
import { type FileOptions, listStaff, openEndedIncome, PayrollFiles } from "../../testing/payroll-service.ts";
import { day, startS } from "../../testing/world.ts";
import type { ImportMapping } from "./mapping.ts";

function endAt(validUntil: string | { column: string }, lists: ImportMapping["lists"] = "changes"): FileOptions {
  return { mapping: { lists, records: [{ ...openEndedIncome, validUntil }] } };
}

function readFixedEnd({ state }: PayrollFiles, source = ":0"): string | undefined {
  const end = state.db.prepare("SELECT valid_until FROM fixed_end WHERE source = ?").get(source)?.valid_until;
  return typeof end === "number" ? day(end) : undefined;
}

it("a named source's options are refused without a source", async (t) => {
  const files = PayrollFiles.open(t);
  for (const options of [{ takeOver: true }, { mapping: { login: { column: "employee" } } }])
    await assertCode(files.take(undefined, listStaff(1), options), "IMPORT_INVALID");
});

it("a column that the mapping doesn't know stops the import", async (t) => {
  const taking = PayrollFiles.open(t).take("a", listStaff(1), { heading: "team", mapping: { columns: {} } });
  await assertCode(taking, "MAPPING_INVALID");
});

it("a trial reports what the import then does, and stores nothing", async (t) => {
  const files = PayrollFiles.open(t);
  const report = { rows: 1, subjects: 1, added: 1, corrected: 0, unchanged: 0 };
  for (const [source, person] of [
    [undefined, 1],
    ["a", 2],
  ] as const) {
    assert.deepEqual(await files.take(source, listStaff(1, person), { isTrial: true }), report);
    assert.deepEqual(await files.take(source, listStaff(1, person)), report);
  }
  assert.deepEqual((await files.take("a", listStaff(2, 2), { leaveOut: ["3"] })).leftOut?.[0]?.line, 3);
});

it("an import that leaves nobody with a current record says so, unless their end was allowed", async (t) => {
  const files = PayrollFiles.open(t);
  assert.equal((await files.take(undefined, listStaff(1), endAt("2026-06-30"))).isNobodyCurrent, true);
  assert.equal(readFixedEnd(files), "2026-06-30");

  const allowed = await files.take(undefined, listStaff(1), { ...endAt("2026-06-30"), allowEnding: 1 });
  assert.equal(allowed.isNobodyCurrent, undefined);
});

it("with history, only a recent file of everyone has to have a current record", async (t) => {
  const files = PayrollFiles.open(t, payrollHistory);
  assert.equal((await files.take(undefined, listStaff(1), endAt("2026-06-30"))).isNobodyCurrent, undefined);
  assert.equal(readFixedEnd(files), undefined);
  files.wait(1);
  assert.equal((await files.take(undefined, listStaff(1), endAt(day(startS), "everyone"))).isNobodyCurrent, true);
});

it("a fixed last day stays on file until a complete file has none, or a current one moves it", async (t) => {
  const files = PayrollFiles.open(t);
  const ownDates = { column: "last day" };
  const take = async (source: string | undefined, person: number, options: FileOptions) => {
    await files.take(source, listStaff(1, person), { ...options, allowEnding: 9 });
    return readFixedEnd(files, source);
  };

  assert.equal(await take(undefined, 1, endAt("2026-12-31")), "2026-12-31");
  assert.equal(await take(undefined, 2, endAt(ownDates)), "2026-12-31");
  assert.equal(await take(undefined, 3, endAt("2026-06-30")), "2026-12-31");
  assert.equal(
    await take(undefined, 3, endAt(new Date(startS * 1_000).toISOString().replace(".000", ""))),
    day(startS),
  );
  assert.equal(await take(undefined, 1, endAt(ownDates, "everyone")), undefined);

  assert.equal(await take("a", 4, endAt("2026-12-31")), "2026-12-31");
  assert.equal(await take("a", 4, endAt(ownDates)), undefined);
});

it("a mapping with a pay year fixes no last day", async (t) => {
  const files = PayrollFiles.open(t);
  const mapping = { ...endAt("2026-12-31").mapping, columns: {}, year: { column: "year" } };
  await files.take("a", [["1", 1, 100, "2026"]], { heading: "year", mapping });
  assert.equal(readFixedEnd(files, "a"), undefined);
});
