import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { createPublicClient, custom, type Hex, numberToHex } from "viem";
import type { MarketClient } from "../../../chain/clients/market-client.ts";
import { findTaggedJobs } from "./tagged-jobs.ts";

const HEAD = 5_000_000;
const BLOCKS_PER_DAY = 43_200;
const LOGS_BLOOM = numberToHex(1, { size: 256 });

type Filter = { readonly fromBlock: Hex; readonly toBlock: Hex; readonly topics?: readonly unknown[] };

/** Its RPC endpoint keeps seven days, and searches `maxRange` blocks at a time. */
function createClient(maxRange: number): MarketClient {
  const requireKept = (block: number): void => {
    if (block < HEAD - 7 * BLOCKS_PER_DAY) throw { code: 4444, message: "pruned history unavailable" };
  };

  async function request({ method, params }: { method: string; params: [unknown] }): Promise<unknown> {
    if (method === "eth_blockNumber") return numberToHex(HEAD);
    if (method === "eth_getBlockByNumber") {
      const block = params[0] === "latest" ? HEAD : Number(params[0]);
      requireKept(block);
      return {
        number: numberToHex(block),
        timestamp: numberToHex(2 * block),
        hash: testHash(block),
        logsBloom: LOGS_BLOOM,
      };
    }

    const { fromBlock, toBlock, topics = [] } = params[0] as Filter;
    if (Number(toBlock) - Number(fromBlock) >= maxRange)
      throw { code: -32602, message: `exceed maximum block range: ${maxRange}` };
    requireKept(Number(fromBlock));
    return topics.length > 0 ? [] : [{ blockNumber: fromBlock, topics: [], data: "0x" }];
  }

  const transport = custom({ request }, { retryCount: 0 });
  return { public: createPublicClient({ transport }), market: testAddress(1), chainId: 8453 } as MarketClient;
}

for (const [what, maxRange, blocks, isComplete] of [
  ["two days", 2_000, 2 * BLOCKS_PER_DAY, true],
  ["300 blocks, ten at a time,", 10, 300, true],
  ["eight days", 2_000, 8 * BLOCKS_PER_DAY, false],
] as const) {
  test(`a search of ${what} is ${isComplete ? "complete" : "incomplete"} if the endpoint keeps seven days`, async () => {
    const search = { requester: testAddress(2), tag: 2n, fromBlock: HEAD - blocks };
    assert.deepEqual(await findTaggedJobs(createClient(maxRange), search), { jobs: [], isComplete, block: HEAD });
  });
}
