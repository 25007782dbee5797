import { getChainTimeouts } from "@quorate/chain";
import {
  FatalError,
  isQuorateError,
  Mutex,
  Outcome,
  type Package,
  RetryableError,
  type TaskResult,
  utf8,
} from "@quorate/core";
import { type Address, type Hex, hexToBytes, sha256 } from "viem";
import type { RequesterContext } from "../../requester/context.ts";
import { createContext } from "../../requester/create-requester.ts";
import type { JobView } from "../../requester/job-view.ts";
import { findPoisonTasks } from "../../tasks/find-poison-tasks.ts";
import { getJobLabel, getJobPackage, getJobTasks, readJobResults } from "../../tasks/job-tasks.ts";
import { getMaxJobCost } from "../budget.ts";
import type { JobClient } from "../client.ts";
import { requireFunds } from "../finish-run.ts";
import { getCandidates, uniqueAddresses } from "../gather-offers.ts";
import { getJobResult, waitForSettlement } from "../get-job-result.ts";
import { runLocally } from "../local-run.ts";
import { type ResolvedRunTerms, resolveRunTerms } from "../prices.ts";
import { filterSeatable, findCandidates, getRequestOptions } from "../second-panel.ts";
import { type LocalState, verifyJob } from "../verify-job.ts";
import { BatchOpener } from "./opener.ts";
import { getPreferences, type Obstacle, planRound, type Step } from "./plan.ts";
import { drawSample, findNextCheck } from "./sample.ts";
import {
  type Attempt,
  type Batch,
  getBatchProgress,
  getCurrent,
  getDishonest,
  getOutcome,
  getTaskNumbers,
  saveBatch,
} from "./state.ts";
import type { BatchEvent, BatchOptions, BatchOutput, BatchParameters, BatchProblem } from "./types.ts";

/** After so long without a result, on top of the chain's own time, people wonder whether it hangs. */
const STALLED_MS = 120_000;

const OBSTACLES: Readonly<Record<Obstacle, string>> = {
  providers: " There was no second panel, because too few other providers that you trust are online.",
  budget: " It wasn't requested again, because the total could be more than you agreed to.",
};

type Parameters = BatchParameters & { readonly sampleRate: number };

/**
 * One call of `runBatch`. Each round runs the jobs that the budget allows, then checks a sample, so that the next round
 * can exclude dishonest providers. A job is saved before it's paid for, so every step can be repeated after a crash.
 */
export class BatchRunner {
  readonly #client: JobClient;
  readonly #context: RequesterContext;
  readonly #batch: Batch;
  readonly #parameters: Parameters;
  readonly #options: BatchOptions;
  readonly #terms: ResolvedRunTerms;
  readonly #opener: BatchOpener;
  readonly #saving = new Mutex();
  readonly #results = new Map<number, readonly TaskResult[]>();
  readonly #problems = new Map<number, BatchProblem>();
  /** For second panels that got too few offers: who did offer. */
  readonly #offered = new Map<number, readonly Address[]>();
  #stalled: ReturnType<typeof setTimeout> | undefined;

