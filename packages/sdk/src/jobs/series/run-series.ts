import {
  checkArguments,
  FatalError,
  isQuorateError,
  type OptionNames,
  type QuorateError,
  RetryableError,
  systemClock,
} from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import { getMarketDomain } from "../../chain/clients/market-client.ts";
import { pickOptions } from "../../common/pick-options.ts";
import { type CheckedCertificate, checkCertificate } from "../../verify/check-certificate.ts";
import type { Certificate, CertificateShows } from "../../verify/parse/certificate.ts";
import type { JobClient } from "../client.ts";
import { formatAmount } from "../engine/checks.ts";
import { requireLock } from "../engine/claim.ts";
import { hashForAccount } from "../engine/identity.ts";
import { loadState } from "../engine/saved-state.ts";
import { getJobResult } from "../get-job-result.ts";
import { describeInterpreterChange } from "../interpreter.ts";
import { getOpener } from "../opener.ts";
import { checkJobArguments, RUN_OPTIONS, RUN_PARAMETERS } from "../option-names.ts";
import type { JobDraft, PrepareHooks } from "../prepare/types.ts";
import { resumeRun, startDraft } from "../run-job.ts";
import { uniqueAddresses } from "../steps/offers/gather-offers.ts";
import { readPaymentStatus } from "../steps/payment/unpaid.ts";
import { findRun, findRuns, getRunCost } from "../storage/run-record.ts";
import { createSeriesStore, type SeriesState, type SeriesStore } from "../storage/series-store.ts";
import { toDraft } from "../to-draft.ts";
import type { RunAttempt, RunEvent, RunOptions, RunParameters } from "../types.ts";
import { getPeriod, listPeriods, type PeriodLength } from "./periods.ts";
import { type PeriodPorts, runPeriod } from "./run-period.ts";

/** A job that is repeated for each month, week or day. */
export type SeriesParameters = {
  /** Calls with the same one continue the same series. */
  readonly id: string;
  /** `month`, `week` or `day`. */
  readonly every: PeriodLength;
  /** A day in the first period, as in `2027-01-31`. It only counts in the first call. Default: today. */
  readonly from?: string | undefined;
  /** The most that one period may cost, with all its attempts, in base units. */
  readonly budget: bigint;
  /** What certificates show. Default `result`. */
  readonly shows?: CertificateShows | undefined;
  /** Insists on evidence: a period isn't done until its certificate has it. */
  readonly evidence?: boolean | undefined;
  /** Returns a period's job, or undefined if it has no data. It's only called when a new job is needed. */
  readonly getJob: (period: string, budgetLeft: bigint) => Promise<Omit<RunParameters, "id"> | undefined>;
};

/** Progress of a series. */
export type SeriesEvent = { readonly period: string } & (
  | RunEvent
  | { readonly type: "periodFailed"; readonly error: QuorateError }
  /** With `pruned`, its job's events were pruned, and `cost` is an upper bound. */
  | { readonly type: "periodDone"; readonly cost: bigint; readonly pruned?: true }
);

/** Callbacks and timeouts of a series. `confirm` is asked before each period's first payment. */
export type SeriesOptions = Omit<RunOptions, "onEvent" | "onResult"> & {
  readonly onEvent?: ((event: SeriesEvent) => void) | undefined;
  /**
   * Saves a period's certificate, which has passed the same check that a third party would run. The period is done once
   * this resolves.
   */
  readonly onCertificate: (
    period: string,
    certificate: Certificate,
    checked: CheckedCertificate,
  ) => void | Promise<void>;
  /** Default: a key of the client's run store. */
  readonly store?: SeriesStore | undefined;
};

/** The periods that one call certified, and those that have no data. */
export type SeriesOutput = {
  /** The periods that this call certified. */
  readonly done: readonly string[];
  /** The periods without data. */
  readonly missing: readonly string[];
};

/** How far an RPC endpoint may be behind the one that told the time. A timer can wait that long to be sure. */
const MAX_LAG_S = 600;

const PARAMETERS: OptionNames<SeriesParameters> = {
  id: true,
  every: { month: true, week: true, day: true },
  from: true,
  budget: true,
  shows: { result: true, program: true, everything: true },
  evidence: "boolean",
  getJob: true,
};

/**
 * Runs and certifies a job for each period up to now that has data and no certificate. It returns when nothing is left
 * to do, so call it from a timer. A period without a result is tried again by the next call, within its budget, and
 * without providers that the series has caught lying.
 *
 * @throws The error of the first period that failed, after the others were done. FatalError `SERIES_INVALID`.
 */
