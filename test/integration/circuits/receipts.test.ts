// A receipt of @quorate/proofs over a real proof, a real market, and everything that a relying party may not accept.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { datasetIdOf, type Quote } from "@quorate/core/internal";
import {
  type AttributeDefinition,
  buildInputs,
  challengeMessage,
  cipherOf,
  consentMessage,
  createReceipt,
  createTree,
  definitionHash,
  drawChallenge,
  encodeValue,
  FIELD_MODULUS,
  leafOf,
  parseReceipt,
  parseVerificationKey,
  type Question,
  queryOfQuestion,
  queryOfReceipt,
  type Receipt,
  type RecordData,
  receiptToJson,
  subjectFromSecret,
  subjectIdOf,
  type VerifyReceiptParameters,
  verifyReceipt,
} from "@quorate/proofs/internal";
import { createProver } from "@quorate/proofs/node";
import { type AcceptedReceipts, type CheckedReceipt, checkReceipt } from "@quorate/receipt-check";
import {
  createAsker,
  type OpenAnswerOptions,
  type OpenedAnswer,
  type QueryRecord,
  type QueryStore,
} from "@quorate/sdk/internal/queries";
import { assertCode, startRpcNode } from "@quorate/testkit";
import {
  type Address,
  type Client,
  createClient,
  createPublicClient,
  custom,
  type Hex,
  toFunctionSelector,
  toHex,
} from "viem";
import { mined, TestQueryMarket } from "../queries/support/market.ts";

const INCOME: AttributeDefinition = { name: "income", unit: "EUR", scale: 2, signed: false, description: "Yearly" };
const DEFINITION = definitionHash({
  version: 1,
  name: "payroll",
  history: false,
  attributes: [INCOME],
  scorecards: [],
});
const PERSON = 4_711n;
const OTHER = "0x00000000000000000000000000000000000000C3";
const ZERO_HASH: Hex = `0x${"00".repeat(32)}`;

let chain: TestQueryMarket;
let client: Client;
let receipt: Receipt;
let unpaidReceipt: Receipt;
let accepted: VerifyReceiptParameters;
let signature: Hex;
let asked: { readonly question: Question; readonly quote: Quote };

before(async () => {
  chain = await TestQueryMarket.create();
  client = createClient({
    transport: custom({ request: ({ method, params }) => chain.rpc(method, ...((params ?? []) as unknown[])) }),
  });
  const now = await chain.now();
  const provider = chain.provider.address as Address;
  const subject = subjectFromSecret(new Uint8Array(32).fill(7), provider);
  const record: RecordData = {
    kind: "attribute",
    attribute: INCOME,
    value: encodeValue("120000", INCOME),
    validFrom: now - 1000,
    validUntil: now + 1000,
    budget: 3,
  };
  const question: Question = {
    ...chain.domain,
    provider,
    asker: chain.asker.address as Address,
    verifier: (await chain.verifierOf("sealed-answer")) as Address,
    nonce: 99n,
    subjectKey: subject.publicKey,
    subjectNonce: 1_234n,
    person: PERSON,
    statement: { kind: "attribute", attribute: INCOME, relation: "at-least", value: "100000", asOf: now },
    k: (1n << 247n) + 5n,
  };
  const leaf = leafOf(record, { subjectId: subjectIdOf(subject.publicKey, PERSON), nk: subject.nk });
  const tree = createTree();
  const path = tree.path(tree.insert(leaf));
  const query = queryOfQuestion(question);
  const consent = { query, leaf, notAfter: now + 60, signature: subject.sign(consentMessage(query, leaf)) };
  const parts = { subjectKey: subject.publicKey, person: PERSON, nk: subject.nk, path, root: tree.root, i: 0, now };
  const built = buildInputs({ question, record, consent, ...parts });

  const prover = await createProver();
  const { proof } = await prover.prove(built.circuit, built.inputs, { signals: built.signals });
  // The same answer from another use of the record: equally true, but not what was paid for.
  const unpaid = buildInputs({ question, record, consent, ...parts, i: 1 });
  const unpaidProof = await prover.prove(unpaid.circuit, unpaid.inputs);
  await prover.close();
  const market = chain.market.connect(chain.provider);
  await mined(market.registerDataset(DEFINITION, 86_400, OTHER));
  const dataset = datasetIdOf(provider, DEFINITION);
  await mined(market.publishRoot(dataset, tree.root));
  const quote = await chain.quote(
    { query, root: tree.root, circuit: "sealed-answer" },
    { dataset, expiry: now + 3_600 },
  );
  await chain.ask(quote);
  const [cipher, nullifier] = built.signals;
  receipt = createReceipt({ question, quote, cipher, nullifier, proof });
  unpaidReceipt = { ...receipt, nullifier: unpaid.signals[1], proof: unpaidProof.proof };
  accepted = {
    client,
    ...chain.domain,
    providers: [OTHER, provider],
    verifiers: { "sealed-answer": [quote.verifierCodeHash], scorecard: [] },
    statement: "anything",
    person: "anybody",
    now: now + 60,
  };
  await assertCode(verifyReceipt(receipt, accepted), "RECEIPT_UNANSWERED");
  await mined(chain.answer(quote, { cipher, nullifier, proof: [...proof] }));
  signature = (await chain.asker.signMessage(challengeMessage(receipt, "desk 7, 12:00"))) as Hex;
  asked = { question, quote };
});
after(() => chain.connection.close());