  constructor(client: JobClient, batch: Batch, parameters: Parameters, options: BatchOptions) {
    // In parallel, local runs could hit a time limit that each would meet on its own.
    const running = new Mutex();
    this.#client = {
      ...client,
      run: (pkg, { signal } = {}) => running.run(() => runLocally(client, pkg, signal), signal),
    };
    this.#context = createContext(client);
    this.#batch = batch;
    this.#parameters = parameters;
    this.#options = options;
    this.#opener = new BatchOpener(this.#context, { ...options, sending: client.sending });
    // A later call can lower what was agreed, but not raise it.
    const { options: jobOptions, secondPanel } = resolveRunTerms(parameters);
    const { maxTotal } = parameters;
    this.#terms = {
      options: jobOptions,
      secondPanel: secondPanel && batch.secondPanel,
      maxTotal: maxTotal !== undefined && maxTotal < batch.maxTotal ? maxTotal : batch.maxTotal,
    };
  }

  async run(): Promise<BatchOutput> {
    const batch = this.#batch;
    const { signal, concurrency = 8 } = this.#options;
    batch.isFinished = false;
    await this.#save();
    for (;;) {
      await this.#checkSample();
      await this.#leaveOutPoisonTasks();
      const dishonest = getDishonest(batch);
      for (const number of this.#results.keys()) {
        const attempt = getCurrent(batch, number);
        if (attempt !== undefined && getOutcome(attempt, dishonest) !== "result") this.#results.delete(number);
      }
      const left = [...batch.parts.keys()].filter(
        (number) => !this.#results.has(number) && !this.#problems.has(number),
      );
      const mayRepair = this.#terms.secondPanel && left.some((number) => getCurrent(batch, number)?.end);
      const online = mayRepair ? await findCandidates(this.#client, batch.candidates, signal) : [];
      const seatable = await filterSeatable(this.#client, online, this.#terms.options);
      const getCandidates = (number: number): readonly Address[] => this.#offered.get(number) ?? seatable;
      const { steps, obstacles } = planRound(batch, left, { ...this.#terms, getCandidates });
      if (steps.length === 0) return this.#finish(left, obstacles);
      const queue = steps.values();
      const work = async (): Promise<void> => {
        for (const step of queue) if (!signal?.aborted) await this.#runStep(step);
      };
      // The lock is released only when nothing can pay or save any more.
      const ended = await Promise.allSettled(steps.slice(0, concurrency).map(work));
      clearTimeout(this.#stalled);
      signal?.throwIfAborted();
      for (const each of ended) if (each.status === "rejected") throw each.reason;
    }
  }

  async #finish(left: readonly number[], obstacles: ReadonlyMap<number, Obstacle>): Promise<BatchOutput> {
    const batch = this.#batch;
    for (const number of left) this.#report(number, await this.#explain(number, obstacles.get(number)));
    batch.isFinished = true;
    await this.#save();
    const results = batch.parts.flatMap<TaskResult | undefined>(
      (_, number) => this.#results.get(number) ?? getTaskNumbers(batch, number).map(() => undefined),
    );
    const problems = [...this.#problems.values()].filter(({ number }) => !this.#results.has(number));
    return { ...getBatchProgress(batch), results, problems: problems.sort((a, b) => a.number - b.number) };
  }

  async #runStep(step: Step): Promise<void> {
    const { number } = step;
    this.#watchForStall();
    try {
      const current = getCurrent(this.#batch, number);
      if (step.request !== undefined || (current !== undefined && current.end === undefined)) await this.#settle(step);
      await this.#collect(number);
    } catch (error) {
      if (!this.#options.signal?.aborted) this.#report(number, error);
    }
    this.#watchForStall();
  }

  /** Requests, opens and follows a job, starting at any stage. */
  async #settle({ number, request: planned }: Step): Promise<void> {
    const batch = this.#batch;
    const { requester } = this.#client;
    const { signal } = this.#options;
    const attempts = batch.parts[number] as Attempt[];
    let attempt = planned === undefined ? attempts.at(-1) : undefined;
    const panel = attempt?.panel ?? (planned?.repairs === undefined ? "first" : "second");
    if (planned?.repairs !== undefined) {
      const { jobId } = attempts.at(-1) as Attempt;
      this.#emit({ type: "secondPanel", number, jobId, reason: planned.repairs, seats: planned.options.seats ?? 0 });
    }
    const request = async (): Promise<Hex> => {
      // A request that lapsed is replaced on its own terms, which the budget has room for.
      const lapsed = attempt && (await requester.resume(attempt.jobId)).record.request;
      const wishes = lapsed ? getRequestOptions(lapsed) : (planned?.options ?? this.#terms.options);
      const prepared = await this.#context.makePackage(this.#getPackage(number));
      const label = getJobLabel(this.#parameters.label, number, batch.parts.length);
      const job = { prepared, wishes, public: this.#parameters.public === true, ...label };
      const { jobId } = await requester.requestJob(job, signal && { signal });
      if (attempt !== undefined) attempts.pop();
      attempt = { jobId, panel, maxCost: getMaxJobCost(wishes) };
      attempts.push(attempt);
      await this.#save();
      return jobId;
    };
    const mayShrink = panel === "second" && !this.#offered.has(number);
    let offered: readonly Address[] = [];
    try {
      await this.#opener.run(
        {
          jobId: attempt?.jobId,
          request,
          preferences: getPreferences(batch, number, panel === "second"),
          minSeats: mayShrink ? this.#terms.options.quorum : undefined,
          onOffers: async (received) => {
            offered = getCandidates(received);
            batch.candidates = uniqueAddresses([...batch.candidates, ...offered]);
            await this.#save();
          },
          onOpened: ({ jobId, escrow }) => this.#emit({ type: "opened", number, jobId, escrow }),
        },
        async () => {
          const opened = attempt as Attempt;
          opened.isOpened = true;
          await this.#save();
          await this.#judge(opened);
        },
      );
    } catch (error) {
      if (!mayShrink || attempt === undefined || !isQuorateError(error, "SELECTION_INCOMPLETE")) throw error;
      if ((await requester.resume(attempt.jobId)).record.selection !== undefined) throw error;
      await requireFunds(this.#client, attempt.jobId);
      // Nothing was sent for it. The next round plans a panel of those that did offer.
      this.#offered.set(number, offered);
      attempts.pop();
      await this.#save();
    }
  }

  /** Waits for the settlement, and saves how the job ended. With `local`, it runs here first. */
  async #judge(attempt: Attempt, local?: LocalState): Promise<void> {
    const { signal } = this.#options;
    const view = await waitForSettlement(this.#client, attempt.jobId, { signal });
    const end = await verifyJob(this.#client, view, { signal, local, run: local !== undefined });
    const localVote = (await this.#client.keyStore.get(attempt.jobId))?.localVote;
    Object.assign(attempt, { end, agreed: getAgreed(view), failsLocally: localVote?.outcome === Outcome.Failed });
    if (localVote !== undefined) attempt.check = "done";
    else if (local !== undefined) attempt.check = "undecided";
    // Someone lied if two votes differ. And a claimed failure needs no delivery, so it's the cheapest lie.
    else if (isDisputed(view) || view.panel.some(({ outcome }) => outcome === Outcome.Failed)) attempt.check = "due";
    await this.#save();
  }

  /** Gets the results of a job that has some. They're recomputed if nobody delivers them. */
  async #collect(number: number): Promise<void> {
    const { cache } = this.#options;
    const attempt = getCurrent(this.#batch, number);
    if (attempt !== undefined && attempt.end?.outcome !== "result") return;
    let results = attempt?.isCollected ? await cache?.get(number) : undefined;
    // The cache may hold the results of another batch, or of a panel that was replaced.
    if (results && attempt?.resultsHash && hashResults(results) !== attempt.resultsHash) results = undefined;
    if (results === undefined) {
      const tasks = this.#getTasks(number);
      results = attempt === undefined ? readJobResults(undefined, tasks) : await this.#fetch(number, attempt);
      if (results === undefined) return;
      await cache?.put(number, results);
    }
    this.#results.set(number, results);
    if (attempt !== undefined) Object.assign(attempt, { isCollected: true, resultsHash: hashResults(results) });
    await this.#save();
  }

  /** Undefined if the result turns out to be wrong. */
  async #fetch(number: number, attempt: Attempt): Promise<readonly TaskResult[] | undefined> {
    const { signal, deliveryTimeoutMs, onWait } = this.#options;
    const { jobId, agreed = [] } = attempt;
    try {
      const { bytes, verified } = await getJobResult(this.#client, jobId, {
        signal,
        deliveryTimeoutMs,
        onWait,
        local: await this.#getLocal(number, jobId),
        onEvent: (event) => {
          if (event.type === "localRun" && event.purpose === "recover")
            this.#emit({ type: "localRun", number, jobId, purpose: "recover" });
        },
      });
      if (verified) attempt.check = "done";
      return readJobResults(bytes, this.#getTasks(number));
    } catch (error) {
      if (isQuorateError(error, "RESULT_WRONG")) await this.#judge(attempt);
      else if (isQuorateError(error, "RESULT_MALFORMED") && attempt.end !== undefined) {
        // The engine itself makes the archive, so no honest run gives this one.
        attempt.end = { ...attempt.end, outcome: "wrong", dishonest: agreed };
        attempt.check = "done";
        await this.#save();
      }
      if (attempt.end?.outcome !== "wrong") throw error;
      this.#emit({ type: "checked", number, jobId, isDecided: true, dishonest: attempt.end.dishonest });
      return undefined;
    }
  }

  async #checkSample(): Promise<void> {
    const batch = this.#batch;
    if (this.#parameters.sampleRate === 0) return;
    drawSample(batch, this.#parameters.sampleRate);
    await this.#save();
    for (let next = findNextCheck(batch); next !== undefined; next = findNextCheck(batch)) {
      const { number, attempt } = next;
      const { jobId } = attempt;
      this.#emit({ type: "localRun", number, jobId, purpose: "check" });
      await this.#judge(attempt, await this.#getLocal(number, jobId));
      this.#emit({
        type: "checked",
        number,
        jobId,
        isDecided: attempt.check === "done",
        dishonest: attempt.end?.dishonest ?? [],
      });
    }
  }

  /**
   * Runs a job locally if providers couldn't finish it. If poison tasks are the cause, it's requested again without
   * them.
   */
  async #leaveOutPoisonTasks(): Promise<void> {
    const batch = this.#batch;
    const { signal } = this.#options;
    for (const number of batch.parts.keys()) {
      const attempt = getCurrent(batch, number);
      if (attempt?.end?.outcome !== "reported" || attempt.isDiagnosed) continue;
      this.#emit({ type: "localRun", number, jobId: attempt.jobId, purpose: "diagnose" });
      const work = { ...this.#parameters.package, ...this.#getSplit() };
      const poisonTasks = await findPoisonTasks(work, number * batch.perJob, (pkg) =>
        runLocally(this.#client, pkg, signal),
      );
      signal?.throwIfAborted();
      for (const [task, reason] of poisonTasks) batch.leftOut[task] = reason;
      Object.assign(attempt, { isDiagnosed: true, isReplaced: poisonTasks.size > 0 });
      await this.#save();
      for (const [task, reason] of poisonTasks) this.#emit({ type: "leftOut", task, reason });
    }
  }

  /** A job that was requested before an update may name another engine. Then its own package comes from the relays. */
  async #getLocal(number: number, jobId: Hex): Promise<LocalState> {
    const { record } = await this.#client.requester.resume(jobId);
    const prepared = await this.#context.makePackage({
      ...this.#getPackage(number),
      packageKey: hexToBytes(record.packageKey),
    });
    return prepared.contentHash === record.request.contentHash ? { package: prepared.package } : {};
  }

  async #explain(number: number, obstacle: Obstacle | undefined): Promise<unknown> {
    const { signal } = this.#options;
    const attempt = getCurrent(this.#batch, number);
    if (attempt === undefined)
      return new FatalError(
        "BUDGET_TOO_LOW",
        "A job is still to be requested, but then the total could be more than you agreed to.",
      );
    const { jobId, panel } = attempt;
    if (attempt.failsLocally)
      return new FatalError(
        "JOB_FAILED",
        `The program of job ${jobId} isn't valid. It fails on this machine too, so it isn't requested again.`,
      );
    const cause: unknown =
      getOutcome(attempt, getDishonest(this.#batch)) === "wrong"
        ? new FatalError(
            "RESULT_WRONG",
            `Providers that were caught lying agreed on the results of job ${jobId}, so those aren't used.`,
          )
        : await this.#client.requester
            .fetchResult(jobId, { ...(signal && { signal }), timeoutMs: 0, redelivery: false })
            .then(
              () =>
                new RetryableError(
                  "RESULT_DISPUTED",
                  `Your RPC endpoints report different results for job ${jobId}. Don't rely on either. ` +
                    "Ask another one.",
                ),
              (error: unknown) => error,
            );
    signal?.throwIfAborted();
    const repair = obstacle ? OBSTACLES[obstacle] : panel === "second" ? " This was already the second panel." : "";
    if (!(cause instanceof FatalError) || repair === "") return cause;
    return new FatalError(cause.code, cause.message + repair, { details: { ...cause.details } });
  }

  #getSplit(): { tasks: Parameters["tasks"]; perJob: number; leaveOut: Set<number> } {
    const { perJob, leftOut } = this.#batch;
    return { tasks: this.#parameters.tasks, perJob, leaveOut: new Set(Object.keys(leftOut).map(Number)) };
  }

  #getTasks(number: number): ReturnType<typeof getJobTasks> {
    return getJobTasks(this.#getSplit(), number);
  }

  #getPackage(number: number): Package {
    return getJobPackage(this.#parameters.package, this.#getTasks(number));
  }

  #watchForStall(): void {
    const { client, confirmations } = this.#client;
    const { confirmationMs, finalityMs } = getChainTimeouts(client.chainId, confirmations);
    // A job is opened, committed to and settled.
    const chainMs = 3 * confirmationMs + finalityMs;

    clearTimeout(this.#stalled);
    this.#stalled = setTimeout(() => {
      const current = this.#batch.parts.map((_, number) => getCurrent(this.#batch, number));
      const number = current.findIndex((attempt) => attempt?.isOpened && attempt.end === undefined);
      const jobId = current[number]?.jobId;
      if (jobId !== undefined) this.#emit({ type: "stalled", number, jobId });
    }, STALLED_MS + chainMs);
  }

  #report(number: number, error: unknown): void {
    const problem = { number, jobId: this.#batch.parts[number]?.at(-1)?.jobId, error };
    this.#problems.set(number, problem);
    this.#emit({ type: "problem", ...problem });
  }

  #emit(event: BatchEvent): void {
    this.#options.onEvent?.(event);
  }

  #save(): Promise<void> {
    return this.#saving.run(async () => {
      // Both take the same state, before the first await.
      const progress = getBatchProgress(this.#batch);
      await saveBatch(this.#client.runStore, this.#batch);
      await this.#options.onProgress?.(progress);
    });
  }
}

function hashResults(results: readonly TaskResult[]): Hex {
  return sha256(utf8(results.map((result) => (result.kind === "ok" ? sha256(result.output) : result.kind)).join()));
}

function getAgreed({ statusName, tally: [accepted], panel }: JobView): Address[] {
  return panel
    .filter(({ outcome, resultHash }) => outcome === accepted?.outcome && resultHash === accepted?.resultHash)
    .flatMap(({ provider }) => (statusName === "accepted" ? [provider] : []));
}

function isDisputed({ panel }: JobView): boolean {
  const computed = panel.filter(({ outcome }) => outcome === Outcome.Ok || outcome === Outcome.Failed);
  return new Set(computed.map(({ outcome, resultHash }) => `${outcome} ${resultHash}`)).size > 1;
}
