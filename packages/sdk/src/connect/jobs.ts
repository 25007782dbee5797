import { isLocalChain } from "@quorate/chain";
import { FatalError, type Hex, isQuorateError, type Package, programHashOf, type RunLimits } from "@quorate/core";
import { getUnverifiedSeedSource, programOfHash } from "@quorate/programs";
import { describeReport } from "@quorate/tables";
import { drawSeed } from "../draws/draw-seed.ts";
import { findLockedPackage } from "../draws/locked-version.ts";
import { toFixedDraw } from "../draws/to-fixed-draw.ts";
import { pickOptions } from "../internal/check-arguments.ts";
import { requireDistinctFiles } from "../jobs/batch/files.ts";
import { runBatch } from "../jobs/batch/run-batch.ts";
import type { BatchOptions } from "../jobs/batch/types.ts";
import { cancelJob } from "../jobs/cancel-job.ts";
import type { JobClient } from "../jobs/client.ts";
import { type AutoLimits, getAutoLimits } from "../jobs/limits.ts";
import { previewWithLimits } from "../jobs/local-run.ts";
import { BATCH_PARAMETERS, RUN_PARAMETERS } from "../jobs/option-names.ts";
import { estimateJob, type JobEstimate } from "../jobs/pricing/estimate.ts";
import { runJob } from "../jobs/run-job.ts";
import { runSeries, type SeriesOptions, type SeriesOutput, type SeriesParameters } from "../jobs/series/run-series.ts";
import type { RunOptions, RunOutput, RunSnapshot } from "../jobs/types.ts";
import { loadProgram } from "../load/load-program.ts";
import { findSandboxWarnings } from "../load/package-files.ts";
import { getSeedSettings, withDrawnSeed } from "../load/seed-placeholders.ts";
import type { LoadedProgram } from "../load/types.ts";
import { findGarbledTexts, findUnsetValues } from "../load/warnings.ts";
import { fetchOriginsForRun } from "../origins/fetch-for-run.ts";
import { requireOriginBlocks } from "../origins/recipe.ts";
import type { CanceledRequest } from "../requester/request/cancel-request.ts";
import type { JobOptions } from "../requester/request/job-options.ts";
import { type Amount, formatAmount, requireToken, toBaseUnits } from "./amounts.ts";
import { type BatchResult, checkTaskTables, decodeResults, previewTasks } from "./batch.ts";
import type { ConnectionContext } from "./context.ts";
import type {
  BatchRequest,
  EstimateRequest,
  JobRequest,
  SeriesRequest,
  TableReading,
  WithTables,
  WithWarnings,
} from "./job-request.ts";
import { checkOptions } from "./options.ts";
import {
  batchOptionsSchema,
  batchSchema,
  cancelSchema,
  jobSchema,
  periodSchema,
  runOptionsSchema,
  seriesOptionsSchema,
  seriesSchema,
  TERM_NAMES,
} from "./request-schema.ts";
import { requireTrust } from "./trust.ts";

