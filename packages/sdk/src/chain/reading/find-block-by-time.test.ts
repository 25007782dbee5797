import assert from "node:assert/strict";
import { test } from "node:test";
import { createPublicClient, custom, numberToHex, type PublicClient } from "viem";
import { findBlockByTime } from "./find-block-by-time.ts";

const HEAD = 30_000_000n;

function createEndpoint(getTime: (block: number) => number, keepsFrom = 0) {
  const blocks: number[] = [];
  const request = async ({ params: [number] }: { params: [string] }) => {
    blocks.push(Number(number));
    if (Number(number) < keepsFrom) throw { code: 4444, message: "pruned history unavailable" };
    return { number, timestamp: numberToHex(getTime(Number(number))) };
  };
  return { node: createPublicClient({ transport: custom({ request }, { retryCount: 0 }) }) as PublicClient, blocks };
}

test("finds an old block in a few calls if blocks come at a fixed interval", async () => {
  const { node, blocks } = createEndpoint((block) => 2 * block);
  assert.equal(await findBlockByTime(node, 2_001, HEAD), 1_001n);
  assert.ok(blocks.length <= 10);
});

test("finds a block just above the pruned ones, and fails for one among them", async () => {
  const { node } = createEndpoint((block) => Math.floor(block / 5), 29_000_000);
  assert.equal(await findBlockByTime(node, 5_800_001, HEAD), 29_000_005n);
  await assert.rejects(findBlockByTime(node, 5_799_000, HEAD), /pruned/);
});
