import { existsSync, rmSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { FatalError, type Hex, isQuorateError, RetryableError, type TaskResult } from "@quorate/core";
import type { MapParameters, MapTask, Requester } from "@quorate/sdk";
import { findStoppers, isOver, type Tasks, taskTable } from "@quorate/sdk/tasks";
import type { Context } from "../context.ts";
import { lockFolder } from "../exclusive.ts";
import { Interrupted, withCode } from "../exit-codes.ts";
import { warningsOf } from "../job-files.ts";
import { preview } from "../preview.ts";
import { findProject } from "../project.ts";
import { packageOf } from "../ready-program.ts";
import { requesterOf } from "../requester.ts";
import { chooseToken, type Token } from "../token.ts";
import { parseDuration } from "../units.ts";
import { SHARED, writeWhole } from "../write-whole.ts";
import { forecast } from "./forecast.ts";
import { keepLatest, readLatest } from "./latest-map.ts";
import { forgetResults, hashWork, keepResult, type MapState, readKept, readMap, writeMap } from "./map-folder.ts";
import { confirm, diagnose, type OpenOptions, requireYes } from "./panel.ts";
import { boundOf, MAX_LABEL, type RequestOptions, wishesOf } from "./request.ts";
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
/** After so long without a result, people wonder whether the command hangs. */
const REMINDER_MS = 120_000;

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
  const work = await readTasks(options, (text) => output.warn(text));
  const { arg: _, ...rest } = options;
  // Where a table names the tasks, that's the one which these options are about.
  const { encoding, delimiter, sheet, header, ...plain } = rest;
  const others = options.each === undefined ? rest : plain;
  // The arguments that a folder names are those of one run; here each task has its own.
  const project = findProject(program);
  const longest = Math.min(LONGEST_S, Math.floor(parseDuration(options.commitWindow, "--commit-window") / 2));
  const timed = { ...others, wallTime: options.wallTime ?? project?.wallTime ?? `${longest}s` };
  const isAlone = work.args.length === 0 && project === undefined;
  const pkg = await packageOf(program, isAlone ? timed : { ...timed, arg: work.args }, home);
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
      output.step(
        `${numberOf(wanted.length, "task")} in ${numberOf(jobs, "job")}. ${forecast({ jobs, seconds }, wishes, takers, token)}`,
      );
      requireYes(context, options);
      await confirm(context, "Start?", "Not started. You haven't paid.", options);
      state = { ...own, perJob, jobs: new Map(), only: isRetry ? wanted : undefined };
      if (isRetry) rmSync(join(folder, "failed.csv"), { force: true });
    } else output.step(`continuing with ${numberOf(state.jobs.size, "job")} of an earlier run`);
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
        `${summary}. ${[...problems].join(" ")} Run the same command again for the rest.`,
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

/**
 * Runs the jobs that are left, and notes each in the folder before anything is paid for it. A job that one task ended is asked for again
 * without that task, if the most that was foretold still holds.
 */
