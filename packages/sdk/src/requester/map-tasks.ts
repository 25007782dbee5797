import type { Hex, TaskResult } from "@quorate/core";
import { BatchOpener } from "../jobs/batch/opener.ts";
import { getJobLabel, getJobPackage, getJobTasks, readJobResults } from "../tasks/job-tasks.ts";
import type { MapTask } from "../tasks/package-of-tasks.ts";
import { isOver, MOST_PER_JOB } from "../tasks/trial.ts";
import type { JobWishes } from "./build-request.ts";
import type { RequesterContext } from "./context.ts";
import { fetchResult } from "./fetch-result.ts";
import type { MakePackageParameters } from "./make-package.ts";
import { requestJob } from "./request-job.ts";
import { watchJob } from "./watch-job.ts";

/** Parameters of `Requester.map`. */
export type MapParameters = Omit<MakePackageParameters, "packageKey"> & {
  readonly tasks: readonly MapTask[];
  /** Tasks of one job; the limits of the manifest are those of all of them together. Default 100. */
  readonly perJob?: number;
  /** For each job. */
  readonly wishes: JobWishes;
  /** For people; stays in the key store. Each of several jobs gets its number added. */
  readonly label?: string;
  /** Lets everybody read program, data and results, as `requestJob` says. Default false. */
  readonly public?: boolean;
  /** Jobs of an earlier call with the same tasks, by their number: they go on, and are paid once. */
  readonly jobs?: ReadonlyMap<number, Hex>;
  /** Numbers of jobs whose results you have: they are left out. */
  readonly done?: ReadonlySet<number>;
  /**
   * Numbers of tasks that would end their whole job, from `findStoppers`: nobody runs them, and they fail as a crash (`Trap`). Add one only
   * while its job isn't among `jobs`.
   */
  readonly leaveOut?: ReadonlySet<number>;
};

/** Options of `Requester.map`. */
export type MapOptions = {
  /** What was opened goes on without this process: store the jobs, and call again. */
  readonly signal?: AbortSignal;
  /** Jobs under way at a time. Default 8. */
  readonly atOnce?: number;
  /** How long offers for a job are awaited, milliseconds. Default 120,000. */
  readonly offersMs?: number;
  /** Is told each job before anything is paid for it, to store it; the payment waits for it. */
  readonly onJob?: (number: number, jobId: Hex) => void | Promise<void>;
  /** Is told each job once it's open, with what it holds in escrow, base units. */
  readonly onOpened?: (number: number, escrow: bigint) => void;
  /** Surrounds every opening, for example with a lock that other processes see. */
  readonly sending?: <T>(send: () => Promise<T>) => Promise<T>;
};

/** What became of the tasks of one job. */
export type MappedJob = {
  readonly number: number;
  /** Number of its first task, from 0. */
  readonly first: number;
  readonly jobId?: Hex;
} & (
  | {
      readonly results: readonly TaskResult[];
      /** What the job took in all, base units. */
      readonly cost: bigint;
      readonly error?: undefined;
    }
  | {
      readonly results?: undefined;
      /** What the job took all the same, if it's settled. */
      readonly cost?: bigint;
      /** Why there are none. Another call without this job among `jobs` asks again. */
      readonly error: unknown;
    }
);

/** One pass over the jobs of many tasks, without the saved state, checks and second panels of `runBatch`. */
export async function* mapTasks(
  context: RequesterContext,
  parameters: MapParameters,
  options: MapOptions & { readonly secret?: Uint8Array | undefined },
): AsyncGenerator<MappedJob, void, undefined> {
  const { tasks, perJob = MOST_PER_JOB, wishes, jobs, done } = parameters;
  const { signal, atOnce = 8 } = options;
  const call = signal && { signal };
  const count = Math.ceil(tasks.length / perJob);
  const opener = new BatchOpener(context, { ...options, offersTimeoutMs: options.offersMs });
  const run = async (number: number): Promise<MappedJob> => {
    const job = { number, first: number * perJob };
    const own = getJobTasks(parameters, number);
    if (own.every((task) => task === undefined)) return { ...job, cost: 0n, results: readJobResults(undefined, own) };
    const request = async (): Promise<Hex> => {
      const prepared = await context.makePackage(getJobPackage(parameters, own));
      const label = getJobLabel(parameters.label, number, count);
      const { jobId } = await requestJob(
        context,
        { prepared, wishes, public: parameters.public === true, ...label },
        { ...call, secret: options.secret },
      );
      await options.onJob?.(number, jobId);
      return jobId;
    };
    const follow = async (jobId: Hex): Promise<MappedJob> => {
      let cost = 0n;
      try {
        for await (const { money } of watchJob(context, jobId, call))
          cost = money.refunded === undefined ? 0n : money.escrow - money.refunded;
        signal?.throwIfAborted();
        return { ...job, jobId, cost, results: readJobResults((await fetchResult(context, jobId, call)).bytes, own) };
      } catch (error) {
        if (isOver(error) || cost > 0n) return { ...job, jobId, cost, error };
        throw error;
      }
    };
    return opener
      .run({ jobId: jobs?.get(number), request, onOpened: ({ escrow }) => options.onOpened?.(number, escrow) }, follow)
      .catch((error: unknown) => ({ ...job, error }));
  };
  const waiting = Array.from({ length: count }, (_, number) => number).filter((number) => !done?.has(number));
  const running = new Map<number, Promise<MappedJob>>();
  while (waiting.length > 0 || running.size > 0) {
    for (const number of waiting.splice(0, atOnce - running.size)) running.set(number, run(number));
    const ended = await Promise.race(running.values());
    running.delete(ended.number);
    signal?.throwIfAborted();
    yield ended;
  }
}
