import assert from "node:assert/strict";
import { test } from "node:test";
import type { Package } from "@quorate/core";
import { findProgram } from "@quorate/programs";
import { testAddress, testHash } from "@quorate/testkit";
import { getAddress, type PublicClient } from "viem";
import { hashRules } from "../programs/rules/hash-rules.ts";
import { examplePackage } from "../testing/example-package.ts";
import { hangUp } from "../testing/fake-chain.ts";
import { BY_BEACON, BY_BLOCK, COMMITTED_AT, createDrawChain, DRAW, getDrawArguments } from "../testing/locked-draw.ts";
import {
  buildLink,
  buildResult,
  COUNT,
  checkLinkResult,
  ELECTION,
  type FoundResult,
  market,
} from "../testing/opened-link.ts";
import { checkCertificate } from "./check-certificate.ts";
import { type CheckLinkOptions, checkLink } from "./check-link.ts";
import type { LinkAnnouncement } from "./parse/announcement.ts";
import { encodeCertificate } from "./parse/certificate.ts";
import { formatLink } from "./parse/link.ts";
import type { LinkResult } from "./read/read-link.ts";
import { linkWording } from "./wording/links.ts";

const ballots = await examplePackage(COUNT, { text: "1,2\nAda,Bela\nBela,\n" });
const count = buildResult(ballots);

const RAFFLE = { ...ELECTION, name: "May raffle", program: DRAW, settings: {} };
const list = await examplePackage(DRAW);
const withArgs = (pkg: Package, args: readonly string[]): Package => ({ ...pkg, manifest: { ...pkg.manifest, args } });
const draw = buildResult(withArgs(list, getDrawArguments(BY_BEACON)));

function check(
  announcement: LinkAnnouncement,
  result: FoundResult,
  options: Partial<CheckLinkOptions> = {},
  others: readonly LinkResult[] = [],
) {
  const reader = { client: market.client, accepts: market.accepts, knownProviders: market.providers, ...options };
  return checkLinkResult(buildLink(announcement, [...others, result]), result, reader);
}

/** A chain on which the raffle is its account's first draw, or a later one. */
const withDraws = (number: bigint): PublicClient => createDrawChain(BY_BEACON, { number }, market.client);

test("a count that follows its link is green, and its verdict names the account and the deadline", async () => {
  const { verdict, caveats, sentence } = await check(ELECTION, count);

  assert.deepEqual([verdict, caveats], ["accepted", []]);
  assert.match(
    sentence,
    new RegExp(`Account ${getAddress(market.requester)} ran it .* organizer's post.* public before voting began`),
  );
  assert.doesNotMatch(sentence, /This is result/);
});

test("a recount says which one it is", async () => {
  const { caveats, sentence } = await check(ELECTION, count, {}, [buildResult(ballots)]);

  assert.deepEqual(caveats, []);
  assert.match(sentence, /This is result 2 of 2/);
});

for (const state of ["missing", "foreign"] as const) {
  test(`a ${state} result under the same name is a caveat for the others`, async () => {
    const { caveats } = await check(ELECTION, count, {}, [
      { state, isCertain: true, hash: testHash(9), recordedAt: 1 },
    ]);
    assert.deepEqual(
      caveats.map(({ reason }) => reason),
      ["unseen"],
    );
  });
}

test("a count that hides its ballots meets the other rules, with a caveat", async () => {
  const mapping = { version: 1, columns: {}, ignore: ["Email"] } as const;
  const { verdict, caveats } = await check({ ...ELECTION, mapping }, buildResult(ballots, "program"));

  assert.deepEqual([verdict, ...caveats.map(({ id }) => id)], ["accepted", "dataHidden"]);
});

const weighted = buildResult(await examplePackage(COUNT, { text: "1,Ballots\nAda,1\nAda,1\nBela,5\n" }));
const mapColumns = (columns: Record<string, string>): LinkAnnouncement => ({
  ...ELECTION,
  mapping: { version: 1, columns, ignore: [] },
});

