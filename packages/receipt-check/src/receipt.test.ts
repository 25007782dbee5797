import assert from "node:assert/strict";
import { test } from "node:test";
import { bn254 } from "@noble/curves/bn254.js";
import { QuestionStatus } from "@quorate/core/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { privateKeyToAccount } from "viem/accounts";
import { drawChallenge } from "./challenge.ts";
import type { SignedChallenge, VerifyReceiptParameters } from "./internal/accepts.ts";
import { challengeMessage, describeReceipt, parseReceipt, type Receipt, verifyReceipt } from "./receipt.ts";
import type { Statement } from "./statement.ts";
import { ACCEPTS, AGE, createEndpoint, prove, RECEIPT } from "./testing/valid-receipt.ts";
import { judgeReceipt } from "./verdict.ts";

const DAY_S = 86_400;
const STRANGER = testAddress(9);
const { now } = ACCEPTS;
const [party, back] = ["harbor.example", "https://harbor.example/proof"];

function verify(
  changes: Partial<VerifyReceiptParameters>,
  receipt: Receipt = RECEIPT,
): ReturnType<typeof verifyReceipt> {
  return verifyReceipt(receipt, { ...ACCEPTS, ...changes });
}

async function sign(text: string, required: Partial<SignedChallenge> = {}, key = 1) {
  const signature = await privateKeyToAccount(testHash(key)).signMessage({ message: challengeMessage(RECEIPT, text) });
  return { challenge: { text, signature, ...required } };
}

function onChain(changes: Record<string, unknown>): Partial<VerifyReceiptParameters> {
  return { client: createEndpoint(changes).client };
}

/** Reads a question such as `between 20 30`. */
function ask(text: string): Statement {
  const [relation, low, high] = text.split(" ");
  const values = high === undefined ? { value: low } : { low, high };
  return { kind: "attribute", attribute: AGE, asOf: now, relation, ...values } as Statement;
}

test("accepts a receipt at its maximum age, with a day-old challenge and superseded data", async () => {
  const signed = await sign(drawChallenge(party, { back, now: now + 29 * DAY_S }), { party, back });
  const verified = await verify({ ...signed, ...onChain({ rootOf: [1, 2, false, false] }), now: now + 30 * DAY_S });

  assert.partialDeepStrictEqual(verified, { ok: true, isYes: true, anchored: true, askerPresent: true });
  assert.deepEqual(verified.root, { publishedAt: 1, supersededAt: 2 });
  assert.match(verified.words, /Yes: .* As registered by/);
});

test("takes a receipt about tomorrow, and claims nothing that wasn't checked", async () => {
  const verified = await verify({ now: now - DAY_S, person: undefined, statement: "anything" });
  assert.partialDeepStrictEqual(verified, { ok: false, isYes: false, anchored: false, askerPresent: false });
  assert.partialDeepStrictEqual(verified.facts, { question: "any", person: "open" });
  assert.equal(judgeReceipt(verified.facts).answerSentence, undefined);
  assert.partialDeepStrictEqual(await verify({ statement: undefined }), { ok: false, facts: { question: "open" } });
});

for (const [what, changes, code] of [
  ["is from another chain", { chainId: 1_337 }, "MARKET"],
  ["is from another market", { market: STRANGER }, "MARKET"],
  ["is from another provider", { providers: [STRANGER] }, "PROVIDER"],
  [
    "has a verifier that is only trusted for the other circuit",
    { verifiers: { ...ACCEPTS.verifiers, "sealed-answer": [testHash(1)] } },
    "VERIFIER",
  ],
  ["is about another person", { person: RECEIPT.person + 1n }, "PERSON"],
  ["is a second too old", { now: now + 30 * DAY_S + 1 }, "STALE"],
  ["is older than the reader allows", { now: now + 1, maxAge: 0 }, "STALE"],
  ["is over a day ahead", { now: now - DAY_S - 1 }, "STALE"],
  ["was proved for another key", { verificationKeys: undefined }, "PROOF"],
  ["is signed by somebody else", await sign(drawChallenge(party), { party }, 2), "CHALLENGE"],
  ["is signed for another party", await sign(drawChallenge("other.example"), { party }), "CHALLENGE"],
  ["is signed for no party", await sign("desk 7", { party }), "CHALLENGE"],
  ["is signed for another address", await sign(drawChallenge(party, { back: `${back}s` }), { back }), "CHALLENGE"],
  ["is signed for no address", await sign(drawChallenge(party), { back }), "CHALLENGE"],
  ["has an old challenge", await sign(drawChallenge(party, now - DAY_S - 1)), "CHALLENGE"],
  ["has a future challenge", await sign(drawChallenge(party, now + DAY_S + 1)), "CHALLENGE"],
  ["has another answer on chain", onChain({ questionOf: [QuestionStatus.Answered, 0, 1n] }), "CIPHER"],
  ["has an unused nullifier", onChain({ isUsed: false }), "NULLIFIER"],
  [
    "is from a dataset that its provider only publishes",
    onChain({ datasetOf: [STRANGER, 0, RECEIPT.provider, 1n] }),
    "DATASET",
  ],
  ["has an unpublished root", onChain({ rootOf: [0, 0, false, true] }), "ROOT"],
  ["has a revoked root", onChain({ rootOf: [1, 0, true, true] }), "ROOT"],
  ["has a root that was superseded and revoked", onChain({ rootOf: [1, 2, true, false] }), "ROOT"],
  ["names a verifier with other code", onChain({ eth_getCode: "0xfd" }), "CODE"],
  ["names a verifier without code", onChain({ eth_getCode: "0x" }), "CODE"],
] satisfies [string, Partial<VerifyReceiptParameters>, string][]) {
  test(`refuses a receipt that ${what}`, async () => {
    await assertCode(verify(changes), `RECEIPT_${code}`);
  });
}

