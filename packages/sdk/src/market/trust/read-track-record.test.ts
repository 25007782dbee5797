import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { Outcome, silentLogger, Verdict } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import {
  type AbiParameter,
  createPublicClient,
  custom,
  encodeAbiParameters,
  fallback,
  getAbiItem,
  type Hex,
  numberToHex,
  type PublicClient,
  pad,
  toEventSelector,
  toFunctionSelector,
} from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { judgeOffer } from "./judge-offer.ts";
import { parseTrustPolicy } from "./policy.ts";
import { readTrackRecord, type TrackRecordQuery } from "./read-track-record.ts";
import { getKnownAccounts } from "./track-record.ts";
import { verifyRecord } from "./verify-record.ts";

const HEAD = 500_000;
const RANGE = 10_000;
const [market, me, stranger, provider] = [testAddress(1), testAddress(2), testAddress(3), testAddress(4)];
const founders = [testAddress(5), testAddress(6)];
const allow = founders.map((founder) => ({ provider: founder }));
const policy = parseTrustPolicy({ version: 1, accept: "history", allow });

/** A job that opens in a block, and settles five blocks later. */
type Job = readonly [block: number, verdict: Verdict, requester?: Hex];
const recentJobs: readonly Job[] = [490_000, 495_000, HEAD - 258].map((block) => [block, Verdict.Aligned]);
const toReference = ([block]: Job) => ({ jobId: testHash(block), openedIn: block, settledIn: block + 5 });

/** Encodes parameters, with zeros for the fields that aren't given. */
function encode(parameters: readonly AbiParameter[], values: object): Hex {
  const fill = (parameter: AbiParameter, value: unknown): unknown => {
    const { type } = parameter;
    if (type.endsWith("[]"))
      return ((value ?? []) as unknown[]).map((item) => fill({ ...parameter, type: type.slice(0, -2) }, item));
    if ("components" in parameter) return parameter.components.map((part) => fill(part, Object(value)[`${part.name}`]));
    const size = type === "address" ? 20 : Number(type.slice("bytes".length));
    if (type === "bool") return false;
    return value ?? (/int/.test(type) ? 0 : pad("0x", { size }));
  };
  return encodeAbiParameters(
    parameters,
    parameters.map((parameter) => fill(parameter, Object(values)[`${parameter.name}`])),
  );
}

function toLogs([block, verdict, requester = me]: Job) {
  const toLog = (name: "JobOpened" | "JobSettled", at: number, values: object) => {
    const event = getAbiItem({ abi: jobMarketAbi, name: name as "JobOpened" });
    const topics = [toEventSelector(event), testHash(block), ...(name === "JobOpened" ? [pad(requester)] : [])];
    const unindexed = event.inputs.filter(({ indexed }) => !indexed);
    return { address: market, topics, data: encode(unindexed, values), blockNumber: numberToHex(at) };
  };
  const places = [...founders, provider].map((each) => ({ provider: each }));
  const results = [Verdict.Aligned, Verdict.Aligned, verdict].map((each) => ({ verdict: each }));
  return [
    toLog("JobOpened", block, { request: { requester, seats: 3, quorum: 2 }, places }),
    toLog("JobSettled", block + 5, { outcome: Outcome.Ok, results }),
  ];
}

/** @param withLogs How many of the endpoints answer log requests. */
function setUp(jobs: readonly Job[], endpoints = 2, withLogs = endpoints) {
  const chain = { jobs, head: HEAD, fork: 0, keepsFrom: 0, isSilent: false, searches: 0, saved: "" };
  const standingOf = getAbiItem({ abi: jobMarketAbi, name: "standingOf" });

  const request = async ({ method, params }: { method: string; params: [Record<string, string> & string] }) => {
    const [first] = params;
    if (method === "eth_getBlockByNumber") {
      const number = first === "latest" ? chain.head : Number(first);
      return { number: numberToHex(number), hash: testHash(number + chain.fork), timestamp: "0x1", logsBloom: "0x01" };
    }
    if (method === "eth_call") {
      if (!first.data?.startsWith(toFunctionSelector(standingOf))) return pad("0x");
      const count = (verdict: Verdict): number => chain.jobs.filter((job) => job[1] === verdict).length;
      const [aligned, faults, declined] = [Verdict.Aligned, Verdict.Fault, Verdict.Declined].map(count);
      return encode(standingOf.outputs, { [standingOf.outputs[0].name]: { aligned, faults, declined } });
    }

    const [from, to] = [Number(first.fromBlock), Number(first.toBlock)];
    if (to - from >= RANGE) throw { code: -32_614, message: `eth_getLogs is limited to a ${RANGE} range` };
    if (from < chain.keepsFrom && !chain.isSilent) throw { code: 4444, message: "pruned history unavailable" };
    if (first.address === undefined) return from < chain.keepsFrom ? [] : [{}];

    if (to > from) chain.searches += 1 / endpoints;
    const isInRange = (block: number): boolean => block >= Math.max(from, chain.keepsFrom) && block <= to;
    return chain.jobs
      .filter(([block]) => isInRange(block) || isInRange(block + 5))
      .flatMap(toLogs)
      .filter((log) => isInRange(Number(log.blockNumber)))
      .filter((log) => log.topics.every((topic, at) => (first.topics?.[at] ?? topic).includes(topic)));
  };

  const withoutLogs: typeof request = (call) =>
    call.method === "eth_getLogs" ? Promise.reject(new Error("down")) : request(call);
  const transports = Array.from({ length: endpoints }, (_, index) =>
    custom({ request: index < withLogs ? request : withoutLogs }, { retryCount: 0 }),
  );
  const node = createPublicClient({ transport: fallback(transports, { retryCount: 0 }) }) as PublicClient;
  const client: MarketClient = { public: node, chainId: 1, market };
  const progress: number[] = [];
  const store = {
    read: async () => chain.saved,
    write: async (text: string) => void Object.assign(chain, { saved: text }),
    onProgress: (share: number) => void progress.push(share),
  };

  /** Returns the policy's reasons for its decision. */
  const judge = async (named: readonly Job[] = [], options: Partial<TrackRecordQuery> = {}): Promise<string> => {
    chain.searches = 0;
    const listReferences = async () => named.map(toReference);
    const query = { provider, policy, requester: me, members: [], fromBlock: 1, store, logger: silentLogger };
    const history = await readTrackRecord(client, { ...query, listReferences, maxRequests: 1_000, ...options });

    const facts = { request: { token: market, flags: 0 }, faults: [], onProbation: false, history, now: 0 };
    const { accepted, reasons } = judgeOffer(policy, { provider, roles: 1, expiry: 1 } as never, facts as never);
    return `${accepted ? "accepted" : "refused"}: ${reasons.join()}`;
  };
  return { chain, client, progress, judge };
}

