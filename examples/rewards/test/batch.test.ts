import assert from "node:assert/strict";
import { test } from "node:test";
import { isWithinLimits } from "../src/batch.ts";
import type { State } from "../src/distributor.ts";
import type { List } from "../src/lists.ts";
import type { Payout } from "../src/project.ts";

const payout = { settings: { deposit: "15" }, feeToken: { decimals: 0 } } as Payout;
const noAmounts = { nonce: 0n, createdAt: 0, funding: 0n, refund: 0n, deposit: 0n };

/** The active list totals 1,000, of which 400 is claimed. The next one adds 20. */
function isAccepted(funds: bigint, amounts: Partial<typeof noAmounts>): boolean {
  const state = { total: 1_000n, paid: 400n, funds } as State;
  return isWithinLimits(payout, state, { total: 1_020n } as List, { ...noAmounts, ...amounts });
}

test("a batch funds at most the increase, even if someone has sent tokens since", () => {
  assert.equal(isAccepted(600n, { funding: 20n }), true);
  assert.equal(isAccepted(600n, { funding: 21n }), false);
  assert.equal(isAccepted(605n, { funding: 20n }), true);
});

test("a batch takes back at most the surplus", () => {
  assert.equal(isAccepted(700n, { refund: 80n }), true);
  assert.equal(isAccepted(700n, { refund: 81n }), false);
});

test("a batch deposits at most what the settings state", () => {
  assert.equal(isAccepted(620n, { deposit: 15n }), true);
  assert.equal(isAccepted(620n, { deposit: 16n }), false);
});
