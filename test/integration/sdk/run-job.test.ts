import assert from "node:assert/strict";
import { after, before, describe, it, type TestContext } from "node:test";
import { FailureCause, utf8 } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { checkCertificate } from "@quorate/sdk";
import { approveToken } from "@quorate/sdk/actions";
import {
  cancelJob,
  createJobClient,
  findRun,
  getMaxJobCost,
  getPeriod,
  type JobClientOptions,
  listRuns,
  openRequestedJob,
  type Run,
  type RunEvent,
  type RunProposal,
  resumeRun,
  runJob,
  runSeries,
  startRun,
  waitForSettlement,
} from "@quorate/sdk/internal/jobs";
import { createArchive } from "../../../packages/sandbox/src/internal/archive.ts";
import { type Chain, PRICE, smallPackage, startChain } from "./fixture.ts";
import { abortAt, setUpMarket } from "./memory-market.ts";
import type { Behavior } from "./serve-jobs.ts";

const RIGHT = "forty-two\n";

let chain: Chain;
before(async () => {
  chain = await startChain("hardhat");
  await chain.mint(chain.account(1).address, 10_000n * PRICE);
});
after(() => chain.stop());

const setUp = (t: TestContext, behaviors: readonly Behavior[], changes?: Partial<JobClientOptions>) =>
  setUpMarket(chain, t, behaviors, changes);

