import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError, Outcome, readAmount } from "@quorate/core/internal";
import { parseTrustPolicy } from "@quorate/sdk/steps";
import { buildRequest, testAddress, testHash } from "@quorate/testkit";
import { filterJobs, readFilter, writeFilter } from "../features/jobs/job-list.ts";
import { parseNetworkDraft, toNetworkDraft } from "../features/settings/network-draft.ts";
import { describePolicy, parseDraft, toDraft } from "../features/trust/draft.ts";
import { emptyModel, foldLogs } from "../market/model.ts";
import { allAligned, markets, opened, settled } from "../market/testing.ts";
import { explain } from "./explain.ts";
import {
  amountText,
  count,
  formatAgo,
  formatAmount,
  formatBytes,
  formatDuration,
  formatNumber,
  shortHex,
  wholeNumber,
} from "./format.ts";
import { splitAddress } from "./location.ts";

const dollars = { symbol: "tUSD", decimals: 6 };

test("formats money without rounding, and fills a field with text that reads back the same", () => {
  assert.equal(formatAmount(1_234_567_500_000n, dollars), "1,234,567.50\u00a0tUSD");
  assert.equal(formatAmount(0n, dollars), "0.00\u00a0tUSD");
  assert.equal(formatAmount(1_000n, { symbol: "wei", decimals: 0 }), "1,000\u00a0wei");
  assert.equal(formatNumber(2n ** 96n - 1n, 18), "79,228,162,514.264337593543950335");
  assert.equal(formatAmount(-1n, dollars), "−0.000001\u00a0tUSD");
  for (const amount of [1_234_000n, 1_234_000_000n, 1n, 0n, 12_500_000n])
    assert.deepEqual(readAmount(amountText(amount, 6), dollars), { value: amount });
  assert.deepEqual([" 1 234", "12", "1.000", "1.5", "", "-1"].map(wholeNumber).map(String), [
    "1234",
    "12",
    "NaN",
    "NaN",
    "NaN",
    "NaN",
  ]);
});

test("durations, sizes, counts and short forms are plain", () => {
  assert.deepEqual([0, 59, 326].map(formatAgo), ["just now", "just now", "5 min ago"]);
  assert.equal(formatDuration(0), "0 s");
  assert.equal(formatDuration(3_661), "1 h 1 min");
  assert.equal(formatDuration(86_400), "1 d");
  assert.equal(formatBytes(1_023), "1,023 B");
  assert.equal(formatBytes(1_536), "1.5 KiB");
  assert.equal(count(1, "job"), "1 job");
  assert.equal(count(2, "entry", "entries"), "2 entries");
  assert.equal(shortHex(testHash(1)), "0x0000…0001");
});

test("finds a wallet rejection anywhere in the chain of causes", () => {
  const wrapped = new Error("failed", { cause: new Error("deeper", { cause: { code: 4001 } }) });
  assert.equal(explain(wrapped).isRejection, true);
  assert.deepEqual(explain(new FatalError("A_CODE", "What to do.")), {
    code: "A_CODE",
    message: "What to do.",
    isRejection: false,
  });
  assert.equal(explain("odd").code, "UNEXPECTED");
});

test("keeps job filters in the URL and ignores invalid ones", () => {
  assert.deepEqual(splitAddress("/jobs?status=open&x=?"), { path: "/jobs", query: "status=open&x=?" });
  const filter = readFilter(new URLSearchParams("status=open&mine=yes&provider=zzz&page=-3&id=0xab"));
  assert.deepEqual(filter, {
    status: "open",
    isMine: true,
    provider: undefined,
    token: undefined,
    text: "0xab",
    page: 1,
  });
  assert.equal(writeFilter(filter).toString(), "status=open&mine=yes&id=0xab");
});

test("the list of jobs is filtered by status, requester, provider and id, newest first", () => {
  const logs = [opened(testHash(1), 1), settled(testHash(1), 2, allAligned), opened(testHash(2), 3)];
  const { jobs } = foldLogs(emptyModel, logs, markets);
  const ids = (query: string, account = testAddress(0)): string[] =>
    filterJobs(jobs.values(), readFilter(new URLSearchParams(query)), [account.toLowerCase()]).map(
      ({ facts }) => facts.jobId,
    );
  assert.deepEqual(ids(""), [testHash(2), testHash(1)]);
  assert.deepEqual(ids("status=accepted"), [testHash(1)]);
  assert.deepEqual(ids("status=open"), [testHash(2)]);
  assert.deepEqual(ids("mine=yes"), []);
  assert.deepEqual(ids("mine=yes", buildRequest().requester).length, 2);
  assert.deepEqual(ids(`provider=${testAddress(0x1002)}`).length, 2);
  assert.deepEqual(ids(`provider=${testAddress(0x1003)}`), []);
  assert.deepEqual(ids("id=00002"), [testHash(2)]);
});

