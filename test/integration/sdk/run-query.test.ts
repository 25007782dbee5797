import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { toDenseLinkPart } from "@quorate/core/internal";
import { generateSubjectSecret, parseConsentRequest, toJson } from "@quorate/proofs/internal";
import { getAccount } from "@quorate/sdk/actions";
import {
  type ConsentFile,
  createSubject,
  finishQuery,
  getAsker,
  memoryQueryStore,
  memorySubjectStore,
  type QueryClient,
  type QueryEvent,
  type QueryStore,
  type RequestConsentParameters,
  type RunQueryOptions,
  requestConsent,
  runQuery,
  type SubjectClient,
  startQuery,
  toConsentFile,
} from "@quorate/sdk/internal/queries";
import { assertCode, testAddress } from "@quorate/testkit";
import { getAddress, type Hex } from "viem";
import { type Chain, startChain } from "./fixture.ts";
import {
  ANSWER_WINDOW,
  CODE,
  deployQueryMarket,
  PRICE,
  papers,
  type QueryChain,
  type ScriptedDomain,
  scriptedDomain,
  YES_CODE_HASH,
} from "./query-fixture.ts";

const verifiers = { "sealed-answer": [YES_CODE_HASH], scorecard: [] };
/** The scripted provider makes no proofs. The guide's example runs with real ones, in test/e2e/queries. */
const unproven = { withoutKey: true };

