import assert from "node:assert/strict";
import { test } from "node:test";
import { dayReadings, localDay, readDay } from "./date-input.ts";

test("parses unambiguous date formats", () => {
  for (const text of ["1990-05-17", "19900517", "1990/5/17", "1990. 05. 17.", "17.05.1990", "05/17/1990", "17-5-1990"])
    assert.deepEqual(readDay(text), { value: "1990-05-17" }, text);
  assert.deepEqual(readDay("12/12/1992"), { value: "1992-12-12" });
  assert.deepEqual(readDay("01.12.1992"), { value: "1992-12-01" });
});

test("shows both interpretations of an ambiguous date", () => {
  assert.match(readDay("01/12/1992").problem ?? "", /can mean 1992-12-01 or 1992-01-12/);
});

test("rejects impossible dates, times and partial dates", () => {
  for (const text of ["2026-02-30", "30.02.2026", "2026-13-01", "2026-1", "1.1.90", "today", "", "2026-01-01T10:00"])
    assert.deepEqual(dayReadings(text), [], text);
});

test("names a two-digit year as the problem", () => {
  for (const text of ["17.5.90", "5/17/90", "90-05-17"])
    assert.match(readDay(text).problem ?? "", /two-digit year/, text);
  assert.match(readDay("30.02.2026").problem ?? "", /isn't a valid date/);
});

test("localDay uses the local time zone", () => {
  const noon = new Date(2026, 0, 9, 12);
  assert.equal(localDay(noon.getTime() / 1_000), "2026-01-09");
  assert.equal(localDay(new Date(2026, 0, 9, 23, 59).getTime() / 1_000), "2026-01-09");
});