test("a job whose providers agreed on a failure is listed with those that have no result", () => {
  const logs = [Outcome.Ok, Outcome.Failed, Outcome.Report, 0].flatMap((outcome, n) => [
    opened(testHash(n + 1), 2 * n + 1),
    settled(testHash(n + 1), 2 * n + 2, allAligned, outcome !== 0, outcome),
  ]);
  const { jobs } = foldLogs(emptyModel, logs, markets);
  const ids = (status: string): string[] =>
    filterJobs(jobs.values(), readFilter(new URLSearchParams({ status })), []).map(({ facts }) => facts.jobId);
  assert.deepEqual(ids("accepted"), [testHash(1)]);
  assert.deepEqual(ids("inconclusive"), [testHash(4), testHash(3), testHash(2)]);
});

test("round-trips a trust policy through its editor, and names invalid fields", () => {
  const policy = parseTrustPolicy({
    version: 1,
    accept: "history",
    allow: [{ provider: testAddress(5), organization: "Lab", agents: [testAddress(7), testAddress(8)] }],
    deny: [{ provider: testAddress(6), reason: "late" }],
    leastBond: "1500000",
    history: { mostMissedShare: 0.07 },
  });
  const token = { ...dollars, address: testAddress(1) };
  const draft = toDraft(policy, [token]);
  assert.deepEqual(draft.limits, [{ token, leastBond: "1.5", highestPrice: "" }]);
  const dai = { token: { address: testAddress(2), symbol: "DAI", decimals: 18 }, leastBond: "1", highestPrice: "5" };
  assert.deepEqual(parseDraft({ ...draft, limits: [...draft.limits, dai] }, policy).policy?.tokens, {
    [testAddress(2)]: { leastBond: 10n ** 18n, highestPrice: 5n * 10n ** 18n },
  });
  assert.deepEqual(parseDraft(draft, policy).policy, policy);
  assert.match(parseDraft({ ...draft, leastSeats: "9" }, policy).error ?? "", /leastSeats is more than mostSeats/);
  assert.match(
    parseDraft({ ...draft, limits: [{ ...dai, highestPrice: "many" }] }, policy).error ?? "",
    /maximum price/,
  );
  const twice = [...draft.allow, { provider: testAddress(6), organization: "", agents: "", note: "" }];
  assert.match(parseDraft({ ...draft, allow: twice }, policy).error ?? "", /twice/);
  assert.match(describePolicy(parseTrustPolicy({ version: 1 })), /^Nobody/);
  assert.match(describePolicy(parseTrustPolicy({ version: 1, accept: "anyone" })), /^Any provider may run/);
});

test("round-trips a network through its editor, and names invalid fields", () => {
  const network = {
    name: "Somewhere",
    chainId: 5,
    rpc: ["https://rpc.example/"],
    market: testAddress(1),
    verifiers: { "sealed-answer": [testHash(3)] },
    tokens: [{ address: testAddress(2), symbol: "USD", decimals: 6 }],
    relays: ["https://relay.example/"],
    beaconRelays: ["https://drand.example/"],
    domains: [],
    fromBlock: 7,
    firstVisitBlocks: 20_000,
    confirmations: 3,
  };
  assert.deepEqual(parseNetworkDraft(toNetworkDraft(network), network), network);
  const { tokens } = parseNetworkDraft({ ...toNetworkDraft(network), chainId: "1", tokens: "usdc\nDAI" }, network);
  assert.deepEqual(
    tokens.map(({ symbol, decimals }) => `${symbol} ${decimals}`),
    ["USDC 6", "DAI 18"],
  );
  assert.throws(
    () => parseNetworkDraft({ ...toNetworkDraft(network), chainId: "x", rpc: "ftp://a" }, network),
    /chainId[\s\S]*|rpc/,
  );
});
