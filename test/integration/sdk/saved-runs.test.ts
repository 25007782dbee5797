// How a connection finds a saved run: by its call, and by its id.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it, type TestContext } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { FatalError, isQuorateError, RetryableError, readDataNote, type Store } from "@quorate/core/internal";
import type { EndedRun } from "@quorate/sdk";
import { drawSeed } from "@quorate/sdk/draws";
import { memorySendingStore } from "@quorate/sdk/internal";
import {
  type BatchProgress,
  JOB_DEFAULTS,
  type RunEvent,
  runBatch,
  runJob,
  startRun,
  waitForSettlement,
} from "@quorate/sdk/internal/jobs";
import { type Connection, connect, type JobRequest, loadProgram } from "@quorate/sdk/internal/node";
import { pickOptions } from "../../../packages/sdk/src/common/pick-options.ts";
import { saveResult } from "../../../packages/sdk/src/jobs/steps/results/saved-result.ts";
import { PROGRAM_SOURCE } from "../../../packages/sdk/src/load/load-program.ts";
import { temporaryFolder } from "./fixture.ts";
import { type RelayMarket, startRelayMarket } from "./relay-market.ts";

const script = { program: "main.js", files: { "main.js": "print(42)" }, maxPrice: "1", spares: 0 };
const mapping = {
  version: 1,
  columns: { group: "Group", amount: "Amount" },
  where: { Status: { keep: ["Paid"], public: false } },
  ignore: [],
} as const;
const table = {
  ...script,
  program: "totals",
  files: { "gifts.csv": "Group,Amount,Status\nA,60,Paid\nA,400,Refunded\n" },
  table: { mapping },
};
const invoice = { ...script, id: "invoice" };
const DECLINE = { confirm: () => false };

let market: RelayMarket;
before(async () => {
  market = await startRelayMarket();
});
after(() => market.stop());

async function setUp(t: TestContext) {
  const values = new Map<string, string>();
  const locks = new Set<string>();
  const store = {
    get: t.mock.fn(async (key: string) => values.get(key)),
    put: async (key, value) => void values.set(key, value),
    delete: async (key) => void values.delete(key),
    keys: async (prefix) => [...values.keys()].filter((key) => key.startsWith(prefix)).sort(),
    lock: async (key) => (locks.has(key) ? undefined : locks.add(key) && (async () => void locks.delete(key))),
  } satisfies Store;

  const { chain, network } = market;
  const home = await temporaryFolder(t);
  const open = (dailyJobBudget?: string) =>
    connect({ network, wallet: chain.account(1), home, store, dailyJobBudget, onWarning() {} });
  const quorate = await open();

  const events = { address: chain.domain.market, abi: jobMarketAbi, eventName: "JobOpened", fromBlock: 0n } as const;
  const earlier = (await chain.public.getContractEvents(events)).length;
  const countPaid = async () => (await chain.public.getContractEvents(events)).length - earlier;
  return { quorate, open, store, values, home, countPaid };
}

async function payAndStop(quorate: Connection, request: JobRequest): Promise<void> {
  const stop = new AbortController();
  const onEvent = ({ type }: RunEvent) => void (type === "opened" && stop.abort());
  await assert.rejects(quorate.runJob(request, { signal: stop.signal, onEvent }), { name: "AbortError" });
}

/** One call, with a loader that makes this program of it, or refuses it. */
function loadedAs(source: string | undefined) {
  const load = async () => {
    if (source === undefined) throw new FatalError("USAGE_FILE", "refused");
    return { pkg: await loadProgram({ program: "main.js", files: { "main.js": source } }) };
  };
  return { ...script, frontEnd: { load, inputsHash: "the same inputs" } };
}