test("decides without a search if the contract's counters or the named jobs are enough", async () => {
  const young = setUp(recentJobs.slice(1));
  assert.match(await young.judge(), /^refused: its answer was accepted in at most 2 jobs that count, but 3/);

  const proven = setUp([[100, Verdict.Aligned], ...recentJobs]);
  assert.equal(await proven.judge(recentJobs), "accepted: its answer was accepted in at least 3 jobs that count");
  assert.deepEqual([young.chain.searches, proven.chain.searches], [0, 0]);
});

test("doesn't take one endpoint's word for the jobs, although two have confirmed the counters", async () => {
  const { chain, judge } = setUp(recentJobs, 2, 1);

  assert.match(await judge(recentJobs), /^refused/);
  assert.doesNotMatch(chain.saved, new RegExp(testHash(490_000)));
});

test("counts a job once, however often it's named or found", async () => {
  const own = recentJobs.slice(1);
  const { judge } = setUp([[100, Verdict.Aligned, stranger], ...own]);
  for (let round = 0; round < 2; round++)
    assert.match(await judge([...own, ...own]), /^refused: its answer was accepted in (at most )?2 jobs/);
});

test("searches once for misses that may count, and then only new blocks", async () => {
  const declined = (requester: Hex): Job[] => [100, 9_742].map((block) => [block, Verdict.Declined, requester]);
  assert.match(await setUp([...declined(me), ...recentJobs]).judge(), /^refused: it was late or declined in 2 of 5/);

  const { chain, judge, progress } = setUp([...declined(stranger), ...recentJobs]);
  assert.match(await judge(recentJobs), /^accepted/);
  assert.ok(chain.searches >= HEAD / RANGE && progress.length > 1);

  chain.head += 1_000;
  chain.jobs = [...chain.jobs, [HEAD + 10, Verdict.Fault]];
  assert.match(await judge(), /^refused: it was at fault in 1 jobs/);
  assert.equal(chain.searches, 2);
});

test("resumes a search, unless what it saved is damaged or was reorged", async () => {
  const { chain, judge } = setUp([[100, Verdict.Declined, stranger], ...recentJobs]);
  assert.match(await judge([], { maxRequests: 40 }), /^refused: .* the search for its jobs isn't finished/);
  const { saved } = chain;

  for (const [change, isResumed] of [
    [{ saved }, true],
    [{ saved: saved.replace('"from":', '"from":1') }, false],
    [{ saved, fork: 1 }, false],
  ] as const) {
    Object.assign(chain, change);
    assert.match(await judge(), /^accepted/);
    assert.equal(chain.searches < 20, isResumed);
  }
});

for (const isSilent of [false, true]) {
  test(`never overlooks a fault that endpoints have pruned ${isSilent ? "silently" : "with an error"}`, async () => {
    const { chain, client, judge } = setUp([[100, Verdict.Fault], ...recentJobs]);
    Object.assign(chain, { keepsFrom: 455_000, isSilent });
    assert.match(await judge(recentJobs), /^refused: .* have pruned the events of its older jobs. Use endpoints/);
    assert.ok(chain.searches < 15);

    chain.keepsFrom = 0;
    assert.match(await judge(recentJobs), /^refused: it was at fault in 1 jobs/);

    const jobs = [100, 200, 300].map((block): Job => [block, Verdict.Aligned]);
    const verify = () => verifyRecord(client, { provider, references: jobs.map(toReference) }, known);
    const known = getKnownAccounts(allow, [me]);
    chain.jobs = jobs;
    assert.equal(await verify(), true);
    chain.keepsFrom = 150;
    await assert.rejects(verify(), { code: "SEARCH_INCOMPLETE", message: /have pruned 1 of its jobs/ });
  });
}

test("doesn't search if a single endpoint can't confirm the result anyway", async () => {
  const { chain, judge } = setUp(recentJobs, 1);
  assert.match(await judge(recentJobs), /^refused: .* only one RPC endpoint reports it/);
  assert.equal(chain.searches, 0);
});