test("weights are a caveat if a link without a mapping says nothing of them", async () => {
  const { caveats } = await check(ELECTION, weighted);
  assert.ok(caveats.some(({ reason }) => reason === "otherColumns"));

  const settings = { ...ELECTION.settings, "weighted-ballots": "hidden" };
  const { caveats: others } = await check({ ...ELECTION, settings }, weighted);
  assert.ok(!others.some(({ reason }) => reason === "otherColumns"));
});

const stranger = getAddress(testAddress(5));
const otherTies = { ...ELECTION.settings, ties: "Ada; Bela; Chidi; Daria", seats: "1" };
for (const [what, announcement, result, reason] of [
  ["another account", { ...ELECTION, requester: stranger }, count, `and the link names ${stranger}.`],
  ["another program", ELECTION, draw, "which is Single transferable vote 1.2."],
  ["a hidden program", ELECTION, buildResult(ballots, "result"), "doesn't show its program"],
  ["other settings", { ...ELECTION, settings: otherTies }, count, "announced ones: winners, ties."],
  ["other columns", { ...ELECTION, mapping: { version: 1, columns: {}, ignore: ["Email"] } }, count, "in its columns."],
  ["weights that its mapping lacks", mapColumns({ 1: "1" }), weighted, "in its columns."],
  ["none of the announced weights", mapColumns({ 1: "1", ballots: "ballots" }), count, "in its columns."],
  ["another draw's name", { ...RAFFLE, name: "June raffle" }, draw, "wasn't locked under the announced name"],
] as const) {
  test(`the refusal of a job with ${what} says so`, async () => {
    const { verdict, sentence } = await check(announcement, result, { client: withDraws(1n) });

    assert.equal(verdict, "refused");
    assert.ok(sentence.includes(reason), sentence);
  });
}

test("a draw that a block decided doesn't follow its link", async () => {
  const client = createDrawChain(BY_BLOCK, {}, market.client);
  const { verdict } = await check(RAFFLE, buildResult(withArgs(list, getDrawArguments(BY_BLOCK))), { client });

  assert.equal(verdict, "refused");
});

const [before, after] = [COMMITTED_AT - 1, COMMITTED_AT + 1];
const sameDay = new Date(COMMITTED_AT * 1_000).toISOString().slice(0, 10);
for (const [what, number, reader, expected] of [
  ["an account's only draw", 1n, {}, []],
  ["one of several draws", 3n, {}, ["otherDraws"]],
  ["one whose link this device saw before the lock", 3n, { seenAt: before }, []],
  ["one whose link this device saw after the lock", 3n, { seenAt: after }, ["otherDraws"]],
  ["one that the reader dates before the lock", 3n, { notBefore: before }, []],
  ["one that the reader only dates to the lock's day", 3n, { notBefore: sameDay }, ["otherDraws"]],
  ["one that the reader dates to the lock's second", 3n, { notBefore: COMMITTED_AT }, []],
  ["one that the reader dates after the lock", 3n, { notBefore: after }, ["otherDraws", "seenLate"]],
] as const) {
  test(`the caveats of ${what}`, async () => {
    const { verdict, caveats, sentence } = await check(RAFFLE, draw, { client: withDraws(number), ...reader });

    assert.deepEqual([verdict, ...caveats.map(({ reason }) => reason)], ["accepted", ...expected]);
    assert.match(sentence, /had to be public before 23 August 2023 at 15:49 UTC/);
  });
}

test("only a draw's verdict says that the reader saw its link in time", async () => {
  const saysSo = async (announcement: LinkAnnouncement, result: FoundResult, seenAt: number) =>
    (await check(announcement, result, { client: withDraws(1n), seenAt })).sentence.includes(linkWording.seenInTime);

  assert.deepEqual(
    [await saysSo(RAFFLE, draw, before), await saysSo(RAFFLE, draw, after), await saysSo(ELECTION, count, before)],
    [true, false, false],
  );
});