describe("runQuery", { timeout: 300_000 }, () => {
  let chain: Chain;
  let queries: QueryChain;
  let domain: ScriptedDomain;

  before(async () => {
    chain = await startChain();
    queries = await deployQueryMarket(chain);
    domain = await scriptedDomain(chain, queries, 5);
    await chain.mint(chain.account(1).address, 1_000_000_000n);
  });
  after(() => chain?.stop());

  const createClient = (confirmations = 1): QueryClient => ({
    client: chain.client(1),
    network: { chainId: 31_337, queryMarket: queries.market, token: chain.token, verifiers, confirmations },
    queryStore: memoryQueryStore(),
    pollIntervalMs: 20,
    fetch: domain.fetch,
  });

  async function enroll(): Promise<SubjectClient> {
    const subject = createSubject({
      client: { public: chain.public, chainId: 31_337, market: queries.market },
      secret: generateSubjectSecret(),
      provider: domain.provider,
      providerUrl: domain.url,
      store: memorySubjectStore(),
      verifiers,
      fetch: domain.fetch,
    });
    await subject.enrol({ code: CODE, papers });
    return subject;
  }

  const getParameters = async (subject: SubjectClient, atLeast = 100_000): Promise<RequestConsentParameters> => ({
    providerUrl: domain.url,
    card: await subject.card(),
    statement: { attribute: "yearly income", atLeast },
    papers,
    maxPrice: "2",
  });

  test("takes a card as the web app's link or as JSON text", async () => {
    const subject = await enroll();
    const parameters = await getParameters(subject);
    const json = toJson(parameters.card);

    for (const card of [`https://app.example/#/ask/${toDenseLinkPart(json)}\n`, JSON.stringify(json)]) {
      const { consentRequest } = await requestConsent(createClient(), { ...parameters, card });
      assert.deepEqual(consentRequest.subjectKey, subject.publicKey);
    }
    await assertCode(
      requestConsent(createClient(), { ...parameters, card: "https://app.example/" }),
      "SUBJECT_CARD_INVALID",
    );
  });

  async function getConsent(client: QueryClient, atLeast?: number): Promise<{ queryId: Hex; consent: ConsentFile }> {
    const subject = await enroll();
    const { queryId, request } = await requestConsent(client, await getParameters(subject, atLeast));
    const received = parseConsentRequest(JSON.parse(JSON.stringify(request)));
    return { queryId, consent: toConsentFile(await subject.consent(received, await subject.review(received))) };
  }

  async function getWealth(): Promise<bigint> {
    const { address: account } = chain.account(1);
    const { free } = await getAccount(queries.client(1), { token: chain.token, account });
    return free + (await chain.balanceOf(account));
  }

  /** Calls `act` once the question is pending. */
  const whenPending =
    (act: (query: bigint) => Promise<unknown>) =>
    (event: QueryEvent): void => {
      if (event.type === "status" && event.view.stage === "pending") void act(BigInt(event.queryId));
    };

  test("goes from a consent to true or false, and a second call pays nothing", async () => {
    for (const [atLeast, expected] of [
      [100_000, true],
      [102_345.51, false],
    ] as const) {
      const client = createClient();
      const question = await getConsent(client, atLeast);
      const getTotalFunds = await getWealth();
      const seen: string[] = [];
      const options: RunQueryOptions = {
        ...unproven,
        confirm: ({ quote }) => seen.push(`confirm ${quote.price}`) > 0,
        onEvent(event) {
          seen.push(event.type === "status" ? event.view.stage : event.type);
          whenPending(domain.answer)(event);
        },
      };
      const output = await runQuery(client, question, options);
      assert.deepEqual([output.answer, output.price, output.isProven], [expected, PRICE, false]);
      assert.deepEqual(seen, ["quoting", "quoted", `confirm ${PRICE}`, "paying", "asked", "pending", "answered"]);
      const confirm = (): never => assert.fail("it's paid already");
      assert.deepEqual(await runQuery(client, { queryId: question.queryId }, { ...unproven, confirm }), output);
      assert.equal(await getWealth(), getTotalFunds - PRICE);
      await assertCode(finishQuery(client, question.queryId), "VERIFICATION_KEY_MISSING");
    }
  });

  for (const moment of ["before", "after"] as const) {
    test(`pays once if it dies ${moment} any write to the store`, async () => {
      const dead = new Error("the process dies here");
      let fatalWrite = 1;
      for (; ; fatalWrite++) {
        const client = createClient();
        const question = await getConsent(client);
        const getTotalFunds = await getWealth();
        let writes = 0;
        const queryStore: QueryStore = {
          ...client.queryStore,
          async put(record) {
            writes += 1;
            if (writes < fatalWrite || (writes === fatalWrite && moment === "after"))
              await client.queryStore.put(record);
            if (writes >= fatalWrite) throw dead;
          },
        };
        // A deposit of its own is the payment with the most steps.
        const options = { ...unproven, funding: "deposit", onEvent: whenPending(domain.answer) } as const;
        const first = await runQuery({ ...client, queryStore }, question, options).catch(() => undefined);
        assert.equal(first === undefined, writes >= fatalWrite);
        assert.equal((await runQuery(client, question, options)).answer, true, `write ${fatalWrite}`);
        assert.equal(await getWealth(), getTotalFunds - PRICE, `write ${fatalWrite}`);
        if (first !== undefined) break;
      }
      assert.ok(fatalWrite > 5, "the question, the quote and three transactions are stored");
    });
  }

  test("stops at its signal in every step, and resumes afterward", async () => {
    const client = createClient();
    const question = await getConsent(client);
    const getTotalFunds = await getWealth();
    for (const [step, paid] of [
      ["quoting", 0n],
      ["quoted", 0n],
      ["paying", 0n],
      ["asked", PRICE],
      ["status", PRICE],
    ] as const) {
      const stop = new AbortController();
      const onEvent = ({ type }: QueryEvent): void => (type === step ? stop.abort(new Error("stopped")) : undefined);
      await assert.rejects(runQuery(client, question, { ...unproven, signal: stop.signal, onEvent }), /stopped/, step);
      assert.equal(await getWealth(), getTotalFunds - paid, step);
    }
    assert.equal((await runQuery(client, question, { ...unproven, onEvent: whenPending(domain.answer) })).answer, true);
    assert.equal(await getWealth(), getTotalFunds - PRICE);
  });

  test("pays nothing if it's declined, has another question's consent, or couldn't verify the proof", async () => {
    const client = createClient();
    const [easier, question] = [await getConsent(client, 10), await getConsent(client)];
    const [getTotalFunds, sent] = [await getWealth(), domain.questions.length];
    await assertCode(runQuery(client, question), "VERIFICATION_KEY_MISSING");
    await assertCode(runQuery(client, { ...question, consent: easier.consent }, unproven), "CONSENT_FILE_OTHER_QUERY");
    const unparsed = JSON.stringify(question.consent);
    await assertCode(runQuery(client, { ...question, consent: unparsed }, unproven), "CONSENT_FILE_INVALID");
    assert.equal(domain.questions.length, sent, "the consent isn't used up");
    await assertCode(runQuery(client, question, { ...unproven, confirm: () => false }), "QUERY_DECLINED");
    assert.equal((await getAsker(client).resume(question.queryId)).stage, "quoted");
    assert.equal(await getWealth(), getTotalFunds);
  });

  test("reclaims the payment when nobody answers, and never reports that as false", async () => {
    const client = createClient();
    const question = await getConsent(client);
    const getTotalFunds = await getWealth();
    const onEvent = whenPending(() => chain.advance(ANSWER_WINDOW + 1));
    for (const call of ["first", "second"]) {
      const { details } = await assertCode(runQuery(client, question, { ...unproven, onEvent }), "QUERY_EXPIRED");
      assert.equal(details?.refunded, PRICE.toString(), call);
      assert.equal(await getWealth(), getTotalFunds, call);
    }
  });

  test("waits for a last-minute answer that isn't confirmed yet", async () => {
    const client = createClient();
    const { queryId } = await startQuery(client, await getConsent(client), unproven);
    await chain.test.mine({ blocks: 3 });
    await domain.answer(BigInt(queryId));
    await chain.advance(ANSWER_WINDOW + 1);
    const stages: string[] = [];
    const onEvent = (event: QueryEvent): void => {
      if (event.type === "status" && stages.push(event.view.stage) === 1) void chain.test.mine({ blocks: 3 });
    };
    const patient = { ...createClient(3), queryStore: client.queryStore };
    assert.equal((await finishQuery(patient, queryId, { ...unproven, onEvent })).answer, true);
    assert.deepEqual([stages[0], stages.at(-1)], ["overdue", "answered"]);
  });

  test("requestConsent needs a trusted provider and a price limit, and keeps to the limit", async () => {
    const client = createClient();
    const parameters = await getParameters(await enroll());
    const request = (changes: object): Promise<unknown> => requestConsent(client, { ...parameters, ...changes });
    await assertCode(request({ providerUrl: undefined }), "QUERY_PARAMETERS_INVALID");
    for (const maxPrice of [undefined, 5, "five"]) await assertCode(request({ maxPrice }), "QUERY_PARAMETERS_INVALID");
    for (const maxPrice of ["1.99", PRICE - 1n]) await assertCode(request({ maxPrice }), "PRICE_TOO_HIGH");
    await assertCode(request({ label: "a".repeat(201) }), "QUERY_PARAMETERS_INVALID");
    await assertCode(request({ card: {} }), "SUBJECT_CARD_INVALID");
    const otherToken = { ...client, network: { ...client.network, token: testAddress(7) } };
    await assertCode(requestConsent(otherToken, parameters), "TOKEN_NOT_OFFERED");
    await assertCode(
      requestConsent({ ...client, network: { chainId: 31_337 } }, { ...parameters, maxPrice: null }),
      "QUERY_MARKET_MISSING",
    );
    assert.deepEqual(await client.queryStore.list(), []);
    assert.equal(
      (await requestConsent(otherToken, { ...parameters, maxPrice: null })).offer.token,
      getAddress(chain.token),
    );
  });
});
