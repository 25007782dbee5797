import type { Hex, Manifest, TaskResult } from "@quorate/core/internal";
import type { MapTask } from "@quorate/sdk";
import type { BatchOptions, BatchProgress, JobOptions } from "@quorate/sdk/internal/jobs";
import { privateKeyToAddress } from "viem/accounts";
import { exclusively } from "./db.ts";
import { readSetting, type Setting, useSetting, writeSetting } from "./settings.ts";

/**
 * A program that runs for many inputs. The batch's progress is in the run store, and {@link saveProgress} copies it
 * here for the pages. A batch that has only this copy is taken over from it.
 */
export type TaskRun = {
  readonly id: string;
  readonly label: string;
  /** Unix ms. */
  readonly createdAt: number;
  /** The account that funds the batch. */
  readonly owner: Hex;
  /** The key of the batch's paying account, which signs without prompts. If absent, the owner pays directly. */
  readonly purse?: Hex | undefined;
  /** Absent if that key was derived from a signature that others may have seen. */
  readonly isPursePrivate?: boolean | undefined;
  /** Whether that key can be derived again, from the wallet or a backup. Any other gets money only after a backup. */
  readonly isPurseDerivable?: boolean | undefined;
  /** `full` while the paying account is funded, and `empty` once the remainder is returned. */
  readonly purseState?: "full" | "empty" | undefined;
  /** Tasks. */
  readonly count: number;
  /** Tasks of one job. */
  readonly perJob: number;
  readonly wishes: JobOptions;
  /** Whether the total that was shown includes second panels. */
  readonly secondPanel?: boolean | undefined;
  /** Absent until `runBatch` has worked on it. */
  readonly progress?: Pick<BatchProgress, "checked" | "dishonest" | "isFinished" | "lost" | "pruned"> | undefined;
  /** Jobs by index. Each is saved before it's paid for. */
  readonly jobs: Readonly<Record<number, Hex>>;
  /** Every job that was requested, including those that were replaced. A stored batch may lack it. */
  readonly requested?: readonly Hex[] | undefined;
  /** Jobs of its payer that it doesn't list, and despite which the user chose to pay. */
  readonly ignored?: readonly Hex[] | undefined;
  /** Indexes of the open jobs, which continue without this browser. */
  readonly opened: readonly number[];
  /** The cost of each job whose results are stored, in base units. */
  readonly costs: Readonly<Record<number, bigint>>;
  /** Indexes of tasks that are skipped because they'd make their whole job fail. */
  readonly leftOut?: readonly number[] | undefined;
  /** The earlier batch that this one retries, and the indexes of the retried tasks. */
  readonly again?: { readonly id: string; readonly numbers: readonly number[] } | undefined;
};

/** What a run computes. */
export type TaskWork = {
  readonly manifest: Manifest;
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The rows that identify the tasks to the user. */
  readonly rows: readonly Readonly<Record<string, string>>[];
  readonly tasks: readonly MapTask[];
  /** The form that created the batch. */
  readonly form: unknown;
};

/** How many jobs a run has, and how many of them are paid for: these go on without this browser. */
export function countJobs({ count, perJob, opened, costs }: TaskRun): { readonly all: number; readonly paid: number } {
  return { all: Math.ceil(count / perJob), paid: new Set([...opened, ...Object.keys(costs).map(Number)]).size };
}

/** Whether all results are here, and have been through the sample check. */
export function isComplete(run: TaskRun): boolean {
  return Object.keys(run.costs).length === countJobs(run).all && run.progress?.isFinished !== false;
}

/** The account that pays for a batch's jobs on chain. */
export function getPayer({ purse, owner }: Pick<TaskRun, "purse" | "owner">): Hex {
  return purse === undefined ? owner : privateKeyToAddress(purse);
}

const getListKey = (network: string): string => `tasks/${network}`;
const getWorkKey = (id: string): string => `tasks/${id}/work`;
const getResultsKey = (id: string, job: number): string => `tasks/${id}/${job}`;

/** The runs of a network, newest first. */
export function useTaskRuns(network: string): Setting<readonly TaskRun[]> {
  return useSetting<readonly TaskRun[]>(getListKey(network));
}

/**
 * Keeps a new run.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function addRun(network: string, run: TaskRun, work: TaskWork): Promise<void> {
  await writeSetting(getWorkKey(run.id), work);
  await changeList(network, (runs) => [run, ...runs]);
}

/** Reads the runs of a network as they are now. */
export async function readRuns(network: string): Promise<readonly TaskRun[]> {
  return (await readSetting<readonly TaskRun[]>(getListKey(network))) ?? [];
}

/** Reads a run as it is now, in whatever tab it changed. */
export async function readRun(network: string, id: string): Promise<TaskRun | undefined> {
  return (await readRuns(network)).find((run) => run.id === id);
}

/**
 * Updates a stored batch.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function changeRun(
  network: string,
  id: string,
  change: (run: TaskRun) => Partial<TaskRun>,
): Promise<void> {
  await changeList(network, (runs) => runs.map((run) => (run.id === id ? { ...run, ...change(run) } : run)));
}

/** Forgets a run with its results. Its jobs stay in the list of jobs. */
export async function forgetRun(network: string, run: TaskRun): Promise<void> {
  await changeList(network, (runs) => runs.filter(({ id }) => id !== run.id));
  for (let job = 0; job < countJobs(run).all; job++) await writeSetting(getResultsKey(run.id, job), undefined);
  await writeSetting(getWorkKey(run.id), undefined);
}

async function changeList(network: string, change: (runs: readonly TaskRun[]) => readonly TaskRun[]): Promise<void> {
  const list = getListKey(network);
  await exclusively(list, async () => writeSetting(list, change((await readSetting(list)) ?? [])));
}

/** What a run computes; undefined once it was forgotten. */
export async function readWork(id: string): Promise<TaskWork | undefined> {
  return await readSetting(getWorkKey(id));
}

/** Keeps the results of a run's jobs: relays have them for some weeks only. */
export function getResultCache(id: string): NonNullable<BatchOptions["cache"]> {
  return {
    get: (job) => readSetting(getResultsKey(id, job)),
    put: (job, results) => writeSetting(getResultsKey(id, job), results),
  };
}

/** @throws FatalError `STORAGE_UNAVAILABLE` */
export async function saveProgress(network: string, id: string, progress: BatchProgress): Promise<void> {
  const { jobs, opened, costs, leftOut, checked, dishonest, isFinished, lost, pruned } = progress;
  await changeRun(network, id, ({ requested }) => ({
    jobs,
    opened,
    costs,
    leftOut: Object.keys(leftOut).map(Number),
    requested: requested && [...new Set([...requested, ...Object.values(jobs)])],
    progress: { checked, dishonest, isFinished, lost, ...(pruned && { pruned }) },
  }));
}

/** The results of all tasks of a run, in their order; undefined where there are none yet. */
export async function readResults({ id, count, perJob, costs }: TaskRun): Promise<readonly (TaskResult | undefined)[]> {
  const results = Array<TaskResult | undefined>(count).fill(undefined);
  for (const job of Object.keys(costs).map(Number)) {
    const own = (await readSetting<readonly TaskResult[]>(getResultsKey(id, job))) ?? [];
    results.splice(job * perJob, own.length, ...own);
  }
  return results;
}