describe("a repeated call", () => {
  it("finds its paid job after the loader has changed, and says so", async (t) => {
    const { quorate, countPaid } = await setUp(t);
    await payAndStop(quorate, { ...loadedAs("print(1)"), id: "invoice" });

    const { text, verified, warnings } = await quorate.runJob({ ...loadedAs("print(2)"), id: "invoice" });
    assert.deepEqual([text, verified, await countPaid()], ["1\n", true, 1]);
    assert.match(warnings.join(), /read differently/);
  });

  it("finds its paid batch after the loader has changed, and says so", async (t) => {
    const { quorate, countPaid } = await setUp(t);
    await quorate.runBatch({ ...loadedAs("print(1)"), tasks: [{}] });

    const { results, warnings } = await quorate.runBatch({ ...loadedAs("print(2)"), tasks: [{}] });
    assert.deepEqual([results[0]?.text, await countPaid()], ["1\n", 1]);
    assert.match(warnings.join(), /read differently/);
  });

  it("finds its paid job although the loader now refuses it", async (t) => {
    const { quorate } = await setUp(t);
    await payAndStop(quorate, loadedAs("print(1)"));
    assert.equal((await quorate.runJob(loadedAs(undefined))).text, "1\n");
  });

  it("finds its paid job after a default has changed", async (t) => {
    const { quorate, countPaid } = await setUp(t);
    await payAndStop(quorate, script);

    t.mock.property(JOB_DEFAULTS, "seats", 2);
    assert.deepEqual([(await quorate.runJob(script)).text, await countPaid()], ["42\n", 1]);
  });

  it("pays for today's package if its earlier request is unpaid", async (t) => {
    const { quorate } = await setUp(t);
    await assert.rejects(quorate.runJob({ ...loadedAs("print(1)"), id: "a" }, DECLINE), { code: "RUN_DECLINED" });
    assert.equal((await quorate.runJob({ ...loadedAs("print(2)"), id: "a" })).text, "2\n");
  });

  it("pays with today's mapping if its request is unpaid, and warns if another one was paid for", async (t) => {
    const { quorate } = await setUp(t);
    const first = { ...table, id: "gifts" };
    const stated = { ...first, table: { mapping: { ...mapping, endsWithTotal: false } } };
    await assert.rejects(quorate.runJob(first, DECLINE), { code: "RUN_DECLINED" });

    const { jobId } = await quorate.runJob(stated);
    assert.match(readDataNote(await quorate.client.requester.fetchPackage(jobId)) ?? "", /endsWithTotal/);
    assert.match((await quorate.runJob(first)).warnings.join(), /paid for with another mapping/);
  });

  it("replaces a batch's unpaid request, whose note about the table may be outdated", async (t) => {
    const { quorate } = await setUp(t);
    const batch = { ...table, tasks: [{}] };

    const requested = new Set<string>();
    for (const count of [1, 2]) {
      const stop = new AbortController();
      const onProgress = ({ jobs }: BatchProgress) =>
        void (jobs[0] && requested.add(jobs[0]).size === count && stop.abort());
      await assert.rejects(quorate.runBatch(batch, { signal: stop.signal, onProgress }), { name: "AbortError" });
    }

    const [first, second = assert.fail()] = await quorate.client.keyStore.list();
    assert.notEqual(first?.canceledAt, undefined);
    await quorate.cancelJob(second.jobId);
  });

  it("may raise its price limit, but not change its data or tighten its terms", async (t) => {
    const { quorate, home, countPaid } = await setUp(t);
    const [data, copy] = [join(home, "data.txt"), join(home, "copy.txt")];
    for (const path of [data, copy]) writeFileSync(path, "one");
    const request = { ...invoice, data };
    const { jobId } = await quorate.runJob(request);

    // The second is another call, with the same package.
    for (const changes of [{}, { data: `data.txt=${copy}` }]) {
      const repeated = await quorate.runJob({ ...request, ...changes, maxPrice: "1.5" });
      assert.deepEqual([repeated.jobId, repeated.warnings], [jobId, []]);
    }

    const reused = { code: "RUN_ID_REUSED", details: { jobId } };
    for (const changes of [{ maxPrice: "0.95" }, { quorum: 3 }, { maxPrice: "1.5", bond: "1.5" }])
      await assert.rejects(quorate.runJob({ ...request, ...changes }), reused);

    writeFileSync(data, "two");
    await assert.rejects(quorate.runJob(request), reused);
    assert.equal(await countPaid(), 1);
  });
});