export async function runSeries(
  client: JobClient,
  parameters: SeriesParameters,
  options: SeriesOptions,
): Promise<SeriesOutput> {
  const optionNames: OptionNames<SeriesOptions> = { ...RUN_OPTIONS, onCertificate: true, store: true };
  checkArguments("runSeries", { parameters: [parameters, PARAMETERS], "last argument": [options, optionNames] });

  const getJob: SeriesDraft["getJob"] = async (period, budgetLeft) => {
    const job = await parameters.getJob(period, budgetLeft);
    if (job === undefined) return undefined;

    checkJobArguments("runSeries", [job, RUN_PARAMETERS], [{}, RUN_OPTIONS]);
    return toDraft(client, job);
  };
  return runSeriesDraft(client, { ...parameters, getJob }, options);
}

/** A series whose jobs may still lack a price or a seed. */
export type SeriesDraft = Omit<SeriesParameters, "getJob"> & {
  readonly getJob: (period: string, budgetLeft: bigint) => Promise<JobDraft | undefined>;
  readonly warn?: (message: string) => void;
};

/** {@link runSeries} for a connection. */
export async function runSeriesDraft(
  client: JobClient,
  parameters: SeriesDraft,
  options: SeriesOptions,
): Promise<SeriesOutput> {
  const { runStore, clock = systemClock } = client;
  const { every } = parameters;
  const key = `series-${hashForAccount(client, parameters.id)}`;
  const { store = createSeriesStore(runStore, key) } = options;

  const unlock = await requireLock(client, key);
  try {
    const state = (await store.load()) ?? createSeries(parameters, clock.now());
    if (state.every !== every) {
      throw new FatalError(
        "SERIES_INVALID",
        `This series runs every ${state.every}, not every ${every}. Nothing was paid. Use another id.`,
      );
    }
    await store.save(state);

    const periods = listPeriods(every, state.from, getPeriod(every, clock.now()));
    return await runPeriods({ client, parameters, options, store, state }, periods);
  } finally {
    await unlock();
  }
}

/** A call that holds a series' lock. */
type SeriesCall = {
  readonly client: JobClient;
  readonly parameters: SeriesDraft;
  readonly options: SeriesOptions;
  readonly store: SeriesStore;
  state: SeriesState;
};

/** Runs the periods that have no certificate. One that fails doesn't hold up the later ones. */
async function runPeriods(series: SeriesCall, periods: Iterable<string>): Promise<SeriesOutput> {
  const { options } = series;
  const done: string[] = [];
  const missing: string[] = [];
  let failure: QuorateError | undefined;

  for (const period of periods) {
    const earlier = series.state.periods[period];
    if (earlier?.state === "certified") continue;

    try {
      const outcome = await runPeriod(earlier, createPorts(series, period));
      if (outcome === "no data") {
        missing.push(period);
        continue;
      }
      done.push(period);
      options.onEvent?.({ type: "periodDone", period, ...(await getPeriodCost(series, period)) });
    } catch (error) {
      if (options.signal?.aborted || !isQuorateError(error)) throw error;

      const named = withPeriod(error, period);
      options.onEvent?.({ type: "periodFailed", period, error: named });
      failure ??= named;
    }
  }

  if (failure !== undefined) throw failure;
  return { done, missing };
}

async function getPeriodCost({ client, state }: SeriesCall, period: string): Promise<{ cost: bigint; pruned?: true }> {
  const { jobId, cost = 0n } = state.periods[period] ?? {};
  const run = jobId && (await findRun(client.runStore, jobId));
  return { cost, ...(run?.attempts.some(({ end }) => end?.pruned) && { pruned: true }) };
}

