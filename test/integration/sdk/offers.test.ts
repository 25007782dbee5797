// What offers and watches cost in RPC calls, and canceling a request.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { createRequester, memoryKeyStore, parseTrustPolicy, type RequestedJob } from "@quorate/sdk/internal/steps";
import { gatherOffers } from "@quorate/sdk/jobs";
import { keyAccountFrom } from "@quorate/service/internal";
import { until } from "@quorate/testkit";
import { CANCELLATIONS_TOPIC, readCancellation, sealOffer, signEnvelope } from "@quorate/wire/internal";
import { createPublicClient, custom, getAbiItem, type PublicClient, toFunctionSelector } from "viem";
import { generatePrivateKey } from "viem/accounts";
import { createRequesterContext } from "../../../packages/sdk/src/jobs/steps/create-requester.ts";
import { cancelRequest } from "../../../packages/sdk/src/jobs/steps/request/cancel-request.ts";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, jobOptions, PRICE, smallPackage, startChain, watchUntil } from "./fixture.ts";
import { type ScriptedProvider, scriptedProviders } from "./scripted-provider.ts";

const CHECK_OFFERS = toFunctionSelector(getAbiItem({ abi: jobMarketAbi, name: "checkOffers" }));

let chain: Chain;
let relays: ReturnType<typeof memoryRelays>;
let providers: readonly ScriptedProvider[];

before(async () => {
  chain = await startChain();
  relays = memoryRelays(chain.domain);
  providers = await scriptedProviders(chain, relays, [2, 3, 4]);
  await chain.mint(chain.account(1).address, 1_000n * PRICE);
});

after(() => chain?.stop());

/** A requester that records its RPC calls. */
function connect() {
  const calls: string[] = [];
  const forward = (call: unknown) => {
    calls.push(JSON.stringify(call));
    return chain.public.request(call as never);
  };
  const transport = custom({ request: forward }, { retryCount: 0 });
  const counting = createPublicClient({ chain: chain.public.chain, transport, pollingInterval: 50, cacheTime: 0 });
  const trustPolicy = parseTrustPolicy({ version: 1, allow: providers.map(({ address }) => ({ provider: address })) });
  const client = { ...chain.client(1), public: counting as PublicClient };
  const options = { client, relays, trustPolicy, keyStore: memoryKeyStore(), pollIntervalMs: 50 };
  const requester = createRequester({ ...options, selfHelp: "off" });

  const request = (isPublic = false) =>
    requester.requestJob({ prepared: smallPackage(), wishes: jobOptions(chain), public: isPublic });
  const gather = async (job: RequestedJob) => {
    for (const provider of providers) await provider.offer(job);
    return gatherOffers({ requester, trustPolicy }, job.jobId);
  };
  const count = (text: string): number => calls.filter((call) => call.includes(text)).length;
  return { requester, context: createRequesterContext(options), request, gather, calls, count };
}

/** Posts a cheaper and later offer in a provider's name, from a new key. */
async function forge({ jobId, request }: RequestedJob, { address: provider }: ScriptedProvider): Promise<void> {
  const key = keyAccountFrom(generatePrivateKey());
  const { encryptionKey } = request;
  const offer = { jobId, provider, price: 1n, encryptionKey, roles: 1, expiry: request.expiry + 7_200 };
  const document = {
    offer,
    signature: await key.signMessage({ message: jobId }),
    agent: key.address,
    panelRule: { deny: [], require: [] },
  };
  const body = await sealOffer(document, encryptionKey, key.address, chain.domain);

  const createdAt = Math.floor(Date.now() / 1_000);
  const draft = { kind: "offer", topic: jobId, body, createdAt, expiry: createdAt + 600 } as const;
  relays.messages.push(await signEnvelope<"offer">(draft, key, chain.domain));
}

describe("offers", { timeout: 120_000 }, () => {
  test("each costs one check, an expired one none, and the panel one more before payment", async () => {
    const { requester, request, gather, calls, count } = connect();
    const job = await request();
    for (const provider of providers) for (let expiry = 1; expiry <= 5; expiry++) await provider.offer(job, { expiry });

    const { received, selection } = await gather(job);
    assert.deepEqual([received.length, selection.complete, count(CHECK_OFFERS)], [3, true, 3]);

    calls.length = 0;
    assert.deepEqual(await requester.selectOffers(job.jobId, received, { recheck: false }), selection);
    assert.deepEqual(calls, []);

    await requester.openJob(job.jobId, selection);
    assert.equal(count(CHECK_OFFERS), 1);
  });

  test("one without a panel rule is rejected before payment, and its provider is told to upgrade", async () => {
    const { requester, request } = connect();
    const job = await request();
    await providers[0]?.offer(job, {}, { lacksPanelRule: true });

    const received = [];
    for await (const offer of requester.collectOffers(job.jobId)) {
      received.push(offer);
      break;
    }
    const { chosen, refused } = await requester.selectOffers(job.jobId, received);
    assert.deepEqual(chosen, []);
    assert.match(refused.flatMap(({ reasons }) => reasons).join(), /has to upgrade Quorate/);
  });

  for (const each of [1, 4, 14]) {
    test(`${3 * each} forgeries neither hide nor displace the real ones, and cost few checks`, async () => {
      const { request, gather, count } = connect();
      const job = await request();
      for (const provider of providers) for (let n = 0; n < each; n++) await forge(job, provider);

      const { received, selection } = await gather(job);
      assert.equal(selection.complete, true);
      assert.deepEqual(
        new Set(received.map(({ sender }) => sender)),
        new Set(providers.map(({ agent }) => agent.address)),
      );
      assert.ok(count(CHECK_OFFERS) <= 20, `${count(CHECK_OFFERS)} checks`);
    });
  }
});