describe("a started job", () => {
  async function finishAll(quorate: Connection): Promise<EndedRun[]> {
    const ended: EndedRun[] = [];
    await quorate.finishRuns({ wait: false, onResult: (run) => ended.push(run), onError: assert.ifError });
    return ended;
  }

  it("is paid for once and reported by another connection, also after its request has expired", async (t) => {
    const { quorate, open, countPaid } = await setUp(t);
    const request = { ...table, program: "totals" as const, id: "gifts", offerWindow: 200 };
    const started = await quorate.startJob(request);
    assert.deepEqual([started.status, started.tables.length, await countPaid()], ["unpaid", 1, 0]);
    await assert.rejects(quorate.startJob({ ...invoice, id: "gifts" }), { code: "RUN_ID_REUSED" });

    const other = await open();
    const failing = t.mock.fn(() => assert.fail("The handler fails."));
    await other.finishRuns({ wait: false, onResult: failing, onError() {} });

    const [ended, ...more] = await finishAll(other);
    assert.ok(ended?.status === "finished");
    assert.notEqual(ended.jobId, started.jobId);
    assert.partialDeepStrictEqual(ended, { id: "gifts", result: { total: "60" }, warnings: started.warnings });
    assert.deepEqual([failing.mock.callCount(), more, await finishAll(other), await countPaid()], [1, [], [], 1]);

    assert.partialDeepStrictEqual(await quorate.startJob(request), { status: "finished", jobId: ended.jobId });
    assert.partialDeepStrictEqual(await quorate.listRuns(), [{ id: "gifts", status: "finished", cost: ended.cost }]);
    assert.deepEqual((await quorate.certify("gifts")).result, ended.bytes);
  });

  it("follows a repeated call's higher price and lower total, and refuses a lower price", async (t) => {
    const { quorate, countPaid } = await setUp(t);
    const first = await quorate.startJob({ ...invoice, maxPrice: "0.5" });
    await assert.rejects(quorate.startJob({ ...invoice, maxPrice: "0.1" }), { code: "RUN_ID_REUSED" });

    const raised = await quorate.startJob(invoice);
    assert.deepEqual(raised.run?.replaced, [first.jobId]);
    await assert.rejects(quorate.startJob({ ...invoice, maxTotal: "0.5" }), { code: "BUDGET_TOO_LOW" });

    const lowered = await quorate.startJob({ ...invoice, maxTotal: "4" });
    assert.equal((await quorate.startJob({ ...invoice, maxTotal: "4" })).jobId, lowered.jobId);
    assert.partialDeepStrictEqual(
      [await finishAll(quorate), await countPaid()],
      [[{ status: "finished", jobId: lowered.jobId, run: { maxTotal: 4_000_000n } }], 1],
    );
  });

  /** Makes the stored runs as old as can be. */
  function ageRuns(values: Map<string, string>): void {
    for (const [key, text] of values)
      if (key.includes("/runs/job-")) values.set(key, JSON.stringify({ ...JSON.parse(text), createdAt: 0 }));
  }

  it("fails with its cause once it has hired no panel for an hour, and can be started again", async (t) => {
    const { quorate, open, values, countPaid } = await setUp(t);
    await quorate.startJob(invoice);
    const poor = await open("0.1");

    const onError = t.mock.fn((_error: unknown) => {});
    await poor.finishRuns({ wait: false, onResult: () => assert.fail("It's too early."), onError });
    assert.ok(isQuorateError(onError.mock.calls[0]?.arguments[0], "BUDGET_TOO_LOW"));

    // The handler fails, so the second report comes from the store.
    ageRuns(values);
    const failing = t.mock.fn((_run: EndedRun) => assert.fail("The handler fails."));
    await poor.finishRuns({ wait: false, onResult: failing, onError() {} });
    const reports = [failing.mock.calls[0]?.arguments[0], ...(await finishAll(quorate))];
    assert.deepEqual(
      reports.map((run) => run?.status === "failed" && run.error.code),
      ["BUDGET_TOO_LOW", "BUDGET_TOO_LOW"],
    );
    assert.deepEqual([(await quorate.getRun("invoice"))?.status, await finishAll(quorate)], ["failed", []]);

    assert.equal((await quorate.startJob(invoice)).status, "unpaid");
    assert.partialDeepStrictEqual([await finishAll(quorate), await countPaid()], [[{ text: "42\n" }], 1]);
  });

  it("fails once it has hired no second panel for an hour", async (t) => {
    const { quorate, open, values, countPaid } = await setUp(t);
    await payAndStop(quorate, invoice);
    await waitForSettlement(quorate.client, (await quorate.getRun("invoice"))?.jobId ?? assert.fail());

    const [path, text] = [...values].find(([key]) => key.includes("/runs/job-")) ?? assert.fail();
    const run = JSON.parse(text);
    run.parts[0][0].end = { outcome: "inconclusive", cost: "0", panel: [], dishonest: [], unable: [] };
    values.set(path, JSON.stringify({ ...run, createdAt: 0 }));

    const [ended] = await finishAll(await open("0.1"));
    assert.equal(ended?.status === "failed" && ended.error.code, "BUDGET_TOO_LOW");
    assert.deepEqual([(await quorate.getRun("invoice"))?.status, await countPaid()], ["failed", 1]);
  });

  it("isn't paid for if its call is aborted, and says if the store leaves that unknown", async (t) => {
    const { quorate, store, countPaid } = await setUp(t);
    const { put } = store;
    const stop = new AbortController();

    store.put = async (key, value) => {
      await put(key, value);
      if (key.includes("/runs/job-")) stop.abort();
    };
    await assert.rejects(quorate.startJob(invoice, { signal: stop.signal }), { name: "AbortError" });
    assert.deepEqual([await finishAll(quorate), await countPaid()], [[], 0]);

    store.put = (key, value) => (key.includes("/started-") ? Promise.reject(new Error("cut")) : put(key, value));
    await assert.rejects(quorate.startJob(invoice), { name: "RetryableError", message: /may or may not pay/ });
    await quorate.cancelRun("invoice");
  });

  it("takes over a run whose id wasn't saved", async (t) => {
    const { quorate, countPaid } = await setUp(t);
    await payAndStop(quorate, invoice);
    const { keyStore } = quorate.client;
    for (const record of await keyStore.list()) await keyStore.put({ ...record, runId: undefined });

    await quorate.startJob(invoice);
    assert.partialDeepStrictEqual(
      [await finishAll(quorate), await countPaid()],
      [[{ id: "invoice", text: "42\n" }], 1],
    );
  });

  it("is finished beside an interrupted runJob, while a declined or canceled one is never paid for", async (t) => {
    const { quorate, countPaid } = await setUp(t);
    await assert.rejects(quorate.runJob({ ...script, id: "declined" }, DECLINE), { code: "RUN_DECLINED" });
    await payAndStop(quorate, { ...script, id: "paid" });
    await quorate.startJob({ ...script, id: "canceled" });
    await quorate.cancelRun("canceled");
    await quorate.startJob(invoice);

    const { jobId } = (await quorate.getRun("paid")) ?? {};
    await waitForSettlement(quorate.client, jobId ?? assert.fail());
    assert.equal((await quorate.getRun("paid"))?.status, "settled");

    const ended = (await finishAll(quorate)).map(({ id, status }) => `${id} ${status}`).sort();
    assert.deepEqual([ended, await countPaid()], [["canceled canceled", "invoice finished", "paid finished"], 2]);
    await quorate.cancelRun("declined");
  });
});

