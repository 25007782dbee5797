import assert from "node:assert/strict";
import { test } from "node:test";
import { getPeriod, listPeriods } from "./periods.ts";

test("maps a time to its UTC month, week (from Monday) and day", () => {
  const sunday = Date.parse("2027-01-03T23:59:59Z");
  assert.deepEqual(
    (["month", "week", "day"] as const).map((every) => getPeriod(every, sunday)),
    ["2027-01", "2026-12-28", "2027-01-03"],
  );
  assert.equal(getPeriod("week", sunday + 1_000), "2027-01-04");
});

test("lists periods without gaps, across short months and leap days", () => {
  assert.deepEqual(listPeriods("month", "2027-11", "2028-03"), ["2027-11", "2027-12", "2028-01", "2028-02", "2028-03"]);
  assert.deepEqual(listPeriods("week", "2026-12-21", "2027-01-04"), ["2026-12-21", "2026-12-28", "2027-01-04"]);
  assert.deepEqual(listPeriods("day", "2028-02-28", "2028-03-01"), ["2028-02-28", "2028-02-29", "2028-03-01"]);
  assert.deepEqual(listPeriods("day", "2028-02-28", "2028-02-27"), []);
});