describe("runJob", () => {
  it("pays one honest panel after one confirmation, and returns a result that the local run verified", async (t) => {
    const { client, parameters, getSpent, getPanels } = await setUp(t, [RIGHT, RIGHT, RIGHT, RIGHT]);
    const proposals: RunProposal[] = [];
    const output = await runJob(client, parameters, { confirm: (proposal) => proposals.push(proposal) > 0 });
    assert.deepEqual([output.text, output.verified, output.recomputed, output.dishonest], [RIGHT, true, false, []]);
    assert.equal(output.cost, await getSpent());
    assert.deepEqual(await getPanels(), [[0, 1, 2]]);
    assert.deepEqual(
      proposals.map(({ secondPanel, maxTotal }) => [secondPanel, maxTotal]),
      [[true, 8n * PRICE + (2n * PRICE) / 20n]],
    );
  });

  it("pays nothing for a program that fails here, a declined proposal or too low a total", async (t) => {
    const { client, parameters, getSpent } = await setUp(t, [RIGHT, RIGHT, RIGHT]);
    const failing = { ...parameters, package: smallPackage('throw new Error("boom")').package };
    await assert.rejects(runJob(client, failing), { code: "PREVIEW_FAILED", message: /boom/ });
    await assert.rejects(runJob(client, parameters, { confirm: () => false }), { code: "RUN_DECLINED" });
    await assert.rejects(runJob(client, { ...parameters, maxTotal: PRICE }), { code: "BUDGET_TOO_LOW" });
    assert.equal(await getSpent(), 0n);
  });

  it("requests nothing if the raised limits cost more than its price allows", async (t) => {
    const { client, relays, addresses, parameters } = await setUp(t, [RIGHT, RIGHT, RIGHT]);
    const large = smallPackage('print("x".repeat(1e6))').package;
    const now = Math.floor(Date.now() / 1_000);
    const times = { createdAt: now, expiry: now + 600, signature: "0x" as const };
    const free = { base: "0", perMegafuel: "0", perMebibyteMemory: "0", perSecond: "0", perMebibytePackage: "0" };
    const token = { prices: { ...free, perMebibyteOutput: `${PRICE}` }, bond: { least: "0", most: `${PRICE}` } };
    const terms = {
      tokens: { [chain.token.toLowerCase()]: token },
      leastCalloutBps: 0,
      windows: {
        leastCommitSeconds: 1,
        longestCommitSeconds: 86_400,
        leastRevealSeconds: 1,
        longestRevealSeconds: 86_400,
        longestLockSeconds: 604_800,
      },
      limits: {
        fuel: 10 ** 12,
        memoryBytes: 2 ** 31,
        outputBytes: 2 ** 26,
        wallTimeMs: 600_000,
        packageBytes: 2 ** 28,
      },
    };
    const body = { name: "Lab", agents: [], engines: [large.manifest.engine], endpoints: [], prices: [] };
    for (const provider of addresses) {
      const signed = { provider, sender: provider, ...times };
      relays.profiles.push({ profile: { provider, body, ...times }, presence: signed });
      relays.terms.push({ ...signed, body: terms });
    }

    const autoLimits = { outputBytes: large.manifest.limits.outputBytes };
    await assert.rejects(runJob(client, { ...parameters, package: large, autoLimits }), {
      code: "TERMS_NOT_TAKEN",
      message: new RegExp(`price .*${4n * PRICE}`),
      name: "FatalError",
    });

    const inSpike = createJobClient({ ...client, client: { ...client.client, maxFeePerGas: 1n } });
    await assert.rejects(runJob(inSpike, { ...parameters, package: large, autoLimits }), {
      code: "TERMS_NOT_TAKEN",
      name: "RetryableError",
    });
    assert.deepEqual(await client.requester.listJobs(), []);

    // The same price is enough for a job that keeps its limits.
    assert.equal((await runJob(client, { ...parameters, autoLimits })).text, RIGHT);
  });

  it("catches a colluding majority, refuses to certify its job, and asks others under a fresh key", async (t) => {
    const { client, parameters, addresses, getSpent, getPanels } = await setUp(t, [
      "41",
      "41",
      RIGHT,
      RIGHT,
      RIGHT,
      RIGHT,
    ]);
    let confirmations = 0;
    const output = await runJob(client, parameters, { confirm: () => ++confirmations > 0 });
    assert.deepEqual([output.text, output.dishonest, confirmations], [RIGHT, addresses.slice(0, 2), 1]);
    assert.deepEqual((await getPanels())[1], [3, 4, 5], "the outvoted provider is on probation");
    assert.equal(output.cost, await getSpent());
    const [first, second] = await client.requester.listJobs();
    assert.notEqual(first?.packageKey, second?.packageKey);
    await assert.rejects(client.requester.certify(first?.jobId ?? "0x"), { code: "RESULT_WRONG" });
    await assert.rejects(client.requester.fetchResult(first?.jobId ?? "0x"), { code: "RESULT_WRONG" });
  });

  it("names the first panel's cost when the daily budget stops a second, and continues later", async (t) => {
    const behaviors = ["fail", "fail", "fail", RIGHT, RIGHT];
    // Either panel's offers and settlement fee fit, but not both.
    const dailyJobBudget = 10_000n + PRICE / 20n;
    const { client, parameters, getSpent, getPanels } = await setUp(t, behaviors, { dailyJobBudget });

    const { code, message } = await runJob(client, parameters).catch((error) => error);
    assert.equal(code, "DAILY_BUDGET_SPENT");
    const earlier = new RegExp(`Earlier jobs of this run cost ${await getSpent()} base units`);
    assert.match(message, earlier);

    // The other refusals of a second panel name it too.
    const [{ key, attempts }] = (await listRuns(client.runStore)) as [Run];
    const decline = () => openRequestedJob(client, attempts[1]?.jobId ?? "0x", { confirm: () => false });
    await assert.rejects(decline(), { code: "RUN_DECLINED", message: earlier });

    const saved = (await client.runStore.get(key)) as string;
    await client.runStore.put(key, JSON.stringify({ ...JSON.parse(saved), maxTotal: "1" }));
    await assert.rejects(decline(), { code: "BUDGET_TOO_LOW", message: earlier });
    await client.runStore.put(key, saved);

    const { text } = await runJob({ ...client, dailyJobBudget: 2n * dailyJobBudget }, parameters);
    assert.deepEqual([text, (await getPanels()).length], [RIGHT, 2]);
  });

  it("counts no attempt against the daily budget that ended before its payment was signed", async (t) => {
    // One job fits.
    const dailyJobBudget = 10_000n + PRICE / 20n;
    const { client, parameters, getPanels } = await setUp(t, [RIGHT, RIGHT, RIGHT], { dailyJobBudget });

    const inSpike = createJobClient({ ...client, client: { ...client.client, maxFeePerGas: 1n } });
    for (const id of ["repeated", "repeated", "approved"])
      await assert.rejects(runJob(inSpike, { ...parameters, id }), { code: "FEE_ABOVE_LIMIT" });

    // A job with a transaction is resumed with its stored panel, and must find room too.
    const record = (await client.keyStore.list()).at(-1);
    assert.ok(record);
    const { hash } = await approveToken(client.client, { token: chain.token, amount: 1n });
    const approval = { purpose: "approve", hash, from: record.request.requester, sentAt: 0 } as const;
    await client.keyStore.put({ ...record, transactions: [approval] });

    const { jobId } = await runJob(client, { ...parameters, id: "repeated" });
    await client.keyStore.delete(jobId);
    await assert.rejects(runJob(client, { ...parameters, id: "approved" }), { code: "DAILY_BUDGET_SPENT" });
    assert.equal((await getPanels()).length, 1);
  });

  it("doesn't believe a quorum that says that a working program failed", async (t) => {
    const { client, parameters } = await setUp(t, ["fail", "fail", "fail", RIGHT, RIGHT]);
    const { text, run } = await runJob(client, parameters);
    assert.deepEqual([text, run.attempts.map(({ end }) => end?.outcome)], [RIGHT, ["wrong", "result"]]);
  });

  it("accuses nobody when the providers' engine agrees with them", async (t) => {
    const odd = async (pkg: Parameters<typeof runPackage>[0]) => ({ ...(await runPackage(pkg)), output: utf8("odd") });
    const { client, parameters, getPanels } = await setUp(t, [RIGHT, RIGHT, RIGHT, RIGHT], {
      run: odd,
      referenceRun: runPackage,
    });
    const { text, dishonest } = await runJob(client, parameters);
    assert.deepEqual([text, dishonest, (await getPanels()).length], [RIGHT, [], 1]);
  });

  it("refuses a result but accuses nobody when the providers' engine can't run", async (t) => {
    const odd = async (pkg: Parameters<typeof runPackage>[0]) => ({ ...(await runPackage(pkg)), output: utf8("odd") });
    const { client, parameters } = await setUp(t, [RIGHT, RIGHT, RIGHT, RIGHT], {
      run: odd,
      referenceRun: () => Promise.reject(new Error("No such engine.")),
    });
    const refusal = {
      code: "RESULT_WRONG",
      message: /other providers\. The providers' exact engine couldn't run here/,
    };
    await assert.rejects(runJob(client, { ...parameters, secondPanel: false }), refusal);
    const [run] = await listRuns(client.runStore);
    assert.equal(run?.attempts[0]?.end?.unconfirmed, true);
  });

  for (const [what, fault] of Object.entries({
    program: { kind: "failed", cause: FailureCause.Trap, exitCode: 0 },
    task: { kind: "ok", output: createArchive([{ name: "1.failed", content: utf8('{"cause":"Trap"}') }]) },
  } as const)) {
    it(`accuses nobody when a ${what} traps in a browser, and returns the result unverified`, async (t) => {
      const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };
      const run = async () => ({ ...fault, usage, diagnostics: "" });
      const { client, parameters } = await setUp(t, [RIGHT, RIGHT, RIGHT, RIGHT], { run });
      const { attempts } = await startRun(client, { ...parameters, localRun: false });

      Reflect.set(globalThis, "WorkerGlobalScope", {});
      t.after(() => Reflect.deleteProperty(globalThis, "WorkerGlobalScope"));

      const { text, verified, dishonest } = await resumeRun(client, attempts[0]?.jobId ?? "0x", { verify: true });
      assert.deepEqual([text, verified, dishonest], [RIGHT, false, []]);
    });
  }

  it("catches colluders in a job that was started without a local run, if asked to verify", async (t) => {
    const { client, parameters } = await setUp(t, ["lie", "lie", "lie", RIGHT]);
    const { attempts } = await startRun(client, { ...parameters, localRun: false, secondPanel: false });
    await assert.rejects(resumeRun(client, attempts[0]?.jobId ?? "0x", { verify: true }), { code: "RESULT_WRONG" });
  });

  it("verifies a job whose end an earlier call saved unchecked", async (t) => {
    const { client, parameters } = await setUp(t, ["41", "41", "41", RIGHT, RIGHT]);
    await assert.rejects(runJob(client, { ...parameters, localRun: false }, abortAt("settled")));
    const { text, verified } = await runJob(client, { ...parameters, localRun: false }, { verify: true });
    assert.deepEqual([text, verified], [RIGHT, true]);
  });

  for (const [what, type, nth] of [
    ["failed unseen", "opened", 1],
    ["failed before an unpaid second panel", "requested", 2],
  ] as const) {
    it(`replaces an old run whose job ${what}, at the call's price`, async (t) => {
      const behaviors: Behavior[] = ["report", "report", "report", RIGHT, RIGHT, RIGHT];
      const { client, parameters, addresses } = await setUp(t, behaviors);
      const options = { ...parameters.options, spares: 0 };
      const first = { ...parameters, options, preferred: addresses.slice(0, 3) };
      await assert.rejects(runJob(client, first, { ...abortAt(type, nth), minOffers: 6 }), { name: "AbortError" });

      const [{ key, attempts } = assert.fail()] = await listRuns(client.runStore);
      await waitForSettlement(client, attempts[0]?.jobId ?? "0x");
      const saved = JSON.parse((await client.runStore.get(key)) ?? "");
      await client.runStore.put(key, JSON.stringify({ ...saved, createdAt: 0 }));

      behaviors.fill("offline", 0, 3);
      const priceCeiling = 2n * options.priceCeiling;
      const { jobId, run } = await runJob(client, { ...parameters, options: { ...options, priceCeiling } });
      const { request } = (await client.keyStore.get(jobId)) ?? assert.fail();
      assert.deepEqual([run.attempts.length, request.priceCeiling], [1, priceCeiling]);
    });
  }

  it("requests no second panel while this machine can't check it", async (t) => {
    let isBusy = false;
    const run: JobClientOptions["run"] = async (pkg) => {
      const result = await runPackage(pkg);
      return isBusy ? { kind: "report", code: 1, detail: "wall time", usage: result.usage } : result;
    };
    const { client, parameters, getPanels } = await setUp(t, ["41", "41", "41", "41", "41"], { run });
    await assert.rejects(runJob(client, parameters, abortAt("settled")));
    isBusy = true;
    await assert.rejects(runJob(client, parameters), { code: "LOCAL_RUN_UNFINISHED" });
    assert.equal((await getPanels()).length, 1);
    isBusy = false;
    await assert.rejects(runJob(client, parameters), { code: "RESULT_WRONG" });
  });

  it("gives a split job to five providers, also without a local run", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["a", "b", RIGHT, RIGHT, RIGHT]);
    const { text, verified } = await runJob(client, { ...parameters, localRun: false });
    assert.deepEqual([text, verified, (await getPanels())[1]], [RIGHT, false, [0, 1, 2, 3, 4]]);
  });

  it("leaves out providers that reported that they couldn't run it", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["report", "report", RIGHT, RIGHT, RIGHT]);
    assert.equal((await runJob(client, parameters)).text, RIGHT);
    assert.deepEqual((await getPanels())[1], [2, 3, 4]);
  });

  it("asks two providers first, and three only when they disagree", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["41", RIGHT, RIGHT, RIGHT]);
    assert.equal((await runJob(client, { ...parameters, replication: "two-first" })).text, RIGHT);
    assert.deepEqual(await getPanels(), [
      [0, 1],
      [1, 2, 3],
    ]);
  });

  it("doesn't repeat a program that itself fails", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["fail", "fail", "fail", RIGHT, RIGHT]);
    await assert.rejects(runJob(client, { ...parameters, localRun: false }), { code: "JOB_FAILED" });
    assert.equal((await getPanels()).length, 1);
  });

  it("says why there was no second panel, and never opens one for a finished run", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["41", "41", RIGHT]);
    await assert.rejects(runJob(client, parameters), { code: "RESULT_WRONG", message: /too few other providers/ });
    const [record] = await client.requester.listJobs();
    await assert.rejects(resumeRun(client, record?.jobId ?? "0x"), { code: "RESULT_WRONG" });
    assert.equal((await getPanels()).length, 1);
  });

  it("opens no second panel when it's turned off", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["a", "b", RIGHT, RIGHT, RIGHT]);
    await assert.rejects(runJob(client, { ...parameters, secondPanel: false }), { code: "JOB_INCONCLUSIVE" });
    assert.equal((await getPanels()).length, 1);
  });

  it("shrinks the second panel to fit the total", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["a", "b", RIGHT, RIGHT, RIGHT, RIGHT, RIGHT]);
    const maxTotal = getMaxJobCost(parameters.options) + PRICE / 10n;
    assert.equal((await runJob(client, { ...parameters, maxTotal })).text, RIGHT);
    assert.deepEqual((await getPanels())[1], [3, 4, 5]);
  });

  it("recomputes a withheld result, which can then be certified as usual", async (t) => {
    const silent = { withholds: RIGHT };
    const { client, parameters } = await setUp(t, [silent, silent, silent]);
    const output = await runJob(client, { ...parameters, localRun: false }, { deliveryTimeoutMs: 200 });
    assert.deepEqual([output.text, output.recomputed, output.verified], [RIGHT, true, true]);
    const checked = await checkCertificate(await client.requester.certify(output.jobId), {
      accepts: chain.domain,
      rpc: [chain.rpcUrl],
    });
    assert.equal(checked.verdict, "accepted");
  });

  it("goes to a second panel when a withheld result turns out to be wrong", async (t) => {
    const liar = { withholds: "41" };
    const { client, parameters } = await setUp(t, [liar, liar, liar, RIGHT, RIGHT]);
    const { text, dishonest } = await runJob(client, { ...parameters, localRun: false }, { deliveryTimeoutMs: 2_000 });
    assert.deepEqual([text, dishonest.length], [RIGHT, 3]);
  });

  it("pays nothing for an empty result, unless the local run is off", async (t) => {
    const { client, parameters, getSpent } = await setUp(t, ["", "", ""]);
    const silent = { ...parameters, package: smallPackage("console.error(42)").package };
    await assert.rejects(runJob(client, silent), { code: "RESULT_EMPTY", message: /localRun: false/ });
    assert.equal(await getSpent(), 0n);
    assert.equal((await runJob(client, { ...silent, localRun: false })).text, "");
  });

  it("never pays the same panel twice when the only newcomer stays silent", async (t) => {
    const behaviors: Behavior[] = ["a", "b", "c", RIGHT];
    const { client, parameters, getPanels } = await setUp(t, behaviors);
    const tight = { ...parameters, localRun: false, maxTotal: getMaxJobCost(parameters.options) + PRICE / 10n };
    const onEvent = ({ type }: RunEvent) => {
      if (type === "settled") behaviors[3] = "offline";
    };
    await assert.rejects(runJob(client, tight, { onEvent }), { code: "TOO_FEW_OFFERS", message: /only the first/ });
    assert.equal((await getPanels()).length, 1);
  });

  it("keeps a second panel turned off, although that call was interrupted too", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["a", "b", RIGHT, RIGHT, RIGHT]);
    await assert.rejects(runJob(client, parameters, abortAt("opened")));
    await assert.rejects(runJob(client, { ...parameters, secondPanel: false }, abortAt("resumed")));
    const [record] = await client.requester.listJobs();
    await assert.rejects(resumeRun(client, record?.jobId ?? "0x"), { code: "JOB_INCONCLUSIVE" });
    assert.equal((await getPanels()).length, 1);
  });

  it("ends a call that waits for offers when its request is canceled, and never pays for that request", async (t) => {
    const { client, parameters, getSpent } = await setUp(t, [RIGHT, RIGHT, "offline"]);
    const requested = Promise.withResolvers<`0x${string}`>();
    const onEvent = (event: RunEvent) => void (event.type === "offer" && requested.resolve(event.jobId));
    const ended = assert.rejects(runJob(client, parameters, { onEvent }), { code: "JOB_CANCELED" });

    const { jobId } = await cancelJob(client, await requested.promise);
    await ended;
    await assert.rejects(resumeRun(client, jobId), { code: "JOB_CANCELED" });
    assert.equal(await getSpent(), 0n);
  });

  it("gives an id to other terms only after its unpaid request is canceled", async (t) => {
    const { client, parameters } = await setUp(t, [RIGHT, RIGHT, RIGHT]);
    const invoice = { ...parameters, id: "invoice" };
    const { attempts } = await startRun(client, { ...invoice, options: { ...invoice.options, quorum: 3 } });
    const jobId = attempts[0]?.jobId ?? "0x";
    await assert.rejects(runJob(client, invoice), { code: "RUN_ID_REUSED", details: { jobId } });

    await cancelJob(client, jobId);
    assert.equal((await runJob(client, invoice)).text, RIGHT);
  });

  it("finishes a job that was requested without a run, and opens no second panel for it", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["a", "b", RIGHT, RIGHT, RIGHT]);
    const { jobId } = await client.requester.requestJob({ prepared: smallPackage(), wishes: parameters.options });
    await assert.rejects(resumeRun(client, jobId), { code: "JOB_INCONCLUSIVE" });
    assert.equal((await getPanels()).length, 1);
    assert.equal((await findRun(client.runStore, jobId))?.attempts[0]?.end?.outcome, "inconclusive");
  });
});