describe("a run's id", () => {
  it("reads and resumes the run, with its warnings and tables, which are stored encrypted", async (t) => {
    const { quorate, values, countPaid } = await setUp(t);
    const expected = await quorate.estimateJob(table);
    await payAndStop(quorate, { ...table, id: "gifts" });
    assert.match((await quorate.getRun("gifts"))?.status ?? "", /^(running|settled)$/);

    const output = await quorate.resumeRun("gifts");
    assert.match(output.text, /"total": "60"/);
    assert.match(output.warnings.join(), /the filter on "Status" is private/);
    assert.equal(JSON.stringify(output.tables), JSON.stringify(expected.tables));
    assert.doesNotMatch([...values.values()].join(), /gifts\.csv/);

    const { status, jobId, cost } = (await quorate.getRun("gifts")) ?? {};
    assert.deepEqual([status, jobId, cost, await countPaid()], ["finished", output.jobId, 2_750_000n, 1]);
    await assert.rejects(quorate.cancelRun("gifts"), { code: "JOB_ALREADY_PAID" });
  });

  it("shows a job without a result as failed", async (t) => {
    const { quorate } = await setUp(t);
    const failing = { ...invoice, files: { "main.js": "throw 1" }, localRun: false };
    await assert.rejects(quorate.runJob(failing), { code: "JOB_FAILED" });
    assert.equal((await quorate.getRun("invoice"))?.status, "failed");
  });

  it("is unknown until a call has it", async (t) => {
    const { quorate } = await setUp(t);
    assert.equal(await quorate.getRun("invoice"), undefined);
    for (const call of [quorate.resumeRun, quorate.cancelRun, quorate.eraseRun]) {
      await assert.rejects(call("invoice"), { code: "RUN_UNKNOWN" });
      await assert.rejects(call(undefined as never), { code: "INVALID_OPTIONS" });
    }
  });

  it("cancels an unpaid request, which can then no longer be resumed", async (t) => {
    const { quorate, countPaid } = await setUp(t);
    await assert.rejects(quorate.runJob(invoice, DECLINE), { code: "RUN_DECLINED" });
    assert.equal((await quorate.getRun("invoice"))?.status, "unpaid");

    assert.deepEqual(await quorate.cancelRun("invoice"), await quorate.cancelRun("invoice"));
    await assert.rejects(quorate.resumeRun("invoice"), { code: "JOB_CANCELED" });
    assert.deepEqual([(await quorate.getRun("invoice"))?.status, await countPaid()], ["canceled", 0]);
  });

  it("cancels a retry that is still being prepared", async (t) => {
    const { quorate, countPaid } = await setUp(t);
    const request = { ...loadedAs("print(1)"), id: "a" };
    await assert.rejects(quorate.runJob(request, DECLINE), { code: "RUN_DECLINED" });

    const retry = { ...request, frontEnd: { ...request.frontEnd, confirmPlan: () => quorate.cancelRun("a") } };
    await assert.rejects(quorate.runJob(retry), { code: "JOB_CANCELED" });
    assert.equal(await countPaid(), 0);
  });

  it("cancels the request that replaces a canceled one", async (t) => {
    const { quorate, countPaid } = await setUp(t);
    await assert.rejects(quorate.runJob(invoice, DECLINE), { code: "RUN_DECLINED" });
    await quorate.cancelRun("invoice");

    let canceling: Promise<unknown> | undefined;
    const onEvent = () => {
      canceling ??= quorate.cancelRun("invoice");
    };
    const confirm = async () => Boolean(await canceling);
    await assert.rejects(quorate.runJob(invoice, { onEvent, confirm }), { code: "JOB_CANCELED" });
    await canceling;
    assert.equal(await countPaid(), 0);
  });

  it("erases all of a run's jobs, also after an interruption, and never pays again", async (t) => {
    const { quorate, store, values, countPaid } = await setUp(t);
    await assert.rejects(quorate.runJob(invoice, DECLINE), { code: "RUN_DECLINED" });
    const { jobId, run } = await quorate.runJob(invoice);

    t.mock.method(store, "delete", () => Promise.reject(new Error("cut")), { times: 1 });
    await assert.rejects(quorate.eraseRun("invoice"), /cut/);
    await quorate.eraseRun("invoice");

    const left = [...values].join();
    for (const trace of [jobId, run.replaced?.[0] ?? "", run.fingerprint]) assert.ok(!left.includes(trace));
    assert.deepEqual(await quorate.getRun("invoice"), { id: "invoice", status: "erased" });

    await assert.rejects(quorate.resumeRun("invoice"), { code: "RUN_ERASED" });
    for (const request of [invoice, { ...table, id: "invoice" }])
      await assert.rejects(quorate.runJob(request), { code: "RUN_ERASED" });
    assert.equal(await countPaid(), 1);
  });

  it("doesn't erase a run whose payment is under way", async (t) => {
    const { quorate } = await setUp(t);
    const confirm = async () => {
      await assert.rejects(quorate.eraseRun("invoice"), { code: "RUN_LOCKED" });
      return false;
    };
    await assert.rejects(quorate.runJob(invoice, { confirm }), { code: "RUN_DECLINED" });

    // A wallet that was asked to pay, and never answered.
    const { keyStore } = quorate.client;
    for (const record of await keyStore.list()) await keyStore.put({ ...record, askedWalletAt: Date.now() });

    await assert.rejects(quorate.eraseRun("invoice"), { code: "JOB_NOT_SETTLED" });
    assert.equal((await keyStore.list()).length, 1);
  });
});

