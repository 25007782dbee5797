// Turns the flags and the folder of `job map` into a request, and calls the connection.
import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { basename, join } from "node:path";
import type { Package } from "@quorate/core";
import { FatalError, isQuorateError, MAX_TASKS } from "@quorate/core/internal";
import type { MapTask } from "@quorate/sdk";
import {
  describeInterpreterChange,
  getNewerInterpreter,
  isSameLimits,
  MAX_LABEL,
  type RunPlan,
  withLimits,
} from "@quorate/sdk/internal";
import { identifyProgram } from "@quorate/sdk/internal/certificates";
import {
  type BatchOptions,
  type BatchOutput,
  type BatchProgress,
  type BatchProposal,
  estimateCost,
} from "@quorate/sdk/internal/jobs";
import { type BatchRequest, type FrontEnd, LOADER_VERSION, type WithFrontEnd } from "@quorate/sdk/internal/node";
import type { TermsComparison } from "@quorate/sdk/internal/steps";
import type { Tasks } from "@quorate/sdk/internal/tasks";
import { showWaits } from "../../chain/show-waits.ts";
import type { Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { Interrupted } from "../../framework/exit-codes.ts";
import { parseInteger } from "../../input/units.ts";
import type { LoadedPackage } from "../../package/load-package.ts";
import { FLAG_SPELLING } from "../../package/package-options.ts";
import { reportVersions } from "../../package/preview.ts";
import { connectForJobs } from "../client.ts";
import { explainCap, getDefaultCap } from "../request/default-cap.ts";
import { confirm, type OpenOptions, parseWait, requireYes } from "../request/panel.ts";
import { parseTerms, parseVia, type RequestOptions, readFunds } from "../request/request.ts";
import { parseSecondPanel, type SecondPanelOptions } from "../request/second-panel.ts";
import { createOptionFormatter, showSuggestedPrice } from "../request/terms.ts";
import { advise } from "../run/run.ts";
import { forecast } from "./forecast.ts";
import { showBatchEvent } from "./map-events.ts";
import {
  type MapState,
  readTaskResults,
  readVersions,
  readWorkHashes,
  saveTaskResult,
  writeMap,
} from "./map-folder.ts";
import { pluralize, showTrial, warnAboutRepeats } from "./task-trial.ts";
import type { TaskOptions } from "./tasks.ts";

export type MapOptions = RequestOptions &
  OpenOptions &
  SecondPanelOptions &
  TaskOptions & {
    readonly check?: string;
    readonly out: string;
    readonly perJob?: string;
    readonly retry?: boolean;
  };

/** What one `job map` command works on. */
export type MapCommand = {
  readonly options: MapOptions;
  readonly work: Tasks;
  readonly pkg: LoadedPackage;
  readonly token: Token;
  readonly folder: string;
  /** What a saved batch must match to be resumed. */
  readonly identity: Pick<MapState, "chainId" | "market" | "token" | "programId" | "work" | "call">;
  /** Whether the folder's batch began as another package. */
  readonly isChanged: boolean;
  readonly sampleRate: number | undefined;
  readonly isInteractive: boolean;
  readonly isRetry: boolean;
};

type MapRun = MapCommand & {
  readonly program: string;
  /** The numbers of the tasks to compute. */
  readonly wanted: readonly number[];
  /** Saves the command for `--resume`. */
  readonly remember: () => void;
};

type Request = WithFrontEnd<BatchRequest>;

/** Starts or continues a folder's batch, and records each job there before it's paid for. */
export async function runJobs(
  context: Context,
  map: MapRun,
  saved: MapState | undefined,
): Promise<{ readonly batch: BatchOutput; readonly state: MapState }> {
  const { output, signal } = context;
  const { options, token, folder, wanted } = map;
  const offersTimeoutMs = parseWait(options);
  const request = toBatchRequest(map, saved);

  let state: MapState | undefined;
  const save = (next: MapState): void => {
    state = { ...next, id: request.id, isCollected: undefined };
    writeMap(folder, state);
  };

  // `--resume` finds the run even if no key can be unlocked now.
  // The folder only gets this command's hash once its batch has accepted the command.
  if (saved !== undefined) save({ ...saved, call: readWorkHashes(folder)?.call });
  const frontEnd = saved === undefined ? startBatch(context, map, request, save) : continueBatch(map, saved);
  const quorate = await connectForJobs(context, token, parseVia(options));

  let isAccepted = false;
  const call: BatchOptions = {
    signal,
    offersTimeoutMs,
    diagnose: { format: token.format, describe: createOptionFormatter(token) },
    confirm: saved && ((proposal) => confirmMore(context, map, proposal)),
    onWait: showWaits(context),
    onEvent: (event) => showBatchEvent(context, token, wanted, event),
    onProgress(progress) {
      // Other options for an existing batch may be refused, and mustn't replace those that `--resume` uses.
      if (!isAccepted) map.remember();
      isAccepted = true;

      save({ ...applyProgress(map, state as MapState, progress), call: map.identity.call });
      output.progress(`${Object.keys(progress.costs).length} of ${progress.jobCount} jobs done`);
    },
  };

  try {
    const batch = await quorate.runBatch({ ...request, frontEnd }, call);
    return { batch, state: state as MapState };
  } catch (error) {
    if (isQuorateError(error, "BUDGET_TOO_LOW"))
      throw (
        explainCap(error, getCapFlags(map, saved), token) ?? budgetTooLow(BigInt(error.details?.needed ?? 0), token)
      );
    if (!signal.aborted || state === undefined) throw advise(context, error, "resume");

    const next = context.next("job map --resume");
    throw new Interrupted(`Stopped. Open jobs keep running without this command. To pick them up again: ${next}`);
  }
}

/** Without `--price`, a batch keeps the price that it began with, whatever providers publish later. */
function toBatchRequest(map: MapRun, saved: MapState | undefined): Request {
  const { program, options, token, work, wanted, sampleRate } = map;
  const { maxPrice = saved?.pricing && BigInt(saved.pricing.price), ...terms } = parseTerms(options, token, map.pkg);
  const repair = parseSecondPanel({ ...options, yes: !map.isInteractive }, token);

  return {
    ...terms,
    ...repair,
    program,
    maxPrice,
    maxTotal: repair.maxTotal ?? getDefaultCap(getCapFlags(map, saved), token),
    id: saved?.id ?? randomUUID(),
    label: terms.label ?? `${basename(program)}, ${basename(options.each ?? "files")}`.slice(0, MAX_LABEL),
    tasks: wanted.map((number) => work.tasks[number] as MapTask),
    perJob: saved?.perJob,
    localRun: (saved === undefined || map.isChanged) && options.preview !== false,
    sampleRate,
    retry: true,
  };
}

/** A batch whose total someone has confirmed never gets the default cap. */
function getCapFlags({ options, isInteractive }: MapRun, saved: MapState | undefined): MapOptions {
  return { ...options, yes: !isInteractive && saved?.pricing?.isCapped !== false };
}

function startBatch(context: Context, map: MapRun, request: Request, save: (state: MapState) => void): FrontEnd {
  const { options, pkg, token, identity, wanted, isRetry } = map;
  const maxPerJob = options.perJob === undefined ? undefined : parseInteger(options.perJob, "--per-job", 1, MAX_TASKS);
  warnAboutRepeats(context, request.tasks as readonly MapTask[]);
  if (options.preview === false) reportVersions({ pkg }, context.output);

  return {
    load: async () => ({ pkg, autoLimits: pkg.autoLimits }),
    batch: { fingerprint: identity.work, maxPerJob },
    spellOption: FLAG_SPELLING.option,
    async showTrial(tasks, run) {
      context.output.progress(`running ${pluralize(tasks, "task")} here first`);
      await showTrial(context, map, wanted, await run());
    },
    async confirmPlan(plan, { takers }) {
      const keepsResults = wanted.length < map.work.tasks.length;
      const change = keepsResults ? describeChange(map.folder, plan.pkg) : undefined;
      if (change !== undefined) context.output.warn(change);

      await confirmStart(context, map, { ...plan, takers }, request);
      if (isRetry) rmSync(join(map.folder, "failed.csv"), { force: true });

      const { limits } = plan.pkg.manifest;
      const isCapped = getDefaultCap(getCapFlags(map, undefined), token) !== undefined;
      save({
        ...identity,
        loader: LOADER_VERSION,
        pricing: { price: String(plan.options.priceCeiling), isCapped },
        limits: isSameLimits(limits, pkg.manifest.limits) ? undefined : limits,
        interpreter: getNewerInterpreter(pkg),
        perJob: plan.perJob as number,
        jobs: new Map(),
        only: isRetry ? wanted : undefined,
      });
      map.remember();
    },
  };
}

/** A warning, if a retry's results join earlier ones that were computed differently. */
function describeChange(folder: string, pkg: Package): string | undefined {
  const { interpreter, loader } = readVersions(folder);
  if (loader === LOADER_VERSION || identifyProgram(pkg).kind === "ready")
    return describeInterpreterChange(interpreter, pkg);

  return (
    "The earlier results are from a release that ran programs differently, so they may not be comparable. " +
    "To compute all tasks alike, name a new folder with --out."
  );
}

/** The folder has a copy of the progress, for a batch that the run store lacks. */
function continueBatch({ pkg, isChanged }: MapRun, saved: MapState): FrontEnd {
  const { id, work: fingerprint, jobs, leftOut = {}, lost = "0" } = saved;
  const hasBegun = id === undefined || jobs.size > 0 || lost !== "0";
  const earlier = hasBegun ? { jobs: Object.fromEntries(jobs), leftOut, lost: BigInt(lost) } : undefined;

  return { load: async () => ({ pkg: applyPreview(pkg, saved) }), batch: { fingerprint, earlier, isChanged } };
}

/** A batch's package with the limits that its preview chose. */
export function applyPreview(pkg: MapRun["pkg"], { limits }: MapState): Package {
  return withLimits(pkg, limits ?? {});
}

/** Shows what a new batch costs, and asks for confirmation. */
async function confirmStart(
  context: Context,
  { options, token, wanted }: MapRun,
  { jobs, seconds, takers, ...plan }: RunPlan & Pick<TermsComparison, "takers">,
  { secondPanel, replication, maxTotal }: Request,
): Promise<void> {
  const { output } = context;
  const limits = { secondPanel, replication, maxTotal: maxTotal as bigint | undefined };
  const estimate = estimateCost([], { ...limits, options: plan.options, jobs });
  const outlook = forecast({ jobs, seconds, funds: await readFunds(context, token) }, estimate.options, takers, token);

  if (options.price === undefined) showSuggestedPrice(context, plan.options, token);
  output.step(`${pluralize(wanted.length, "task")} in ${pluralize(jobs, "job")}. ${outlook}`);
  if (estimate.secondPanel) output.step(describeTotal(estimate, token));

  requireYes(context, options);
  await confirm(context, "Start?", "Not started. You haven't paid.", options);
}

async function confirmMore(context: Context, { token, isInteractive }: MapRun, proposal: BatchProposal): Promise<true> {
  context.output.step(`${pluralize(proposal.jobs, "job")} to request. ${describeTotal(proposal, token)}`);
  await confirm(context, "Continue?", "Not continued. You haven't paid more.", { yes: !isInteractive });
  return true;
}

/** Drops the saved results of jobs that no longer count, and returns the folder's next state. */
function applyProgress({ folder, work, wanted }: MapRun, state: MapState, progress: BatchProgress): MapState {
  const jobs = new Map(Object.entries(progress.jobs).map(([number, jobId]) => [Number(number), jobId]));

  for (const [number, jobId] of state.jobs) {
    if (jobs.get(number) === jobId) continue;

    const tasks = wanted.slice(number * state.perJob, (number + 1) * state.perJob);
    const kept = readTaskResults(folder, work);
    if (tasks.some((task) => kept[task] !== undefined)) rmSync(join(folder, "results.csv"), { force: true });
    for (const task of tasks) saveTaskResult(folder, work, task, undefined);
  }

  return { ...state, jobs, leftOut: progress.leftOut, lost: String(progress.lost) };
}

function budgetTooLow(needed: bigint, token: Token): FatalError {
  return new FatalError(
    "BUDGET_TOO_LOW",
    `The jobs can cost ${token.format(needed)}, which is more than --max-total. You haven't paid. ` +
      "Raise it, or lower --price.",
  );
}

function describeTotal(
  { secondPanel, maxTotal }: Pick<BatchProposal, "secondPanel" | "maxTotal">,
  token: Token,
): string {
  const repair = secondPanel ? "A job without a right result goes to a second panel. With that, you" : "You";
  return `${repair} pay at most ${token.format(maxTotal)} in all.`;
}
