import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { rpcTransport } from "@quorate/chain";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { createPublicClient, custom, encodeFunctionResult, numberToHex, type PublicClient, pad } from "viem";
import type { RequesterContext } from "../../jobs/steps/context.ts";
import { findJobBlock } from "../../jobs/steps/tracking/find-job-block.ts";
import { findOpening } from "../actions/job-logs.ts";
import { listAgents } from "../actions/list-agents.ts";
import type { MarketClient } from "../clients/market-client.ts";
import { findLog, findLogs, type SearchOptions } from "./find-log.ts";

/** A year of Base. */
const HEAD = 15_800_000;
const tenBlocks = { code: -32_600, message: "You can make eth_getLogs requests with up to a 10 block range." };

type Node = {
  readonly logsAt?: readonly number[];
  /** The error for a rejected range. */
  readonly refuses?: (length: number, from: number) => object | false;
  /** It answers `[]` for older blocks. */
  readonly keepsFrom?: number;
  /** Whether no other contract has logs. */
  readonly isQuiet?: boolean;
  readonly call?: (block: number) => string;
};

function createEndpoint({ logsAt = [], refuses, keepsFrom = 0, isQuiet = false, call }: Node) {
  const ranges: [from: number, to: number][] = [];
  const answer = (method: string, params: readonly unknown[]): unknown => {
    if (method === "eth_getBlockByNumber") {
      const block = params[0] === "latest" ? HEAD : Number(params[0]);
      const logsBloom = isQuiet && !logsAt.includes(block) ? "0x00" : "0x01";
      return { number: numberToHex(block), timestamp: "0x1", logsBloom };
    }
    if (method === "eth_getCode") throw { code: -32_000, message: "missing trie node" };
    if (method === "eth_call") return call?.(params[1] === "latest" ? HEAD : Number(params[1]));
    const { address, fromBlock, toBlock } = params[0] as Record<string, string>;
    const [from, to] = [Number(fromBlock), Number(toBlock)];
    if (address === undefined && !isQuiet) return from < keepsFrom ? [] : [{}];

    if (address !== undefined) ranges.push([from, to]);
    const refusal = refuses?.(to - from + 1, from);
    if (refusal) throw refusal;
    return logsAt
      .filter((at) => at >= Math.max(from, keepsFrom) && at <= to)
      .map((at) => ({ blockNumber: numberToHex(at) }));
  };
  const transport = custom({ request: async ({ method, params }) => answer(method, params) }, { retryCount: 0 });
  const client = { public: createPublicClient({ transport }) as PublicClient, chainId: 1, market: testAddress(1) };
  return { client, ranges, answer };
}

function encodeJobState(phase: number): string {
  const counts = { seats: 0, quorum: 0, agreeing: 0, committed: 0, declined: 0, opened: 0, used: 0, classes: 0 };
  const times = { openedAt: 0, lastCommitAt: 0, lastDeclineAt: 0, bySet: false, callbackPending: false };
  const result = { phase, outcome: 0, resultHash: pad("0x", { size: 27 }), ...counts, ...times };
  return encodeFunctionResult({ abi: jobMarketAbi, functionName: "jobState", result });
}

async function search(client: MarketClient, fromBlock: number, how: SearchOptions = {}, found: number[] = []) {
  for await (const { blockNumber } of findLogs(client, [], fromBlock, how)) found.push(blockNumber);
  return found;
}

test("respects the endpoint's range limit, and visits each block once in either direction", async () => {
  const logsAt = [HEAD - 95, HEAD - 86, HEAD - 85, HEAD];
  const { client, ranges } = createEndpoint({ logsAt, refuses: (length) => length > 10 && tenBlocks });
  assert.deepEqual(await search(client, HEAD - 95), logsAt.toReversed());
  assert.equal(ranges.length, 11);
  assert.deepEqual(await search(client, HEAD - 95, { isOldestFirst: true }), logsAt);
});

test("stops a hopeless search early, and reports the skipped blocks", async () => {
  const { client, ranges } = createEndpoint({ logsAt: [7, HEAD - 3], refuses: (length) => length > 10 && tenBlocks });
  const found: number[] = [];
  await assert.rejects(search(client, 1, {}, found), {
    code: "SEARCH_INCOMPLETE",
    message: /covered 4990 of 15800000 blocks, and left out blocks 1 to 15795010/,
  });
  assert.deepEqual([found, ranges.length], [[HEAD - 3], 500]);
  assert.equal((await findLog(client, [], 1, { isOldestFirst: true }))?.blockNumber, 7);
});

test("finishes a long search that is feasible", async () => {
  const { client } = createEndpoint({ logsAt: [HEAD - 5_999], refuses: (length) => length > 10 && tenBlocks });
  assert.deepEqual(await search(client, HEAD - 5_999), [HEAD - 5_999]);
});

test("doesn't mistake a rate limit for a range limit, and grows a reduced range again", async () => {
  const busy = createEndpoint({ refuses: () => ({ code: -32_005, message: "Too many requests" }) });
  await assert.rejects(search(busy.client, 1), /Too many|limit/);
  assert.equal(busy.ranges.length, 1);
  let failures = 20;
  const { client, ranges } = createEndpoint({ refuses: () => failures-- > 0 && { code: -32_000, message: "oops" } });
  await search(client, 1);
  assert.ok(ranges.length < 200, `${ranges.length} requests`);
});