async function runJobs(
  context: Context,
  parameters: MapParameters,
  state: MapState,
  folder: string,
  {
    token,
    wait,
    onResult,
  }: { readonly token: Token; readonly wait: string; readonly onResult: (index: number, result: TaskResult) => void },
): Promise<{ problems: ReadonlySet<string>; cost: bigint; leftOut: Readonly<Record<string, string>> }> {
  const { output, signal } = context;
  const { perJob, only } = state;
  const jobs = new Map(state.jobs);
  let { leftOut, lost } = state;
  const save = (isCollected?: boolean): void => writeMap(folder, { ...state, jobs, leftOut, lost, isCollected });
  save();
  const requester = await requesterOf(context, { signs: true, judges: true });
  const count = Math.ceil(parameters.tasks.length / perJob);
  const problems = new Set<string>();
  let isCollected = true;
  /** Jobs with results, and those that gave none for another reason than one task. */
  const ended = new Set<number>();
  let done = 0;
  let cost = 0n;
  /** Whether a job of the last round is to be paid for again. */
  let isDear = false;
  const paid = (): bigint => cost + BigInt(lost ?? 0);
  const runOpen = async (): Promise<void> => {
    isDear = false;
    const leaveOut = new Set(Object.keys(leftOut ?? {}).map(Number));
    const work = { ...parameters, perJob, leaveOut, jobs: new Map(jobs), done: new Set(ended) };
    for await (const job of requester.map(work, {
      signal,
      offersMs: parseDuration(wait, "--wait") * 1_000,
      sending: (send) => context.sending(send),
      onJob: (number, jobId) => {
        jobs.set(number, jobId);
        save();
      },
      onOpened: (number, escrow) =>
        output.step(`job ${number + 1} started. The contract holds ${token.format(escrow)}`),
    })) {
      if (job.results !== undefined) {
        for (const [index, result] of job.results.entries()) onResult(job.first + index, result);
        ended.add(job.number);
        cost += job.cost;
        done += 1;
        output.progress(`${done} of ${count} jobs done`);
        continue;
      }
      let stoppers: ReadonlyMap<number, string> = new Map();
      if (isQuorateError(job.error, "JOB_REPORTED")) {
        output.progress(`providers couldn't finish job ${job.number + 1}. Running it here to see why`);
        stoppers = await findStoppers(work, job.first, (pkg) => preview(pkg, signal));
      }
      for (const [index, why] of stoppers) {
        leftOut = { ...leftOut, [index]: why };
        output.warn(`Task ${(only?.[index] ?? index) + 1} can't be finished, so it's left out. ${why}`);
      }
      if (stoppers.size > 0) {
        const own = work.tasks.slice(job.first, job.first + perJob);
        isDear ||= own.some((_, at) => leftOut?.[job.first + at] === undefined);
      } else {
        const message = await explain(context, requester, job.error, jobs.get(job.number), token);
        ended.add(job.number);
        problems.add(message);
        output.warn(`job ${job.number + 1}: ${message}`);
      }
      if (isOver(job.error)) {
        jobs.delete(job.number);
        lost = String(BigInt(lost ?? 0) + (job.cost ?? 0n));
      } else if (!isQuorateError(job.error, "SELECTION_INCOMPLETE")) isCollected = false;
      save();
    }
  };
  const bound = boundOf(parameters.wishes);
  output.progress(`0 of ${count} jobs done`);
  let [doneBefore, told] = [0, ""];
  const reminder = setInterval(() => {
    const [number, jobId] = [...jobs].find(([one]) => !ended.has(one)) ?? [];
    if (done === doneBefore && number !== undefined && jobId !== undefined && jobId !== told) {
      told = jobId;
      output.step(
        `still waiting for job ${number + 1}. If one of its providers has stopped, it waits until that provider's time is up. See how long: ${context.next(`job watch ${jobId.slice(0, 10)}`)}`,
      );
    }
    doneBefore = done;
  }, REMINDER_MS);
  try {
    // Each job without results may still take its most.
    do await runOpen();
    while (ended.size < count && (!isDear || paid() <= bound * BigInt(done)));
  } catch (error) {
    if (!signal.aborted) throw error;
    throw new Interrupted(
      `Stopped. Open jobs keep running without this command. To pick them up again: ${context.next("job map --resume")}`,
    );
  } finally {
    clearInterval(reminder);
  }
  if (ended.size < count)
    problems.add(
      `A task that can't be finished ended its whole job. Going on without it costs up to ${token.format(bound * BigInt(count - ended.size))}, so the total could be more than you agreed to.`,
    );
  save(isCollected);
  return { problems, cost: paid(), leftOut: leftOut ?? {} };
}

/** Why a job gave no results, and what to do. */
async function explain(
  context: Context,
  requester: Requester,
  error: unknown,
  jobId: Hex | undefined,
  token: Token,
): Promise<string> {
  const { message } = withCode(error) as Error;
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
  const write = (name: string, content: string | Uint8Array): void => writeWhole(join(folder, name), content, SHARED);
  for (const [name, content] of files) write(name, content);
  write("results.csv", table);
  const isWhole = !results.includes(undefined);
  if (isWhole && failed !== undefined && !existsSync(join(folder, "failed.csv"))) write("failed.csv", failed);
  const good = results.filter((result) => result?.kind === "ok").length;
  return `${good} of ${numberOf(results.length, "task")} gave a result: ${join(folder, "results.csv")}`;
}
