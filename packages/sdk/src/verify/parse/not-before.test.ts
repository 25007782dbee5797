import assert from "node:assert/strict";
import { test } from "node:test";
import { isSurelyAfter, parseNotBefore } from "./not-before.ts";

test("an announcement's time is Unix seconds, or a date that exists", () => {
  assert.deepEqual([0, "1970-01-02", "1970-01-01T02:00+01:00"].map(parseNotBefore), [0, 86_400, 3_600]);

  for (const time of [-1, 1e11, "5", "2027-02-30", "2027-05-01T18:00"])
    assert.throws(() => parseNotBefore(time), { code: "ACCEPTS_INVALID" }, String(time));
});

test("a commitment is only surely after a date on the next day", () => {
  const times = [86_400, 86_401, "1970-01-01", "1970-01-02", "1970-01-02T00:00Z", undefined];
  assert.deepEqual(
    times.map((time) => isSurelyAfter(86_400, time)),
    [true, false, true, false, true, false],
  );
});