test("searches all that a pruned endpoint has, from either end", async () => {
  const pruned = { code: 4444, message: "pruned history unavailable" };
  const { client } = createEndpoint({ logsAt: [HEAD - 600], refuses: (_, from) => from < HEAD - 600 && pruned });
  await assert.rejects(search(client, 1), {
    message: /left out blocks 1 to 15799399. Your RPC endpoint doesn't keep them/,
  });
  assert.equal((await findLog(client, [], 1, { isOldestFirst: true }))?.blockNumber, HEAD - 600);
  await assert.rejects(search(client, 1, { isOldestFirst: true, maxRequests: 3 }), {
    message: /doesn't keep the oldest/,
  });
});

test("doesn't take an empty answer for pruned blocks as proof that nothing happened", async () => {
  const logsAt = [5_000, HEAD - 600];
  for (const isQuiet of [false, true]) {
    const { client } = createEndpoint({ logsAt, keepsFrom: HEAD - 20_000, isQuiet });
    const found: number[] = [];
    await assert.rejects(search(client, 1, {}, found), {
      code: "SEARCH_INCOMPLETE",
      details: { fromBlock: 1, toBlock: HEAD - 601 },
    });
    assert.deepEqual(found, [HEAD - 600]);
    assert.deepEqual(await search(client, HEAD - 9_000), [HEAD - 600]);
  }

  assert.deepEqual(await search(createEndpoint({ logsAt }).client, 1), logsAt.toReversed());
  assert.deepEqual(await search(createEndpoint({ logsAt, isQuiet: true }).client, 4_900), logsAt.toReversed());

  const justPruned = createEndpoint({ logsAt: [4_950, ...logsAt], keepsFrom: 4_951, isQuiet: true });
  await assertCode(search(justPruned.client, 4_900), "SEARCH_INCOMPLETE");
});

test("uses the configured range limit, or else that of a known RPC provider", async () => {
  const lengthsAt = async (url: string, limits = {}): Promise<number[]> => {
    const { client, ranges, answer } = createEndpoint({
      refuses: (length) => length > 100 && { code: -32_000, message: "no" },
    });
    const fetchFn = async (_: unknown, init?: RequestInit): Promise<Response> => {
      const { method, params } = JSON.parse(String(init?.body));
      try {
        return Response.json({ result: answer(method, params) });
      } catch (error) {
        return Response.json({ error });
      }
    };
    const transport = rpcTransport([url], { limits, createFetch: () => fetchFn });
    const known = { ...client, public: createPublicClient({ transport }) as PublicClient };
    await assertCode(search(known, 1, { maxRequests: 2 }), "SEARCH_INCOMPLETE");
    return ranges.map(([from, to]) => to - from + 1);
  };
  assert.deepEqual(await lengthsAt("http://127.0.0.1:9", { logRange: 70 }), [70, 70]);
  assert.deepEqual(await lengthsAt("https://base.g.alchemy.com/v2/key"), [HEAD, 10]);
});

test("skips the search for an unopened job, and finds an old one by bisecting contract state", async () => {
  const never = createEndpoint({ call: () => encodeJobState(0) });
  assert.deepEqual([await findOpening({ ...never, fromBlock: 1 }, testHash(1)), never.ranges], [undefined, []]);
  const old = createEndpoint({
    call: (block) => encodeJobState(block < 1_234_567 ? 0 : 2),
    refuses: (length) => length > 10 && tenBlocks,
  });
  // This endpoint has no log for it, so the full search follows.
  await assertCode(findOpening({ ...old, fromBlock: 1 }, testHash(1)), "SEARCH_INCOMPLETE");
  assert.deepEqual(old.ranges[24], [1_234_567, 1_234_567]);
});

test("a watch starts at the request's block if the endpoint refuses its logs, however recent", async () => {
  const { client } = createEndpoint({
    call: () => encodeJobState(1),
    refuses: (_, from) => from < HEAD - 100 && { code: 4444, message: "pruned history unavailable" },
  });
  const context = { client, keyStore: { get: async () => undefined }, fromBlock: 1 } as unknown as RequesterContext;

  assert.equal(await findJobBlock(context, testHash(1), HEAD - 2_000), HEAD - 2_000);
});

test("reports known agents even if the search doesn't finish", async () => {
  const call = () => encodeFunctionResult({ abi: jobMarketAbi, functionName: "authorizationOf", result: [5n, 0, 99] });
  const { client, ranges } = createEndpoint({ call, refuses: (length) => length > 10 && tenBlocks });
  const found: unknown[] = [];
  const listing = listAgents(client, {
    provider: testAddress(2),
    fromBlock: 1,
    known: [{ agent: testAddress(3), token: testAddress(4) }],
    onFound: ({ agent, validUntil }) => void found.push([agent, validUntil, ranges.length]),
  });
  await assertCode(listing, "SEARCH_INCOMPLETE");
  assert.deepEqual(found, [[testAddress(3), 99, 0]]);
});
