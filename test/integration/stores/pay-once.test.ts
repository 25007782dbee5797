// One suite for every store. Each call gets a client of its own, so that only the store tells it what was paid.
import assert from "node:assert/strict";
import { after, before, describe, it, type TestContext } from "node:test";
import type { MarketClient } from "@quorate/sdk";
import {
  cancelJob,
  createJobClient,
  gatherOffers,
  getPeriod,
  type JobClientOptions,
  openRequestedJob,
  type RunEvent,
  type RunOutput,
  resumeRun,
  runJob,
  runSeries,
  startRun,
} from "@quorate/sdk/internal/jobs";
import { assertCode } from "@quorate/testkit";
import { createPublicClient, createWalletClient, custom, http } from "viem";
import { type Chain, PRICE, smallPackage, startChain } from "../sdk/fixture.ts";
import { abortAt, setUpMarket } from "../sdk/memory-market.ts";
import type { Behavior } from "../sdk/serve-jobs.ts";
import { STORES } from "./stores.ts";

const RIGHT = "forty-two\n";
const HONEST = [RIGHT, RIGHT, RIGHT];

let chain: Chain;
before(async () => {
  chain = await startChain("hardhat");
  await chain.mint(chain.account(1).address, 10_000n * PRICE);
});
after(() => chain.stop());

/** A client whose broadcasts never arrive, or arrive without a reply. */
function loseBroadcasts(lost: "request" | "reply"): MarketClient {
  const { request: send } = http(chain.rpcUrl, { retryCount: 0 })({});
  const request = async (call: { method: string }): Promise<unknown> => {
    if (call.method !== "eth_sendRawTransaction") return send(call);
    if (lost === "reply") await send(call);
    throw new TypeError("connection reset");
  };

  const options = { chain: chain.public.chain, transport: custom({ request }, { retryCount: 0 }) };
  return {
    ...chain.domain,
    public: createPublicClient({ ...options, pollingInterval: 50, cacheTime: 0 }),
    wallet: createWalletClient({ ...options, account: chain.account(1) }),
  };
}

