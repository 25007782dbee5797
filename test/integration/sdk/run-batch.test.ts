import assert from "node:assert/strict";
import { after, before, describe, it, type TestContext } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { type Address, type Hex, type Package, type TaskResult, utf8 } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { getFunds } from "@quorate/sdk/actions";
import {
  type BatchEvent,
  type BatchOptions,
  type BatchOutput,
  type BatchParameters,
  type BatchProposal,
  cancelJob,
  createJobClient,
  gatherOffers,
  getMaxJobCost,
  getMaxRunCost,
  memoryRunStore,
  type RunEvent,
  runBatch,
  runJob,
} from "@quorate/sdk/internal/jobs";
import { makePackage, memoryKeyStore, parseTrustPolicy } from "@quorate/sdk/internal/steps";
import { packageTasks } from "@quorate/sdk/internal/tasks";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { type Chain, jobOptions, PRICE, smallPackage, startChain } from "./fixture.ts";
import { scriptedProviders } from "./scripted-provider.ts";
import { type Misbehave, serveConcurrently } from "./serve-jobs.ts";

const PROGRAM = `export default ({ args }) => (args[0] === "deep" ? JSON.parse("[".repeat(1e6)) : args[0])`;

let chain: Chain;
before(async () => {
  chain = await startChain("hardhat");
  await chain.mint(chain.account(1).address, 10_000n * PRICE);
});
after(() => chain.stop());

const lie = (pkg: Package, text = "lie"): Package => ({
  ...pkg,
  files: new Map([["main.js", utf8(`export default () => "${text}"`)]]),
});

const readWords = ({ results }: BatchOutput): unknown[] =>
  results.map((result) => (result?.kind === "ok" ? new TextDecoder().decode(result.output) : result?.kind));

const readCodes = ({ problems }: BatchOutput): unknown[] =>
  problems.map(({ error }) => (error as { code: string }).code);

/** Makes the first panel that is opened misbehave, in every job that its providers get. */
function byFirstPanel(misbehave: Misbehave): Misbehave & { readonly culprits: Address[] } {
  const culprits: Address[] = [];
  const wrapped: Misbehave = (job) => {
    if (culprits.length === 0) culprits.push(...job.panel);
    return culprits.includes(job.provider) ? misbehave(job) : undefined;
  };
  return Object.assign(wrapped, { culprits });
}

/** A market of its own, and a batch with one job for each word. */
async function setUp(t: TestContext, providerCount: number, words: readonly string[], misbehave?: Misbehave) {
  const snapshot = await chain.test.snapshot();
  const relays = memoryRelays(chain.domain);
  const providers = await scriptedProviders(chain, relays, [2, 3, 4, 5, 6, 7].slice(0, providerCount));
  const stop = new AbortController();
  const serving = serveConcurrently(chain, relays, providers, stop.signal, misbehave);
  t.after(async () => {
    stop.abort();
    await serving;
    await chain.test.revert({ id: snapshot });
  });
  const client = createJobClient({
    client: chain.client(1),
    relays,
    keyStore: memoryKeyStore(),
    runStore: memoryRunStore(),
    trustPolicy: parseTrustPolicy({ version: 1, allow: providers.map(({ address }) => ({ provider: address })) }),
    pollIntervalMs: 50,
    selfHelp: "off",
  });
  const parameters: BatchParameters = {
    package: smallPackage(PROGRAM).package,
    tasks: words.map((word) => ({ args: [word] })),
    perJob: 1,
    options: jobOptions(chain),
  };
  const getBalance = async (): Promise<bigint> => {
    const { free, wallet } = await getFunds(client.client, { token: chain.token, account: chain.account(1).address });
    return free + wallet;
  };
  const start = await getBalance();
  const filter = { address: chain.domain.market, abi: jobMarketAbi, eventName: "JobOpened", fromBlock: 0n } as const;
  return {
    client,
    parameters,
    getSpent: async () => start - (await getBalance()),
    countOpened: async () => (await chain.public.getContractEvents(filter)).length,
  };
}

