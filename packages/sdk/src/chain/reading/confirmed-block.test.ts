import assert from "node:assert/strict";
import { test } from "node:test";
import type { MarketClient } from "../clients/market-client.ts";
import { findConfirmedBlock } from "./confirmed-block.ts";

/** How many blocks below the head the confirmed one is, on a chain with 200 ms blocks. */
async function getDepth(chainId: number, confirmations: number, head = 1_000n): Promise<bigint> {
  const getBlock = async ({ blockNumber = head } = {}) => ({ number: blockNumber, timestamp: blockNumber / 5n });
  const client = { chainId, public: { getBlock, request: async () => head } } as unknown as MarketClient;
  return head - (await findConfirmedBlock(client, confirmations));
}

test("confirmations that were saved for Base's 2-second blocks still take its usual time", async () => {
  const depth = await getDepth(8_453, 3);
  assert.ok(depth >= 6n && depth <= 15n, `${depth}`);
});

test("today's preset, a single confirmation and a local chain need no more than their blocks", async () => {
  assert.deepEqual([await getDepth(8_453, 10), await getDepth(8_453, 1), await getDepth(31_337, 3)], [9n, 0n, 2n]);
});

test("on Base, the confirmed block never falls back as the head moves through a second", async () => {
  const heads = [1_003n, 1_004n, 1_005n];
  assert.deepEqual(await Promise.all(heads.map((head) => getDepth(8_453, 10, head))), [9n, 10n, 9n]);
});
