import assert from "node:assert/strict";
import { test } from "node:test";
import { checkBirthDate, isPossibleBirthDate } from "./birth-date.ts";

const NOW_MS = Date.parse("2027-01-10T09:59:59Z");

test("refuses birth dates in the future or before 1900, and names the field", () => {
  for (const birthDate of ["2030-01-01", "2027-01-11", "1899-12-31", "0090-01-01"])
    assert.throws(() => checkBirthDate(birthDate, NOW_MS), { code: "PAPERS_INVALID", details: { field: "birthDate" } });
});

test("accepts birth dates from 1900 until today in any time zone", () => {
  for (const birthDate of ["1900-01-01", "1990-05-17", "2027-01-10"]) assert.ok(isPossibleBirthDate(birthDate, NOW_MS));
  assert.ok(isPossibleBirthDate("2027-01-11", NOW_MS + 1_000));
});
