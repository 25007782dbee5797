import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { zeroAddress, zeroHash } from "viem";
import { ensureBatch, isWithinLimits } from "../src/batch.ts";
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

test("a batch also refills what the Safe has taken back", () => {
  assert.equal(isAccepted(500n, { funding: 120n }), true);
  assert.equal(isAccepted(500n, { funding: 121n }), false);
});

test("a batch takes back at most the surplus", () => {
  assert.equal(isAccepted(700n, { refund: 80n }), true);
  assert.equal(isAccepted(700n, { refund: 81n }), false);
  assert.equal(isAccepted(600n, { refund: 1n }), false);
});

test("a batch deposits at most what the settings state", () => {
  assert.equal(isAccepted(620n, { deposit: 15n }), true);
  assert.equal(isAccepted(620n, { deposit: 16n }), false);
});

test("a waiting batch is refused once it exceeds a limit, or doesn't match its list", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "rewards-"));
  t.after(() => rmSync(folder, { recursive: true }));

  const readContract = async ({ functionName }: { functionName: string }) => (functionName === "nonce" ? 7n : [0n, 0n]);
  const token = { address: zeroAddress, decimals: 0, symbol: "T" };
  const accounts = { distributor: zeroAddress, operator: zeroAddress, token, feeToken: token };
  const client = { chainId: 1, market: zeroAddress, public: { readContract } };
  const settings = { name: "Test", safe: zeroAddress, deposit: "15" };
  const withFolder = { ...accounts, client, settings, folder } as unknown as Payout;

  const ensure = (funds: bigint, contentHash: string = zeroHash) => {
    const state = { now: 0, batches: [], total: 1_000n, paid: 400n, funds } as unknown as State;
    const list = {
      id: zeroHash,
      root: zeroHash,
      accounts: 1,
      total: 1_020n,
      prepared: { contentHash },
    } as unknown as List;
    return ensureBatch(withFolder, state, list, false);
  };

  assert.equal((await ensure(500n)).funding, 120n);
  assert.equal((await ensure(500n)).isNew, false);
  await assert.rejects(ensure(501n), /Don't sign/);
  await assert.rejects(ensure(500n, `0x${"1".repeat(64)}`), /Don't sign/);
});