describe("an id that has no job yet", () => {
  const CANCELED = { code: "JOB_CANCELED" };

  it("is canceled right after any call, which then requests nothing", async (t) => {
    const { quorate } = await setUp(t);
    const { client } = quorate;
    const job = {
      package: await loadProgram(pickOptions(script, PROGRAM_SOURCE)),
      options: { token: market.chain.token, priceCeiling: 10n ** 6n },
    };
    const tasks = [{ args: [] }];

    for (const call of [
      (id: string) => quorate.runJob({ ...script, id }),
      (id: string) => quorate.runBatch({ ...script, id, tasks }),
      (id: string) => runJob(client, { ...job, id }),
      (id: string) => startRun(client, { ...job, id }),
      (id: string) => runBatch(client, { ...job, id, tasks }),
    ])
      await Promise.all([assert.rejects(call("invoice"), CANCELED), quorate.cancelRun("invoice")]);

    assert.deepEqual([await client.keyStore.list(), (await quorate.getRun("invoice"))?.status], [[], "canceled"]);
    await assert.rejects(quorate.resumeRun("invoice"), CANCELED);
    await assert.rejects(quorate.runJob(invoice, DECLINE), { code: "RUN_DECLINED" });
    await quorate.cancelRun("invoice");
  });

  it("doesn't crash a process that only awaits the canceled call later", async (t) => {
    const { quorate } = await setUp(t);
    const running = quorate.runJob(invoice);
    await quorate.cancelRun("invoice");

    // This waits until the call has ended, and then until Node.js has looked for unhandled rejections.
    await assert.rejects(quorate.resumeRun("invoice"), CANCELED);
    await new Promise(setImmediate);
    await assert.rejects(running, CANCELED);
  });

  it("belongs to the call that has just begun, and not to a canceled request", async (t) => {
    const { quorate } = await setUp(t);
    const decline = (call: Promise<unknown>) => assert.rejects(call, { code: "RUN_DECLINED" });
    await Promise.all([quorate.runJob(invoice, DECLINE), quorate.resumeRun("invoice", DECLINE)].map(decline));
    await quorate.cancelRun("invoice");

    const repeated = decline(quorate.runJob(invoice, DECLINE));
    assert.equal((await quorate.getRun("invoice"))?.status, "unpaid");
    await repeated;
    await quorate.cancelRun("invoice");

    const batch = quorate.runBatch({ ...invoice, tasks: [{}] });
    await quorate.cancelRun("invoice");
    await assert.rejects(batch, CANCELED);
  });

  it("is canceled by another connection, up to the moment that its run is saved", async (t) => {
    const { quorate, open, store, countPaid } = await setUp(t);
    const other = await open();
    const { put } = store;

    for (const kind of ["job", "batch"]) {
      store.put = async (key, value) => {
        if (key.includes(`/runs/${kind}-`)) {
          store.put = put;
          await other.cancelRun(kind);
        }
        await put(key, value);
      };
      const request = { ...script, id: kind };
      await assert.rejects(
        kind === "job" ? quorate.runJob(request) : quorate.runBatch({ ...request, tasks: [{}] }),
        CANCELED,
      );
    }
    assert.deepEqual([(await other.getRun("job"))?.status, await countPaid()], ["canceled", 0]);
  });

  it("stays canceled if its call crashes right after saving the run", async (t) => {
    const { quorate, open, store, countPaid } = await setUp(t);
    const other = await open();
    const working = { ...store };
    const cut = () => Promise.reject(new Error("cut"));

    store.put = async (key, value) => {
      if (!key.includes("/runs/job-")) return working.put(key, value);
      await other.cancelRun("invoice");
      await working.put(key, value);
      Object.assign(store, { get: cut, put: cut, delete: cut });
    };
    await assert.rejects(quorate.runJob(invoice), /cut/);
    Object.assign(store, working);

    assert.equal((await other.getRun("invoice"))?.status, "canceled");
    await assert.rejects(other.resumeRun("invoice"), CANCELED);
    assert.equal(await countPaid(), 0);
  });

  it("isn't reported as canceled while a batch with the id of a canceled job is paying", async (t) => {
    const { quorate } = await setUp(t);
    await assert.rejects(quorate.runJob(invoice, DECLINE), { code: "RUN_DECLINED" });
    await quorate.cancelRun("invoice");

    let refusal: Promise<void> | undefined;
    const onProgress = () => {
      refusal ??= assert.rejects(quorate.cancelRun("invoice"), /a batch that has begun/);
    };
    await quorate.runBatch({ ...invoice, tasks: [{}] }, { onProgress });
    await (refusal ?? assert.fail());
  });

  it("is unpaid while it loads, and free after a failure that leaves its record behind", async (t) => {
    const { quorate, open, store } = await setUp(t);
    const other = await open();
    t.mock.method(store, "delete", () => Promise.reject(new Error("cut")));

    const load = async () => Promise.reject(await other.getRun("invoice"));
    await assert.rejects(quorate.runJob({ ...invoice, ...{ frontEnd: { load } } }), { status: "unpaid" });
    assert.equal(await other.getRun("invoice"), undefined);
  });
});

