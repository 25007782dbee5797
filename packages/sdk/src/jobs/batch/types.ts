import type { TaskResult } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import type { MapTask } from "../../programs/tasks/package-tasks.ts";
import type { AttemptOutcome, RunOptions, RunParameters } from "../types.ts";

/** What to run for many inputs, and on which terms. `options` are for each job, and `maxTotal` is for all of them. */
export type BatchParameters = Pick<
  RunParameters,
  "package" | "options" | "replication" | "secondPanel" | "maxTotal" | "label" | "public"
> & {
  readonly tasks: readonly MapTask[];
  /** Tasks in one job, which share the manifest's limits. Default 100. A batch keeps the number that it began with. */
  readonly perJob?: number | undefined;
  /** The share of jobs, from 0 to 1, that run again on this machine at random. 0 turns all checks off. Default 0.1. */
  readonly sampleRate?: number | undefined;
  /** An idempotency key. Default: the same program, data and tasks share a batch, so they're paid for once. */
  readonly id?: string | undefined;
  /**
   * Identifies the program, data and tasks, if you have your own way to tell that they're unchanged. Default: their
   * hash.
   */
  readonly fingerprint?: string | undefined;
  /**
   * If the last call ended with jobs that gave no results, requests them again under a new total, which `confirm` is
   * asked about.
   */
  readonly retry?: boolean | undefined;
  /**
   * Takes over a batch that the run store doesn't have, such as one that `requester.map` began. It gets no second
   * panel, because no total was agreed for one.
   */
  readonly earlier?:
    | (Pick<BatchProgress, "jobs"> & Partial<Pick<BatchProgress, "costs" | "leftOut" | "lost">>)
    | undefined;
};

/** What the requester is asked to agree to, before the first payment and before a retry. Amounts are in base units. */
export type BatchProposal = {
  readonly reason: "start" | "retry";
  /** Jobs that will be requested. */
  readonly jobs: number;
  readonly secondPanel: boolean;
  readonly spent: bigint;
  /** The most that the batch can cost, including what it has spent. */
  readonly maxTotal: bigint;
};

/** The progress of a batch. Jobs and tasks are numbered from 0, and amounts are in base units, without gas. */
export type BatchProgress = {
  readonly jobCount: number;
  /** The job that has, or may still give, the results of each number. */
  readonly jobs: Readonly<Record<number, Hex>>;
  /** Numbers of those that are paid for. */
  readonly opened: readonly number[];
  /** The cost of those whose results have arrived. A check can take one out again until the batch is finished. */
  readonly costs: Readonly<Record<number, bigint>>;
  /** Tasks that would end their whole job, with the reason. They fail as a crash (`Trap`). */
  readonly leftOut: Readonly<Record<number, string>>;
  /** The cost of all settled jobs. */
  readonly cost: bigint;
  /** Set if a job's events were pruned. The costs are then upper bounds. */
  readonly pruned?: true;
  /** The part of `cost` that went to jobs without usable results. */
  readonly lost: bigint;
  readonly maxTotal: bigint;
  /** Jobs whose results a run on this machine has confirmed. */
  readonly checked: number;
  /** Providers that revealed a wrong result. They get no further job of the batch. */
  readonly dishonest: readonly Address[];
  /** Whether the last call ran to its end, checks included. */
  readonly isFinished: boolean;
};

/** Why a job's tasks have no results. */
export type BatchProblem = { readonly number: number; readonly jobId: Hex | undefined; readonly error: unknown };

type AboutJob = { readonly number: number; readonly jobId: Hex };

/** What happens in a batch. */
export type BatchEvent =
  | (AboutJob & { readonly type: "opened"; readonly escrow: bigint })
  /** No job has ended for two minutes, and this is the first one that's still open. */
  | (AboutJob & { readonly type: "stalled" })
  | (AboutJob & { readonly type: "localRun"; readonly purpose: "check" | "recover" | "diagnose" })
  /** `isDecided` is false if this machine couldn't finish the job. */
  | (AboutJob & { readonly type: "checked"; readonly isDecided: boolean; readonly dishonest: readonly Address[] })
  | (AboutJob & { readonly type: "secondPanel"; readonly reason: AttemptOutcome; readonly seats: number })
  | { readonly type: "leftOut"; readonly task: number; readonly reason: string }
  | (BatchProblem & { readonly type: "problem" });

/** Callbacks and timeouts of a batch. */
export type BatchOptions = Pick<
  RunOptions,
  "signal" | "onWait" | "diagnose" | "offersTimeoutMs" | "deliveryTimeoutMs"
> & {
  readonly onEvent?: ((event: BatchEvent) => void) | undefined;
  /** False ends the call with `RUN_DECLINED`. Default: agree. */
  readonly confirm?: ((proposal: BatchProposal) => boolean | Promise<boolean>) | undefined;
  /** Called after every saved step, and awaited. It has each job before that job is paid for. */
  readonly onProgress?: ((progress: BatchProgress) => void | Promise<void>) | undefined;
  /**
   * Keeps each job's results as they arrive, before any check. Without it, a later call fetches them from the relays
   * again.
   */
  readonly cache?:
    | {
        get(number: number): Promise<readonly TaskResult[] | undefined>;
        put(number: number, results: readonly TaskResult[]): Promise<void>;
      }
    | undefined;
  /** The maximum number of jobs running at once. Default 8. */
  readonly concurrency?: number | undefined;
};

/** The outcome of a batch. */
export type BatchOutput = BatchProgress & {
  /** One for each task, in their order. Undefined for the tasks of a job in `problems`. */
  readonly results: readonly (TaskResult | undefined)[];
  /** The jobs that gave no results, with their errors. */
  readonly problems: readonly BatchProblem[];
  /** Says so if it was paid for when its program or data was read differently, as before an update. */
  readonly warnings?: readonly string[];
};
