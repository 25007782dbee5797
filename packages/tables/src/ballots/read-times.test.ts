import assert from "node:assert/strict";
import { test } from "node:test";
import { findLatest } from "./read-times.ts";

const pad = (length: number): string => "5".padStart(length, "0");

for (const [what, cells, expected] of [
  ["an offset is comparable with UTC", ["2026-10-12T10:00Z", "2026-10-12 10:30 CET+1"], [true, false]],
  ["GMT is UTC", ["2026-10-12 10:00 GMT", "2026-10-12T09:00Z"], [true, false]],
  ["zones can be 26 hours apart", ["2026-10-12 10:00 EST", "2026-10-13 12:00 CST"], [true, true]],
  ["zones can't be further apart", ["2026-10-12 10:00 EST", "2026-10-13 12:01 CST"], [false, true]],
  ["a time with an unreadable zone could be the latest", ["2020-10-12 10:00 local", "2026-10-12 10:00"], [true, true]],
  ["a cell of 60 characters is read", [pad(60), "9"], [false, true]],
  ["a longer cell could be the latest", [pad(61), "9"], [true, true]],
  [
    "an unreadable time doesn't hide the order of dates",
    ["soon", "13/1/2026", "2/3/2026", "3/2/2026"],
    [true, false, true, false],
  ],
] as const) {
  test(what, () => assert.deepEqual(findLatest(cells, undefined), expected));
}

test("reads a half of the day that has a space, as Spanish writes it", () => {
  const times = ["2026/11/13 3:04:05 p. m. GMT+1", "2026/11/13 11:04:05 a.\u00a0m. GMT+1"];
  assert.deepEqual(findLatest(times, undefined), [true, false]);
});