test("the link of another program had to be public before its data was collected", async () => {
  const program = findProgram("totals") ?? assert.fail();
  const { sentence } = await check({ ...ELECTION, program, settings: {} }, buildResult(await examplePackage(program)));
  assert.match(sentence, /before the data was collected/);
});

test("a malformed time is the reader's mistake, whatever the verdict", async () => {
  await assert.rejects(check(ELECTION, draw, { notBefore: "May" }), { code: "ACCEPTS_INVALID" });
});

test("a forged or unreadable certificate keeps its own reason", async () => {
  const forged = { ...count.certificate, result: Uint8Array.of(1) };

  for (const certificate of [forged, {} as typeof forged]) {
    const { verdict, sentence } = await check(ELECTION, { ...count, certificate });
    const accepts = { ...market.accepts, providers: market.providers };
    const own = await checkCertificate(certificate, { client: market.client, accepts });
    assert.deepEqual([verdict, sentence], ["refused", own.sentence]);
  }
});

test("a result isn't accepted while the chain doesn't answer", async () => {
  const client = { ...withDraws(1n), getCode: hangUp };
  const { verdict, sentence } = await check(RAFFLE, draw, { client });

  assert.equal(verdict, "unknown");
  assert.doesNotMatch(sentence, /ran it/);
});

test("a draw that hides its program can't be compared, unlike one with other rules", async () => {
  const hidden = await check(RAFFLE, buildResult(list, "result"));
  const other = await check(RAFFLE, count);
  assert.deepEqual([hidden.verdict, hidden.isIncomparable, "isIncomparable" in other], ["refused", true, false]);
});

test("a count that hides its ballots isn't said to lack the announced weights", async () => {
  const { verdict } = await check(mapColumns({ 1: "1", ballots: "ballots" }), buildResult(ballots, "program"));
  assert.equal(verdict, "accepted");
});

test("a result that no chain was asked about isn't said to follow its link", async () => {
  const { verdict, sentence } = await check(ELECTION, count, { client: undefined });

  assert.equal(verdict, "unanchored");
  assert.doesNotMatch(sentence, /ran it/);
});

test("a reader who names the day that begins with the lock hasn't seen the link late", async () => {
  const committedAt = Date.parse(sameDay) / 1_000;
  const client = createDrawChain(BY_BEACON, { committedAt }, market.client);
  const { verdict, caveats } = await check(RAFFLE, draw, { client, notBefore: sameDay });

  assert.deepEqual([verdict, caveats], ["accepted", []]);
});

test("a count's deadline is its settlement, which its organizer can't put off by recording it late", async () => {
  const { sentence } = await check(ELECTION, count);
  assert.equal((await check(ELECTION, { ...count, recordedAt: 4_000_000_000 })).sentence, sentence);
});

/** The verdict on a saved certificate, checked against a link with these results. */
async function checkSaved({ certificate }: FoundResult, results: readonly LinkResult[], announcement = ELECTION) {
  const reader = { client: market.client, accepts: market.accepts, knownProviders: market.providers };
  const checked = await checkLink(buildLink(announcement, results), {
    ...reader,
    certificate: encodeCertificate(certificate),
  });
  const [verdict = assert.fail()] = checked.results;
  assert.equal(checked.isVerified, verdict.isVerified);
  return verdict;
}

const recount = buildResult(await examplePackage(COUNT, { text: "1,2\nBela,Ada\nBela,\n" }));
const missing = { state: "missing", isCertain: true, hash: testHash(9), recordedAt: 1 } as const;

test("a saved certificate gets its link's verdict, even if it shows less than the link", async () => {
  const { sentence } = await check(ELECTION, count);

  for (const certificate of [count.certificate, { ...count.certificate, package: undefined }]) {
    const saved = await checkSaved({ ...count, certificate }, [count]);
    assert.deepEqual([saved.isVerified, saved.sentence], [true, sentence]);
  }
});

