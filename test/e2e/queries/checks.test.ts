// Checks on the local market: real relays, data providers and proofs.
import assert from "node:assert/strict";
import { after, before, describe, type TestContext, test } from "node:test";
import { systemClock } from "@quorate/core/internal";
import { postgresStore } from "@quorate/postgres";
import { consentRequestToJson, developmentVerifiers, personOf } from "@quorate/proofs/internal";
import { checkReceipt } from "@quorate/receipt-check";
import {
  cancelCheck,
  completeRequest,
  eraseCheck,
  fetchInvitation,
  finishCheck,
  getTestSecret,
  type LifecycleClient,
  sendAgreement,
  sendReply,
  startCheck,
  type TestPersonName,
} from "@quorate/sdk/internal/checks";
import { type ConnectOptions, connect, fileCheckStore, type StartCheckParameters } from "@quorate/sdk/internal/node";
import { createSubject, memorySubjectStore, toConsentFile } from "@quorate/sdk/internal/queries";
import { mockChecks, testPeople } from "@quorate/sdk/testing";
import { assertCode, startPostgres } from "@quorate/testkit";
import { handOver, handoverSecret, listHandovers } from "@quorate/wire/internal";
import { createTestClient, erc20Abi, http, numberToHex } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { FormBrowser } from "../../../packages/domain/src/testing/form-browser.ts";
import { type Chain, temporaryFolder } from "../../integration/sdk/fixture.ts";
import { createSafe } from "../../integration/sdk/smart-wallets.ts";
import { connectToMarket, startWebMarket, type WebMarket } from "../web/support/local-market.ts";

const PRICE = 250_000n;
const question = {
  statement: { attribute: "annual income", atLeast: "100000 USD" },
  identityDocument: testPeople.above,
  maxPrice: "1",
} satisfies StartCheckParameters;

let market: WebMarket & Partial<AsyncDisposable>;

/** A lender with its own account. Each `open` is a restart. */
async function createLender(t: TestContext, given?: ConnectOptions["wallet"]) {
  const wallet = given ?? privateKeyToAccount(generatePrivateKey());
  const home = await temporaryFolder(t);
  // A contract account has no signature that could encrypt its keys.
  const passphrase = given && "correct horse";
  const open = (store?: ConnectOptions["store"]) =>
    connect({ store, network: `${market.folder}/network.json`, wallet, home, passphrase, onWarning: () => {} });
  const quorate = await open();
  await market.fund(quorate.address, 10);

  const getBalance = () =>
    market.client.readContract({
      address: market.token,
      abi: erc20Abi,
      functionName: "balanceOf",
      args: [quorate.address],
    });
  const funded = await getBalance();
  return { quorate, open, getSpent: async () => funded - (await getBalance()) };
}

/** A lender whose store and clock the test controls. */
async function createClient(t: TestContext) {
  const { quorate, getSpent } = await createLender(t);
  const client: LifecycleClient = {
    ...quorate.queries,
    network: quorate.network,
    relays: market.relays,
    sending: quorate.queries.sending ?? assert.fail(),
    checkStore: fileCheckStore({ directory: await temporaryFolder(t), key: new Uint8Array(32) }),
  };
  return { client, getSpent };
}

const openLink = (url: string) => fetchInvitation(market.relays, url.slice(url.lastIndexOf("/") + 1));

/** Consents validly about oneself, whoever the link names. */
async function agreeAs(url: string, name: TestPersonName): Promise<void> {
  const invitation = await openLink(url);
  const { chainId, provider, providerUrl = "" } = invitation.request;
  const client = { public: market.client, chainId, market: invitation.request.market };
  const own = { secret: getTestSecret(name), store: memorySubjectStore(), verifiers: developmentVerifiers };
  const subject = createSubject({ client, provider, providerUrl, ...own });
  await subject.enrol({});

  const request = { ...(await completeRequest(client, subject, invitation)), person: personOf(testPeople[name]) };
  const consent = toConsentFile(await subject.consent(request, await subject.review(request)));
  await sendAgreement(market.relays, subject, { invitation, request, consent });
}

