// How the steps after the settlement decide a verdict. Their own rules are tested beside them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { jobIdOf, type Package, readDataNote, utf8, withDataNote } from "@quorate/core/internal";
import { findProgram, type Program, type SeedSource } from "@quorate/programs/internal";
import { buildPackage, startRpcNode, testHash } from "@quorate/testkit";
import { encodeOrigins } from "../chain/origins/recipe.ts";
import { mockJobMarket } from "../client/mock/index.ts";
import { makePackage } from "../programs/make-package.ts";
import { hashRules } from "../programs/rules/hash-rules.ts";
import { examplePackage } from "../testing/example-package.ts";
import { hangUp } from "../testing/fake-chain.ts";
import { BY_BEACON, BY_BLOCK, createDrawChain, DRAW, getDrawArguments, LOCKED } from "../testing/locked-draw.ts";
import { TOKEN, TRANSFER } from "../testing/origin-chain.ts";
import { type CheckCertificateOptions, checkCertificate } from "./check-certificate.ts";
import type { CertificateAccepts } from "./parse/accepts.ts";
import { type Certificate, type CertificateShows, parseCertificate } from "./parse/certificate.ts";
import { certificateWording } from "./wording/wording.ts";

const market = mockJobMarket();
const example = await examplePackage(DRAW);
const script = buildPackage({ engine: example.manifest.engine });

function certify(pkg: Package, shows: CertificateShows = "everything", result = "42\n"): Certificate {
  return parseCertificate(market.certificate(result, { prepared: makePackage(pkg), shows }));
}

function check(
  certificate: Certificate,
  accepts: Partial<CertificateAccepts> = {},
  options: Partial<CheckCertificateOptions> = {},
) {
  return checkCertificate(certificate, {
    client: market.client,
    accepts: { ...market.accepts, ...accepts },
    ...options,
  });
}

/** The verdict, and the last step. */
async function summarize(...given: Parameters<typeof check>): Promise<string> {
  const { verdict, steps } = await check(...given);
  return `${verdict}: ${steps.at(-1)?.id} ${steps.at(-1)?.state}`;
}

const drawBy = (source: SeedSource | string): Package => ({
  ...example,
  manifest: { ...example.manifest, args: getDrawArguments(source) },
});
const [byBeacon, byBlock, typed] = [certify(drawBy(BY_BEACON)), certify(drawBy(BY_BLOCK)), certify(drawBy("dice"))];
const hideList = (listHash: string): Certificate => certify(drawBy(BY_BLOCK), "program", JSON.stringify({ listHash }));
const [beacons, blocks] = [createDrawChain(BY_BEACON, {}, market.client), createDrawChain(BY_BLOCK, {}, market.client)];
const announced = { requester: market.requester, draw: "May raffle" };

for (const [what, certificate, accepts, client, expected] of [
  ["has the required name and a beacon", byBeacon, announced, beacons, "accepted: draw passed"],
  ["has a beacon, but another name", byBeacon, { ...announced, draw: "June raffle" }, beacons, "refused: draw refused"],
  ["has the required name, but no beacon", byBlock, announced, blocks, "refused: draw refused"],
  ["is locked after the required time", byBlock, { notBefore: 1 }, blocks, "accepted: draw passed"],
  ["is locked before the required time", byBlock, { notBefore: 2e9 }, blocks, "refused: draw refused"],
  ["has a typed seed", typed, {}, blocks, "accepted: draw skipped"],
  ["has a typed seed, and a required time", typed, { notBefore: 1 }, blocks, "refused: draw refused"],
  ["hides the list that was locked", hideList(LOCKED.list), {}, blocks, "accepted: draw passed"],
  ["hides another list", hideList("0".repeat(64)), {}, blocks, "refused: draw refused"],
  ["can't be looked up", byBlock, {}, { ...blocks, getCode: hangUp }, "unknown: draw unknown"],
] as const) {
  test(`the verdict on a draw that ${what}`, async () => {
    assert.equal(await summarize(certificate, accepts, { client }), expected);
  });
}

test("a required draw has a caveat, until the reader dates its announcement", async () => {
  const listCodes = async (notBefore?: number): Promise<string> => {
    const { findings } = await check(
      byBeacon,
      { ...announced, providers: market.providers, notBefore },
      { client: beacons },
    );
    return findings.map(({ code }) => code).join();
  };
  assert.deepEqual([await listCodes(), await listCodes(1)], ["drawDate", ""]);
});

test("a rerun confirms only the same bytes, and is a caveat if it can't finish or lacks the data", async () => {
  for (const [shows, run, expected, hasCaveat] of [
    ["everything", { kind: "ok", output: utf8("42\n") }, "passed", false],
    ["everything", { kind: "ok", output: utf8("43\n") }, "refused", false],
    ["everything", { kind: "report", detail: "" }, "unknown", true],
    ["program", { kind: "ok", output: utf8("42\n") }, "skipped", true],
  ] as const) {
    const { steps, sentence } = await check(certify(script, shows), {}, { again: async () => run as never });
    assert.deepEqual([steps.at(-1)?.state, sentence.includes("run again")], [expected, hasCaveat]);
  }
});