/** The calls of a connection that take a program and its files. */
export type JobCalls = {
  /**
   * Estimates what `runJob` would cost, from the terms that trusted providers publish. It uploads and pays nothing.
   * Like `runJob`, it runs the program here to find the `limits` that you leave out.
   */
  estimateJob(
    request: EstimateRequest,
    options?: Pick<RunOptions, "signal">,
  ): Promise<JobEstimate & WithWarnings & WithTables & { readonly limits: RunLimits }>;
  /**
   * Runs a program with several providers, and returns its checked result. After a crash or an abort, the same call
   * continues, and pays for no job twice.
   *
   * @throws FatalError `INVALID_OPTIONS`, `USAGE_AMOUNT`, `TRUST_MISSING`, `USAGE_DRAW`; what `fetchOrigins`,
   *   `loadProgram` and `runJob` throw.
   */
  runJob(request: JobRequest, options?: RunOptions): Promise<RunOutput & WithWarnings & WithTables>;
  /**
   * Runs a program once for each task. The same call continues an interrupted batch, and pays for no job twice.
   *
   * @throws FatalError `INVALID_OPTIONS`, `USAGE_AMOUNT`, `TRUST_MISSING`, `PREVIEW_FAILED`; what `loadProgram` and
   *   `runBatch` throw.
   */
  runBatch(request: BatchRequest, options?: BatchOptions): Promise<BatchResult & WithWarnings & WithTables>;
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

/** Binds the job workflows to a connection. */
export function createJobCalls(context: ConnectionContext, getClient: () => JobClient): JobCalls {
  const diagnose = { format: (amount: bigint): string => formatAmount(amount, requireToken(context.token)) };
  // With every seat filled, a spare that nobody offers at this price isn't worth minutes of waiting.
  const defaults = { diagnose, waitForSpares: false };

  return {
    async estimateJob(request, options) {
      await context.market.refresh?.(options?.signal);
      const client = getClient();
      checkOptions("estimateJob", jobSchema, request);
      const terms = parseTerms(context, request);
      const price = request.maxPrice === undefined ? {} : parsePrice(context, request);
      const loaded = await load(context, client, request, { signal: options?.signal });
      const { pkg, warnings } = await sizeForEstimate(context, client, loaded, request, options?.signal);
      const parameters = {
        ...pickOptions(request, RUN_PARAMETERS),
        ...terms,
        options: { ...terms.options, ...price },
        package: pkg,
      };
      const estimate = await estimateJob(client, parameters, options);
      return { ...estimate, limits: pkg.manifest.limits, warnings, tables: loaded.tables };
    },
    async runJob(request, options = {}) {
      await context.market.refresh?.(options?.signal);
      const client = getClient();
      checkOptions("runJob", jobSchema, request, { second: runOptionsSchema });
      checkOptions("runJob", runOptionsSchema, options, { first: jobSchema });
      const parameters = { ...pickOptions(request, RUN_PARAMETERS), ...parsePricedTerms(context, request) };
      if (request.draw !== undefined) requireOriginBlocks(request.origins ?? [], "A draw");
      const { pkg, warnings, tables, snapshot } = await load(context, client, request, { signal: options.signal });
      const autoLimits = getAutoLimits(request.limits, pkg.manifest.limits);
      const seeded = await withSeed(context, client, pkg, { ...request, autoLimits }, options);
      const job = { ...parameters, package: seeded, autoLimits, snapshot };
      const running = runJob(client, job, { ...defaults, ...options });
      return { ...(await running), warnings, tables };
    },
    async runBatch(request, options = {}) {
      await context.market.refresh?.(options?.signal);
      const client = getClient();
      checkOptions("runBatch", batchSchema, request, { second: batchOptionsSchema });
      checkOptions("runBatch", batchOptionsSchema, options, { first: batchSchema });
      const terms = parsePricedTerms(context, request);
      requireOriginBlocks(request.origins ?? [], "A batch");

      const loaded = await load(context, client, request, { hasTasks: true, rehearse: false, signal: options.signal });
      const pkg = { manifest: loaded.pkg.manifest, files: loaded.pkg.files };
      const tasks = request.tasks.map(({ args = [], ...task }) => ({ ...task, args }));
      requireDistinctFiles(pkg, tasks);

      const warnings = [...loaded.warnings];
      const warn = (message: string): void => {
        warnings.push(message);
        context.warn(message);
      };
      checkTaskTables({ ...pkg, tasks }, request.table, warn);
      const fitting =
        request.localRun === false
          ? undefined
          : await previewTasks(client, { ...pkg, tasks }, { warn, signal: options.signal });

      const parameters = {
        ...pickOptions(request, BATCH_PARAMETERS),
        ...terms,
        package: pkg,
        tasks,
        perJob: request.perJob ?? fitting,
      };
      const batch = await runBatch(client, parameters, { diagnose, ...options });
      return { ...decodeResults(batch), warnings, tables: loaded.tables };
    },
    async cancelJob(jobId, options = {}) {
      checkOptions("cancelJob", cancelSchema, { ...options, jobId });
      return cancelJob(getClient(), jobId, options);
    },
    async runSeries(request, options) {
      await context.market.refresh?.(options?.signal);
      const client = getClient();
      checkOptions("runSeries", seriesSchema, request, { second: seriesOptionsSchema });
      checkOptions("runSeries", seriesOptionsSchema, options, { first: seriesSchema });
      const budget = toBaseUnits(request.budget, "budget", requireToken(context.token));
      const tables: TableReading[] = [];
      const getJob: SeriesParameters["getJob"] = async (period) => {
        const job = await request.getJob(period);
        if (job === undefined) return undefined;
        checkOptions("runSeries", periodSchema, job);
        const terms = parsePricedTerms(context, job);
        const loaded = await load(context, client, job, { rehearse: false, signal: options.signal });
        tables.push(...loaded.tables.map((table) => ({ ...table, period })));
        const { manifest, files } = loaded.pkg;
        const autoLimits = getAutoLimits(job.limits, manifest.limits);
        return { ...pickOptions(job, RUN_PARAMETERS), ...terms, package: { manifest, files }, autoLimits };
      };
      const series = await runSeries(client, { ...request, budget, getJob }, { ...defaults, ...options });
      return { ...series, tables };
    },
  };
}

type Terms = { readonly options: Omit<JobOptions, "priceCeiling">; readonly maxTotal: bigint | undefined };

function parseTerms(context: ConnectionContext, request: EstimateRequest): Terms {
  requireTrust(context.market.trustPolicy);
  const token = requireToken(context.token);
  const parse = (name: "bond" | "settlementFee" | "carrierFee" | "maxTotal"): bigint | undefined =>
    request[name] === undefined ? undefined : toBaseUnits(request[name], name, token);

  const carrierFee = parse("carrierFee");
  const settlementFee = parse("settlementFee") ?? carrierFee;
  if (carrierFee !== undefined && carrierFee !== settlementFee)
    throw new FatalError("INVALID_OPTIONS", "carrierFee is the old name of settlementFee. Pass only settlementFee.");

  const unchanged = Object.entries(request).filter(([name]) => TERM_NAMES.includes(name));
  const given = [...unchanged, ["bond", parse("bond")], ["carrierFee", settlementFee]];
  const options = Object.fromEntries(given.filter(([, value]) => value !== undefined));
  return { options: { ...options, token: token.address }, maxTotal: parse("maxTotal") };
}

function parsePricedTerms(context: ConnectionContext, request: JobRequest): Terms & { readonly options: JobOptions } {
  const terms = parseTerms(context, request);
  return { ...terms, options: { ...terms.options, ...parsePrice(context, request) } };
}

function parsePrice(
  { token }: ConnectionContext,
  { maxPrice }: { readonly maxPrice?: Amount | undefined },
): Pick<JobOptions, "priceCeiling"> {
  return { priceCeiling: toBaseUnits(maxPrice, "maxPrice", requireToken(token)) };
}

async function load(
  { warn }: ConnectionContext,
  client: JobClient,
  request: EstimateRequest,
  {
    hasTasks = false,
    rehearse = true,
    signal,
  }: { hasTasks?: boolean; rehearse?: boolean } & Pick<RunOptions, "signal">,
): Promise<{ readonly pkg: LoadedProgram; readonly snapshot: RunSnapshot | undefined } & WithWarnings & WithTables> {
  const { origins, originRpc: rpc, id } = request;
  const originWarnings: string[] = [];
  const onWarning = (message: string): void => {
    originWarnings.push(message);
    warn(message);
  };
  const fetched = origins && (await fetchOriginsForRun(client, origins, { id, rpc, signal, onWarning }));

  const pkg = await loadProgram(request, { rehearse, origins: fetched?.origins });
  const ready = pkg.isRehearsal ? undefined : programOfHash(programHashOf(pkg));
  const warnings = [
    ...(pkg.notes ?? []),
    ...findGarbledTexts(pkg),
    ...(await findSandboxWarnings(pkg)),
    ...(hasTasks ? [] : findUnsetValues(pkg)),
    ...(ready && getUnverifiedSeedSource(ready, pkg.manifest.args) !== undefined
      ? [
          "Nothing checks where your seed comes from, so a certificate will say that you could have chosen who wins. For a draw that others can verify, leave out seed and from.",
        ]
      : []),
  ];
  for (const warning of warnings) warn(warning);

  const tables = (pkg.tables ?? []).map((table) => ({ ...table, description: describeReport(table) }));
  return { pkg, tables, warnings: [...originWarnings, ...warnings], snapshot: fetched?.snapshot };
}

/** Gives a package the limits that `runJob` would. A program that fails keeps its own, with a warning. */
async function sizeForEstimate(
  { warn }: ConnectionContext,
  client: JobClient,
  { pkg, warnings }: { readonly pkg: Package } & WithWarnings,
  { limits, localRun }: EstimateRequest,
  signal: AbortSignal | undefined,
): Promise<{ readonly pkg: Package } & WithWarnings> {
  const autoLimits = getAutoLimits(limits, pkg.manifest.limits);
  if (localRun === false || Object.keys(autoLimits).length === 0) return { pkg, warnings };

  try {
    const fitted = await previewWithLimits(client, pkg, autoLimits, signal);
    return { pkg: fitted.pkg, warnings };
  } catch (error) {
    if (!isQuorateError(error, "PREVIEW_FAILED")) throw error;
    warn(error.message);
    return { pkg, warnings: [...warnings, error.message] };
  }
}

/** Replaces a placeholder seed with a real one. Other packages are returned unchanged. */
async function withSeed(
  { market: { network }, connection: { jobs: market } }: ConnectionContext,
  client: JobClient,
  pkg: LoadedProgram,
  { program, draw, label, localRun, autoLimits }: JobRequest & { readonly autoLimits: AutoLimits },
  { signal }: RunOptions,
): Promise<Package> {
  const { manifest, files, isRehearsal = false } = pkg;
  if (isRehearsal !== (draw !== undefined)) {
    throw new FatalError(
      "USAGE_DRAW",
      isRehearsal
        ? `${program} needs a seed that nobody can know yet. ` +
            'Add draw: { name: "…" }, with the name that participants were told. ' +
            "That locks the list on chain, for good. Nothing was locked or paid."
        : "draw is for a draw without a seed. Leave out either it, or the settings seed and from.",
    );
  }
  if (draw === undefined) return { manifest, files };
  // A list that the program refuses mustn't use up the name.
  // Without a local run, the job keeps its default limits.
  await previewWithLimits(client, { manifest, files }, localRun === false ? {} : autoLimits, signal);
  const isLocal = isLocalChain(network.chainId);
  const { agreement = isLocal ? 1 : 2, beaconRelays = isLocal ? network.relays : undefined, confirmations } = network;
  const drawer = { ...market, agreement };

  const locked = program.includes("@") ? undefined : await findLockedPackage(drawer, pkg, { name: draw.name, label });
  const fixed = toFixedDraw(locked ?? pkg, getSeedSettings(pkg));
  const { seed, source } = await drawSeed(drawer, { ...draw, draw: fixed, label, beaconRelays, confirmations, signal });
  return withDrawnSeed(locked ?? pkg, { number: seed, source });
}
