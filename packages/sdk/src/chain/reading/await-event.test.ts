import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { jobMarketAbi, jobOrdersAbi } from "@quorate/abi";
import { testAddress, testHash } from "@quorate/testkit";
import { createPublicClient, custom, encodeFunctionResult, numberToHex, type PublicClient, pad } from "viem";
import { fetchOrderProgram } from "../../orders/fetch-program.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import { findJobLogNear, findOpening } from "../actions/job-logs.ts";
import type { MarketClient } from "../clients/market-client.ts";
import { awaitEvent } from "./await-event.ts";

const HEAD = { number: 1_000, timestamp: 5_000 };

/** An endpoint with this state, whose logs are empty until one has been asked for `lagged` times. */
function setUp(t: TestContext, state = "0x", lagged = 0) {
  skipWaits(t, 250);
  let searches = 0;

  const request = async ({ method }: { method: string }) => {
    if (method === "eth_call") return state;
    if (method !== "eth_getLogs") return { number: numberToHex(HEAD.number), timestamp: numberToHex(HEAD.timestamp) };
    if (++searches > lagged) throw new Error("caught up");
    return [];
  };
  const node = createPublicClient({ transport: custom({ request }, { retryCount: 0 }) }) as PublicClient;
  return { client: { public: node, chainId: 31_337, market: testAddress(1) }, getSearches: () => searches };
}

test("searches again until a lagging node has the event", async (t) => {
  const found = await awaitEvent(setUp(t).client, async () => (performance.now() > 50_000 ? "event" : undefined));
  assert.equal(found, "event");
});

for (const [what, options, isAwaited] of [
  ["any event", {}, true],
  ["an event of a minute ago", { byTime: HEAD.timestamp - 60 }, true],
  ["an event of 60 blocks ago", { byBlock: HEAD.number - 60 }, true],
  ["an older event, by time", { byTime: HEAD.timestamp - 61 }, false],
  ["an older event, by block", { byBlock: HEAD.number - 61 }, false],
] as const) {
  test(`gives up on ${what} ${isAwaited ? "after a node's longest lag" : "at once"}`, async (t) => {
    assert.equal(await awaitEvent(setUp(t).client, async () => undefined, options), undefined);
    assert.equal(Math.floor(performance.now() / 10_000), isAwaited ? 6 : 0);
  });
}

const counts = { seats: 0, quorum: 0, agreeing: 0, committed: 0, declined: 0, opened: 0, used: 0, classes: 0 };
const times = { openedAt: 0, lastCommitAt: 0, lastDeclineAt: 0, bySet: false, callbackPending: false };
const job = { phase: 2, outcome: 0, resultHash: pad("0x", { size: 27 }), ...counts, ...times };
const settled = encodeFunctionResult({ abi: jobMarketAbi, functionName: "jobState", result: job });
const published = encodeFunctionResult({ abi: jobOrdersAbi, functionName: "publishedAt", result: HEAD.timestamp });
const near = { hint: HEAD.number, fromBlock: HEAD.number, signal: new AbortController().signal };
const program = { jobOrders: testAddress(2), programId: testHash(1) };

for (const [what, state, find] of [
  ["a job's opening", settled, (client: MarketClient) => findOpening({ client, fromBlock: 990 }, testHash(1))],
  [
    "a certificate's settlement",
    settled,
    (client: MarketClient) => findJobLogNear(client, testHash(1), "JobSettled", near),
  ],
  ["an order's program", published, (client: MarketClient) => fetchOrderProgram(client, program)],
] as const) {
  test(`keeps searching for ${what}, which state already shows`, async (t) => {
    const { client, getSearches } = setUp(t, state, 4);
    await assert.rejects(find(client), /caught up/);
    assert.ok(getSearches() > 4);
  });
}