describe("runBatch", { timeout: 600_000 }, () => {
  it("asks once, checks a sample, and pays nothing when it's called again", async (t) => {
    const { client, parameters, getSpent, countOpened } = await setUp(t, 3, ["a", "b", "c"]);
    await assert.rejects(runBatch(client, parameters, { confirm: () => false }), { code: "RUN_DECLINED" });
    await assert.rejects(runBatch(client, { ...parameters, maxTotal: PRICE }), { code: "BUDGET_TOO_LOW" });
    await assert.rejects(runBatch(client, { ...parameters, perJob: 0 }), { code: "BATCH_INVALID" });
    const proposals: BatchProposal[] = [];
    const confirm = (proposal: BatchProposal): boolean => proposals.push(proposal) > 0;
    const named = { ...parameters, id: "mine", retry: true };
    for (const _ of ["first", "again"]) {
      const batch = await runBatch(client, named, { confirm });
      assert.deepEqual([readWords(batch), batch.checked, batch.cost], [["a", "b", "c"], 1, await getSpent()]);
    }
    const maxTotal = 3n * getMaxRunCost(parameters.options, true);
    assert.deepEqual(proposals, [{ reason: "start", jobs: 3, secondPanel: true, spent: 0n, maxTotal }]);
    await assert.rejects(runBatch(client, { ...named, tasks: [{ args: ["x"] }] }), { code: "BATCH_CHANGED" });
    assert.equal(await countOpened(), 3);
  });

  it("collects its paid jobs once its package has changed, and requests no first or second panel", async (t) => {
    const misbehave: Misbehave = ({ pkg }) =>
      pkg.manifest.tasks?.[0]?.args[0] === "a" ? undefined : { runs: lie(pkg) };
    const { client, parameters, countOpened } = await setUp(t, 3, ["a", "b", "c"], misbehave);
    const begun = { ...parameters, fingerprint: "a page's" };

    const stop = new AbortController();
    const onEvent = ({ type, ...event }: BatchEvent): void =>
      void (type === "opened" && "number" in event && event.number === 1 && stop.abort());
    await assert.rejects(runBatch(client, begun, { signal: stop.signal, onEvent, concurrency: 1 }), {
      name: "AbortError",
    });

    // The check has to use the paid package, or it would blame the first job's providers.
    const updated = { ...begun, package: lie(smallPackage(PROGRAM).package), sampleRate: 1, retry: true };
    for (const _ of ["first", "again"]) {
      const batch = await runBatch(client, updated, { confirm: () => assert.fail("It asks to pay.") });
      assert.deepEqual([readWords(batch), await countOpened()], [["a", undefined, undefined], 2]);
      assert.deepEqual(readCodes(batch), ["BATCH_OUTDATED", "BATCH_OUTDATED"]);
      assert.match(String(batch.problems[1]?.error), /tasks\[2\]/);
      assert.match(String(batch.warnings), /read differently/);
    }
  });

  it("starts over if its package has changed before it paid", async (t) => {
    const { client, parameters, countOpened } = await setUp(t, 3, ["a"]);
    const begun = { ...parameters, fingerprint: "a page's" };

    const stop = new AbortController();
    const onProgress: BatchOptions["onProgress"] = ({ jobs }) => void (0 in jobs && stop.abort());
    await assert.rejects(runBatch(client, begun, { signal: stop.signal, onProgress }), { name: "AbortError" });

    const batch = await runBatch(client, { ...begun, package: lie(smallPackage(PROGRAM).package, "new") });
    assert.deepEqual([readWords(batch), batch.warnings, await countOpened()], [["new"], undefined, 1]);
  });

  it("doesn't take another batch's results from a shared cache", async (t) => {
    const { client, parameters, countOpened } = await setUp(t, 3, []);
    const saved = new Map<number, readonly TaskResult[]>();
    const cache: BatchOptions["cache"] = {
      get: async (number) => saved.get(number),
      put: async (number, results) => void saved.set(number, results),
    };
    for (const word of ["january", "february", "january"]) {
      const batch = await runBatch(client, { ...parameters, id: word, tasks: [{ args: [word] }] }, { cache });
      assert.deepEqual(readWords(batch), [word]);
    }
    assert.equal(await countOpened(), 2);
  });

  it("catches a colluding panel and repairs its job, although it's killed at every save", async (t) => {
    const misbehave = byFirstPanel(({ pkg }) => ({ runs: lie(pkg) }));
    const { client, parameters, getSpent, countOpened } = await setUp(t, 6, ["a"], misbehave);
    const seen = new Set<string>();
    let batch: BatchOutput | undefined;
    while (batch === undefined) {
      const kill = new AbortController();
      // Each new kind of state kills the process twice: once before it's written, once after.
      const put = async (key: string, value: string): Promise<void> => {
        kill.signal.throwIfAborted();
        const state = value.replace(/,"replaced":\[.*?\]|0x[0-9a-f]+|\d{13}/gi, "");
        const moment = [`before ${state}`, `after ${state}`].find((each) => !seen.has(each));
        if (!moment?.startsWith("before")) await client.runStore.put(key, value);
        if (moment !== undefined && seen.add(moment)) kill.abort(new Error("killed"));
        kill.signal.throwIfAborted();
      };
      const dying = { ...client, runStore: { ...client.runStore, put } };
      batch = await runBatch(dying, parameters, { signal: kill.signal }).catch((error: unknown) => {
        if (!kill.signal.aborted) throw error;
        return undefined;
      });
    }
    assert.ok(seen.size > 16);
    assert.deepEqual([readWords(batch), batch.checked, await countOpened()], [["a"], 1, 2]);
    assert.deepEqual(batch.dishonest.toSorted(), misbehave.culprits.toSorted());
    assert.deepEqual([batch.cost, batch.lost], [await getSpent(), batch.cost / 2n]);
  });

  it("checks everything else that the liars agreed on, and returns none of it without a second panel", async (t) => {
    const { client, parameters, countOpened } = await setUp(t, 3, ["a", "b", "c"], ({ pkg }) =>
      pkg.manifest.tasks?.[0]?.args[0] === "c" ? { withholds: true } : { runs: lie(pkg) },
    );
    const batch = await runBatch(client, { ...parameters, secondPanel: false }, { deliveryTimeoutMs: 3_000 });
    assert.deepEqual(readWords(batch), [undefined, undefined, "c"]);
    assert.deepEqual([readCodes(batch), batch.dishonest.length], [["RESULT_WRONG", "RESULT_WRONG"], 3]);
    assert.equal(await countOpened(), 3);
  });

  it("refuses an archive with more results than tasks, even with checks off", async (t) => {
    const { client, parameters } = await setUp(t, 3, ["a"], ({ pkg }) => ({
      runs: { ...pkg, manifest: { ...pkg.manifest, tasks: [{ args: ["a"] }, { args: ["extra"] }] } },
    }));
    const batch = await runBatch(client, { ...parameters, sampleRate: 0 });
    assert.deepEqual([readWords(batch), readCodes(batch)], [[undefined], ["RESULT_WRONG"]]);
  });

  it("gives a split job to a second panel, and names those who were wrong", async (t) => {
    const misbehave = byFirstPanel(({ pkg, provider, panel }) =>
      provider === panel[0] ? { runs: lie(pkg) } : undefined,
    );
    const { client, parameters } = await setUp(t, 4, ["a"], misbehave);
    const events: BatchEvent[] = [];
    const batch = await runBatch(
      client,
      { ...parameters, replication: "two-first" },
      { onEvent: (event) => events.push(event) },
    );
    assert.deepEqual([readWords(batch), batch.dishonest], [["a"], [misbehave.culprits[0]]]);
    const repairs = events.flatMap((event) => (event.type === "secondPanel" ? [[event.reason, event.seats]] : []));
    assert.deepEqual(repairs, [["inconclusive", 3]]);
  });

  it("gives a reported job to more and other providers, under a fresh key", async (t) => {
    const panels = new Map<string, readonly Address[]>();
    const reports = byFirstPanel(() => ({ reports: true }));
    const { client, parameters, getSpent } = await setUp(t, 5, ["a"], (job) => {
      panels.set(job.panel.join(), job.panel);
      return reports(job);
    });
    const batch = await runBatch(client, { ...parameters, options: jobOptions(chain, { seats: 2 }) });
    assert.deepEqual([readWords(batch), batch.dishonest, batch.cost], [["a"], [], await getSpent()]);
    assert.ok(batch.cost <= batch.maxTotal);
    const [first = [], second = []] = panels.values();
    assert.deepEqual([first.length, second.length, new Set([...first, ...second]).size], [2, 3, 5]);
    assert.equal(new Set((await client.keyStore.list()).map(({ packageKey }) => packageKey)).size, 2);
  });

  it("doesn't repeat a program that itself fails, not even on a retry", async (t) => {
    const { client, parameters, countOpened } = await setUp(t, 6, ["a"]);
    const broken = { ...parameters, package: smallPackage("\0").package, retry: true };
    for (const _ of ["first", "again"]) assert.deepEqual(readCodes(await runBatch(client, broken)), ["JOB_FAILED"]);
    assert.equal(await countOpened(), 1);
  });

  it("without a second panel, pays for a reported job again only after a retry is confirmed", async (t) => {
    let isBroken = true;
    const { client, parameters, getSpent, countOpened } = await setUp(t, 3, ["a"], () => ({ reports: isBroken }));
    const once = { ...parameters, secondPanel: false };
    for (const _ of ["first", "again"]) assert.deepEqual(readCodes(await runBatch(client, once)), ["JOB_REPORTED"]);
    const bound = getMaxJobCost(parameters.options);
    const capped = await runBatch(client, { ...once, retry: true, maxTotal: bound });
    await assert.rejects(runBatch(client, { ...once, retry: true }, { confirm: () => false }), {
      code: "RUN_DECLINED",
    });
    assert.deepEqual([await countOpened(), capped.cost], [1, await getSpent()]);
    isBroken = false;
    const batch = await runBatch(client, { ...once, retry: true });
    assert.deepEqual([readWords(batch), batch.cost, batch.lost], [["a"], await getSpent(), capped.cost]);
    assert.equal(batch.maxTotal, capped.cost + bound);
  });

  it("leaves out a task that ends its whole job, and runs the job's other tasks", async (t) => {
    const { client, parameters, getSpent } = await setUp(t, 3, ["a", "deep"], () => undefined);
    const batch = await runBatch(client, { ...parameters, perJob: 2 });
    assert.deepEqual([readWords(batch), Object.keys(batch.leftOut)], [["a", "failed"], ["1"]]);
    assert.ok(batch.lost > 0n && batch.cost === (await getSpent()));
  });

  it("doesn't pay for panels that were chosen but never sent, once its total is lowered", async (t) => {
    const { client, parameters, getSpent } = await setUp(t, 3, ["a", "b"]);
    const relays = { ...client.relays, checkBlock: () => Promise.reject(new Error("down")) };
    const first = await runBatch(createJobClient({ ...client, relays }), parameters);
    assert.deepEqual(readCodes(first), ["PACKAGE_NOT_ON_RELAYS", "PACKAGE_NOT_ON_RELAYS"]);

    const second = await runBatch(client, { ...parameters, maxTotal: 1n });
    assert.deepEqual([readCodes(second), await getSpent()], [["BUDGET_TOO_LOW", "BUDGET_TOO_LOW"], 0n]);
  });

  it("refuses a higher bond than its jobs had, and checks what a provider that's now denied agreed on", async (t) => {
    const { client, parameters } = await setUp(t, 3, ["a", "b"]);
    assert.equal((await runBatch(client, parameters)).checked, 1);

    const options = jobOptions(chain, { priceCeiling: 5n * PRICE, bond: 5n * PRICE });
    await assert.rejects(runBatch(client, { ...parameters, options }), { code: "BATCH_CHANGED", message: /bond/ });

    const trustPolicy = { ...client.trustPolicy, deny: client.trustPolicy.allow.slice(0, 1) };
    assert.equal((await runBatch(createJobClient({ ...client, trustPolicy }), parameters)).checked, 2);
  });

  it("takes over the jobs that a folder of job map names, without paying again or raising its total", async (t) => {
    const { client, parameters, countOpened } = await setUp(t, 3, ["a", "b", "c"]);
    const { options } = parameters;
    const jobs: Record<number, Hex> = {};
    for (const [number, task] of parameters.tasks.slice(0, 2).entries()) {
      const prepared = makePackage(packageTasks(parameters.package, [task]));
      jobs[number] = (await client.requester.requestJob({ prepared, wishes: options })).jobId;
    }
    const paid = jobs[0] ?? assert.fail();
    await client.requester.openJob(paid, (await gatherOffers(client, paid)).selection);
    const batch = await runBatch(
      client,
      { ...parameters, options, earlier: { jobs, lost: 7n } },
      { confirm: () => assert.fail("asked") },
    );
    assert.deepEqual([readWords(batch), batch.jobs[0], batch.jobs[1]], [["a", "b", "c"], jobs[0], jobs[1]]);
    assert.deepEqual([await countOpened(), batch.lost, batch.maxTotal], [3, 7n, 7n + 3n * getMaxJobCost(options)]);
  });
});