describe("a finished run whose relays have dropped its job", () => {
  const BRIEFLY = { deliveryTimeoutMs: 0 };

  async function finish(t: TestContext, request: JobRequest) {
    const { open, quorate: first, ...rest } = await setUp(t);
    const output = await first.runJob(request);

    const quorate = await open();
    const { relays } = quorate.client;
    const answer = (code: "BLOCK_NOT_FOUND" | "RELAYS_UNREACHABLE") =>
      Object.assign(relays, { list: async () => [], getBlock: () => Promise.reject(new RetryableError(code, "")) });
    answer("BLOCK_NOT_FOUND");
    return { ...rest, quorate, output, answer };
  }

  it("has its result in the store, encrypted, and refuses any other one there", async (t) => {
    const { quorate, values, output } = await finish(t, { ...invoice, files: { "main.js": 'print("top secret!")' } });
    const subscribe = t.mock.method(quorate.client.relays, "subscribe");
    assert.deepEqual([(await quorate.resumeRun("invoice")).text, subscribe.mock.callCount()], ["top secret!\n", 0]);
    assert.doesNotMatch([...values.values()].join(), new RegExp(`top secret|${btoa(output.text)}`));

    const forged = { ...output, outcome: "ok", bytes: Uint8Array.of(1) } as const;
    await saveResult(quorate.client, output.jobId, forged);
    await assert.rejects(quorate.resumeRun("invoice", BRIEFLY), { code: "RESULT_NOT_DELIVERED" });
  });

  it("doesn't stay settled if nobody collected it in time", async (t) => {
    const { quorate, output } = await finish(t, { ...invoice, localRun: false });
    const { keyStore, runStore } = quorate.client;
    for (const record of await keyStore.list()) await keyStore.put({ ...record, createdAt: 0 });
    for (const key of await runStore.keys("result-")) await runStore.delete(key);
    const { finishedAt: _, ...run } = JSON.parse((await runStore.get(output.run.key)) ?? "");
    await runStore.put(run.key, JSON.stringify(run));
    assert.equal((await quorate.getRun("invoice"))?.status, "settled");

    await assert.rejects(quorate.resumeRun("invoice", BRIEFLY), { code: "RESULT_EXPIRED" });
    assert.equal((await quorate.getRun("invoice"))?.status, "finished");
  });

  it("fails for good past 1 MiB, unless a relay is silent, and its repeated call recomputes it", async (t) => {
    const request = { ...invoice, files: { "main.js": 'print("x".repeat(2 ** 20))' } };
    const { quorate, output, answer, countPaid } = await finish(t, request);
    const { keyStore } = quorate.client;
    for (const record of await keyStore.list()) await keyStore.put({ ...record, createdAt: 0 });

    await assert.rejects(quorate.resumeRun("invoice", BRIEFLY), { name: "FatalError", code: "RESULT_EXPIRED" });
    answer("RELAYS_UNREACHABLE");
    await assert.rejects(quorate.resumeRun("invoice", BRIEFLY), { name: "RetryableError" });

    assert.deepEqual([(await quorate.runJob(request, BRIEFLY)).resultHash, await countPaid()], [output.resultHash, 1]);
  });
});

