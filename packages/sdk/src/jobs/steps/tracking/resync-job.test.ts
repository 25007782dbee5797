import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import type { BlockHeader, BlockSource, RawLog } from "@quorate/chain/internal";
import {
  hashTerms,
  isQuorateError,
  JobStatus,
  Outcome,
  silentLogger,
  systemClock,
  termsOf,
  Verdict,
  ZERO_HASH,
} from "@quorate/core/internal";
import { buildPlaces, buildRequest, testAddress, testDomain, testHash } from "@quorate/testkit";
import { type Abi, type AbiEvent, encodeAbiParameters, encodeEventTopics, getAbiItem, type Hex } from "viem";
import { judgeJob } from "../../verify-job.ts";
import type { RequesterContext } from "../context.ts";
import { watchJob } from "./watch-job.ts";

const HEAD = 15_000_000;
const jobId = testHash(1);
const request = buildRequest({ seats: 3, spares: 0, expiry: 1_000 });
const places = buildPlaces(3);
const resultHash = `0x${"ab".repeat(32)}` as const;
const selection = { spares: 0, offers: places.map((place) => ({ ...place, keyWrap: "0x" })) };

const OPEN = { phase: 1, openedAt: 220, committed: 1, lastCommitAt: 240 };
const ACCEPTED = { phase: 2, outcome: Outcome.Ok, agreeing: 3, resultHash: resultHash.slice(0, 56) };

const header = (number: number): BlockHeader => ({
  number,
  hash: testHash(number + 1),
  parentHash: testHash(number),
  timestamp: 2 * number,
  logsBloom: `0x${(number > HEAD - 100 ? "00" : "ff").repeat(256)}`,
  verified: true,
});

function buildLog(name: string, args: Record<string, unknown>, blockNumber: number): RawLog {
  const event = getAbiItem({ abi: jobMarketAbi as Abi, name }) as AbiEvent;
  const data = event.inputs.filter(({ indexed }) => !indexed);
  return {
    address: testDomain.market,
    topics: encodeEventTopics({ abi: [event], args: { jobId, ...args } }) as Hex[],
    data: encodeAbiParameters(
      data,
      data.map((input) => args[input.name ?? ""]),
    ),
    blockNumber,
    blockHash: header(blockNumber).hash,
    transactionHash: testHash(blockNumber),
    transactionIndex: 0,
    logIndex: 0,
  };
}

const opening = buildLog("JobOpened", { requester: request.requester, request, spares: 0, places, keyWraps: [] }, 110);
const settleAt = (block: number) => {
  const results = places.map(({ price }) => ({ verdict: Verdict.Aligned, paid: price }));
  const args = {
    status: JobStatus.Accepted,
    outcome: Outcome.Ok,
    resultHash,
    carrier: testAddress(3),
    refunded: 5n,
    burnt: 0n,
    results,
  };
  return buildLog("JobSettled", args, block);
};

/** The first view of a year-old job, and how many log requests it took. */
async function look(state: object, logs: readonly RawLog[], saved: object = { selection }) {
  let searches = 0;
  const source: BlockSource = {
    name: "endpoint",
    chainId: async () => testDomain.chainId,
    latest: async () => header(HEAD),
    header: async (number) => header(Number(number)),
    headers: async (from, to) => Array.from({ length: to - from + 1 }, (_, index) => header(from + index)),
    logs: async () => [],
    logsRange: async (from, to) => {
      searches += 1;
      return logs.filter(({ blockNumber }) => blockNumber >= from && blockNumber <= to);
    },
  };
  const readContract = async ({ functionName, args }: { functionName: string; args: readonly Hex[] }) => {
    if (functionName === "jobState")
      return { declined: 0, opened: 0, used: 0, lastDeclineAt: 0, bySet: false, ...state };
    return args[1] === hashTerms(termsOf(request, 0, places)) ? testHash(9) : ZERO_HASH;
  };
  const context = {
    client: { ...testDomain, public: { readContract, transport: {} } },
    domain: testDomain,
    keyStore: { get: async () => ({ jobId, request, createdAtBlock: 100, transactions: [], ...saved }) },
    relays: { subscribe: () => [] },
    sources: [source],
    confirmations: 1,
    pollIntervalMs: 1,
    selfHelp: "off",
    clock: systemClock,
    logger: silentLogger,
    steps: { panels: new Map() },
  };

  for await (const view of watchJob(context as unknown as RequesterContext, jobId)) return { view, searches };
  assert.fail("the watch gave no view");
}

test("reads an old job's own blocks, and not those since", async () => {
  const { view, searches } = await look(ACCEPTED, [opening, settleAt(150)]);

  assert.deepEqual([view.statusName, view.money.refunded, view.pruned, searches], ["accepted", 5n, undefined, 1]);
  assert.deepEqual(view.tally, [{ outcome: Outcome.Ok, resultHash, votes: 3 }]);
});

test("finds a settlement that came days after the deadlines", async () => {
  const { view } = await look(ACCEPTED, [opening, settleAt(150_000)]);

  assert.equal(view.money.refunded, 5n);
});

test("takes a settled job's outcome from state when its logs come back empty", async () => {
  const { view, searches } = await look(ACCEPTED, []);

  assert.deepEqual([view.statusName, view.money.refunded, searches], ["accepted", undefined, 1]);
  assert.deepEqual(view.pruned, { outcome: Outcome.Ok, agreeing: 3, resultHashPrefix: ACCEPTED.resultHash });
});

test("a pruned job with a result never counts as inconclusive, and is still compared with the local run", async () => {
  const { view } = await look(ACCEPTED, [settleAt(150)]);
  const votes = [
    undefined,
    { outcome: Outcome.Ok, resultHash },
    { outcome: Outcome.Ok, resultHash: testHash(2) },
    { outcome: Outcome.Failed, resultHash },
  ];

  assert.deepEqual(
    votes.map((vote) => judgeJob(view, vote).outcome),
    ["result", "result", "wrong", "wrong"],
  );
});

test("an abandoned job can be settled with its saved panel", async () => {
  const { view } = await look(OPEN, []);

  assert.deepEqual([view.statusName, view.openedAt, view.terms], ["settleable", 220, termsOf(request, 0, places)]);
});

for (const [what, saved] of [
  ["isn't saved", {}],
  ["is another one", { selection: { ...selection, offers: selection.offers.toReversed() } }],
] as const) {
  test(`says that an open job's payment stays in escrow if its panel ${what}`, async () => {
    await assert.rejects(
      look(OPEN, [], saved),
      (error) => isQuorateError(error, "SEARCH_INCOMPLETE") && /stays in escrow/.test(error.message),
    );
  });
}

test("doesn't call a provider dishonest because the hash of its vote is pruned", async () => {
  const { view } = await look({ ...OPEN, opened: 1, classes: 0 }, []);

  assert.equal(view.panel[0]?.outcome, Outcome.Ok);
  assert.deepEqual(judgeJob(view, { outcome: Outcome.Ok, resultHash }).dishonest, []);
  assert.deepEqual(judgeJob(view, { outcome: Outcome.Failed, resultHash }).dishonest, [places[0]?.provider]);
});
