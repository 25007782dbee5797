import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { encodeAbiParameters, parseAbiParameters } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { type CheckReceiptInput, challengeFor, checkReceipt, type JudgedReceipt } from "./check-receipt.ts";
import { queryOfReceipt } from "./receipt.ts";
import { ACCEPTS, createEndpoint, PAPERS, RECEIPT } from "./testing/valid-receipt.ts";

const { now: _, ...accepted } = ACCEPTS;

function check(options: Partial<CheckReceiptInput>, accepts: object = {}): Promise<JudgedReceipt> {
  return checkReceipt(RECEIPT, { ...options, accepts: { ...accepted, ...accepts } });
}

/** The verdict, and each step's error code or state. */
function summarize({ verdict, steps }: JudgedReceipt): string {
  return `${verdict}: ${steps.map(({ code, state }) => code ?? state).join(" ")}`;
}

for (const [what, changes, expected] of [
  ["confirms everything", {}, "accepted: passed passed passed passed"],
  ["is another chain", { eth_chainId: "0x1" }, "unknown: passed NODE_OF_OTHER_CHAIN skipped passed"],
  ["contradicts the receipt", { isUsed: false }, "refused: passed RECEIPT_NULLIFIER skipped passed"],
  ["has a verifier that says no", { verifyProof: false }, "refused: passed passed VERIFIER_SAYS_NO passed"],
  ["can't run the verifier", { verifyProof: undefined }, "unknown: passed passed CHAIN_UNREACHABLE passed"],
] as const) {
  test(`the verdict and steps of a chain that ${what}`, async () => {
    const checked = await check({ client: createEndpoint(changes).client });
    assert.deepEqual([summarize(checked), checked.confirmed], [expected, undefined]);
    assert.equal(checked.facts.refusal, checked.steps.find(({ state }) => state === "refused")?.code);
    assert.doesNotMatch(JSON.stringify(checked.steps), /Only one/);
  });
}

test("an untrusted provider's valid receipt is no yes", async () => {
  const checked = await check({ client: createEndpoint().client }, { providers: [testAddress(9)] });
  assert.deepEqual([summarize(checked), checked.isYes], ["untrusted: passed passed passed RECEIPT_PROVIDER", false]);
});

test("without an endpoint or an expected question, the steps say what is missing", async () => {
  const checked = await check({ rpc: [] }, { statement: undefined, person: PAPERS });
  assert.equal(summarize(checked), "unanchored: passed skipped skipped passed skipped");
  assert.match(`${checked.steps.at(-1)?.words}`, /which statement you expect/);
  assert.deepEqual([checked.askerPresent, checked.signals.length], [false, 4]);
});

async function serve(changes: Record<string, unknown> = {}): Promise<string> {
  return `${(await createEndpoint(changes).listen())[0]}`;
}

for (const [what, changes, expected] of [
  ["doesn't answer", { isUsed: undefined }, "unknown: passed NODES_SILENT skipped passed"],
  ["disagrees", { isUsed: false }, "unknown: passed NODES_DISAGREE skipped passed"],
] as const) {
  test(`there's no yes if one of two endpoints ${what}`, async () => {
    assert.equal(summarize(await check({ rpc: [await serve(), await serve(changes)] })), expected);
  });
}

test("an only endpoint is believed with a caveat, even if it's named twice", async () => {
  const url = await serve();
  const { verdict, facts, steps } = await check({ rpc: [url, url] });
  assert.deepEqual([verdict, facts.chain], ["accepted", "one-endpoint"]);
  assert.match(`${steps[1]?.words}`, /Only one RPC endpoint/);
});

const TRANSACTION = testHash(7);

/** What an endpoint says about a block in which a transaction gave an answer. */
function withAnswer(transactionHash = TRANSACTION, cipher = RECEIPT.cipher): Record<string, unknown> {
  const words = [queryOfReceipt(RECEIPT), cipher, RECEIPT.nullifier] as const;
  const data = encodeAbiParameters(parseAbiParameters("uint256, uint256, uint256"), words);
  const block = { blockNumber: "0x5", blockHash: testHash(5), transactionIndex: "0x0" };
  return {
    eth_getTransactionByHash: { ...block, hash: TRANSACTION, from: RECEIPT.provider, to: RECEIPT.market, input: "0x" },
    eth_getLogs: [{ ...block, address: RECEIPT.market, topics: [], data, transactionHash, logIndex: "0x0" }],
  };
}

