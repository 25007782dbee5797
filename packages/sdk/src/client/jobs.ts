import { type Hex, isQuorateError, type RunLimits, readProgramResult } from "@quorate/core/internal";
import { checkSchema } from "../common/check-schema.ts";
import { toPackage } from "../common/encode-files.ts";
import { pickOptions } from "../common/pick-options.ts";
import { withPlainJson } from "../common/with-plain-json.ts";
import type { BatchOptions } from "../jobs/batch/types.ts";
import { cancelJob } from "../jobs/cancel-job.ts";
import type { JobClient } from "../jobs/client.ts";
import type { RunStatus } from "../jobs/manage-run.ts";
import { RUN_PARAMETERS } from "../jobs/option-names.ts";
import { sizeJob } from "../jobs/prepare/size-job.ts";
import type { JobDraft, SizedWork } from "../jobs/prepare/types.ts";
import { estimateJob, type JobEstimate } from "../jobs/pricing/estimate.ts";
import { withReservation } from "../jobs/reservation.ts";
import { startDraft } from "../jobs/run-job.ts";
import { runSeriesDraft, type SeriesOptions, type SeriesOutput } from "../jobs/series/run-series.ts";
import type { CanceledRequest } from "../jobs/steps/request/cancel-request.ts";
import type { RunOptions, RunOutput } from "../jobs/types.ts";
import { formatAmount, requireToken, toBaseUnits } from "./amounts.ts";
import type { BatchResult } from "./batch.ts";
import type { ConnectionContext } from "./context.ts";
import { type Call, toJobDraft } from "./drafts.ts";
import type { FrontEndCalls } from "./front-end.ts";
import type {
  BatchRequest,
  ForProgram,
  JobRequest,
  ProgramName,
  SeriesRequest,
  StartRequest,
  TableReading,
  WithResult,
  WithTables,
  WithWarnings,
} from "./job-request.ts";
import {
  batchOptionsSchema,
  batchSchema,
  cancelSchema,
  jobSchema,
  periodSchema,
  runOptionsSchema,
  seriesOptionsSchema,
  seriesSchema,
  signalSchema,
  startSchema,
} from "./request-schema.ts";
import { runBatchRequest, runRequest } from "./run-request.ts";
import { startRequest } from "./start-job.ts";

/** What an estimate learned from running the program here. */
type LocalPreview = {
  readonly limits: RunLimits;
  /** The program's output. Undefined if it didn't run or succeed, and for a draw that has no seed yet. */
  readonly text?: string | undefined;
};

/** The calls of a connection that take a program and its files. */
export type JobCalls = {
  /**
   * Estimates what `runJob` would cost, from the terms that trusted providers publish. It uploads and pays nothing.
   * Like `runJob`, it runs the program here to find the `limits` that you leave out.
   */
  estimateJob<Name extends ProgramName>(
    request: ForProgram<JobRequest, Name>,
    options?: Pick<RunOptions, "signal">,
  ): Promise<JobEstimate & WithWarnings & WithTables & LocalPreview>;
  /**
   * Runs a program with several providers, and returns its checked result. After a crash or an abort, the same call
   * continues, and pays for no job twice. On replicas, that takes an `id`.
   *
   * @throws FatalError `INVALID_OPTIONS`, `USAGE_AMOUNT`, `TRUST_MISSING`, `USAGE_DRAW`; what `fetchOrigins`,
   *   `loadProgram` and `runJob` throw.
   */
  runJob<Name extends ProgramName>(
    request: ForProgram<JobRequest, Name>,
    options?: RunOptions,
  ): Promise<RunOutput & WithResult<Name> & WithWarnings & WithTables>;
  /**
   * Previews a job, uploads it, publishes its request, and returns. It pays nothing: `finishRuns` or `resumeRun` does
   * the rest, in any process with this store. A repeated call says where the run stands, and applies a lower
   * `maxTotal`, or a higher `maxPrice` if it's unpaid.
   *
   * @throws FatalError `RUN_ID_REUSED`, `RUN_ERASED`; what `runJob` throws before it has offers.
   */
  startJob<Name extends ProgramName>(
    request: ForProgram<StartRequest, Name>,
    options?: Pick<RunOptions, "signal">,
  ): Promise<RunStatus & WithWarnings & WithTables>;
  /**
   * Runs a program once for each task. The same call continues an interrupted batch, and pays for no job twice.
   *
   * @throws FatalError `INVALID_OPTIONS`, `USAGE_AMOUNT`, `TRUST_MISSING`, `PREVIEW_…`; what `loadProgram` and
   *   `runBatch` throw.
   */
  runBatch<Name extends ProgramName>(
    request: ForProgram<BatchRequest, Name>,
    options?: BatchOptions,
  ): Promise<BatchResult & WithWarnings & WithTables>;
  /**
   * Runs and certifies a job for each period up to now that has data and no certificate. Call it from a timer.
   *
   * @throws FatalError `INVALID_OPTIONS`, `USAGE_AMOUNT`; what `runSeries` throws.
   */
  runSeries(request: SeriesRequest, options: SeriesOptions): Promise<SeriesOutput & WithTables>;
  /**
   * Cancels an unpaid request, so that providers release their offers.
   *
   * @throws What `cancelJob` throws.
   */
  cancelJob(jobId: Hex, options?: Pick<RunOptions, "signal">): Promise<CanceledRequest>;
};

