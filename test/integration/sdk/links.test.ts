// A link's results on the real registry. The SDK's unit tests have the variants.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { jobIdOf } from "@quorate/core";
import { type Certificate, type MarketClient, memorySendingStore } from "@quorate/sdk/internal";
import { announce, openLink, publishResult } from "@quorate/sdk/internal/links";
import { createWalletClient, custom, type Hex } from "viem";
import { examplePackage } from "../../../packages/sdk/src/testing/example-package.ts";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { buildResult, COUNT, ELECTION, market } from "../../../packages/sdk/src/testing/opened-link.ts";
import { startChain } from "./fixture.ts";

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