test("the first step says how much is shown", async () => {
  const { result, partial, everything } = certificateWording.shows;
  for (const [shows, words] of [
    ["result", result],
    ["program", partial],
    ["everything", everything],
  ] as const)
    assert.equal((await check(certify(script, shows))).steps[0]?.words, words);
});

const earlier = parseCertificate(market.certificate("1\n"));
const recipe = { version: 1, kind: "job", jobId: jobIdOf(earlier.request, market.accepts), file: "a.csv" } as const;
const events = {
  version: 1,
  kind: "events",
  file: "a.csv",
  chainId: 7,
  contract: TOKEN,
  event: TRANSFER,
  fromBlock: 1,
} as const;

function certifyWithOrigin(text: string, ...origins: Parameters<typeof encodeOrigins>[0]): Certificate {
  return certify(buildPackage({ ...script.manifest, env: encodeOrigins(origins) }, { "a.csv": utf8(text) }));
}

const [derived, altered] = ["1\n", "2\n"].map((text) =>
  certifyWithOrigin(text, { ...recipe, resultKey: earlier.resultKey }),
) as [Certificate, Certificate];
const fromElsewhere = certifyWithOrigin("", { ...events, block: 1, blockHash: testHash(1) });
const env = encodeOrigins([{ ...recipe, resultKey: earlier.resultKey }]);
const hidden = certify(buildPackage({ ...script.manifest, env }, { "a.csv": utf8("1\n") }), "program");
const rewards = certify(await examplePackage(findProgram("holder-rewards") as Program), "program");

for (const [what, certificate, origins, expected] of [
  ["is the required one", derived, [recipe], "accepted: chain passed"],
  ["is untrue", altered, undefined, "refused: chain refused"],
  ["is required, but missing", certify(script), [recipe], "refused: chain refused"],
  ["is hidden with the data", hidden, undefined, "accepted: chain unknown"],
  ["can't be checked", fromElsewhere, undefined, "accepted: chain unknown"],
  ["is required, but can't be checked", fromElsewhere, [events], "unknown: chain unknown"],
  ["the program needs, but doesn't have", rewards, undefined, "accepted: chain unknown"],
] as const) {
  test(`the verdict on an origin that ${what}`, async () => {
    assert.equal(await summarize(certificate, { origins }), expected);
  });
}

test("a verdict lists the origins that passed", async () => {
  assert.partialDeepStrictEqual((await check(derived)).origins, [{ origin: recipe }]);
});

test("an origin is read from its own endpoints, and from `rpc` unless a client takes its place", async (t) => {
  const node = await startRpcNode({}, (method, params) => market.client.request({ method, params } as never));
  t.after(() => node.close());
  const originRpc = t.mock.fn(() => []);
  await check(fromElsewhere, {}, { rpc: [node.url], originRpc });
  assert.deepEqual([node.asked, originRpc.mock.calls[0]?.arguments], [[], [7]]);
  await check(fromElsewhere, {}, { originRpc: [node.url] });
  assert.equal(node.asked.at(0), "eth_chainId");

  const local = certifyWithOrigin("", { ...events, chainId: market.accepts.chainId, block: 1, blockHash: testHash(1) });
  const viaClient = await check(local);
  assert.deepEqual((await check(local, {}, { client: undefined, rpc: [node.url] })).steps, viaClient.steps);
});

test("a script's table is compared, and an unmet requirement is incomparable only if files are hidden", async () => {
  const table = utf8("1\n");
  const unidentified = certify({ ...example, manifest: { ...example.manifest, env: { A: "1" } } });
  for (const [certificate, accepts, expected] of [
    [derived, { table }, /^Accepted/],
    [altered, { table }, /^Not accepted.*doesn't yield/],
    [certify(script, "result"), announced, /^Can't compare/],
    [certify(script, "result"), { notBefore: 1 }, /^Can't compare/],
    [typed, announced, /^Not accepted/],
    [typed, { notBefore: 1 }, /^Not accepted/],
    [unidentified, { table }, /^Can't compare/],
    [certify(script, "program"), { rules: hashRules(script).hash }, /^Can't compare/],
    [certify(script), { rules: testHash(1) }, /^Not accepted/],
  ] as const)
    assert.match((await check(certificate, accepts)).sentence, expected);
});

test("a note about the data doesn't alter a required ready program, and stays as a script saw it", async () => {
  const note = JSON.stringify({ version: 1, options: {}, tables: [] });
  assert.equal((await check(certify(withDataNote(example, note)), { program: "draw" })).verdict, "accepted");

  const checked = await check(certify(withDataNote(script, note)));
  assert.match(`${readDataNote(checked.package as Package)}`, /^sealed:/);
});
