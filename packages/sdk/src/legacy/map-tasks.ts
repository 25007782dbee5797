import type { Hex, TaskResult } from "@quorate/core/internal";
import type { MakePackageParameters } from "../programs/make-package.ts";
import type { RequesterContext } from "../requester/context.ts";
import { toBatchError } from "../requester/offers/choose-panel.ts";
import { JobOpener, type JobToOpen } from "../requester/payment/job-opener.ts";
import { readPaymentStatus } from "../requester/payment/unpaid.ts";
import type { JobOptions } from "../requester/request/job-options.ts";
import { requestJob } from "../requester/request/request-job.ts";
import { fetchResult } from "../requester/results/fetch-result.ts";
import { watchJob } from "../requester/tracking/watch-job.ts";
import { getJobLabel, getJobPackage, getJobTasks, readJobResults } from "../tasks/job-tasks.ts";
import type { MapTask } from "../tasks/package-tasks.ts";
import { DEFAULT_TASKS_PER_JOB, endedWithoutResult } from "../tasks/trial.ts";

/** Parameters of `Requester.map`. */
export type MapParameters = Omit<MakePackageParameters, "packageKey"> & {
  readonly tasks: readonly MapTask[];
  /** Tasks per job, which share the manifest's limits. Default 100. */
  readonly perJob?: number;
  /** The options for each job. */
  readonly wishes: JobOptions;
  /** Your name for the jobs, numbered if there are several. It stays in the key store. */
  readonly label?: string;
  /** Lets everyone read the program, data and results. Default false. */
  readonly public?: boolean;
  /** The jobs of an earlier call with the same tasks, by number. They're resumed, and never paid for twice. */
  readonly jobs?: ReadonlyMap<number, Hex>;
  /** The numbers of jobs to skip because you already have their results. */
  readonly done?: ReadonlySet<number>;
  /**
   * The numbers of tasks that would end their whole job, from `findPoisonTasks`. They aren't run, and fail as a crash
   * (`Trap`). Only add one while its job isn't in `jobs`.
   */
  readonly leaveOut?: ReadonlySet<number>;
};

/** Options of `Requester.map`. */
export type MapOptions = {
  /** Opened jobs continue without this process. Store their IDs and call again. */
  readonly signal?: AbortSignal;
  /** The maximum number of jobs running at once. Default 8. */
  readonly atOnce?: number;
  /** How long to wait for each job's offers, in milliseconds. Default: at least 120,000. */
  readonly offersMs?: number;
  /** Awaited before each job is paid for, so that you can store its ID. */
  readonly onJob?: (number: number, jobId: Hex) => void | Promise<void>;
  /** Called when a job is opened, with its escrow in base units. */
  readonly onOpened?: (number: number, escrow: bigint) => void;
  /** Wraps each transaction that opens a job, for example in a lock that other processes see. */
  readonly sending?: <T>(send: () => Promise<T>) => Promise<T>;
};

/** The outcome of one job's tasks. */
export type MappedJob = {
  readonly number: number;
  /** The index of its first task. */
  readonly first: number;
  readonly jobId?: Hex;
} & (
  | {
      readonly results: readonly TaskResult[];
      /** The job's total cost in base units. */
      readonly cost: bigint;
      readonly error?: undefined;
    }
  | {
      readonly results?: undefined;
      /** What the job cost anyway, if it's settled. */
      readonly cost?: bigint;
      /** Why there are no results. To retry, call again without this job in `jobs`. */
      readonly error: unknown;
    }
);

/** One pass over the jobs of many tasks, without the saved state, checks and second panels of `runBatch`. */
export async function* mapTasks(
  context: RequesterContext,
  parameters: MapParameters,
  options: MapOptions & { readonly secret?: Uint8Array | undefined },
): AsyncGenerator<MappedJob, void, undefined> {
  const { tasks, perJob = DEFAULT_TASKS_PER_JOB, wishes, jobs, done } = parameters;
  const { signal, atOnce = 8 } = options;
  const call = signal && { signal };
  const count = Math.ceil(tasks.length / perJob);
  const opener = new JobOpener(context, options.sending);

  // Only a timeout that the caller chose is used up for a spare.
  const getRules: JobToOpen["getRules"] = ({ request }) =>
    options.offersMs === undefined ? { minSeats: request.seats } : { timeoutMs: options.offersMs };

  const siblings = [...(jobs?.values() ?? [])];
  const open = async (number: number, request: () => Promise<Hex>): Promise<Hex> => {
    const earlier = jobs?.get(number);
    const status = earlier && (await readPaymentStatus(context, earlier, { signal, siblings }));
    if (status?.stage === "open" || status?.stage === "settled") return status.record.jobId;

    const isKept = status !== undefined && (status.isUsable || !status.isUnpaid);
    const job = isKept ? status.record.jobId : request;
    const { jobId, escrow } = await opener.open({ job, getRules, isInBatch: true, signal });
    options.onOpened?.(number, escrow);
    return jobId;
  };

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
        if (endedWithoutResult(error) || cost > 0n) return { ...job, jobId, cost, error };
        throw error;
      } finally {
        opener.release(jobId);
      }
    };

    return open(number, request)
      .then(follow)
      .catch((error: unknown) => ({ ...job, error: toBatchError(error) }));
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