const pruned = { eth_getTransactionByHash: null };
for (const [what, endpoints, expected] of [
  ["both endpoints have its answer", [withAnswer(), withAnswer()], "confirmed"],
  ["it's made up or pruned", [pruned, pruned], "unchecked"],
  ["another one in its block has the answer", [withAnswer(testHash(8)), withAnswer(testHash(8))], "unchecked"],
  ["it has another answer", [withAnswer(TRANSACTION, 1n), withAnswer(TRANSACTION, 1n)], "unchecked"],
  ["one endpoint has it, and the other doesn't", [withAnswer(), pruned], "unchecked"],
  ["one endpoint has it, and the other fails", [withAnswer(), {}], "unchecked"],
] as const) {
  test(`a good receipt's transaction is ${expected} if ${what}`, async () => {
    const rpc = await Promise.all(endpoints.map(serve));
    const checked = await checkReceipt({ ...RECEIPT, transaction: TRANSACTION }, { accepts: accepted, rpc });
    const note = expected === "unchecked" ? " Its transaction hash is unchecked, and may be wrong." : "";
    assert.deepEqual(
      [checked.isYes, checked.transaction, checked.sentence],
      [true, expected, `The receipt is good.${note}`],
    );
  });
}

test("without a chain a transaction is unchecked, and a receipt needn't have one", async () => {
  const offline = await checkReceipt({ ...RECEIPT, transaction: TRANSACTION }, { accepts: accepted });
  assert.equal(offline.transaction, "unchecked");
  assert.equal((await check({ client: createEndpoint().client })).transaction, undefined);
});

test("a signature that isn't a key's is left to the chain, and until it answers the asker isn't present", async () => {
  const { client } = createEndpoint({ eth_chainId: undefined });
  const signature = await privateKeyToAccount(testHash(1)).signMessage({ message: challengeFor(RECEIPT, "desk 7") });
  assert.equal((await check({ client }, { challenge: { text: "desk 7", signature } })).askerPresent, false);

  const offline = { ...client, request: () => Promise.reject(new Error("down")) };
  const checked = await check({ client: offline }, { challenge: { text: "desk 7", signature: "0x12" } });
  assert.equal(summarize(checked), "unknown: passed CHAIN_UNREACHABLE skipped passed");
});

test("a question that can't be encoded is refused, and has no signal", async () => {
  const receipt = { ...RECEIPT, statement: { ...RECEIPT.statement, value: "1.5" } };
  const { verdict, signals } = await checkReceipt(receipt, { accepts: accepted });
  assert.deepEqual([verdict, signals.some(({ name }) => name === "query")], ["refused", false]);
});

test("a mistake in the options is named, and isn't blamed on the receipt", async () => {
  const keys = [null, 1, { alpha: [] }, { signals: [] }, { vk_alpha_1: [] }].map((scorecard) => ({ scorecard }));
  const mistakes = {
    person: [null, {}, "Ada", { ...PAPERS, birthDate: "" }],
    statement: [{ kind: "attribute" }],
    verificationKeys: [null, 1, ...keys],
  };
  for (const [name, values] of Object.entries(mistakes)) {
    for (const value of values)
      assert.match((await assertCode(check({}, { [name]: value }), "ACCEPTS_INVALID")).message, new RegExp(name));
  }

  for (const maxAgeS of [-1, "60", Number.NaN])
    assert.match((await assertCode(check({}, { maxAgeS }), "ACCEPTS_INVALID")).message, /maxAge/);

  for (const rpc of ["rpc", ["rpc"], ["wss://rpc.example"]])
    await assertCode(check({ rpc: rpc as never }), "ACCEPTS_INVALID");
  await assertCode(checkReceipt(RECEIPT, undefined as never), "ACCEPTS_INVALID");
  assert.equal((await check({ maxAgeS: 0, now: ACCEPTS.now + 1 } as object, { maxAgeS: 0 })).verdict, "refused");
});

test("an error in the caller's own code is passed on", async () => {
  const broken = (name: string): object =>
    Object.defineProperty({}, name, { enumerable: true, get: () => assert.fail("own") });
  for (const accepts of [
    { person: broken("name") },
    { verificationKeys: broken("scorecard") },
    { statement: broken("value") },
  ])
    await assert.rejects(check({}, accepts), { message: "own" });
});
