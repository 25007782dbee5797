// The chain lists a link's results, so every reader sees the same ones, and only the organizer adds any.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { cidOfRawHash, jobIdOf } from "@quorate/core";
import { type Certificate, type MarketClient, memorySendingStore } from "@quorate/sdk";
import {
  announce,
  encodeLinkFile,
  type OpenedLink,
  openLink,
  parseLinkFile,
  publishResult,
  RESULT_REGISTRY,
  uploadLink,
} from "@quorate/sdk/internal/links";
import { createWalletClient, custom, getCreate2Address, type Hex } from "viem";
import { REGISTRY_INIT_CODE } from "../../../packages/sdk/src/draws/deploy-draw-registry.ts";
import { CREATE2_PROXY } from "../../../packages/sdk/src/internal/sending/deploy-singleton.ts";
import { getRecordKey, RESULT_REGISTRY_SALT, sendRecord } from "../../../packages/sdk/src/links/result-registry.ts";
import { examplePackage } from "../../../packages/sdk/src/testing/example-package.ts";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { buildResult, COUNT, ELECTION, market } from "../../../packages/sdk/src/testing/opened-link.ts";
import { startChain } from "./fixture.ts";

const listStates = ({ results }: OpenedLink): readonly string[] => results.map(({ state }) => state);

/** A chain without a registry, and an announced election. Its certificates come from a mock market. */
async function setUp(t: TestContext) {
  const chain = await startChain();
  t.after(() => chain.stop());

  const { requester: address } = market;
  await chain.test.impersonateAccount({ address });
  await chain.test.setBalance({ address, value: 10n ** 18n });
  const wallet = createWalletClient({ account: address, chain: chain.public.chain, transport: custom(chain.public) });
  const client = { ...chain.client(1), ...market.accepts, wallet, sending: memorySendingStore() } as MarketClient;

  const certificates = new Map<Hex, Certificate>();
  const requester = { certify: async (jobId: Hex) => certificates.get(jobId) ?? assert.fail(`no job ${jobId}`) };
  const context = { client, relays: memoryRelays(market.accepts), requester };

  return {
    chain,
    context,
    link: (await announce(context, ELECTION)).link,
    countSent: () => chain.public.getTransactionCount({ address }),
    async runJob(changes: Parameters<typeof examplePackage>[1] = {}) {
      const { certificate } = buildResult(await examplePackage(COUNT, { text: "1\nAda\nBela\n", ...changes }));
      const jobId = jobIdOf(certificate.request, certificate);
      certificates.set(jobId, certificate);
      return { jobId, showsData: true };
    },
  };
}

test("the result registry is a second deployment of the draw registry", () => {
  const salt = RESULT_REGISTRY_SALT;
  assert.equal(getCreate2Address({ from: CREATE2_PROXY, salt, bytecode: REGISTRY_INIT_CODE }), RESULT_REGISTRY);
});

test("a job is published once, however often it's tried, and a recount follows it", async (t) => {
  const { context, link, runJob, countSent } = await setUp(t);
  assert.equal(await countSent(), 0, "announcing is free");

  const [first, second] = [await runJob(), await runJob({ text: "1\nAda\nAda\n" })];
  await publishResult(context, link, first);
  const sent = await countSent();
  await publishResult(context, link, first);
  assert.equal(await countSent(), sent);

  await publishResult(context, link, second);
  const { results } = await openLink(context, link);
  assert.deepEqual(
    results.map((result) => result.state === "found" && result.jobId),
    [first.jobId, second.jobId],
  );
  await assert.rejects(announce(context, { ...ELECTION, name: "BOARD-election" }), { code: "LINK_NAME_USED" });
});

test("a result is published even if the wallet's reply is lost", async (t) => {
  const { chain, context, link, runJob } = await setUp(t);
  const request = async (call: { method: string }): Promise<unknown> => {
    const reply = await chain.public.request(call as never);
    if (call.method === "eth_sendTransaction") throw new Error("The connection was closed.");
    return reply;
  };
  // The transactions are still pending when their replies are lost.
  await chain.test.setIntervalMining({ interval: 1 });
  const transport = custom({ request }, { retryCount: 0 });
  const wallet = createWalletClient({ account: market.requester, chain: chain.public.chain, transport });

  const client = { ...context.client, wallet } as MarketClient;
  assert.deepEqual(listStates(await publishResult({ ...context, client }, link, await runJob())), ["found"]);
});

test("neither a job with other rules nor another account adds a result", async (t) => {
  const { chain, context, link, runJob } = await setUp(t);
  const stranger = { ...chain.client(2), ...market.accepts };

  const other = await runJob({ options: { ...ELECTION.settings, seats: "1" } });
  await assert.rejects(publishResult(context, link, other), { code: "LINK_RULES_DIFFER", message: /winners/ });
  await assert.rejects(publishResult({ ...context, client: stranger }, link, await runJob()), {
    code: "LINK_RULES_DIFFER",
  });

  const { results } = await publishResult(context, link, await runJob());
  await sendRecord(stranger, getRecordKey(ELECTION.name, 1), results[0]?.hash as Hex, {});
  assert.deepEqual(listStates(await openLink(context, link)), ["found"]);
});

test("two links with one name can't show their readers different results", async (t) => {
  const { context, link, runJob } = await setUp(t);
  const twin = await announce(context, ELECTION);

  await publishResult(context, twin.link, await runJob({ text: "1\nBela\nBela\n" }));
  assert.deepEqual(listStates(await publishResult(context, link, await runJob())), ["foreign", "found"]);
  assert.deepEqual(listStates(await openLink(context, twin.link)), ["found", "foreign"]);
});

test("a result that the servers lack is listed as missing, until its file puts it back", async (t) => {
  const { context, link, runJob } = await setUp(t);
  const published = await publishResult(context, link, await runJob());

  const fresh = { ...context, relays: memoryRelays(market.accepts) };
  await assert.rejects(openLink(fresh, link), { code: "LINK_NOT_FOUND" });
  await fresh.relays.putBlock(cidOfRawHash(link.hash), published.block);
  assert.deepEqual(listStates(await openLink(fresh, link)), ["missing"]);

  await uploadLink(fresh.relays, await openLink(fresh, parseLinkFile(encodeLinkFile(published))));
  assert.deepEqual(listStates(await openLink(fresh, link)), ["found"]);
});

test("the organizer's own job restores its lost result, and is never recorded twice", async (t) => {
  const { context, link, runJob, countSent } = await setUp(t);
  const job = await runJob();
  const { block } = await publishResult(context, link, job);
  const sent = await countSent();

  const fresh = { ...context, relays: memoryRelays(market.accepts) };
  await publishResult(fresh, { ...link, blocks: [block] }, job);
  assert.deepEqual([listStates(await openLink(fresh, link)), await countSent()], [["found"], sent]);
});

test("a link opens only on its own market, and with its own key", async (t) => {
  const { chain, context, link } = await setUp(t);

  await assert.rejects(openLink({ ...context, client: chain.client(1) }, link), { message: /you're on another one/ });
  await assert.rejects(openLink(context, { ...link, key: `0x${"0".repeat(32)}` }), { code: "LINK_INVALID" });
});
