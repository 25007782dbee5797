import assert from "node:assert/strict";
import { it } from "node:test";
import { createDataset } from "../../testing/careers.ts";
import { creditScore, openEndedIncome } from "../../testing/payroll-service.ts";
import { startS } from "../../testing/world.ts";
import type { ImportMapping } from "../import/mapping.ts";
import type { Import } from "../import/report.ts";
import type { SourceSummary } from "../storage/sources.ts";
import { describeFile } from "./file.ts";

const toTime = (text: string): number => Date.parse(text) / 1_000;
const previous = { name: "a", asOf: toTime("2020-01-31"), attributes: ["income"] } as unknown as SourceSummary;

function describe(settings: Partial<Import> = {}, changes: Partial<ImportMapping> = {}) {
  const mapping = { papers: {}, records: [openEndedIncome], ...changes };
  const input = { dataset: createDataset(), sourceName: "a", asOf: "2020-01-31", mapping, ...settings };
  return describeFile(input as Import, [previous])[0] ?? assert.fail();
}

it("a file needs a valid name, ID details, and a day between its source's last one and tomorrow", (t) => {
  t.mock.timers.enable({ apis: ["Date"], now: startS * 1_000 });
  for (const [settings, message] of [
    [{ sourceName: "a/b" }, /lowercase/],
    [{ sourceName: "A" }, /lowercase/],
    [{ asOf: undefined }, /which day/],
    [{ asOf: "2026-02-30" }, /which day/],
    [{ asOf: "1969-12-31" }, /which day/],
    [{ asOf: "1970-01-01" }, /older/],
    [{ asOf: "2020-01-30" }, /older/],
    [{ asOf: "2026-09-23" }, /future/],
  ] as const)
    assert.throws(() => describe(settings), { code: "IMPORT_INVALID", message });

  assert.throws(() => describe({}, { papers: undefined }), { code: "MAPPING_INVALID" });
  assert.equal(describe({ asOf: "2026-09-22" }).asOf, toTime("2026-09-22"));
  assert.equal(describe({ asOf: "2020-02-29" }).previousAsOf, previous.asOf);
});

it("a file may add attributes to its source, but can't replace all of them", () => {
  assert.deepEqual(describe({}, { records: [openEndedIncome, creditScore] }).attributes, ["income", "debt", "score"]);
  assert.throws(() => describe({}, { records: [creditScore] }), {
    code: "IMPORT_INVALID",
    message: /other attributes/,
  });
});

it("a file marks leavers only with a last day or a status of former staff", () => {
  const marks = (role: NonNullable<ImportMapping["columns"]>[string]) =>
    describe({}, { columns: { column: role } }).marksLeavers;
  assert.deepEqual([marks("last-day"), marks({ current: ["active"], former: ["left"] })], [true, true]);
  assert.deepEqual([marks("ignore"), marks({ current: ["active"], former: [] })], [false, false]);
});

it("a file lists everyone unless it says otherwise, and knows its mapping's first day", () => {
  assert.deepEqual([describe().listsEveryone, describe({}, { lists: "changes" }).listsEveryone], [true, false]);
  assert.equal(describe().fixedStart, toTime("2026-01-01"));
  assert.equal(describe({}, { records: [{ ...openEndedIncome, validFrom: { column: "from" } }] }).fixedStart, 0);
});