test("watched jobs share a follower, and each sees only its own opening and reorg", async (t) => {
  const { requester, request, gather, count } = connect();
  const jobs = await Promise.all(Array.from({ length: 8 }, () => request()));
  const last = jobs.at(-1) as RequestedJob;
  const stop = new AbortController();
  const panels = new Map<string, number>();

  // A follower asks for the chain ID when it starts.
  await watchUntil(requester, last.jobId, () => true);
  const perFollower = count("eth_chainId");

  const watching = jobs.map(async ({ jobId }) => {
    for await (const { panel } of requester.watchJob(jobId, { signal: stop.signal })) panels.set(jobId, panel.length);
  });
  t.after(async () => {
    stop.abort();
    await Promise.all(watching);
  });
  await until(() => panels.size === jobs.length);
  assert.equal(count("eth_chainId") / perFollower, 3, "one more for the first job, and one for the rest");

  const id = await chain.test.snapshot();
  await requester.openJob(last.jobId, (await gather(last)).selection);
  await until(() => panels.get(last.jobId) === 3);
  assert.equal([...panels.values()].filter((size) => size > 0).length, 1);

  await chain.test.revert({ id });
  await chain.test.mine({ blocks: 3 });
  await until(() => panels.get(last.jobId) === 0);
});

describe("canceling a request", { timeout: 120_000 }, () => {
  async function findNotice({ jobId }: RequestedJob) {
    const envelopes = await relays.list(CANCELLATIONS_TOPIC);
    return envelopes.map((each) => readCancellation(each, chain.domain)).find((notice) => notice?.jobId === jobId);
  }

  test("holds without relays, stops any payment, and can be repeated to tell the providers", async (t) => {
    const { requester, context, request, gather } = connect();
    const job = await request();
    const { selection } = await gather(job);

    t.after(() => delete relays.faults.down);
    relays.faults.down = true;
    const canceled = await cancelRequest(context, job.jobId);
    relays.faults.down = false;
    assert.equal(canceled.providersNotified, false);
    await assert.rejects(requester.openJob(job.jobId, selection), { code: "JOB_CANCELED" });
    await assert.rejects(requester.continueRequest(job.jobId, { prepared: smallPackage() }), { code: "JOB_CANCELED" });

    const withoutWallet = { ...context, signer: undefined };
    assert.deepEqual(await cancelRequest(withoutWallet, job.jobId), { ...canceled, providersNotified: true });
    assert.equal((await findNotice(job))?.isFromRequester, false);
  });

  test("takes the wallet's signature for a public job", async () => {
    const { context, request } = connect();
    const job = await request(true);
    await cancelRequest(context, job.jobId);
    assert.equal((await findNotice(job))?.isFromRequester, true);
  });

  test("and paying at the same time can't both succeed", async () => {
    const { requester, context, request, gather } = connect();
    const job = await request();
    const { selection } = await gather(job);

    const racing = [cancelRequest(context, job.jobId), requester.openJob(job.jobId, selection)] as const;
    const [canceled, opened] = await Promise.allSettled(racing);
    assert.notEqual(canceled.status, opened.status);
    assert.equal((await requester.resume(job.jobId)).stage, opened.status === "fulfilled" ? "open" : "published");
  });

  test("is refused while the payment is pending, and once it's mined", async (t) => {
    const { requester, context, request, gather } = connect();
    const job = await request();
    const { selection } = await gather(job);

    t.after(() => chain.test.setAutomine(true));
    await chain.test.setAutomine(false);
    const opening = requester.openJob(job.jobId, selection);
    await until(async () => (await chain.test.getTxpoolStatus()).pending > 0);
    await assert.rejects(cancelRequest(context, job.jobId), { code: "JOB_PAYMENT_PENDING" });

    await chain.test.mine({ blocks: 1 });
    await opening;
    await assert.rejects(cancelRequest(context, job.jobId), { code: "JOB_ALREADY_PAID" });
    assert.equal(await findNotice(job), undefined);
  });
});