for (const [name, createStore] of Object.entries(STORES)) {
  async function setUp(t: TestContext, behaviors: readonly Behavior[] = HONEST) {
    const { client, getPanels, ...market } = await setUpMarket(chain, t, behaviors);
    const { open, rawJobs } = await createStore(t, client.client);
    return {
      ...market,
      rawJobs,
      connect: async (changes: Partial<JobClientOptions> = {}) =>
        createJobClient({ ...client, ...(await open()), ...changes }),
      countPaid: async () => (await getPanels()).length,
    };
  }

  describe(`a store in ${name}`, () => {
    it("shares values, lists them by prefix, and gives a lock to one holder at a time", async (t) => {
      const { open } = await createStore(t, chain.client(1));
      const [{ runStore: first }, { runStore: second }] = [await open(), await open()];
      for (const key of ["job-c", "job-b", "job-a", "batch-a"]) await first.put(key, "old");
      await second.put("job-a", "neü");
      await second.delete("job-b");

      assert.deepEqual(await first.keys("job-"), ["job-a", "job-c"]);
      assert.deepEqual([await first.get("job-a"), await first.get("job-b")], ["neü", undefined]);
      await assertCode(first.put("../job", ""), "RUN_KEY_INVALID");

      const unlock = await first.lock("job-a");
      assert.deepEqual([await first.lock("job-a"), await second.lock("job-a")], [undefined, undefined]);
      await unlock?.();
      await ((await second.lock("job-a")) ?? assert.fail("It's still locked."))();
    });

    it("continues after a stop at every kind of event, and pays each panel once", async (t) => {
      const { connect, parameters, countPaid, getSpent } = await setUp(t, ["41", "41", RIGHT, ...HONEST]);
      const seen = new Set<string>();
      let panel = 1;
      const onEvent = (event: RunEvent) => {
        if (event.type === "secondPanel") panel = 2;
        const step = `${panel} ${event.type}`;
        if (seen.has(step)) return;
        seen.add(step);
        throw new Error("stopped");
      };
      const onResult = () => onEvent({ type: "result" } as never);

      let output: RunOutput | undefined;
      while (output === undefined)
        output = await runJob(await connect(), parameters, { onEvent, onResult }).catch(
          (error) => void assert.equal(error.message, "stopped"),
        );
      for (const step of ["1 requested", "1 opened", "1 settled", "2 requested", "2 selected", "2 opened", "2 result"])
        assert.ok(seen.has(step), step);
      assert.deepEqual([output.text, await countPaid(), output.cost], [RIGHT, 2, await getSpent()]);
    });

    it("finishes a payment whose broadcast was lost, and signs another only once its nonce is gone", async (t) => {
      const { connect, parameters, countPaid, getSpent } = await setUp(t);
      const me = chain.account(1);
      const useNonce = () => chain.client(1).wallet?.sendTransaction({ account: me, chain: null, to: me.address });

      let cost = 0n;
      for (const [lost, meanwhile, signed] of [
        ["reply", undefined, ["open"]],
        ["request", undefined, ["open"]],
        ["request", useNonce, ["open", "open"]],
      ] as const) {
        const lossy = await connect({ client: loseBroadcasts(lost) });
        const jobId = (await startRun(lossy, parameters)).attempts[0]?.jobId ?? assert.fail();
        const { selection } = await gatherOffers(lossy, jobId);
        const opening = lossy.requester.openJob(jobId, selection, { timeoutMs: lost === "reply" ? 30_000 : 300 });
        await (lost === "reply" ? opening : assertCode(opening, "TRANSACTION_UNKNOWN"));
        await meanwhile?.();

        const client = await connect();
        cost += (await resumeRun(client, jobId)).cost;
        const { transactions = [] } = (await client.keyStore.get(jobId)) ?? {};
        assert.deepEqual(
          transactions.map(({ purpose }) => purpose),
          signed,
        );
      }
      assert.deepEqual([await countPaid(), await getSpent()], [3, cost]);
    });

    it("pays once for each job after a crash that left their shared transaction in one record", async (t) => {
      const { connect, parameters, countPaid } = await setUp(t);
      const calls = ["a", "b"].map((id) => ({ ...parameters, id, localRun: false }));
      const [{ keyStore }, crash] = [await connect(), new AbortController()];
      let journaled = 0;
      const put: typeof keyStore.put = async (record) => {
        journaled += record.transactions.length;
        if (journaled > 1) crash.abort();
        crash.signal.throwIfAborted();
        await keyStore.put(record);
      };
      const dying = await connect({ keyStore: { ...keyStore, put } });
      await Promise.all(calls.map((call) => assert.rejects(runJob(dying, call, { signal: crash.signal }))));

      const client = await connect();
      const unaware = (await keyStore.list()).find(({ transactions }) => transactions.length === 0);
      await assertCode(cancelJob(client, unaware?.jobId ?? assert.fail()), "JOB_PAYMENT_PENDING");
      for (const { text } of await Promise.all(calls.map((call) => runJob(client, call)))) assert.equal(text, RIGHT);
      assert.deepEqual([await countPaid(), (await keyStore.list()).length], [2, 2]);
    });

    it("gives calls with one id one run, at once or later, and starts a new job after a finished one without", async (t) => {
      const { connect, parameters, countPaid } = await setUp(t);
      const named = { ...parameters, id: "March" };
      const clients = [await connect(), await connect()];
      const outputs = await Promise.all([...clients, ...clients].map((client) => runJob(client, named)));
      outputs.push(await runJob(await connect(), named));
      assert.deepEqual([new Set(outputs.map(({ jobId }) => jobId)).size, await countPaid()], [1, 1]);

      const other = { ...named, package: smallPackage("print(1)").package };
      await assertCode(runJob(await connect(), other), "RUN_ID_REUSED");
      for (const client of clients) await runJob(client, parameters);
      assert.equal(await countPaid(), 3);
    });

    it("never pays for a first or second request that was replaced", async (t) => {
      const { connect, parameters, countPaid } = await setUp(t, ["41", "41", "41", RIGHT, RIGHT]);
      const once = { ...parameters, id: "invoice 7" };
      const first = (await startRun(await connect(), once)).attempts[0]?.jobId;
      await assert.rejects(runJob(await connect(), once, abortAt("requested", 2)));

      const client = await connect();
      const { jobId, run } = await runJob(client, once);
      assert.deepEqual([run.replaced?.length, run.replaced?.[0]], [2, first]);
      for (const replaced of run.replaced ?? []) {
        await assert.rejects(openRequestedJob(client, replaced), { code: "JOB_REPLACED", message: new RegExp(jobId) });
        assert.equal((await resumeRun(client, replaced)).jobId, jobId);
      }
      assert.equal(await countPaid(), 2);
    });

    it("doesn't pay for a period again whose certificate couldn't be saved, or beyond its budget", async (t) => {
      const { connect, parameters, countPaid } = await setUp(t);
      const from = getPeriod("day", Date.now() - 86_400_000);
      const getJob = async (period: string) => (period === from ? parameters : undefined);
      const series = { id: "daily", every: "day", from, budget: 4n * PRICE, getJob } as const;
      const run = async (onCertificate = async () => {}, budget: bigint = series.budget) =>
        runSeries(await connect(), { ...series, budget }, { onCertificate });

      await assertCode(run(undefined, PRICE), "BUDGET_EXCEEDED");
      await assert.rejects(
        run(() => Promise.reject(new Error("disk full"))),
        /disk full/,
      );
      assert.deepEqual([(await run()).done, await countPaid()], [[from], 1]);
    });

    it("has no key in the clear, and counts a job as paid whose record it can't unlock or has lost", async (t) => {
      const { connect, parameters, countPaid, rawJobs } = await setUp(t);
      const calls = [parameters, { ...parameters, id: "invoice" }];
      for (const call of calls) await assert.rejects(runJob(await connect(), call, abortAt("opened")));

      const assertRefused = async (code: RegExp): Promise<void> => {
        for (const call of calls) await assert.rejects(runJob(await connect(), call), { code });
        assert.equal(await countPaid(), 2);
      };

      const records = await (await connect()).keyStore.list();
      const stored = await Promise.all(
        records.map(async ({ jobId }) => (await rawJobs.get(jobId)) ?? assert.fail(jobId)),
      );
      for (const { packageKey, encryptionPrivateKey } of records)
        assert.doesNotMatch(stored.join(), new RegExp(`${packageKey.slice(2)}|${encryptionPrivateKey.slice(2)}`));

      // Under each other's ID, neither can be decrypted.
      for (const [index, { jobId }] of records.entries()) await rawJobs.put(jobId, stored[1 - index] as string);
      await assertRefused(/^KEY_STORE_/);
      assert.equal(await rawJobs.get(records[0]?.jobId as string), stored[1]);

      for (const { jobId } of records) await rawJobs.delete(jobId);
      await assertRefused(/^JOB_UNKNOWN$/);

      for (const [index, { jobId }] of records.entries()) await rawJobs.put(jobId, stored[index] as string);
      assert.deepEqual([(await runJob(await connect(), parameters)).text, await countPaid()], [RIGHT, 2]);
    });
  });
}