describe("simultaneous runJob calls", { timeout: 600_000 }, () => {
  const print = (number: number) => ({ package: smallPackage(`print(${number})`).package, options: jobOptions(chain) });

  it("wait their turn for local runs and requests, and share transactions", async (t) => {
    const { client: plain, countOpened } = await setUp(t, 3, []);
    const [local, unpaid] = [
      { now: 0, peak: 0 },
      { now: 0, peak: 0 },
    ];
    const count = (gauge: typeof local, change: number): void => {
      gauge.now += change;
      gauge.peak = Math.max(gauge.peak, gauge.now);
    };
    const run = (pkg: Package) => {
      count(local, 1);
      return runPackage(pkg).finally(() => count(local, -1));
    };
    const client = createJobClient({ ...plain, run });

    const transactions = new Set<unknown>();
    const isFull = Promise.withResolvers<boolean>();
    const onEvent = (event: RunEvent): void => {
      if (event.type === "requested") count(unpaid, 1);
      if (event.type === "opened") count(unpaid, -1);
      if (event.type === "opened") transactions.add(event.opened.hash);
      if (unpaid.now === 8) isFull.resolve(true);
    };

    const numbers = Array.from({ length: 10 }, (_, number) => number);
    const options = { onEvent, confirm: () => isFull.promise };
    const outputs = await Promise.all(numbers.map((number) => runJob(client, print(number), options)));
    assert.deepEqual(
      outputs.map(({ text }) => Number(text)),
      numbers,
    );
    assert.deepEqual([await countOpened(), unpaid.peak], [10, 8]);
    assert.ok(local.peak <= 4 && transactions.size < 10);
  });

  it("all end when their shared request is canceled, although nobody answers `confirm`", async (t) => {
    const { client, countOpened } = await setUp(t, 3, []);
    const confirm = ({ jobId }: { jobId: Hex }) => new Promise<boolean>(() => void cancelJob(client, jobId));
    const calls = [1, 2].map(() => runJob(client, { ...print(7), id: "invoice" }, { confirm }));
    await Promise.all(calls.map((call) => assert.rejects(call, { code: "JOB_CANCELED" })));
    assert.equal(await countOpened(), 0);
  });

  it("can't be canceled by another client once the payment is being signed", async (t) => {
    const { client } = await setUp(t, 3, []);
    let canceling: Promise<unknown> | undefined;
    const put: typeof client.keyStore.put = async (record) => {
      if (record.selection) canceling ??= cancelJob(client, record.jobId).catch(({ code }) => code);
      await client.keyStore.put(record);
    };
    const { text } = await runJob(createJobClient({ ...client, keyStore: { ...client.keyStore, put } }), print(7));
    assert.deepEqual([text, await canceling], ["7\n", "JOB_ALREADY_PAID"]);
  });
});
