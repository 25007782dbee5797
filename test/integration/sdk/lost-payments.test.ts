import assert from "node:assert/strict";
import { after, before, describe, it, type TestContext } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { type Hex, jobIdOf } from "@quorate/core/internal";
import { getFunds } from "@quorate/sdk/actions";
import {
  cancelJob,
  createJobClient,
  memoryRunStore,
  openRequestedJob,
  type RunEvent,
  runJob,
  startRun,
  waitForSettlement,
} from "@quorate/sdk/internal/jobs";
import { memoryKeyStore, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import { until } from "@quorate/testkit";
import { REQUESTS_TOPIC } from "@quorate/wire/internal";
import { getAbiItem } from "viem";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, jobOptions, PRICE, smallPackage, startChain } from "./fixture.ts";
import { scriptedProviders } from "./scripted-provider.ts";
import { serveWithFaults } from "./serve-jobs.ts";

const RESULT = "forty-two\n";
const FUNDS = 100n * PRICE;
const DAY_S = 86_400;

describe("a payment that a reorg removed", () => {
  const limit = { timeout: 60_000 };
  let chain: Chain;
  before(async () => {
    chain = await startChain();
    await chain.mint(chain.account(1).address, FUNDS);
  });
  after(() => chain.stop());

  /** Providers make offers, but only work once `serve` is called. */
  async function setUp(t: TestContext) {
    const snapshot = await chain.test.snapshot();
    const relays = memoryRelays(chain.domain);
    const providers = await scriptedProviders(chain, relays, [2, 3, 4]);
    const client = createJobClient({
      client: chain.client(1),
      relays,
      keyStore: memoryKeyStore(),
      runStore: memoryRunStore(),
      trustPolicy: parseTrustPolicy({ version: 1, allow: providers.map(({ address }) => ({ provider: address })) }),
      pollIntervalMs: 50,
      selfHelp: "off",
    });

    const stop = new AbortController();
    const { signal } = stop;
    const makeOffers = async (): Promise<void> => {
      for await (const envelope of relays.subscribe(REQUESTS_TOPIC, { signal })) {
        if (envelope.kind !== "request") continue;
        const { request } = envelope.body;
        for (const provider of providers) await provider.offer({ jobId: jobIdOf(request, chain.domain), request });
      }
    };
    const tasks = [makeOffers()];
    t.after(async () => {
      stop.abort();
      await Promise.all(tasks);
      await chain.test.revert({ id: snapshot });
    });

    const options = jobOptions(chain, { setVotes: false });
    const parameters = { id: "invoice", package: smallPackage().package, options, localRun: false };
    const serve = () => void tasks.push(serveWithFaults(chain, relays, providers, [RESULT, RESULT, RESULT], signal));
    const events: RunEvent["type"][] = [];
    const run = () => runJob(client, parameters, { signal, onEvent: ({ type }) => void events.push(type) });
    return { client, parameters, signal, serve, events, run };
  }

  /** Replaces the latest block with one that spends the payment's nonce on something else. */
  async function replacePayment(): Promise<void> {
    const account = chain.account(1);
    const nonce = (await chain.public.getTransactionCount(account)) - 1;
    const transfer = { chainId: chain.domain.chainId, to: account.address, gas: 21_000n, maxFeePerGas: 10n ** 10n };
    await reorg([[await account.signTransaction({ ...transfer, nonce }), 0]]);
  }

  async function reorg(transactions: readonly [raw: Hex, block: number][]): Promise<void> {
    await chain.test.request({ method: "anvil_reorg", params: [1, transactions] } as never);
  }

  it("is made again for the same job if its nonce is gone, and the job is paid for once", limit, async (t) => {
    const { client, serve, events, run } = await setUp(t);
    const running = run();
    await until(() => events.includes("status"), { timeoutMs: 30_000 });

    await replacePayment();
    serve();
    const { text, cost, jobId } = await running;

    const event = getAbiItem({ abi: jobMarketAbi, name: "JobOpened" });
    const opened = await chain.public.getLogs({ address: chain.domain.market, event, fromBlock: 0n });
    const { free, wallet } = await getFunds(client.client, { token: chain.token, account: chain.account(1).address });
    assert.deepEqual([text, opened.map(({ args }) => args.jobId), free + wallet], [RESULT, [jobId], FUNDS - cost]);
    assert.equal(events.filter((type) => type === "requested").length, 1);
  });

  it("isn't signed again while it can be mined, and ends the call once the request expires", limit, async (t) => {
    const { client, parameters, events, run } = await setUp(t);
    const ended = assert.rejects(run(), { code: "REQUEST_EXPIRED" });
    await until(() => events.includes("status"), { timeoutMs: 30_000 });

    events.length = 0;
    await reorg([]);
    await until(() => events.includes("status"));
    await chain.advance(DAY_S);
    await ended;
    assert.equal(await chain.public.getTransactionCount(chain.account(1)), 0);

    const again: RunEvent["type"][] = [];
    await startRun(client, parameters, { onEvent: ({ type }) => void again.push(type) });
    assert.deepEqual(again, ["requested"], "the id is free for a new request");
  });

  it("ends only a watch that asks for it, while a cancellation ends any", limit, async (t) => {
    const { client, parameters, signal } = await setUp(t);
    const jobId = (await startRun(client, parameters)).attempts[0]?.jobId as Hex;
    await openRequestedJob(client, jobId);

    await replacePayment();
    const plainWatch = assert.rejects(waitForSettlement(client, jobId, { signal }), { code: "JOB_CANCELED" });
    const strictWatch = waitForSettlement(client, jobId, { signal, throwOnLostPayment: true });
    await assert.rejects(strictWatch, { code: "TRANSACTION_REPLACED" });

    await cancelJob(client, jobId);
    await chain.advance(1);
    await plainWatch;
  });
});