function createPorts(series: SeriesCall, period: string): PeriodPorts {
  const { client, parameters, options, store } = series;
  const { client: market, runStore, requester } = client;
  const { budget, shows = "result", evidence } = parameters;
  const { onCertificate, signal } = options;
  const call = {
    ...pickOptions(options, RUN_OPTIONS),
    onEvent: (event: RunEvent) => options.onEvent?.({ ...event, period }),
  };

  return {
    isUnpaid: (jobId) => cancelIfUnpaid(client, jobId, signal),
    finish: async (jobId) => (await resumeRun(client, jobId, call)).jobId,
    getCost: async (jobId) => getRunCost((await findRun(runStore, jobId)) ?? { attempts: [] }),

    async request(spent) {
      const job = await parameters.getJob(period, budget - spent);
      if (job === undefined) return undefined;

      const dishonest = await findDishonest(client, series.state);
      const excluded = uniqueAddresses([...(job.excluded ?? []), ...dishonest]);
      return requestWithin(
        client,
        { ...job, excluded, hooks: withVersionCheck(series, period, job) },
        budget - spent,
        call,
      );
    },

    async certify(jobId) {
      await getJobResult(client, jobId, call);
      const certificate = await requester.certify(jobId, { shows, evidence, ...(signal && { signal }) });

      const check = { accepts: getMarketDomain(market), client: market.public, ...(signal && { signal }) };
      const checked = await checkCertificate(certificate, check);
      if (checked.verdict !== "accepted") throw new RetryableError("CERTIFICATE_REFUSED", checked.sentence);
      await onCertificate(period, certificate, checked);
    },

    async save(next) {
      series.state = { ...series.state, periods: { ...series.state.periods, [period]: next } };
      await store.save(series.state);
    },
  };
}

/** Warns before a period is paid for on another version of Python than the last certified one. */
function withVersionCheck(
  { client, parameters, state }: SeriesCall,
  period: string,
  { hooks }: JobDraft,
): PrepareHooks {
  const { runStore } = client;
  const last = Object.values(state.periods).findLast((each) => each.state === "certified");

  return {
    ...hooks,
    async confirmPlan(plan, providers) {
      const run = last && (await findRun(runStore, last.jobId));
      const earlier = run && (await loadState(runStore, run.key));
      const change = earlier && describeInterpreterChange(earlier.interpreter, plan.pkg);
      if (change !== undefined) parameters.warn?.(`${period}: ${change}`);

      await hooks?.confirmPlan?.(plan, providers);
    },
  };
}

function withPeriod(error: QuorateError, period: string): QuorateError {
  const Class = error instanceof RetryableError ? RetryableError : FatalError;
  return new Class(error.code, `${period}: ${error.message}`, {
    cause: error.cause,
    details: { ...error.details, period },
  });
}

/**
 * Providers that a series has caught lying. Each run passes on those that it left out, so the latest ones know them
 * all.
 */
async function findDishonest({ runStore }: JobClient, { periods }: SeriesState): Promise<Address[]> {
  const latest = Object.values(periods).flatMap(({ jobId }) => jobId ?? []);
  return (await findRuns(runStore, latest)).flatMap(({ excluded = [], attempts }) => [
    ...excluded,
    ...attempts.flatMap(({ end }) => (end === undefined || end.unconfirmed ? [] : end.dishonest)),
  ]);
}

/** Whether a period's request is unpaid. It's then canceled, because a new one takes its place. */
async function cancelIfUnpaid(client: JobClient, jobId: Hex, signal: AbortSignal | undefined): Promise<boolean> {
  const opener = getOpener(client);
  const { isUnpaid, isLive } = await readPaymentStatus(client, jobId, { signal, marginS: MAX_LAG_S });
  if (isUnpaid && isLive) await opener.cancel(jobId, signal);
  return isUnpaid;
}

function createSeries({ every, from }: SeriesDraft, now: number): SeriesState {
  const time = from === undefined ? now : Date.parse(from);
  const isDay = from === undefined || (!Number.isNaN(time) && getPeriod("day", time) === from);
  if (isDay && ["month", "week", "day"].includes(every)) return { every, from: getPeriod(every, time), periods: {} };
  throw new FatalError(
    "SERIES_INVALID",
    'A series runs every "month", "week" or "day", from a day such as "2027-01-31".',
  );
}

async function requestWithin(client: JobClient, job: JobDraft, budget: bigint, options: RunOptions): Promise<Hex> {
  // Two periods with the same data must not share a run, so each has an id of its own.
  const id = crypto.randomUUID();
  const maxTotal = job.maxTotal !== undefined && job.maxTotal < budget ? job.maxTotal : budget;

  try {
    const { attempts } = await startDraft(client, { ...job, id, maxTotal }, { ...options, opensNow: true });
    return (attempts[0] as RunAttempt).jobId;
  } catch (error) {
    const needed = isQuorateError(error, "BUDGET_TOO_LOW") ? BigInt(error.details?.needed ?? 0) : undefined;
    if (needed === undefined || needed <= budget) throw error;

    throw new FatalError(
      "BUDGET_EXCEEDED",
      `A job can cost ${formatAmount(needed, options)}, ` +
        `and the period's budget has ${formatAmount(budget, options)} left. Nothing was requested.`,
      { details: { needed: String(needed), available: String(budget) } },
    );
  }
}