it("results survive JSON.stringify", async (t) => {
  const { quorate } = await setUp(t);
  const toJson = (value: unknown) => JSON.parse(JSON.stringify(value));
  const expectOutput = (output: unknown) => {
    const { text, bytes, cost, run } = toJson(output);
    assert.deepEqual([text, atob(bytes), cost, run.attempts[0].end.cost], ["42\n", "42\n", "2750000", "2750000"]);
  };

  expectOutput(await quorate.runJob(invoice, { onResult: expectOutput }));
  expectOutput(await quorate.runJob(invoice));
  expectOutput(await quorate.resumeRun("invoice"));
  assert.equal(toJson(await quorate.getRun("invoice")).cost, "2750000");
  assert.equal(toJson(await quorate.estimateJob(script)).maxCost, "3050000");
  assert.equal(toJson(await quorate.runBatch({ ...script, tasks: [{}] })).cost, "2750000");
});

it("of 10,000 stored runs, only those without an id are read, and only once", async (t) => {
  const { quorate, store, values } = await setUp(t);
  await quorate.runJob(invoice);

  // Half have an id. None is indexed, as after an upgrade.
  const [path = "", text = ""] = [...values].find(([key]) => key.includes("/job-id-")) ?? [];
  const run = JSON.parse(text);
  const copies = new Set<string>();
  for (let number = 0; number < 10_000; number++) {
    const hash = String(number).padStart(32, "0");
    const key = number % 2 === 0 ? `job-id-${hash}` : `job-${hash}-0`;
    copies.add(path.replace(run.key, key));
    values.set(path.replace(run.key, key), JSON.stringify({ ...run, key, callHash: undefined }));
  }

  const countReads = () => store.get.mock.calls.filter(({ arguments: [key] }) => copies.has(key)).length;

  const series = { id: "monthly", every: "month", budget: "10", getJob: () => script } as const;
  await quorate.runSeries(series, { onCertificate() {} });
  assert.equal(countReads(), 0);
  await quorate.runJob(script);
  await quorate.runJob(script);
  await assert.rejects(quorate.runJob({ ...script, id: "next" }, DECLINE), { code: "RUN_DECLINED" });
  await quorate.cancelJob((await quorate.getRun("next"))?.jobId ?? "0x");
  await quorate.cancelRun("next");
  await quorate.resumeRun("invoice");
  await quorate.eraseRun("invoice");

  assert.doesNotMatch([...values.keys()].join(), /result-/, "a result that nobody can erase");

  assert.equal(countReads(), 5_000);
});