const statement = { kind: "attribute", attribute: INCOME, relation: "at-least" } as const;

describe("a receipt", () => {
  test("shows the answer, the root's age and what is not known", async () => {
    const shown = await verifyReceipt(receipt, accepted);
    const { publishedAt, supersededAt } = shown.root ?? {};
    assert.deepEqual(
      [shown.ok, shown.anchored, shown.answer, shown.askerPresent, shown.person, supersededAt],
      [true, true, true, false, PERSON, 0],
    );
    assert.ok((publishedAt ?? 0) > 0 && (publishedAt ?? 0) <= (await chain.now()));
    assert.match(shown.words, / Yes: income is at least 100\u202f000 EUR on \d{4}-.* As registered by 0x/);
    assert.match(shown.words, /may have copied it/);
    assert.doesNotMatch(shown.words, /[Uu]nanchored/);
  });

  test("without a chain is proved, and says that it is not anchored", async () => {
    const shown = await verifyReceipt(receipt, { ...accepted, client: undefined });
    assert.deepEqual([shown.anchored, shown.answer, shown.root], [false, true, undefined]);
    assert.match(shown.words, /Unanchored/);
  });

  test("is accepted for the expected statement, person and age", async () => {
    const narrow = { statement: { ...statement, value: "100000.00 EUR" }, person: PERSON, maxAge: 60 };
    assert.equal((await verifyReceipt(receipt, { ...accepted, ...narrow })).answer, true);
  });

  test("satisfies statements that it implies, and no others", async () => {
    const verify = (relation: object) =>
      verifyReceipt(receipt, {
        ...accepted,
        statement: { ...statement, ...relation } as NonNullable<VerifyReceiptParameters["statement"]>,
      });
    for (const follows of [
      { relation: "at-least", value: "90000" },
      { relation: "greater-than", value: "99999.99" },
      { relation: "outside", low: "0", high: "99999" },
    ])
      assert.equal((await verify(follows)).answer, true, JSON.stringify(follows));
    for (const open of [
      { relation: "between", low: "90000", high: "200000" },
      { relation: "not-equal", value: "100000" },
    ])
      await assertCode(() => verify(open), "RECEIPT_STATEMENT");
  });

  test("shows that the asker is present by its signature over the challenge", async () => {
    const challenge = { text: "desk 7, 12:00", signature };
    for (const reader of [client, undefined]) {
      const shown = await verifyReceipt(receipt, { ...accepted, client: reader, challenge });
      assert.equal(shown.askerPresent, true);
      assert.doesNotMatch(shown.words, /copied/);
    }
  });

  test("is accepted only with explicit expectations, or an explicit opt-out", async () => {
    const { statement: _, person: __, ...unsaid } = accepted;
    const named = { statement: { ...statement, value: "100000" }, person: PERSON };
    const cases: readonly (readonly [Partial<VerifyReceiptParameters>, boolean, RegExp])[] = [
      [{}, false, /^[^.]*haven't compared the person's ID details, and you haven't said which question/],
      [{ statement: named.statement }, false, /^[^.]*haven't compared the person's ID details\./],
      [{ person: PERSON }, false, /^[^.]*which question you expect/],
      [named, true, /copied it\.$/],
      [{ statement: "anything", person: "anybody" }, true, /copied it\.$/],
    ];
    for (const [expected, ok, words] of cases) {
      const shown = await verifyReceipt(receipt, { ...unsaid, ...expected, client: undefined });
      assert.deepEqual([shown.ok, shown.answer], [ok, true]);
      assert.match(shown.words, words);
    }
  });

  test("identifies its asker by a challenge generated for this relying party alone", async () => {
    const sign = async (text: string) => (await chain.asker.signMessage(challengeMessage(receipt, text))) as Hex;
    const text = drawChallenge("harbor.example", accepted.now);
    assert.match(challengeMessage(receipt, text), /\nChallenge: For harbor\.example, \d{4}-.*Z, [0-9a-f]{32}$/);
    assert.notEqual(drawChallenge("harbor.example", accepted.now), text);
    const check = async (over: object, now = accepted.now) =>
      verifyReceipt(receipt, { ...accepted, now, challenge: { text, signature: await sign(text), ...over } });
    assert.equal((await check({ party: "harbor.example" })).askerPresent, true);
    await assertCode(check({ party: "other.example" }), "RECEIPT_CHALLENGE");
    await assertCode(check({}, accepted.now + 2 * 86_400), "RECEIPT_CHALLENGE");
    // A custom challenge, as in the first release, counts if no name is required.
    const own = { text: "desk 7, 12:00", signature };
    assert.equal((await check(own)).askerPresent, true);
    await assertCode(check({ ...own, party: "harbor.example" }), "RECEIPT_CHALLENGE");
    for (const party of ["", "two\nlines"]) await assertCode(() => drawChallenge(party, 1), "CHALLENGE_INVALID");
  });

  test("is checked against the published key of a ceremony, by circuit or by verifier", async () => {
    const file = new URL("../../../circuits/keys/sealed-answer.json", import.meta.url);
    const { verificationKey } = JSON.parse(readFileSync(file, "utf8")) as { verificationKey: Record<string, unknown> };
    const key = parseVerificationKey(verificationKey);
    const foreign = { ...key, delta: key.beta };
    const { verifierCodeHash: hash } = receipt;
    for (const [verificationKeys, code] of [
      [{ "sealed-answer": key }, undefined],
      [{ "sealed-answer": foreign }, "RECEIPT_PROOF"],
      [{ "sealed-answer": foreign, [hash]: key }, undefined],
    ] as const) {
      const shown = verifyReceipt(receipt, { ...accepted, verificationKeys });
      if (code === undefined) assert.equal((await shown).answer, true);
      else await assertCode(shown, code);
    }
    for (const broken of [
      {},
      { ...verificationKey, nPublic: 3 },
      { ...verificationKey, vk_alpha_1: ["1", "1", "1"] },
    ]) {
      await assertCode(() => parseVerificationKey(broken), "VERIFICATION_KEY_INVALID");
    }
  });

  test("round-trips through JSON, names no record, and is rejected when malformed", async () => {
    const text = JSON.stringify(receiptToJson(receipt));
    const read = parseReceipt(JSON.parse(text));
    assert.deepEqual(read, receipt);
    assert.equal((await verifyReceipt(read, accepted)).answer, true);
    for (const secret of ["nk", "leaf", "subjectId", "consent", "subjectKey", "subjectNonce"]) {
      assert.equal(text.includes(`"${secret}"`), false, secret);
    }
    const json = JSON.parse(text) as object;
    for (const change of [
      { version: 2 },
      { cipher: `${FIELD_MODULUS}` },
      { nullifier: "-1" },
      { proof: ["1"] },
      { statement: { ...statement, value: 5 } },
      { note: "x" },
      { k: "0x5" },
    ]) {
      await assertCode(() => parseReceipt({ ...json, ...change }), "RECEIPT_INVALID");
    }
  });
});

describe("a receipt is refused", () => {
  const change = (over: Partial<Receipt>) => (): [Receipt, VerifyReceiptParameters] => [
    { ...receipt, ...over },
    accepted,
  ];
  const accept = (over: Partial<VerifyReceiptParameters>) => (): [Receipt, VerifyReceiptParameters] => [
    receipt,
    { ...accepted, ...over },
  ];
  const about = (over: object) => (): [Receipt, VerifyReceiptParameters] => [
    { ...receipt, statement: { ...receipt.statement, ...over } as Receipt["statement"] },
    accepted,
  ];
  const cases: readonly (readonly [string, () => [Receipt, VerifyReceiptParameters], string])[] = [
    ["of another market", accept({ market: OTHER }), "MARKET"],
    ["of another chain", accept({ chainId: 1 }), "MARKET"],
    ["of a provider that is not trusted", accept({ providers: [OTHER] }), "PROVIDER"],
    [
      "of a verifier that is not known",
      accept({ verifiers: { "sealed-answer": [ZERO_HASH], scorecard: [] } }),
      "VERIFIER",
    ],
    ["for another circuit", change({ circuit: "scorecard" }), "VERIFIER"],
    ["about a lower threshold than expected", accept({ statement: { ...statement, value: "100000.01" } }), "STATEMENT"],
    [
      "about the opposite",
      accept({ statement: { ...statement, relation: "less-than", value: "100000" } }),
      "STATEMENT",
    ],
    [
      "about the same words in another unit",
      accept({ statement: { ...statement, attribute: { ...INCOME, unit: "USD" }, value: "100000" } }),
      "STATEMENT",
    ],
    ["about another person", accept({ person: PERSON + 1n }), "PERSON"],
    ["that is too old", () => [receipt, { ...accepted, now: accepted.now + 31 * 86_400 }], "STALE"],
    ["that is older than wished", accept({ maxAge: 59 }), "STALE"],
    ["about days to come", () => [receipt, { ...accepted, now: accepted.now - 2 * 86_400 }], "STALE"],
    ["that says nothing", about({ value: "0" }), "VACUOUS"],
    ["with another threshold written into it", about({ value: "110000" }), "ANSWER"],
    ["with another relation written into it", about({ relation: "at-most" }), "ANSWER"],
    ["with another person written into it", change({ person: 5n }), "ANSWER"],
    ["with another subject", change({ subjectRef: 5n }), "ANSWER"],
    ["with another key", change({ k: 5n }), "ANSWER"],
    ["with another asker", change({ asker: OTHER }), "ANSWER"],
    ["with a cipher that somebody changed", () => [{ ...receipt, cipher: receipt.cipher - 1n }, accepted], "ANSWER"],
    [
      "with the opposite answer, by somebody who has the key",
      () => [{ ...receipt, cipher: cipherOf(false, receipt.k, queryOfReceipt(receipt)) }, accepted],
      "PROOF",
    ],
    ["with another root", change({ root: 5n }), "PROOF"],
    ["with another nullifier", change({ nullifier: 5n }), "PROOF"],
    ["with a broken proof", change({ proof: [1n, 2n, 3n, 4n, 5n, 6n, 7n, 8n] }), "PROOF"],
    ["with a challenge of another day", accept({ challenge: { text: "desk 7, 12:01", signature: "0x" } }), "CHALLENGE"],
    ["with a dataset of nobody", change({ dataset: ZERO_HASH }), "DATASET"],
    [
      "with a verifier's code that is not there",
      () => {
        const verifiers = { "sealed-answer": [ZERO_HASH], scorecard: [] };
        return [
          { ...receipt, verifierCodeHash: ZERO_HASH },
          { ...accepted, verifiers },
        ];
      },
      "CODE",
    ],
  ];
  for (const [name, parts, code] of cases) {
    test(`${name}: RECEIPT_${code}`, async () => {
      await assertCode(verifyReceipt(...parts()), `RECEIPT_${code}`);
    });
  }

  test("with a proof that was not paid for: RECEIPT_NULLIFIER", async () => {
    assert.equal((await verifyReceipt(unpaidReceipt, { ...accepted, client: undefined })).answer, true);
    await assertCode(verifyReceipt(unpaidReceipt, accepted), "RECEIPT_NULLIFIER");
  });

  test("when the chain has another cipher: RECEIPT_CIPHER", async () => {
    const selector = toFunctionSelector("questionOf(address,uint256)");
    const otherCipher = custom({
      request: async ({ method, params }: { method: string; params?: unknown[] }) => {
        const result = await chain.rpc(method, ...(params ?? []));
        const [call] = (params ?? []) as { readonly data?: string }[];
        const isRead = method === "eth_call" && call?.data?.startsWith(selector) === true;
        return isRead ? `${`${result}`.slice(0, -64)}${"05".padStart(64, "0")}` : result;
      },
    });
    const parameters = { ...accepted, client: createClient({ transport: otherCipher }) };
    await assertCode(verifyReceipt(receipt, parameters), "RECEIPT_CIPHER");
  });

  test("with someone else's signature on the challenge", async () => {
    const text = "desk 7, 12:00";
    const stolen = (await chain.stranger.signMessage(challengeMessage(receipt, text))) as Hex;
    for (const reader of [client, undefined]) {
      const challenge = { text, signature: stolen };
      await assertCode(verifyReceipt(receipt, { ...accepted, client: reader, challenge }), "RECEIPT_CHALLENGE");
    }
  });

  test("when the chain has another root, or the provider revoked it", async () => {
    // The dataset of the scenario is the provider's as well, and does not have this root.
    await assertCode(verifyReceipt({ ...receipt, dataset: chain.dataset }, accepted), "RECEIPT_ROOT");
    const rewind = await chain.snapshot();
    await mined(chain.market.connect(chain.provider).revokeRoot(receipt.dataset, receipt.root));
    await assertCode(verifyReceipt(receipt, accepted), "RECEIPT_ROOT");
    await rewind();
    assert.equal((await verifyReceipt(receipt, accepted)).anchored, true);
  });

  test("when question and quote do not belong together", async () => {
    const { provider, verifier, cipher, nullifier, proof } = receipt;
    const quote = await chain.quote({ query: 5n, root: receipt.root, circuit: "sealed-answer" });
    const subject = subjectFromSecret(new Uint8Array(32), provider);
    const question: Question = { ...receipt, verifier, subjectKey: subject.publicKey, subjectNonce: 1n };
    await assertCode(() => createReceipt({ question, quote, cipher, nullifier, proof }), "RECEIPT_QUERY");
  });
});

describe("an asker with a single RPC endpoint", () => {
  type Answering = (method: string, params: readonly unknown[], result: unknown) => unknown;

  /** The asker's client and record, on an endpoint that may misreport the chain. */
  async function answerBy(answering: Answering, options?: OpenAnswerOptions): Promise<OpenedAnswer> {
    const { question, quote } = asked;
    const { verifier, verifierCodeHash, token, price, bond, window } = quote;
    const queryId = toHex(quote.query, { size: 32 });
    let record: QueryRecord = {
      ...question,
      version: 1,
      queryId,
      providerUrl: "http://127.0.0.1:1",
      dataset: quote.dataset,
      definition: {},
      statement: question.statement as never,
      offer: { circuit: "sealed-answer", verifier, verifierCodeHash, token, price, bond, window },
      root: quote.root,
      key: undefined as never,
      createdAt: 0,
      createdAtBlock: 0,
      quote: { quote, signature: "0x" },
      transactions: [],
    };
    const store: QueryStore = {
      get: async () => record,
      put: async (changed) => {
        record = changed;
      },
      list: async () => [record],
      delete: async () => {},
    };
    const transport = custom({
      request: async ({ method, params = [] }: { method: string; params?: unknown[] }) =>
        answering(method, params, await chain.rpc(method, ...params)),
    });
    const reader = createPublicClient({ transport, cacheTime: 0 });
    const asker = createAsker({ client: { ...chain.domain, public: reader }, store, verifiers: accepted.verifiers });
    return asker.answer(queryId, options);
  }
  const honest: Answering = (_, __, result) => result;
  /** Says that another cipher is stored. */
  const storing =
    (cipher: bigint): Answering =>
    (method, params, result) => {
      const [call] = params as { readonly data?: string }[];
      const isRead = method === "eth_call" && call?.data?.startsWith(toFunctionSelector("questionOf(address,uint256)"));
      return isRead === true ? `${`${result}`.slice(0, -64)}${toHex(cipher, { size: 32 }).slice(2)}` : result;
    };
  /** Has pruned the events, a day later. */
  const forgetful: Answering = (method, _, result) => {
    if (method === "eth_getLogs") return [];
    const isBlock = method === "eth_getBlockByNumber";
    return isBlock ? { ...Object(result), timestamp: toHex(Number(Object(result).timestamp) + 86_400) } : result;
  };

  test("gets the answer once its proof is verified locally", async () => {
    const { answer, isProven } = await answerBy(honest);
    assert.deepEqual([answer, isProven], [true, true]);
  });

  test("waits when state says that it's answered, but a lagging node lacks the event and then the transaction", async () => {
    const missing = new Map<string, unknown>([
      ["eth_getLogs", []],
      ["eth_getTransactionByHash", null],
    ]);
    const { answer, isProven } = await answerBy((method, _, result) => {
      const stale = missing.get(method);
      return missing.delete(method) ? stale : result;
    });
    assert.deepEqual([answer, isProven, missing.size], [true, true, 0]);
  });

  test("never gets an answer other than the proven one, however the endpoint alters the cipher", async () => {
    const { cipher, k } = receipt;
    for (const changed of [cipher - 1n, cipher + 1n]) {
      await assertCode(answerBy(storing(changed)), "ANSWER_NOT_FOUND");
      await assertCode(answerBy(storing(changed), { withoutProof: true }), "ANSWER_UNREADABLE");
    }
    // Colluding with the provider, which has the key, the endpoint can forge the other cipher, but not a proof.
    await assertCode(answerBy(storing(cipherOf(false, k, queryOfReceipt(receipt)))), "ANSWER_NOT_FOUND");
  });

  test("can opt in to an answer whose proof the endpoint has pruned, and is told that it's unproven", async () => {
    await assertCode(answerBy(forgetful), "ANSWER_NOT_FOUND");
    const { answer, isProven } = await answerBy(forgetful, { withoutProof: true });
    assert.deepEqual([answer, isProven], [true, false]);
  });
});

describe("a relying party's check", () => {
  const accepts = (): AcceptedReceipts => ({
    chainId: accepted.chainId,
    market: accepted.market,
    providers: accepted.providers,
    verifiers: accepted.verifiers,
    statement: "anything",
    person: "anybody",
  });
  const check = (given: unknown, over: Partial<AcceptedReceipts> = {}, reader: Client | undefined = client) =>
    checkReceipt(given, { accepts: { ...accepts(), ...over }, client: reader, now: accepted.now });
  const codesOf = ({ steps }: CheckedReceipt): Record<string, string> =>
    Object.fromEntries(steps.map(({ id, state, code }) => [id, code ?? state]));

  test("accepts what was computed, confirmed by the chain and its verifier, and given by a trusted provider", async () => {
    const told: string[] = [];
    const checked = await checkReceipt(JSON.stringify(receiptToJson(receipt)), {
      accepts: accepts(),
      client,
      now: accepted.now,
      onStep: ({ id }) => told.push(id),
    });
    assert.deepEqual(codesOf(checked), { here: "passed", chain: "passed", verifier: "passed", provider: "passed" });
    assert.deepEqual(told, ["here", "chain", "verifier", "provider"]);
    assert.deepEqual([checked.verdict, checked.answer, checked.isYes], ["accepted", true, true]);
    assert.equal(checked.root?.supersededAt, 0);
    assert.match(checked.statement ?? "", /^income is at least 100\u202f000 EUR on \d{4}-/);
    assert.deepEqual(
      checked.signals.map(({ name, value }) => [name, value]),
      [
        ["cipher", receipt.cipher],
        ["nullifier", receipt.nullifier],
        ["root", receipt.root],
        ["query", queryOfReceipt(receipt)],
      ],
    );
  });

  test("accepts no receipt without expectations, as in the first release's first sample", async () => {
    const { statement: _, person: __, ...unsaid } = accepts();
    for (const [over, words] of [
      [{}, /which statement and person you expect/],
      [{ statement: { ...statement, value: "100000" } }, /which person you expect/],
      [{ person: PERSON }, /which statement you expect/],
    ] as const) {
      const options = { accepts: { ...unsaid, ...over }, client, now: accepted.now };
      const checked = await checkReceipt(receiptToJson(receipt), options);
      assert.deepEqual([checked.verdict, checked.isYes, checked.answer], ["unspecified", false, true]);
      assert.match(checked.steps.find(({ id }) => id === "expected")?.words ?? "", words);
    }
    const named = await check(receiptToJson(receipt), { statement: { ...statement, value: "100000" }, person: PERSON });
    assert.deepEqual([named.verdict, named.isYes], ["accepted", true]);
  });

  test("throws on invalid settings, naming the field, before querying any chain", async () => {
    const wrong: readonly (readonly [object, RegExp])[] = [
      [{ market: "quorate.eth" }, /market/],
      [{ providers: ["payroll"] }, /providers\.0/],
      [{ providers: undefined }, /providers/],
      [{ verifiers: undefined }, /verifiers/],
      [{ chainId: "31337" }, /chainId/],
      [{ statement: { ...statement, value: 100_000 } }, /statement: /],
      [
        { statement: { kind: "attribute", attribute: { name: "income" }, relation: "at-least", value: "1" } },
        /statement/,
      ],
      [{ person: "Ada" }, /person/],
      [{ maxAgeS: "30" }, /maxAge/],
      [{ challenge: { text: "", signature: "0x" } }, /challenge\.text/],
      [{ verificationKeys: { "sealed-answer": { protocol: "groth16" } } }, /the network file's verificationKeys/],
    ];
    const silent = createClient({ transport: custom({ request: () => assert.fail("a chain was asked") }) });
    for (const [over, words] of wrong) {
      const error = await assertCode(check(receiptToJson(receipt), over, silent), "ACCEPTS_INVALID");
      assert.match(error.message, words);
    }
    const json = receiptToJson(receipt);
    for (const rpc of ["http://127.0.0.1:1", ["localhost"]]) {
      await assertCode(checkReceipt(json, { accepts: accepts(), rpc: rpc as string[] }), "ACCEPTS_INVALID");
    }
    await assertCode(checkReceipt(json, {} as never), "ACCEPTS_INVALID");
    // Alternative spellings are valid: a person as text, uppercase hashes, no verifier for a circuit.
    const [hash = ""] = accepted.verifiers["sealed-answer"];
    const verifiers = { "sealed-answer": [`0x${hash.slice(2).toUpperCase()}`] } as never;
    assert.equal((await check(json, { verifiers, person: `${PERSON}` as never })).verdict, "accepted");
  });

  test("reports an endpoint on the wrong chain without judging the receipt", async () => {
    const other = createClient({
      transport: custom({
        request: ({ method, params }) =>
          method === "eth_chainId" ? Promise.resolve("0x1") : chain.rpc(method, ...((params ?? []) as unknown[])),
      }),
    });
    const checked = await check(receiptToJson(receipt), {}, other);
    assert.deepEqual([checked.verdict, codesOf(checked).chain], ["unknown", "NODE_OF_OTHER_CHAIN"]);
  });

  test("tells a good proof of a provider that is not trusted from a bad one", async () => {
    const checked = await check(receiptToJson(receipt), { providers: [OTHER] });
    assert.equal(checked.verdict, "untrusted");
    assert.equal(codesOf(checked).provider, "RECEIPT_PROVIDER");
    assert.equal(codesOf(checked).verifier, "passed");
  });

  test("accepts nothing without a chain", async () => {
    const checked = await checkReceipt(receiptToJson(receipt), { accepts: accepts(), now: accepted.now });
    assert.deepEqual([checked.verdict, checked.answer], ["unanchored", true]);
    assert.deepEqual(codesOf(checked), { here: "passed", chain: "skipped", verifier: "skipped", provider: "passed" });
  });

  test("rejects malformed, tampered and off-chain receipts with a reason", async () => {
    const json = receiptToJson(receipt) as Record<string, unknown>;
    const cases: readonly (readonly [unknown, string, string])[] = [
      ["no json", "here", "RECEIPT_INVALID"],
      [{ ...json, version: 2 }, "here", "RECEIPT_INVALID"],
      [{ ...json, person: "5" }, "here", "RECEIPT_ANSWER"],
      [{ ...json, root: "5" }, "here", "RECEIPT_PROOF"],
      [receiptToJson(unpaidReceipt), "chain", "RECEIPT_NULLIFIER"],
      [{ ...json, dataset: ZERO_HASH }, "chain", "RECEIPT_DATASET"],
    ];
    for (const [given, step, code] of cases) {
      const checked = await check(given);
      assert.deepEqual([checked.verdict, checked.answer, checked.isYes], ["refused", undefined, false], code);
      assert.equal(codesOf(checked)[step], code);
      assert.notEqual(checked.steps.find(({ id }) => id === step)?.words, "");
    }
  });

  test("checks the receipt against the expected statement, person and challenge", async () => {
    const challenge = { text: "desk 7, 12:00", signature };
    assert.equal((await check(receiptToJson(receipt), { challenge, person: PERSON })).askerPresent, true);
    const refusals: readonly (readonly [Partial<AcceptedReceipts>, string])[] = [
      [{ person: PERSON + 1n }, "RECEIPT_PERSON"],
      [{ maxAgeS: 59 }, "RECEIPT_STALE"],
      [{ statement: { ...statement, value: "200000" } }, "RECEIPT_STATEMENT"],
    ];
    for (const [over, code] of refusals) assert.equal(codesOf(await check(receiptToJson(receipt), over)).here, code);
    const stolen = { ...challenge, text: "desk 8" };
    for (const [reader, step] of [
      [client, "chain"],
      [undefined, "here"],
    ] as const) {
      const checked = await checkReceipt(receiptToJson(receipt), {
        accepts: { ...accepts(), challenge: stolen },
        client: reader,
        now: accepted.now,
      });
      assert.equal(codesOf(checked)[step], "RECEIPT_CHALLENGE");
    }
  });

  test("doesn't trust a single endpoint that a question was answered", async (t) => {
    const isUsed = toFunctionSelector("isUsed(address,uint256)");
    const ask = (method: string, params: readonly unknown[]): Promise<unknown> => chain.rpc(method, ...params);
    const start = async (lies: boolean): Promise<string> => {
      const node = await startRpcNode(
        {
          eth_call: (params) => {
            const [call] = params as readonly { readonly data: string }[];
            return lies && call?.data.startsWith(isUsed) ? `0x${"1".padStart(64, "0")}` : ask("eth_call", params);
          },
        },
        ask,
      );
      t.after(() => node.close());
      return node.url;
    };
    const [liar, one, two] = [await start(true), await start(false), await start(false)];
    const at = (given: Receipt, ...rpc: readonly string[]): Promise<CheckedReceipt> =>
      checkReceipt(receiptToJson(given), { accepts: accepts(), rpc, now: accepted.now });
    const unconfirmed = await at(unpaidReceipt, liar);
    assert.deepEqual([unconfirmed.verdict, unconfirmed.confirmed], ["accepted", false]);
    assert.match(unconfirmed.steps[1]?.words ?? "", /Only one RPC endpoint says so/);
    // An attacker who controls one endpoint may be able to silence the other.
    const cutOff = await at(unpaidReceipt, liar, "http://127.0.0.1:9");
    assert.deepEqual([cutOff.verdict, cutOff.isYes, codesOf(cutOff).chain], ["unknown", false, "NODES_SILENT"]);
    assert.equal(codesOf(await at(unpaidReceipt, liar, one)).chain, "NODES_DISAGREE");
    assert.equal(codesOf(await at(unpaidReceipt, liar, one, two)).chain, "RECEIPT_NULLIFIER");
    const paid = await at(receipt, liar, one, two);
    assert.deepEqual([paid.verdict, paid.confirmed], ["accepted", true]);
  });

  test("doesn't mistake an unreachable chain for a rejection, or a verifier's no for a yes", async () => {
    const silent = createClient({ transport: custom({ request: () => Promise.reject(new Error("down")) }) });
    const unknown = await check(receiptToJson(receipt), {}, silent);
    assert.deepEqual([unknown.verdict, codesOf(unknown).chain], ["unknown", "CHAIN_UNREACHABLE"]);
    const selector = toFunctionSelector("verifyProof(uint256[2],uint256[2][2],uint256[2],uint256[4])");
    const says = (word: string): Client =>
      createClient({
        transport: custom({
          request: async ({ method, params }: { method: string; params?: unknown[] }) => {
            const [call] = (params ?? []) as { readonly data?: string }[];
            if (method === "eth_call" && call?.data?.startsWith(selector) === true)
              return `0x${word.padStart(64, "0")}`;
            return chain.rpc(method, ...(params ?? []));
          },
        }),
      });
    const no = await check(receiptToJson(receipt), {}, says("0"));
    assert.deepEqual([no.verdict, codesOf(no).verifier], ["refused", "VERIFIER_SAYS_NO"]);
    assert.equal((await check(receiptToJson(receipt), {}, says("1"))).verdict, "accepted");
  });
});