test("refuses a question in any status but answered, even with the right ciphertext", async () => {
  for (const status of Object.values(QuestionStatus).filter((each) => each !== QuestionStatus.Answered))
    await assertCode(verify(onChain({ questionOf: [status, 0, RECEIPT.cipher] })), "RECEIPT_UNANSWERED");
});

test("refuses the wrong circuit, a question that is always true, and another answer key", async () => {
  await assertCode(verify({}, { ...RECEIPT, circuit: "scorecard" }), "RECEIPT_VERIFIER");
  await assertCode(verify({ statement: "anything" }, prove({ statement: ask("at-least 0") })), "RECEIPT_VACUOUS");
  await assertCode(verify({}, { ...RECEIPT, k: 2n }), "RECEIPT_ANSWER");
});

test("a reader who names no party takes any phrase, and learns if the record has no ID details", async () => {
  assert.ok((await verify(await sign(drawChallenge(party)))).askerPresent);
  assert.equal((await verify({ person: "anybody" }, prove({ person: 0n }))).facts.hasIdDetails, false);
});

for (const [asked, answer, implied, others] of [
  ["between 20 30", true, ["between 20 31", "between 19 30"], ["between 21 31", "between 19 29"]],
  [
    "between 20 30",
    true,
    ["outside 31 40", "outside 10 19"],
    ["outside 30 40", "outside 10 20", "outside 22 28", "outside 10 40"],
  ],
  ["outside 20 30", true, ["outside 20 29", "outside 21 30"], ["outside 19 29", "outside 21 31", "between 40 50"]],
  ["at-least 20", false, ["at-least 21"], ["at-least 19"]],
] as const) {
  test(`a ${answer ? "yes" : "no"} to "${asked}" answers ${implied.join(" and ")}, but not its neighbors`, async () => {
    const receipt = prove({ statement: ask(asked) }, answer);
    for (const text of others) await assertCode(verify({ statement: ask(text) }, receipt), "RECEIPT_STATEMENT");
    for (const text of implied) assert.equal((await verify({ statement: ask(text) }, receipt)).answer, answer);
  });
}

test("a scorecard answers only exactly the same question", async () => {
  const score = (atLeast: string): Statement => ({
    kind: "scorecard",
    scorecard: { name: "file", description: "", fields: [AGE] },
    clauses: [{ coefficients: { age: "1" }, atLeast, weight: 1 }],
    cutoff: 1,
    asOf: now,
  });
  const receipt = prove({ circuit: "scorecard", statement: score("20") });
  assert.ok((await verify({ statement: score("20") }, receipt)).ok);
  await assertCode(verify({ statement: score("19") }, receipt), "RECEIPT_STATEMENT");
});

test("a receipt is an object with short hex as its spelling, and either parsed or not", async () => {
  const spelling = `0x${"0".repeat(4_094)}`;
  assert.equal(parseReceipt({ ...RECEIPT, spelling }).spelling, spelling);

  const changed = [{ spelling: `${spelling}00` }, { spelling: "Ada" }, { nonce: "1" }].map((change) => ({
    ...RECEIPT,
    ...change,
  }));
  for (const given of [null, 1, ...changed]) await assertCode(() => parseReceipt(given), "RECEIPT_INVALID");
});

test("a refused receipt's description names no provider", () => {
  assert.match(
    describeReceipt(RECEIPT, { refusal: "RECEIPT_PROOF" }, true),
    /^Don't rely on this receipt: [^.]*proof[^.]*\.$/,
  );
});

test("beyond a local chain, a receipt's risk is that of the key that verified it", async () => {
  // With the mock's beta of 3 as its delta, the key is no test key, and C has to be a third.
  const [key = assert.fail()] = Object.values(ACCEPTS.verificationKeys ?? {});
  const receipt = prove({ chainId: 10 });
  const c = bn254.G1.Point.fromAffine({ x: receipt.proof[6], y: receipt.proof[7] });
  const { x, y } = c.multiply(bn254.fields.Fr.inv(3n));

  const verificationKeys = { "sealed-answer": { ...key, delta: key.beta } };
  const { facts } = await verify(
    { chainId: 10, verificationKeys },
    parseReceipt({ ...receipt, proof: receipt.proof.toSpliced(6, 2, x, y) }),
  );
  assert.equal(facts.keyRisk, "unknown-origin");
});

test("a receipt can't escape its key risk by claiming a local chain", async () => {
  await assertCode(verify({ chainId: 10 }), "RECEIPT_MARKET");
  // Without a network, the command line takes the chain from the receipt, and only the endpoints from its user.
  await assertCode(verify(onChain({ eth_chainId: "0xa" })), "NODE_OF_OTHER_CHAIN");
});