describe("runSeries", () => {
  const daysAgo = (days: number) => getPeriod("day", Date.now() - days * 86_400_000);

  it("certifies each period that has data once, with a second panel where it's needed", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["a", "b", RIGHT, RIGHT, RIGHT]);
    const [first, second] = [daysAgo(3), daysAgo(2)];
    const getJob = async (period: string) => (period <= second ? parameters : undefined);
    const series = { id: "daily", every: "day", from: first, budget: 10n * PRICE, getJob } as const;
    const results: string[] = [];
    const onCertificate = (_: string, { result }: { result: Uint8Array }) =>
      void results.push(Buffer.from(result).toString());
    assert.deepEqual((await runSeries(client, series, { onCertificate })).done, [first, second]);
    assert.deepEqual((await runSeries(client, series, { onCertificate })).done, []);
    assert.deepEqual([results, (await getPanels()).length], [[RIGHT, RIGHT], 3]);
  });

  it("doesn't hire providers again that it caught lying", async (t) => {
    const { client, parameters, getPanels } = await setUp(t, ["41", "41", "41", RIGHT, RIGHT, RIGHT]);
    const getJob = async () => ({ ...parameters, secondPanel: false });
    const call = () =>
      runSeries(client, { id: "s", every: "month", budget: 40n * PRICE, getJob }, { onCertificate() {} });
    await assert.rejects(call(), { code: "RESULT_WRONG" });
    assert.equal((await call()).done.length, 1);
    assert.deepEqual((await getPanels()).map(String), ["0,1,2", "3,4,5"]);
  });
});
