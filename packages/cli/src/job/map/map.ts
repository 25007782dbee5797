import { existsSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  FatalError,
  isQuorateError,
  oneLine,
  type Package,
  RetryableError,
  type TaskResult,
} from "@quorate/core/internal";
import type { BatchOutput, BatchProblem } from "@quorate/sdk/internal/jobs";
import { addSecretFile, getIdentities } from "@quorate/sdk/internal/node";
import { type Tasks, taskTable } from "@quorate/sdk/internal/tasks";
import { chooseToken } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { omitUndefined } from "../../framework/omit-undefined.ts";
import { withoutTableOptions } from "../../input/table-options.ts";
import { createAsk, reportTables } from "../../input/table-prompts.ts";
import { parsePercent } from "../../input/units.ts";
import { loadAndConfirm } from "../../package/confirm-mapping.ts";
import { findProject } from "../../package/project.ts";
import { SHARED, safeWriteFile } from "../../state/atomic-write.ts";
import { lockFolder } from "../../state/locks.ts";
import { fetchData } from "../request/origins.ts";
import { pinProgram } from "../request/pin-program.ts";
import { parseCommitWindow } from "../request/request.ts";
import { requireNoInputIn, toInputs } from "../result/inputs.ts";
import { saveFiles } from "../result/save-result.ts";
import { describeCost } from "../run/progress.ts";
import { identifyWork } from "./identify-work.ts";
import { readLatest, requireUnchanged, saveLatest } from "./latest-map.ts";
import { describeChecks, explainProblem } from "./map-events.ts";
import {
  deleteTaskResults,
  isUnmatched,
  type MapState,
  readMap,
  readProgramId,
  readTaskResults,
  readWorkHashes,
  saveTaskResult,
  writeMap,
} from "./map-folder.ts";
import { applyPreview, type MapCommand, type MapOptions, runJobs } from "./map-jobs.ts";
import { checkTaskTables } from "./task-tables.ts";
import { explainFailures, pluralize } from "./task-trial.ts";
import { findFiles, findPathRule, readTasks } from "./tasks.ts";

/** The wall time that providers allow by default. Longer jobs mean fewer jobs to pay for. */
const MAX_WALL_TIME_S = 600;

/** What a batch replaces in its folder. A task's own files are named after its number. */
const WRITTEN = { names: ["results.csv", "map.json"], pattern: /^[1-9]\d*(\.txt$|\.bin$|\/)/i };

/**
 * Runs a program once per table row or file. Rerunning the same command resumes it.
 *
 * @throws RetryableError `MAP_UNFINISHED` if a job gave no results. The other results are still written.
 * @throws FatalError `MAP_TASKS_FAILED` after the report, if the program failed on a task.
 */
export async function mapProgram(context: Context, program: string, typed: MapOptions): Promise<void> {
  await mapCommand(context, program, typed, undefined);
}

async function mapCommand(
  context: Context,
  program: string,
  typed: MapOptions,
  claimedCall: string | undefined,
): Promise<void> {
  if (context.passphraseFile !== undefined) addSecretFile(context.passphraseFile);
  const options = findFiles(typed, (text) => context.output.warn(text));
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
    const suffix = isRetry ? `/${options.perJob ?? ""}` : "";
    const saved = readWorkHashes(folder);
    const { isChanged = false, ...hashes } = await identifyWork(
      { pkg, work, inputs: getIdentities(pkg) ?? {}, suffix, claimedCall },
      saved,
    );
    const identity = { chainId, market, token: token.address, programId, ...hashes };
    if (isUnmatched(folder, identity)) {
      saveLatest(context.home, program, typed, identity.call);
      throw batchUnmatched(context, folder);
    }

    const map = { options, work, pkg, token, folder, identity, isChanged, sampleRate, isInteractive, isRetry };
    await runMap(context, program, map, () => saveLatest(context.home, program, typed));
  } finally {
    lock.close();
  }
}

