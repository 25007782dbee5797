import { existsSync, rmSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { FatalError, type Hex, isQuorateError, RetryableError, type TaskResult } from "@quorate/core";
import { MAX_LABEL, type MapParameters, type MapTask, type Requester } from "@quorate/sdk";
import { findStoppers, type Tasks, taskTable } from "@quorate/sdk/tasks";
import type { Context } from "../context.ts";
import { lockFolder } from "../exclusive.ts";
import { Interrupted, withCode } from "../exit-codes.ts";
import { warningsOf } from "../job-files.ts";
import { preview } from "../preview.ts";
import { findProject } from "../project.ts";
import { packageOf } from "../ready-program.ts";
import { requesterOf } from "../requester.ts";
import { createAsk, tellTables } from "../table-doubts.ts";
import { withoutTableOptions } from "../table-options.ts";
import { chooseToken, inTokens, type Token } from "../token.ts";
import { parseDuration } from "../units.ts";
import { SHARED, writeWhole } from "../write-whole.ts";
import { forecast } from "./forecast.ts";
import { keepLatest, readLatest } from "./latest-map.ts";
import {
  forgetResults,
  hashWork,
  keepResult,
  type MapState,
  readKept,
  readMap,
  readProgramId,
  writeMap,
} from "./map-folder.ts";
import { MapRounds, type RoundPorts, type RoundsOutcome } from "./map-rounds.ts";
import { confirm, diagnose, type OpenOptions, requireYes } from "./panel.ts";
import { pinProgram } from "./pin-program.ts";
import { fundsOf, type RequestOptions, wishesOf } from "./request.ts";
import { saveFiles } from "./save-result.ts";
import { numberOf, planJobs, reasonsOf } from "./task-trial.ts";
import { findFiles, readTasks, type TaskOptions } from "./tasks.ts";
import { checkTerms } from "./terms.ts";

export type MapOptions = RequestOptions &
  OpenOptions &
  TaskOptions & {
    readonly out: string;
    readonly perJob?: string;
    readonly retry?: boolean;
  };

/** Seconds that providers allow unless they say otherwise: the longer a job may take, the fewer jobs have to be paid for. */
const LONGEST_S = 600;

/**
 * Runs a program once for each line of a table, or each file. The same command goes on where an earlier one was stopped.
 *
 * @param context - Of the command.
 * @param program - As `job run` takes it.
 * @param options - As typed.
 * @throws RetryableError `MAP_UNFINISHED` when a job gave no results; the others are written.
 */
export async function mapProgram(context: Context, program: string, typed: MapOptions): Promise<void> {
  const { output, home } = context;
  const options = findFiles(typed);
  const ask = createAsk(context, options);
  const { tables, ...work } = await readTasks(options, (text) => output.warn(text), ask);
  tellTables(output, tables);
  const { arg: _, ...rest } = options;
  // Where a table names the tasks, that's the one which these options are about.
  const others = options.each === undefined ? rest : withoutTableOptions(rest);
  // The arguments that a folder names are those of one run; here each task has its own.
  const project = findProject(program);
  const longest = Math.min(LONGEST_S, Math.floor(parseDuration(options.commitWindow, "--commit-window") / 2));
  const timed = { ...others, wallTime: options.wallTime ?? project?.wallTime ?? `${longest}s` };
  const isAlone = work.args.length === 0 && project === undefined;
  const { program: pinned, programId } = await pinProgram(context, program, readProgramId(options.out));
  const pkg = await packageOf(pinned, isAlone ? timed : { ...timed, arg: work.args }, home, false, ask);
  tellTables(output, pkg.tables);
  for (const text of warningsOf(pkg)) output.warn(text);
  const token = await chooseToken(context, options.token);
  const wishes = wishesOf(options, token);
  const folder = resolve(options.out);
  requireFolder(folder);
  const lock = lockFolder(home, "maps", folder);
  try {
    const { chainId, market } = context.network().network;
    const isRetry = options.retry === true;
    // Fewer tasks in a job have more time each, so that's another try even of the same program.
    const own = {
      chainId,
      market,
      token: token.address,
      programId,
      work: hashWork(pkg, work) + (isRetry ? `/${options.perJob ?? ""}` : ""),
    };
    let state = readMap(folder, own, isRetry);
    if (state === undefined && !isRetry) forgetResults(folder);
    const results: (TaskResult | undefined)[] = isRetry ? readKept(folder, work) : work.tasks.map(() => undefined);
    const wanted = state?.only ?? results.flatMap((result, number) => (result === undefined ? [number] : []));
    if (wanted.length === 0)
      throw new FatalError("USAGE_TASKS", `Every task has a result in ${folder}, so there's nothing to retry.`);
    if (isRetry) output.step(`keeping ${numberOf(results.length - wanted.length, "result")} of the earlier run`);
    if (state === undefined) {
      const takers = await checkTerms(context, pkg, wishes, token, true);
      const { perJob, seconds } = await planJobs(context, pkg, work, wanted, options);
      const jobs = Math.ceil(wanted.length / perJob);
      const funds = await fundsOf(context, token);
      output.step(
        `${numberOf(wanted.length, "task")} in ${numberOf(jobs, "job")}. ${forecast({ jobs, seconds, funds }, wishes, takers, token)}`,
      );
      requireYes(context, options);
      await confirm(context, "Start?", "Not started. You haven't paid.", options);
      state = { ...own, perJob, jobs: new Map(), only: isRetry ? wanted : undefined };
      if (isRetry) rmSync(join(folder, "failed.csv"), { force: true });
    } else if (state.jobs.size > 0)
      output.step(`continuing with ${numberOf(state.jobs.size, "job")} of an earlier run`);
    keepLatest(home, program, typed);
    const parameters: MapParameters = {
      ...pkg,
      tasks: wanted.map((number) => work.tasks[number] as MapTask),
      perJob: state.perJob,
      wishes,
      public: options.public === true,
      label: options.label ?? `${basename(program)}, ${basename(options.each ?? "files")}`.slice(0, MAX_LABEL),
    };
    const { problems, cost, leftOut } = await runJobs(context, parameters, state, folder, {
      token,
      wait: options.wait,
      onResult: (index, result) => {
        const number = wanted[index] as number;
        results[number] = result;
        keepResult(folder, work, number, result);
      },
    });
    const failed = results.flatMap((result, number) => (result?.kind === "failed" ? [number] : []));
    const known = Object.entries(leftOut).map(([index, why]) => [wanted[Number(index)] as number, why] as const);
    const reasons = await reasonsOf(context, pkg, work, results, new Map(known));
    const summary = writeResults(folder, work, results, reasons);
    if (problems.size > 0) {
      throw new RetryableError(
        "MAP_UNFINISHED",
        `${summary}. ${[...problems].join(" ")} You have paid at least ${token.format(cost)} so far. Run the same command again for the rest.`,
      );
    }
    output.result(
      { folder, tasks: results.length, done: results.length - failed.length, failed: failed.length, cost },
      [
        `${summary}. You paid ${token.format(cost)} ${isRetry ? "for the retry" : "in all"}.`,
        ...(failed.length === 0
          ? []
          : [
              "The table says why the others failed. Fix their input or the program, then run the same command with --retry.",
            ]),
      ],
    );
  } finally {
    lock.close();
  }
}

/**
 * Goes on with the run that was started last, from wherever it's called.
 *
 * @param context - Of the command.
 * @param typed - May ask to run its failed tasks again, which is a new payment.
 * @throws FatalError `USAGE_TASKS` when there was none
 */
export async function resumeMap(context: Context, { retry, yes }: MapOptions): Promise<void> {
  const { cwd, program, options } = readLatest(context.home);
  try {
    process.chdir(cwd);
  } catch (cause) {
    throw new FatalError("USAGE_FILE", `${cwd}, where the last run was started, can't be opened.`, { cause });
  }
  // What was typed was read by the same options.
  await mapProgram(context, program, (retry === true ? { ...options, retry, yes } : options) as unknown as MapOptions);
}

/** Before anything is paid for results that could not be written. */
function requireFolder(folder: string): void {
  const probe = join(folder, ".quorate");
  try {
    writeWhole(probe, "", SHARED);
    rmSync(probe);
  } catch (cause) {
    throw new FatalError("FILE_UNUSABLE", `Nothing can be written into ${folder}. Name another folder with --out.`, {
      cause,
    });
  }
}

/** Runs the jobs that are left, and notes each in the folder before anything is paid for it. */
async function runJobs(
  context: Context,
  parameters: MapParameters,
  state: MapState,
  folder: string,
  { token, wait, onResult }: Pick<RoundPorts, "onResult"> & { readonly token: Token; readonly wait: string },
): Promise<RoundsOutcome> {
  const { output, signal, next } = context;
  const offersMs = parseDuration(wait, "--wait") * 1_000;
  const save = (changed: MapState): void => writeMap(folder, changed);
  // `--resume` finds the run even if no key can be opened now.
  save({ ...state, isCollected: undefined });
  const requester = await requesterOf(context, { signs: true, judges: true });
  const onOpened = (number: number, escrow: bigint): void =>
    output.step(`job ${number + 1} started. The contract holds ${token.format(escrow)}`);
  const rounds = new MapRounds(parameters, state, {
    output,
    next,
    token,
    save,
    onResult,
    run: (work, onJob) => requester.map(work, { signal, offersMs, sending: context.sending, onJob, onOpened }),
    findStoppers: (work, first) =>
      findStoppers({ ...work, perJob: state.perJob }, first, (pkg) => preview(pkg, signal)),
    explain: (error, jobId) => explain(context, requester, error, jobId, token),
  });
  try {
    return await rounds.run();
  } catch (error) {
    if (!signal.aborted) throw error;
    throw new Interrupted(
      `Stopped. Open jobs keep running without this command. To pick them up again: ${next("job map --resume")}`,
    );
  }
}

/** Why a job gave no results, and what to do. */
async function explain(
  context: Context,
  requester: Requester,
  error: unknown,
  jobId: Hex | undefined,
  token: Token,
): Promise<string> {
  const known = isQuorateError(error) ? await inTokens(context, error, token.address) : withCode(error);
  const { message } = known as Error;
  if (jobId === undefined || !isQuorateError(error, "SELECTION_INCOMPLETE")) return message;
  const reasons = await diagnose(context, requester, jobId, [], token);
  return ["Too few providers offered.", ...reasons.map((reason) => reason.message)].join(" ");
}

/** Writes the table, and what doesn't fit into it. Lines to mend are written once: somebody may have mended them. */
function writeResults(
  folder: string,
  { rows }: Tasks,
  results: readonly (TaskResult | undefined)[],
  reasons: ReadonlyMap<number, string>,
): string {
  const { table, failed, files } = taskTable(rows, results, reasons);
  const write = (name: string, content: string): void => writeWhole(join(folder, name), content, SHARED);
  write("results.csv", table);
  const isWhole = !results.includes(undefined);
  if (isWhole && failed !== undefined && !existsSync(join(folder, "failed.csv"))) write("failed.csv", failed);
  saveFiles(folder, files, true);
  const good = results.filter((result) => result?.kind === "ok").length;
  return `${good} of ${numberOf(results.length, "task")} gave a result: ${join(folder, "results.csv")}`;
}
