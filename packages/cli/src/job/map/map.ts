import { randomUUID } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { FatalError, isQuorateError, type Package, RetryableError, type TaskResult } from "@quorate/core";
import type { MapTask } from "@quorate/sdk";
import { isSameLimits, MAX_LABEL, withLimits } from "@quorate/sdk/internal";
import {
  type BatchOutput,
  type BatchParameters,
  type BatchProposal,
  estimateCost,
  type RunTerms,
  runBatch,
} from "@quorate/sdk/jobs";
import { type Tasks, taskTable } from "@quorate/sdk/tasks";
import { showWaits } from "../../chain/show-waits.ts";
import { chooseToken, type Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { Interrupted } from "../../framework/exit-codes.ts";
import { omitUndefined } from "../../framework/omit-undefined.ts";
import { withoutTableOptions } from "../../input/table-options.ts";
import { createAsk, reportTables } from "../../input/table-prompts.ts";
import { parsePercent } from "../../input/units.ts";
import { type LoadedPackage, loadPackage } from "../../package/load-package.ts";
import { getPackageWarnings } from "../../package/package-options.ts";
import { findProject } from "../../package/project.ts";
import { SHARED, safeWriteFile } from "../../state/atomic-write.ts";
import { lockFolder } from "../../state/locks.ts";
import { getJobClient } from "../client.ts";
import { getDefaultCap, requireWithinCap } from "../request/default-price.ts";
import { fetchData } from "../request/origins.ts";
import { confirm, type OpenOptions, parseWait, requireYes } from "../request/panel.ts";
import { pinProgram } from "../request/pin-program.ts";
import { getJobOptions, parseCommitWindow, parseVia, type RequestOptions, readFunds } from "../request/request.ts";
import { parseSecondPanel, type SecondPanelOptions } from "../request/second-panel.ts";
import { checkTerms, createOptionFormatter } from "../request/terms.ts";
import { saveFiles } from "../result/save-result.ts";
import { forecast } from "./forecast.ts";
import { readLatest, requireUnchanged, saveLatest } from "./latest-map.ts";
import { describeChecks, explainProblem, showBatchEvent } from "./map-events.ts";
import {
  deleteTaskResults,
  hashWork,
  type MapPricing,
  type MapState,
  readMap,
  readProgramId,
  readTaskResults,
  saveTaskResult,
  writeMap,
} from "./map-folder.ts";
import { explainFailures, planJobs, pluralize } from "./task-trial.ts";
import { findFiles, readTasks, type TaskOptions } from "./tasks.ts";

export type MapOptions = RequestOptions &
  OpenOptions &
  SecondPanelOptions &
  TaskOptions & {
    readonly check?: string;
    readonly out: string;
    readonly perJob?: string;
    readonly retry?: boolean;
  };

/** The wall time that providers allow by default. Longer jobs mean fewer jobs to pay for. */
const MAX_WALL_TIME_S = 600;

/**
 * Runs a program once per table row or file. Rerunning the same command resumes it.
 *
 * @throws RetryableError `MAP_UNFINISHED` if a job gave no results. The other results are still written.
 */
export async function mapProgram(context: Context, program: string, typed: MapOptions): Promise<void> {
  const options = findFiles(typed);
  const { work, pkg, programId } = await loadWork(context, program, options);
  const token = await chooseToken(context, options.token);
  const sampleRate = options.check === undefined ? undefined : parsePercent(options.check, "--check", 100) / 10_000;
  // Without a terminal, a confirmed batch resumes without a prompt, as if with --yes.
  const isInteractive = options.yes !== true && process.stdin.isTTY && !context.output.json;
  const isRetry = options.retry === true;

  const folder = resolve(options.out);
  requireFolder(folder);
  const lock = lockFolder(context.home, "maps", folder);
  try {
    const { chainId, market } = context.network().network;
    // Fewer tasks per job get more time each, so that counts as a new attempt even with the same program.
    const fingerprint = hashWork(pkg, work) + (isRetry ? `/${options.perJob ?? ""}` : "");
    const identity = { chainId, market, token: token.address, programId, work: fingerprint };
    const map = { options, work, pkg, token, folder, identity, sampleRate, isInteractive, isRetry };
    await runMap(context, program, map, () => saveLatest(context.home, program, typed));
  } finally {
    lock.close();
  }
}

/** What one `job map` command works on. */
type MapCommand = {
  readonly options: MapOptions;
  readonly work: Tasks;
  readonly pkg: LoadedPackage;
  readonly token: Token;
  readonly folder: string;
  /** What a saved batch must match to be resumed. */
  readonly identity: Pick<MapState, "chainId" | "market" | "token" | "programId" | "work">;
  readonly sampleRate: number | undefined;
  readonly isInteractive: boolean;
  readonly isRetry: boolean;
};

type BatchTerms = {
  readonly terms: Omit<RunTerms, "package">;
  readonly flags: MapOptions;
  readonly pricing: MapPricing;
};

/** Reads the tasks, and the program that runs them. */
async function loadWork(
  context: Context,
  program: string,
  options: MapOptions,
): Promise<{ readonly work: Tasks; readonly pkg: LoadedPackage; readonly programId: MapState["programId"] }> {
  const { output, home } = context;
  const ask = createAsk(context, options);
  const read = (header = options.header) =>
    readTasks({ ...options, ...omitUndefined({ header }) }, (text) => output.warn(text), ask);
  const { tables, ...work } = await read().catch((error: unknown) => {
    // Earlier versions treated row 1 as the header. A batch resumes only if that yields its original tasks.
    const hasBegun = options.retry !== true && readProgramId(options.out) !== undefined;
    if (!hasBegun || !isQuorateError(error) || error.details?.doubt !== "header") throw error;
    return read("1");
  });
  reportTables(output, tables);

  const { arg: _, ...rest } = options;
  // If the tasks come from a table, the table options apply to that one.
  const others = options.each === undefined ? rest : withoutTableOptions(rest);
  const project = findProject(program);
  const longest = Math.min(MAX_WALL_TIME_S, Math.floor(parseCommitWindow(options) / 2));
  const timed = { ...others, wallTime: options.wallTime ?? project?.wallTime ?? `${longest}s` };
  // A project's arguments are for a single run. Here each task has its own.
  const setsArguments = work.args.length > 0 || project !== undefined;

  const { program: pinned, programId } = await pinProgram(context, program, readProgramId(options.out));
  const inputs = { ...timed, origins: await fetchData(context, options, "job map") };
  const pkg = await loadPackage(pinned, setsArguments ? { ...inputs, arg: work.args } : inputs, home, false, ask);
  reportTables(output, pkg.tables);
  for (const text of getPackageWarnings(pkg)) output.warn(text);
  return { work, pkg, programId };
}

/**
 * Starts or resumes the batch of a locked folder, and reports its results.
 *
 * @param remember - Saves the command for `--resume`.
 */
async function runMap(context: Context, program: string, map: MapCommand, remember: () => void): Promise<void> {
  const { output } = context;
  const { options, work, pkg, token, folder, identity, isInteractive, isRetry } = map;
  const saved = readMap(folder, identity, isRetry);
  const isNew = saved === undefined;
  const offered = await getBatchTerms(context, pkg, map, saved?.pricing);

  if (isNew && !isRetry) deleteTaskResults(folder);
  const results: (TaskResult | undefined)[] = isRetry ? readTaskResults(folder, work) : work.tasks.map(() => undefined);
  const wanted = saved?.only ?? results.flatMap((result, number) => (result === undefined ? [number] : []));
  if (wanted.length === 0)
    throw new FatalError("USAGE_TASKS", `Every task has a result in ${folder}, so there's nothing to retry.`);
  if (isRetry) output.step(`keeping ${pluralize(results.length - wanted.length, "result")} of the earlier run`);

  const { state, terms } = isNew
    ? await confirmNewBatch(context, map, wanted, offered)
    : { state: saved, terms: offered.terms };
  // Other options for an existing batch may yet be refused, and mustn't replace those that `--resume` uses.
  if (isNew) remember();
  else if (state.jobs.size > 0) output.step(`continuing with ${pluralize(state.jobs.size, "job")} of an earlier run`);

  const { perJob } = state;
  const sized = withLimits(pkg, state.limits ?? {});
  const parameters: BatchParameters = {
    ...terms,
    package: sized,
    tasks: wanted.map((number) => work.tasks[number] as MapTask),
    sampleRate: map.sampleRate,
    public: options.public === true,
    label: options.label ?? `${basename(program)}, ${basename(options.each ?? "files")}`.slice(0, MAX_LABEL),
  };

  const { batch, problems } = await runJobs(context, parameters, state, {
    folder,
    token,
    wanted,
    wait: options.wait,
    via: parseVia(options),
    async agree(proposal) {
      if (isNew) return true;
      output.step(`${pluralize(proposal.jobs, "job")} to request. ${describeTotal(proposal, token)}`);
      await confirm(context, "Continue?", "Not continued. You haven't paid more.", { yes: !isInteractive });
      return true;
    },
    onAccepted: remember,
    forget(number) {
      const tasks = wanted.slice(number * perJob, (number + 1) * perJob);
      const kept = readTaskResults(folder, work);
      if (tasks.some((task) => kept[task] !== undefined)) rmSync(join(folder, "results.csv"), { force: true });
      for (const task of tasks) saveTaskResult(folder, work, task, undefined);
    },
  });

  // Only checked results are kept, because --retry relies on them.
  const kept = readTaskResults(folder, work);
  for (const [index, result] of batch.results.entries()) {
    const number = wanted[index] as number;
    // Keep an earlier command's results as long as their job only lacks a delivery or its keys.
    const isPending = result === undefined && Math.floor(index / perJob) in batch.jobs;
    results[number] = isPending ? kept[number] : result;
    if (!isPending) saveTaskResult(folder, work, number, result);
  }

  const isCollected = batch.problems.every(
    ({ number, error }) =>
      !(number in batch.jobs) ||
      isQuorateError(error, "SELECTION_INCOMPLETE") ||
      isQuorateError(error, "FUNDS_MISSING"),
  );
  writeMap(folder, { ...(readMap(folder, identity, isRetry) as MapState), isCollected });

  await reportBatch(context, map, { batch, problems, sized, wanted, results });
}

/** Sizes a new batch's jobs, shows what they cost, and asks for confirmation. Nothing is paid yet. */
async function confirmNewBatch(
  context: Context,
  map: MapCommand,
  wanted: readonly number[],
  offered: BatchTerms,
): Promise<{ readonly state: MapState; readonly terms: BatchTerms["terms"] }> {
  const { output } = context;
  const { options, work, pkg, token, folder, isRetry } = map;

  let { terms, flags, pricing } = offered;
  let takers = await checkTerms(context, pkg, terms.options, token, true);
  const { limits, perJob, seconds } = await planJobs(context, pkg, work, wanted, options);
  const raised = isSameLimits(limits, pkg.manifest.limits) ? undefined : limits;
  if (raised !== undefined) {
    const larger = withLimits(pkg, raised);
    ({ terms, flags, pricing } = await getBatchTerms(context, larger, map, undefined));
    takers = await checkTerms(context, larger, terms.options, token, true);
  }

  const jobs = Math.ceil(wanted.length / perJob);
  const funds = await readFunds(context, token);
  const estimate = estimateCost([], { ...terms, jobs });
  const { maxCost } = estimateCost([], { ...terms, jobs, maxTotal: undefined });
  requireWithinCap(maxCost, flags, token);
  if (estimate.maxTotal < maxCost) throw budgetTooLow(maxCost, token);

  output.step(
    `${pluralize(wanted.length, "task")} in ${pluralize(jobs, "job")}. ` +
      `${forecast({ jobs, seconds, funds }, estimate.options, takers, token)}`,
  );
  if (estimate.secondPanel) output.step(describeTotal(estimate, token));
  requireYes(context, options);
  await confirm(context, "Start?", "Not started. You haven't paid.", options);

  if (isRetry) rmSync(join(folder, "failed.csv"), { force: true });
  const only = isRetry ? wanted : undefined;
  return {
    state: { ...map.identity, id: randomUUID(), pricing, limits: raised, perJob, jobs: new Map(), only },
    terms,
  };
}

/** Writes the results table, and says what was paid and what's left to do. */
async function reportBatch(
  context: Context,
  { work, token, folder, isRetry }: MapCommand,
  outcome: {
    readonly batch: BatchOutput;
    readonly problems: readonly string[];
    readonly sized: Package;
    readonly wanted: readonly number[];
    readonly results: readonly (TaskResult | undefined)[];
  },
): Promise<void> {
  const { batch, problems, sized, wanted, results } = outcome;
  const { cost, leftOut, checked, jobCount, dishonest } = batch;
  const checks = describeChecks(context, batch);
  const known = Object.entries(leftOut).map(([index, why]) => [wanted[Number(index)] as number, why] as const);
  const reasons = await explainFailures(context, sized, work, results, new Map(known));
  const summary = writeResults(folder, work, results, reasons);

  if (problems.length > 0) {
    const advice = batch.problems.every(({ error }) => isQuorateError(error, "JOB_FAILED"))
      ? "Fix the program, then run the same command with --retry."
      : "Run the same command again for the rest.";
    throw new RetryableError(
      "MAP_UNFINISHED",
      `${summary}. ${[...new Set(problems), ...checks].join(" ")}\nYou have paid at least ` +
        `${token.format(cost)} so far. ${advice}`,
    );
  }

  const tasks = results.length;
  const failed = results.filter((result) => result?.kind === "failed").length;
  const lines = [`${summary}. You paid ${token.format(cost)} ${isRetry ? "for the retry" : "in all"}.`, ...checks];
  if (failed > 0) {
    lines.push(
      "The table says why the others failed. Fix their input or the program, then run the same command with --retry.",
    );
  }
  context.output.result(
    { folder, tasks, done: tasks - failed, failed, cost, jobs: jobCount, checked, dishonest },
    lines,
  );
}

/**
 * Resumes the most recent batch, from any working directory. With `--retry`, failed tasks run again for a new payment.
 *
 * @throws FatalError `USAGE_TASKS` if there is none
 */
export async function resumeMap(context: Context, typed: MapOptions): Promise<void> {
  const { retry, yes, secondPanel, maxTotal, check, wait, ...fixed } = typed;
  const { cwd, program, options } = readLatest(context.home);
  requireUnchanged(options, fixed);

  try {
    process.chdir(cwd);
  } catch (cause) {
    throw new FatalError("USAGE_FILE", `${cwd}, where the last run was started, can't be opened.`, { cause });
  }

  // The saved options were parsed by the same command.
  const changes = {
    ...omitUndefined({ secondPanel, maxTotal, check, wait }),
    ...(retry === true ? { retry, yes } : {}),
  };
  await mapProgram(context, program, { ...options, ...changes } as unknown as MapOptions);
}

/** Without `--price`, a batch keeps the price and the cap that it began with, whatever providers publish later. */
async function getBatchTerms(
  context: Context,
  pkg: Package,
  map: MapCommand,
  saved: MapPricing | undefined,
): Promise<BatchTerms> {
  const { token } = map;
  const options = { ...map.options, yes: !map.isInteractive };
  const jobOptions = await getJobOptions(context, pkg, options, token, saved && BigInt(saved.price));

  const flags = saved?.isCapped === false ? { ...options, yes: false } : options;
  const cap = getDefaultCap(flags, token);
  const { maxTotal = cap, ...repair } = parseSecondPanel(options, token);

  const pricing = { price: String(jobOptions.priceCeiling), isCapped: cap !== undefined };
  return { terms: { options: jobOptions, ...repair, maxTotal }, flags, pricing };
}

/** Checks that the results can be written, before anything is paid. */
function requireFolder(folder: string): void {
  const probe = join(folder, ".quorate");
  try {
    safeWriteFile(probe, "", SHARED);
    rmSync(probe);
  } catch (cause) {
    throw new FatalError("FILE_UNUSABLE", `Nothing can be written into ${folder}. Name another folder with --out.`, {
      cause,
    });
  }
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

/** Runs a folder's batch, and records each job there before paying for it. */
async function runJobs(
  context: Context,
  parameters: BatchParameters,
  saved: MapState,
  run: {
    readonly folder: string;
    readonly token: Token;
    readonly wanted: readonly number[];
    readonly wait: string | undefined;
    readonly via: ReturnType<typeof parseVia>;
    readonly agree: (proposal: BatchProposal) => Promise<boolean>;
    readonly onAccepted: () => void;
    /** Drops the saved results of a job that no longer counts. */
    readonly forget: (number: number) => void;
  },
): Promise<{ readonly batch: BatchOutput; readonly problems: readonly string[] }> {
  const { output, signal, next } = context;
  const { folder, token, wanted } = run;
  const offersTimeoutMs = parseWait(run);
  const { id = randomUUID(), work: fingerprint, perJob, leftOut = {}, lost = "0" } = saved;
  const hasBegun = saved.id === undefined || saved.jobs.size > 0 || lost !== "0";
  const earlier = hasBegun ? { jobs: Object.fromEntries(saved.jobs), leftOut, lost: BigInt(lost) } : undefined;
  const state = { ...saved, id, isCollected: undefined };
  // `--resume` finds the run even if no key can be unlocked now.
  writeMap(folder, state);

  const client = await getJobClient(context, { signs: true, judges: true, via: run.via });
  let known = saved.jobs;
  let isAccepted = false;
  try {
    const batch = await runBatch(
      client,
      { ...parameters, id, fingerprint, perJob, earlier, retry: true },
      {
        signal,
        offersTimeoutMs,
        confirm: run.agree,
        diagnose: { format: token.format, describe: createOptionFormatter(token) },
        onWait: showWaits(context),
        onEvent: (event) => showBatchEvent(context, token, wanted, event),
        onProgress: ({ jobs, jobCount, costs, leftOut, lost }) => {
          if (!isAccepted) run.onAccepted();
          isAccepted = true;

          const current = new Map(Object.entries(jobs).map(([number, jobId]) => [Number(number), jobId]));
          for (const [number, jobId] of known) if (current.get(number) !== jobId) run.forget(number);
          known = current;
          writeMap(folder, { ...state, jobs: current, leftOut, lost: String(lost) });
          output.progress(`${Object.keys(costs).length} of ${jobCount} jobs done`);
        },
      },
    );
    const problems = batch.problems.map((problem) => explainProblem(context, problem, token));
    return { batch, problems: await Promise.all(problems) };
  } catch (error) {
    if (isQuorateError(error, "BUDGET_TOO_LOW")) throw budgetTooLow(BigInt(error.details?.needed ?? 0), token);
    if (!signal.aborted) throw error;
    throw new Interrupted(
      `Stopped. Open jobs keep running without this command. To pick them up again: ${next("job map --resume")}`,
    );
  }
}

/**
 * Writes the results table, and whatever doesn't fit in it. Rows to fix are written only once, because the user may
 * have edited them.
 */
function writeResults(
  folder: string,
  { rows }: Tasks,
  results: readonly (TaskResult | undefined)[],
  reasons: ReadonlyMap<number, string>,
): string {
  const { table, failed, files } = taskTable(rows, results, reasons);
  const write = (name: string, content: string): void => safeWriteFile(join(folder, name), content, SHARED);
  write("results.csv", table);

  const isWhole = !results.includes(undefined);
  if (isWhole && failed !== undefined && !existsSync(join(folder, "failed.csv"))) write("failed.csv", failed);
  saveFiles(folder, files, true);
  const good = results.filter((result) => result?.kind === "ok").length;
  return `${good} of ${pluralize(results.length, "task")} gave a result: ${join(folder, "results.csv")}`;
}