describe("a check", { timeout: 900_000 }, () => {
  before(async () => {
    const running = process.env.QUORATE_WEB_MARKET;
    market = running ? connectToMarket(running) : await startWebMarket();
  });
  after(() => market?.[Symbol.asyncDispose]?.());

  test("pays once across restarts and concurrent calls, and its result is JSON that verifies", async (t) => {
    const { quorate, open, getSpent } = await createLender(t);
    const other = await open();
    const parameters = { ...question, id: "application 7" };
    const [check, same] = await Promise.all([quorate.startCheck(parameters), other.startCheck(parameters)]);
    assert.deepEqual(same, check);
    await assertCode(other.startCheck({ ...parameters, identityDocument: testPeople.below }), "CHECK_CHANGED");

    const both = Promise.all([quorate.finishCheck(check.id), other.finishCheck(check.id)]);
    await agreeAs(check.url, "above");
    const [result, concurrent] = await both;
    await sendReply(market.relays, await openLink(check.url), "declined");

    assert.equal(result.status, "yes");
    assert.deepEqual([concurrent, await (await open()).finishCheck(check.id)], [result, result]);
    assert.equal(await getSpent(), PRICE);

    const { receipt, accepts } = JSON.parse(JSON.stringify(result));
    assert.equal((await checkReceipt(receipt, { accepts, rpc: [market.rpc] })).isYes, true);
  });

  for (const [named, answerAs, status] of [
    ["below", "below", "no"],
    ["expired", "expired", "unanswered"],
    ["declines", "declines", "declined"],
    ["below", "above", "unanswered"],
  ] as const) {
    test(`about "${named}" that "${answerAs}" opens ends as ${status}, in the mock too`, async (t) => {
      const { quorate, getSpent } = await createLender(t);
      for (const checks of [quorate, mockChecks()]) {
        const { id } = await checks.startCheck({ ...question, identityDocument: testPeople[named], answerAs });
        assert.equal((await checks.finishCheck(id)).status, status);
        assert.equal((await checks.finishCheck(id)).status, status);
      }
      assert.equal(await getSpent(), status === "no" ? PRICE : 0n);
    });
  }

  test("ignores a friend's valid consent and junk, and hides replies from others who have the link", async (t) => {
    const { quorate } = await createLender(t);
    const { id, url, deadline } = await quorate.startCheck({ ...question, identityDocument: testPeople.below });
    const invitation = await openLink(url);
    await agreeAs(url, "above");
    await handOver(market.relays, invitation.secret, { json: null, expiry: deadline });
    assert.equal((await quorate.finishCheck(id, { wait: false })).status, "pending");

    await sendReply(market.relays, invitation, "declined");
    const messages: string[] = [];
    for await (const json of listHandovers(market.relays, invitation.secret)) messages.push(JSON.stringify(json));
    const [consent, refusal] = messages.filter((text) => /^{"reply":"0x[0-9a-f]+"}$/.test(text));
    assert.ok(consent && consent.length === refusal?.length);
    assert.equal((await quorate.finishCheck(id)).status, "declined");
  });

  test("has a link that opens no other invitation, and none with an unsafe return URL", async (t) => {
    const { quorate } = await createLender(t);
    const { url, deadline: expiry } = await quorate.startCheck(question);
    const { secret: _, ...invitation } = await openLink(url);
    const json = { ...invitation, request: consentRequestToJson(invitation.request), returnUrl: "javascript:void 0" };

    for (const [seed, code] of [
      [url, "HANDOVER_NOT_FOUND"],
      [JSON.stringify(json), "RETURN_ADDRESS_INVALID"],
    ] as const) {
      const secret = handoverSecret(Buffer.from(seed));
      await handOver(market.relays, secret, { json, expiry });
      await assertCode(fetchInvitation(market.relays, secret), code);
    }
  });

  test("starts no payment after its deadline, but finishes one that has begun", async (t) => {
    const { client, getSpent } = await createClient(t);
    const late = { ...client, clock: { ...systemClock, now: () => Date.now() + 601_000 } };
    const startUntil = async (step?: string): Promise<string> => {
      const { id } = await startCheck(client, { ...question, answerAs: "above", expiresInS: 600 });
      const onEvent = ({ type }: { type: string }): void => assert.notEqual(type, step, "stopped");
      if (step !== undefined) await assert.rejects(finishCheck(client, id, {}, { onEvent }), /stopped/);
      return id;
    };

    for (const step of [undefined, "quoted"]) {
      const id = await startUntil(step);
      for (const each of [late, client]) assert.equal((await finishCheck(each, id)).status, "expired");
    }
    assert.equal(await getSpent(), 0n);

    const paid = await startUntil("asked");
    for (const end of [cancelCheck, eraseCheck]) await assertCode(end(client, paid), "CHECK_ALREADY_PAID");
    assert.equal((await finishCheck(late, paid)).status, "yes");
    assert.equal(await getSpent(), PRICE);
  });

  test("isn't paid if it's canceled at the last moment, and its ID details and one-time key end with it", async (t) => {
    const { client, getSpent } = await createClient(t);
    const lifetimes: number[] = [];
    const spy: typeof fetch = async (url, init) => {
      const response = await fetch(url, init);
      if (`${url}`.endsWith("/keys/expiry") && response.ok) lifetimes.push(JSON.parse(`${init?.body}`).expiresInS);
      return response;
    };
    const watched = { ...client, fetch: spy };
    const readStored = async () => `${await Promise.all((await client.checkStore.ids()).map(client.checkStore.get))}`;

    const { id } = await startCheck(watched, { ...question, answerAs: "above", expiresInS: 600 });
    assert.match(await readStored(), /TEST1001/);
    const confirm = () => cancelCheck(watched, id).then(() => true);
    assert.partialDeepStrictEqual(await finishCheck(client, id, {}, { confirm }), {
      status: "expired",
      isCanceled: true,
    });
    assert.doesNotMatch(await readStored(), /TEST1001|Alex|1990-/);
    assert.equal(await getSpent(), 0n);

    const relays = { ...market.relays, publish: () => assert.fail("no relay") };
    await assert.rejects(startCheck({ ...watched, relays }, question), /no relay/);
    assert.deepEqual(
      lifetimes.map((seconds) => Math.ceil(seconds / 600)),
      [1, 0, 0],
    );
  });

  test("outlasts a data provider's shortage, but not its deadline", async (t) => {
    const { client } = await createClient(t);
    const error = { code: "DOMAIN_BUSY", message: "Try again later.", docs: "guides/domain.md" };
    let isBusy = true;
    const refuse: typeof fetch = async (url, init) =>
      isBusy ? Response.json({ error }, { status: 503 }) : fetch(url, init);
    const short = { ...client, fetch: refuse };
    const start = () => startCheck(client, { ...question, answerAs: "above" });

    const lapsing = await start();
    await assertCode(finishCheck(short, lapsing.id, { wait: false }), "DOMAIN_BUSY");
    const clock = { ...systemClock, now: () => lapsing.deadline * 1_000 };
    assert.equal((await finishCheck({ ...short, clock }, lapsing.id)).status, "expired");

    const onBusy = (): void => {
      isBusy = false;
    };
    assert.equal((await finishCheck(short, (await start()).id, {}, { onBusy })).status, "yes");
  });

  for (const place of ["the mock", "files", "PostgreSQL"]) {
    test(`is reported, listed, canceled and erased in ${place}`, async (t) => {
      await using postgres = place === "PostgreSQL" ? await startPostgres() : undefined;
      const lender = place === "the mock" ? undefined : await createLender(t);
      let checks = lender?.quorate ?? mockChecks();
      const toLine = ({ id, status }: { id: string; status: string }): string => `${id}: ${status}`;
      const report = async (): Promise<string[]> => {
        const lines: string[] = [];
        await checks.finishChecks({
          wait: false,
          onResult: (result) => lines.push(toLine(result)),
          onError: (error) => lines.push(`${error}`),
        });
        return lines.sort();
      };

      await checks.startCheck({ ...question, id: "a", answerAs: "declines" });
      const open = await checks.startCheck({ ...question, id: "b" });
      assert.deepEqual(await report(), ["a: declined"]);

      // A restart, which with a store also moves the folder in.
      checks = (await lender?.open(postgres && postgresStore(postgres.url))) ?? checks;
      await checks.startCheck({ ...question, id: "c", answerAs: "above" });
      const waiting = checks.finishCheck("b");
      assert.deepEqual(await report(), ["c: yes"]);

      const canceled = { ...open, status: "expired", isCanceled: true };
      assert.deepEqual([await checks.cancelCheck("b"), await waiting], [canceled, canceled]);
      assert.deepEqual([await report(), await report()], [["b: expired"], []]);
      assert.deepEqual(await checks.startCheck({ ...question, id: "b" }), open);
      assert.deepEqual((await checks.listChecks()).map(toLine).sort(), ["a: declined", "b: expired", "c: yes"]);
      assert.ok((await checks.finishCheck("c")).receipt);
      await assertCode(checks.cancelCheck("c"), "CHECK_ALREADY_PAID");

      for (const id of ["a", "b", "c"]) await checks.eraseCheck(id);
      await assertCode(checks.finishCheck("c"), "CHECK_UNKNOWN");
      assert.deepEqual(await checks.listChecks(), []);
      if ("queries" in checks) assert.deepEqual(await checks.queries.queryStore.list(), []);
    });
  }

  test("links to the data provider's page, if they have a relay in common under any name", async (t) => {
    const { client } = await createClient(t);
    const providerUrl = market.network.domains[0];
    const renamed = { ...market.relays, urls: ["http://relay.invalid"] };
    const { url, warning } = await startCheck({ ...client, relays: renamed, ownApp: market.url }, question);
    assert.deepEqual([url.slice(0, -22), warning], [`${providerUrl}/consent/`, undefined]);

    const separate = { ...renamed, publish: async () => ({ accepted: renamed.urls, failed: [] }) };
    await assertCode(startCheck({ ...client, relays: separate }, question), "NO_COMMON_RELAY");
  });

  test("links to a relay's web app with a warning, if the data provider has no page", async (t) => {
    const { client } = await createClient(t);
    const withoutPage: typeof fetch = async (input, init) => {
      const response = await fetch(input, init);
      if (!`${input}`.endsWith("/v1/info")) return response;
      return Response.json({ ...((await response.json()) as object), consentPage: undefined });
    };
    const unnamed = { ...client, fetch: withoutPage, network: { ...client.network, app: undefined } };
    const named = { ...question, providerUrl: market.network.domains[0] };
    const ownApp = "https://lender.invalid/";
    await assertCode(startCheck(unnamed, named), "APP_NOT_FOUND");
    assert.ok((await startCheck({ ...unnamed, ownApp }, named)).url.startsWith(ownApp));

    const relays = { ...market.relays, urls: [...market.relays.urls, market.url] };
    const { url, warning = "" } = await startCheck({ ...unnamed, relays, ownApp }, named);
    assert.equal(url.slice(0, -22), `${market.url}#/answer/`);
    assert.match(warning, /could read the person's record/);
    assert.equal((await openLink(url)).request.person, personOf(testPeople.above));
  });

  test("has a sign-in that counts for one link, in the browser that began it", async (t) => {
    const { quorate } = await createLender(t);
    const [first, second] = [await quorate.startCheck(question), await quorate.startCheck(question)];
    const browser = new FormBrowser();
    await browser.open(new URL("callback?code=1&state=2", first.url).href);
    assert.equal(browser.title, "We couldn't finish your sign-in");

    for (const [employee, title] of [
      ["nobody", "We have no records for this account"],
      ["T-above", "May we tell them yes?"],
    ] as const) {
      await browser.open(first.url);
      await browser.submit({ action: "login" });
      await browser.submit({ employee });
      assert.equal(browser.title, title);
    }
    await browser.open(second.url);
    assert.equal(browser.title, "Someone's asking about you");

    // The issuer's answer to an earlier attempt doesn't fit the latest one.
    await browser.submit({ action: "login" });
    const earlier = browser.url;
    await browser.open(second.url);
    await browser.submit({ action: "login" });
    await browser.open(earlier);
    await browser.submit({ employee: "T-above" });
    assert.equal(browser.url, `${second.url}?failed`);
  });

  for (const isNew of [true, false]) {
    test(`is asked by a Safe that ${isNew ? "isn't deployed yet" : "signs on chain"}`, async (t) => {
      const account = (index: number) => privateKeyToAccount(numberToHex(index, { size: 32 }));
      await market.fund(account(8).address, 1);
      const node = createTestClient({ mode: "hardhat", transport: http(market.rpc) });
      const chain = {
        account,
        public: market.client,
        test: node,
        rpcUrl: market.rpc,
        domain: market.network,
        mint() {},
      };
      const { wallet } = await createSafe(chain as unknown as Chain, { isNew });

      const { quorate, getSpent } = await createLender(t, wallet);
      const { id } = await quorate.startCheck({ ...question, answerAs: "above" });
      assert.equal((await quorate.finishCheck(id)).status, "yes");
      assert.equal(await getSpent(), PRICE);
    });
  }
});
