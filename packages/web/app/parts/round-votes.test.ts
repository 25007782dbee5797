import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { roundVotes } from "./round-votes.ts";

/** The totals, and then the quota. */
function show(totals: readonly string[], quota: string): readonly (string | undefined)[] {
  const result = roundVotes(totals, quota);
  return [...result.totals.map(({ rounded }) => rounded), result.quota];
}

describe("roundVotes", () => {
  it("shows two decimals, also for the elected who are a millionth above the quota", () => {
    const totals = ["166.666666852", "166.666666701", "99.995", "66.671666447", ""];
    assert.deepEqual(show(totals, "166.666666667"), ["166.67", "166.67", "100", "66.67", undefined, "166.67"]);
  });

  it("keeps the decimals that tell two totals apart, and only for those", () => {
    assert.deepEqual(show(["40.123456", "12.0004", "12.0001"], "50"), ["40.12", "12.0004", "12.0001", "50"]);
    assert.deepEqual(show(["60.001", "60.004"], "50"), ["60.001", "60.004", "50"]);
  });

  it("shows a real tie as one", () => {
    assert.deepEqual(show(["12.333333", "12.333333"], "50"), ["12.33", "12.33", "50"]);
  });

  it("never lets a total that misses the quota look as if it reached it", () => {
    assert.deepEqual(show(["24", "24.004"], "24.000000001"), ["24", "24.004", "24.000000001"]);
    assert.deepEqual(show(["49.9991"], "50"), ["49.999", "50"]);
  });

  it("compares totals that are too long for a float", () => {
    const { totals } = roundVotes(["900000000000000", "900000000000000.000000001"], "900000000000000.000000001");
    assert.deepEqual(
      totals.map(({ hasQuota }) => hasQuota),
      [false, true],
    );
  });

  it("says whether anything was rounded", () => {
    assert.equal(roundVotes(["3", "1.25"], "3").isExact, true);
    assert.equal(roundVotes(["3", "1.255"], "3").isExact, false);
  });
});