/** The options that a connection gives its runs. */
export function getRunDefaults({ token }: ConnectionContext): Pick<RunOptions, "diagnose" | "waitForSpares"> {
  const format = (amount: bigint): string => formatAmount(amount, requireToken(token));
  // With every seat filled, a spare that nobody offers at this price isn't worth minutes of waiting.
  return { diagnose: { format }, waitForSpares: false };
}

/** Follows the market's changes, and collects a call's warnings. */
export async function beginCall(
  context: ConnectionContext,
  getClient: () => JobClient,
  { signal }: Pick<RunOptions, "signal">,
): Promise<Call & WithWarnings> {
  await context.market.refresh?.(signal);

  const warnings: string[] = [];
  const warn = (message: string): void => {
    warnings.push(message);
    context.warn(message);
  };
  return { context, client: getClient(), signal, warn, warnings };
}

/** Binds the job workflows to a connection. */
export function createJobCalls(context: ConnectionContext, getClient: () => JobClient): FrontEndCalls & JobCalls {
  const defaults = getRunDefaults(context);
  const { diagnose } = defaults;

  const begin = (options: Pick<RunOptions, "signal">) => beginCall(context, getClient, options);

  const calls: FrontEndCalls & Omit<JobCalls, keyof FrontEndCalls> = {
    async estimateJob(request, options = {}) {
      checkSchema("estimateJob", jobSchema, request);
      checkSchema("estimateJob", runOptionsSchema, options, { first: jobSchema });

      const call = await begin(options);
      const { draft, tables, isRehearsal } = await toJobDraft(call, request, "estimate");
      const { pkg, result } = await sizeForEstimate(call, draft);
      const estimate = await estimateJob(call.client, { ...pickOptions(draft, RUN_PARAMETERS), package: pkg }, options);

      const hasOutput = result?.kind === "ok" && !isRehearsal;
      const text = hasOutput ? new TextDecoder().decode(readProgramResult(result.output).output) : undefined;
      return withPlainJson({ ...estimate, limits: pkg.manifest.limits, text, warnings: call.warnings, tables });
    },

    async runJob(request, options = {}) {
      checkSchema("runJob", jobSchema, request, { second: runOptionsSchema });
      checkSchema("runJob", runOptionsSchema, options, { first: jobSchema });

      return withReservation(getClient(), { kind: "job", id: request.id, signal: options.signal }, async (begun) =>
        runRequest({ ...(await begin(options)), ...begun }, request, { ...defaults, ...options }),
      );
    },

    async startJob(request, options = {}) {
      checkSchema("startJob", startSchema, request);
      checkSchema("startJob", signalSchema, options, { first: startSchema });
      return await startRequest(await begin(options), request as StartRequest, { diagnose, ...options });
    },

    async publishJob(request, options = {}) {
      const call = await begin(options);
      const { draft } = await toJobDraft(call, request, "run");
      return startDraft(call.client, draft, { diagnose, ...options, opensNow: false });
    },

    async runBatch(request, options = {}) {
      checkSchema("runBatch", batchSchema, request, { second: batchOptionsSchema });
      checkSchema("runBatch", batchOptionsSchema, options, { first: batchSchema });

      return withReservation(getClient(), { kind: "batch", id: request.id, signal: options.signal }, async (begun) =>
        runBatchRequest({ ...(await begin(options)), ...begun }, request, { diagnose, ...options }),
      );
    },

    async runSeries(request, options) {
      checkSchema("runSeries", seriesSchema, request, { second: seriesOptionsSchema });
      checkSchema("runSeries", seriesOptionsSchema, options, { first: seriesSchema });
      const budget = toBaseUnits(request.budget, "budget", requireToken(context.token));

      const call = await begin(options);
      const tables: TableReading[] = [];
      const getJob = async (period: string): Promise<JobDraft | undefined> => {
        const job = await request.getJob(period);
        if (job === undefined) return undefined;
        // A front end gives each period's draw a name of its own.
        checkSchema("runSeries", job?.frontEnd === undefined ? periodSchema : jobSchema, job);

        const loaded = await toJobDraft(call, job, "period");
        tables.push(...loaded.tables.map((table) => ({ ...table, period })));
        return loaded.draft;
      };

      const draft = { ...request, budget, getJob, warn: call.warn };
      const series = await runSeriesDraft(call.client, draft, { ...defaults, ...options });
      return { ...series, tables };
    },

    async cancelJob(jobId, options = {}) {
      checkSchema("cancelJob", cancelSchema, { ...options, jobId });
      return cancelJob(getClient(), jobId, options);
    },
  };
  return calls as FrontEndCalls & JobCalls;
}

/** Gives a package the limits that `runJob` would. A program that it would refuse keeps its own, with a warning. */
async function sizeForEstimate({ client, signal, warn }: Call, draft: JobDraft): Promise<Omit<SizedWork, "jobs">> {
  const pkg = toPackage(draft.package);
  if (Object.keys(draft.autoLimits ?? {}).length === 0) return { pkg };

  try {
    return await sizeJob(client, pkg, draft, { signal });
  } catch (error) {
    if (!isQuorateError(error) || !["PREVIEW_FAILED", "PREVIEW_WRONG", "RESULT_EMPTY"].includes(error.code))
      throw error;
    warn(error.message);
    return { pkg };
  }
}