function batchUnmatched(context: Context, folder: string): FatalError {
  return new FatalError(
    "RUN_UNMATCHED",
    `The run in ${folder} isn't finished, and you may have paid for some of its jobs. An earlier release saved it, ` +
      "and it doesn't match this command. Nothing was paid now. If its program, data and tasks are as they " +
      `were, an update reads them differently. Then continue it with: ${context.next("job map --resume")}\n` +
      "Otherwise put them back first. With another --out, you pay for every task again.",
    { details: { folder } },
  );
}

/** Reads the tasks, and the program that runs them. */
async function loadWork(
  context: Context,
  program: string,
  options: MapOptions,
): Promise<Pick<MapCommand, "work" | "pkg"> & { readonly programId: string }> {
  const { output } = context;
  const ask = createAsk(context, options);
  const fitsPath = existsSync(program) ? findPathRule({ program, runtime: options.runtime }) : undefined;
  const read = (header = options.header) =>
    readTasks({ ...options, fitsPath, ...omitUndefined({ header }) }, (text) => output.warn(oneLine(text)), ask);
  const { tables, ...work } = await read().catch((error: unknown) => {
    // A saved batch may have taken row 1 for the header unasked. It resumes only if that yields its original tasks.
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

  const { program: pinned, programId } = await pinProgram(context, program, readProgramId(options.out), options.set);
  const origins = await fetchData(context, options, "job map");
  const given = { ...timed, origins, ...(setsArguments && { arg: work.args }) };
  const pkg = await loadAndConfirm(context, pinned, given, false, { tasks: work.tasks, isPaying: true });
  const inputs = toInputs([...pkg.paths, options.each, ...(options.eachFile ?? [])]);
  requireNoInputIn(options.out, WRITTEN, inputs);

  for (const text of [...checkTaskTables(pkg, work.tasks, options), ...(pkg.notes ?? [])]) output.warn(oneLine(text));
  return { work, pkg, programId };
}

/**
 * Starts or resumes the batch of a locked folder, and reports its results.
 *
 * @param remember - Saves the command for `--resume`.
 */
async function runMap(context: Context, program: string, map: MapCommand, remember: () => void): Promise<void> {
  const { output } = context;
  const { work, pkg, folder, identity, isRetry } = map;
  const saved = readMap(folder, identity, isRetry);
  const isNew = saved === undefined;

  if (isNew && !isRetry) deleteTaskResults(folder);
  const results: (TaskResult | undefined)[] = isRetry ? readTaskResults(folder, work) : work.tasks.map(() => undefined);
  const wanted = saved?.only ?? results.flatMap((result, number) => (result === undefined ? [number] : []));
  if (wanted.length === 0)
    throw new FatalError("USAGE_TASKS", `Every task has a result in ${folder}, so there's nothing to retry.`);
  if (isRetry) output.step(`keeping ${pluralize(results.length - wanted.length, "result")} of the earlier run`);

  if (saved !== undefined && saved.jobs.size > 0)
    output.step(`continuing with ${pluralize(saved.jobs.size, "job")} of an earlier run`);
  const { batch, state } = await runJobs(context, { ...map, program, wanted, remember }, saved);
  const problems = await Promise.all(
    batch.problems
      .filter((problem) => !isLeftOver(problem))
      .map((problem) => explainProblem(context, problem, map.token)),
  );
  const { perJob } = state;

  // Only checked results are kept, because --retry relies on them.
  const kept = readTaskResults(folder, work);
  for (const [index, result] of batch.results.entries()) {
    const number = wanted[index] as number;
    // Keep an earlier command's results as long as their job only lacks a delivery or its keys.
    const isPending = result === undefined && Math.floor(index / perJob) in batch.jobs;
    results[number] = isPending ? kept[number] : result;
    if (!isPending) saveTaskResult(folder, work, number, result);
  }

  const isOutdated = batch.problems.some(isLeftOver) || undefined;
  const isCollected = batch.problems.every(
    ({ number, error }) =>
      !(number in batch.jobs) ||
      isQuorateError(error, "SELECTION_INCOMPLETE") ||
      isQuorateError(error, "FUNDS_MISSING"),
  );
  writeMap(folder, { ...(readMap(folder, identity, isRetry) as MapState), isCollected, isOutdated });

  const sized = applyPreview(pkg, state);
  await reportBatch(context, map, { batch, problems, sized, wanted, results });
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
  const { cost, pruned, leftOut, checked, jobCount, dishonest } = batch;
  const checks = describeChecks(context, batch);
  const known = Object.entries(leftOut).map(([index, why]) => [wanted[Number(index)] as number, why] as const);
  const reasons = await explainFailures(context, sized, work, results, new Map(known));
  const summary = writeResults(folder, work, results, reasons);

  const isLeft = batch.problems.length > 0 && batch.problems.every(isLeftOver);
  if (isLeft) throw batchOutdated([`${summary}.`, ...checks].join(" "), results);

  if (problems.length > 0) {
    const advice = batch.problems.every(({ error }) => isQuorateError(error, "JOB_FAILED"))
      ? "Fix the program, then run the same command with --retry."
      : "Run the same command again for the rest.";
    const paid = pruned
      ? `Its settled jobs cost ${describeCost(batch, token)}.`
      : `You have paid at least ${token.format(cost)} so far.`;
    throw new RetryableError(
      "MAP_UNFINISHED",
      `${summary}. ${[...new Set(problems), ...checks].join(" ")}\n${paid} ${advice}`,
    );
  }

  const tasks = results.length;
  const failed = results.filter((result) => result?.kind === "failed").length;
  const lines = [
    `${summary}. You paid ${describeCost(batch, token)} ${isRetry ? "for the retry" : "in all"}.`,
    ...checks,
  ];
  context.output.result(
    { folder, tasks, done: tasks - failed, failed, cost, pruned, jobs: jobCount, checked, dishonest },
    lines,
  );
  if (failed === 0) return;

  throw new FatalError(
    "MAP_TASKS_FAILED",
    `${pluralize(failed, "task")} failed, and the table says why. ` +
      "Fix their input or the program, then run the same command with --retry.",
  );
}

function isLeftOver({ error }: BatchProblem): boolean {
  return isQuorateError(error, "BATCH_OUTDATED");
}

function batchOutdated(summary: string, results: readonly (TaskResult | undefined)[]): FatalError {
  const isLeft = (number: number): boolean => number in results && results[number] === undefined;
  const firsts = [...results.keys()].filter((number) => isLeft(number) && !isLeft(number - 1));
  const lasts = [...results.keys()].filter((number) => isLeft(number) && !isLeft(number + 1));
  const tasks = lasts.map((last, at) =>
    firsts[at] === last ? last + 1 : `${(firsts[at] as number) + 1} to ${last + 1}`,
  );

  return new FatalError(
    "BATCH_OUTDATED",
    `${summary}\nThis batch began when its program or data was read differently, so nothing more was paid. ` +
      `Tasks that are left: ${tasks.join(", ")}. To pay for only those, add --retry: their results may not be ` +
      "comparable with the others. To compute all tasks alike, name a new folder with --out.",
  );
}

/**
 * Resumes the most recent batch, from any working directory. With `--retry`, failed tasks run again for a new payment.
 *
 * @throws FatalError `USAGE_TASKS` if there is none
 */
export async function resumeMap(context: Context, typed: MapOptions): Promise<void> {
  const { retry, yes, secondPanel, maxTotal, check, wait, ...fixed } = typed;
  const { cwd, program, options, claimedCall } = readLatest(context.home);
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
  await mapCommand(context, program, { ...options, ...changes } as unknown as MapOptions, claimedCall);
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
  saveFiles(folder, files, { overwrite: true });
  const good = results.filter((result) => result?.kind === "ok").length;
  return `${good} of ${pluralize(results.length, "task")} gave a result: ${join(folder, "results.csv")}`;
}