test("a saved certificate's verdict names the link's other results", async () => {
  const { sentence, explanation } = await checkSaved(count, [count, recount]);

  assert.match(sentence, /This is result 1 of 2/);
  assert.ok(explanation.some((line) => line.startsWith(`Result 2 is job ${recount.jobId}`)));
});

const edited = { ...count, certificate: { ...count.certificate, result: Uint8Array.of(1) } };
for (const [what, saved, results, announcement, expected] of [
  ["the organizer's own count that was never recorded", recount, [count], ELECTION, "refused notRecorded"],
  ["a count whose link has no result", count, [], ELECTION, "refused notRecorded"],
  ["a count that may be a result that no server has", count, [missing], ELECTION, "unknown recordUnknown"],
  ["a recorded count beside one that no server has", count, [count, missing], ELECTION, "caveat unseen"],
  ["a recorded job with an edited result", edited, [count], ELECTION, "refused otherResult"],
  ["a true copy of a result that was recorded falsely", count, [edited], ELECTION, "refused otherResult"],
  ["another account's count", count, [count], { ...ELECTION, requester: stranger }, "refused linkAccount"],
] as const) {
  test(`a link doesn't verify ${what}`, async () => {
    const { isVerified, findings } = await checkSaved(saved, results, announcement);
    assert.deepEqual([isVerified, ...findings.map(({ state, code }) => `${state} ${code}`)], [false, expected]);
  });
}

test("without its link, a count says to compare it, names the account, and accuses nobody", async () => {
  const reader = { client: market.client, accepts: market.accepts, knownProviders: market.providers };
  const { isVerified, sentence } = await checkCertificate(count.certificate, reader);

  assert.equal(isVerified, false);
  assert.match(sentence, new RegExp(`Account ${getAddress(market.requester)} .* organizer's post.* organizer's link`));
  assert.doesNotMatch(sentence, /decided|withdrew|chose/);
});

test("a link isn't verified without a result, or for a reader of another market", async () => {
  const reader = { client: market.client, accepts: market.accepts };
  assert.equal((await checkLink(buildLink(ELECTION), reader)).isVerified, false);

  const elsewhere = { ...reader, accepts: { ...market.accepts, market: stranger } };
  await assert.rejects(checkLink(buildLink(ELECTION, [count]), elsewhere), { code: "LINK_INVALID" });
});

test("a requirement that the link states is refused, and not ignored", async () => {
  const accepts = { ...market.accepts, requester: stranger };
  await assert.rejects(check(ELECTION, count, { accepts }), { code: "ACCEPTS_INVALID" });
});

test("tickets that a draw's hash can't announce are a caveat without a link too", async () => {
  const listCodes = async (text: string) => {
    const pkg = withArgs(await examplePackage(DRAW, { text }), getDrawArguments("dice"));
    const accepts = { ...market.accepts, requester: market.requester, rules: hashRules(pkg).hash };
    const { findings } = await checkCertificate(buildResult(pkg).certificate, { client: market.client, accepts });
    return findings.map(({ code }) => code);
  };

  assert.ok((await listCodes("name,tickets\nAda,1\nMallory,1000\n")).includes("otherColumns"));
  assert.ok(!(await listCodes("name\nAda\nMallory\n")).includes("otherColumns"));
});

test("a link that is never served ends in a timeout, or with the reader's signal", async (t) => {
  const relays = { getBlock: () => new Promise(() => {}) } as never;
  const reader = { client: market.client, accepts: market.accepts, relays };
  const url = formatLink("https://market.example", buildLink(ELECTION).link);

  await assert.rejects(checkLink(url, { ...reader, signal: AbortSignal.abort(new Error("stop")) }), /stop/);

  t.mock.method(AbortSignal, "timeout", () => AbortSignal.abort());
  await assert.rejects(checkLink(url, reader), { code: "NODE_UNREACHABLE" });
});
