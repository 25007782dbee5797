import assert from "node:assert/strict";
import { it } from "node:test";
import { assertCode } from "@quorate/testkit";
import { openEndedIncome, PayrollFiles } from "../../testing/payroll-service.ts";
import type { ImportMapping } from "./mapping.ts";
import { toRow } from "./row.ts";
import { createTimestampCheck } from "./timestamp-check.ts";

const columns = { left: "last-day", back: "rehire-date" } as const;

function check(rows: readonly Record<string, string>[], settings: Partial<ImportMapping> = {}) {
  const mapping = { version: 1, subject: { column: "id" }, records: [openEndedIncome], columns, ...settings } as const;
  const timestamps = createTimestampCheck(mapping);
  for (const [n, cells] of rows.entries()) timestamps.see(toRow(n + 1, cells));
  return timestamps;
}

const listMeanings = (cells: Record<string, string>) =>
  check([cells])
    .doubt()
    ?.readings.map(({ meaning }) => meaning);

it("a last day or a rehire date that may mean a whole day is asked about, with each reading", () => {
  assert.deepEqual(listMeanings({ left: "2026-06-30T00:00:00Z" }), [
    "the last day is 2026-06-30",
    "the last day is 2026-06-29",
    "it ends at 2026-06-30 00:00:00 UTC",
  ]);
  assert.deepEqual(listMeanings({ back: "2026-03-01T00:00:00+01:00" }), [
    "the first day is 2026-03-01",
    "it begins at 2026-02-28 23:00:00 UTC",
  ]);
  assert.deepEqual(listMeanings({ left: "2026-06-29T22:00:00Z" })?.slice(0, 2), [
    "the last day is that day in your time zone",
    "the last day is the day before in your time zone",
  ]);
});

it("the doubt names the first such cell", () => {
  for (const left of ["2026-06-30T00:00:00Z", "2026-06-29T22:00:00Z"]) {
    const timestamps = check([{ left: "2026-01-31" }, { left }, { left }]);
    assert.deepEqual([timestamps.doubt()?.text, timestamps.problem()?.line], [left, 2]);
  }
});

it("a full hour needs a time zone unless most times are real ones, or the mapping has decided", () => {
  const rows = ["22:00:00", "14:37:12"].map((time) => ({ left: `2026-06-29T${time}Z` }));
  const getOption = (settings: Partial<ImportMapping>, ...more: string[]) =>
    check([...rows, ...more.map((time) => ({ left: `2026-06-29T${time}Z` }))], settings).doubt()?.option;

  assert.equal(getOption({ timestamps: "days" }), "timeZone");
  assert.equal(getOption({ timeZone: "UTC" }), "timestamps");
  assert.equal(getOption({}, "09:05:41"), undefined);
  assert.equal(getOption({ timestamps: "days" }, "09:05:41", "00:00:00"), "timeZone");
  assert.equal(getOption({ timestamps: "exact" }), undefined);
});

it("an import stops at an ambiguous timestamp", async (t) => {
  const taking = PayrollFiles.open(t).take("a", [["1", 1, 100, "2027-06-30T00:00:00Z"]]);
  assert.match((await assertCode(taking, "IMPORT_REFUSED")).message, /DATE_INVALID/);
});