/** Draws as 0.4.0 locked them, with the hash of the list that it made. */
const LOCKED_DRAWS = {
  "its whole file": {
    source: { files: { "guests.csv": "name,email\nAda,a@example.org\nBen,b@example.org\n" } },
    list: "b965142bada22efa90115b5d29859db49279320b2b2babf54affe43e2cf68a90",
    warning: /finished with that list.*the whole file, with "email"\. To use/,
  },
  "fewer rows": {
    source: {
      files: { "guests.csv": "name,Status\nAda,Paid in full\nBen,Paid  in full\nCy,Refunded\nDev,Paid in full\n" },
      table: { where: { Status: "Paid in full" } },
    },
    list: "9a3b995a8d9dccf8fe2accc46c0e330f6d41b096fa267590afdabe2a4d1db666",
    warning: /2 counted \+ 2 left out.*lines 3-4 left out by the filter\. It lacks rows/,
  },
};
const LOCKED_PROGRAM = "ca961714afbeafffe01f85da0c90d5eac162b840da747e8fd5a51f59c1cac730";

for (const [title, { source, list, warning }] of Object.entries(LOCKED_DRAWS)) {
  for (const name of [undefined, `Prize for ${title}`]) {
    it(`finishes a draw that was locked with ${title}, ${name ? "with" : "without"} a name`, async (t) => {
      const { quorate } = await setUp(t);
      const { chain } = market;
      const onProgress = ({ step }: { step: string }) =>
        void (step === "waiting" && chain.test.mine({ blocks: 5, interval: 1 }));
      const draw = { name, seedFrom: "block", onProgress } as const;

      const locker = { ...chain.client(1), sending: memorySendingStore() };
      const { seed } = await drawSeed(locker, { ...draw, draw: { list, program: LOCKED_PROGRAM, settings: [] } });

      const confirm = () => assert.fail("It asks to lock again.");
      const job = { ...script, ...source, program: "draw", draw: { ...draw, confirm } };
      const { text, warnings } = await quorate.runJob(job);
      assert.partialDeepStrictEqual(JSON.parse(text), { listHash: list, seed: seed.slice(2) });
      assert.match(warnings.join(), warning);
    });
  }
}
