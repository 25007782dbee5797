import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import {
  type Address,
  addressSetting,
  FatalError,
  type Hex,
  type MarketDomain,
  type RunLimits,
  type TaskResult,
} from "@quorate/core/internal";
import { isUnhashed } from "@quorate/sdk/internal/node";
import type { Tasks } from "@quorate/sdk/internal/tasks";
import * as z from "zod";
import { omitUndefined } from "../../framework/omit-undefined.ts";
import { parseFile } from "../../input/json-file.ts";
import { safeWriteFile } from "../../state/atomic-write.ts";

/**
 * Which batch a results folder belongs to. The batch's progress is in the run store. `jobs`, `leftOut` and `lost` are a
 * copy for scripts. A batch that the store lacks is imported from them.
 */
export type MapState = MarketDomain & {
  /** The batch's idempotency key. A folder of format 2 has none. */
  readonly id?: string | undefined;
  /** Hash of program, data and tasks. */
  readonly work: string;
  /** The same, of the program and data before they were loaded. Folders up to format 5 have none. */
  readonly call?: string | undefined;
  /** The `LOADER_VERSION` that the batch began with. Folders up to 0.6.0 have none. */
  readonly loader?: number | undefined;
  /** Includes the version that this batch is pinned to. */
  readonly programId?: string | undefined;
  /** The token that its jobs are paid in. */
  readonly token?: Address | undefined;
  readonly pricing?: MapPricing | undefined;
  /** A job's limits, if the preview raised them. */
  readonly limits?: RunLimits | undefined;
  /** The file that its jobs start, if that's a newer Python than 3.11. */
  readonly interpreter?: string | undefined;
  readonly perJob: number;
  /** Keyed by job number. */
  readonly jobs: ReadonlyMap<number, Hex>;
  /** The tasks that these jobs cover, if the others have results from an earlier run. */
  readonly only?: readonly number[] | undefined;
  /** Whether the results of every paid job are in the folder. */
  readonly isCollected?: boolean | undefined;
  /** Whether tasks are left that this batch can never request. */
  readonly isOutdated?: boolean | undefined;
  /** Tasks that would fail their whole job, with the reason. Numbered as in the jobs. */
  readonly leftOut?: Readonly<Record<string, string>> | undefined;
  /** The cost of jobs that ended without results, as a decimal string in base units. */
  readonly lost?: string | undefined;
};

/** The maximum price that a batch began with, in base units, and whether the default cap stood in for a confirmation. */
export type MapPricing = { readonly price: string; readonly isCapped: boolean };

const stateSchema = z.strictObject({
  type: z.literal("quorate-map"),
  version: z.literal(1),
  id: z.string().optional(),
  work: z.string(),
  call: z.string().optional(),
  loader: z.int().optional(),
  programId: z.string().optional(),
  chainId: z.int().positive(),
  market: addressSetting,
  token: addressSetting.optional(),
  pricing: z.strictObject({ price: z.string().regex(/^\d+$/), isCapped: z.boolean() }).optional(),
  limits: z.record(z.enum(["fuel", "memoryBytes", "outputBytes", "wallTimeMs"]), z.int().positive()).optional(),
  interpreter: z.string().optional(),
  perJob: z.int().positive(),
  jobs: z.record(z.string().regex(/^\d+$/), z.string().regex(/^0x[0-9a-f]{64}$/) as unknown as z.ZodType<Hex>),
  only: z.array(z.int().min(0)).optional(),
  isCollected: z.boolean().optional(),
  isOutdated: z.boolean().optional(),
  leftOut: z.record(z.string().regex(/^\d+$/), z.string()).optional(),
  lost: z.string().regex(/^\d+$/).optional(),
});

const getFilePath = (folder: string): string => join(folder, "map.json");

function parseState(file: string): z.infer<typeof stateSchema> {
  try {
    return stateSchema.parse(parseFile(file));
  } catch (cause) {
    const message = `${file} can't be read, so nothing was paid. Restore it, or name another folder with --out.`;
    throw new FatalError("FILE_UNUSABLE", message, { cause });
  }
}

/**
 * The program that a folder's batch started with, or undefined if it has no batch.
 *
 * @throws FatalError `FILE_UNUSABLE`
 */
export function readProgramId(folder: string): Pick<MapState, "programId"> | undefined {
  return existsSync(getFilePath(folder)) ? { programId: parseState(getFilePath(folder)).programId } : undefined;
}

/** The interpreter and the loader of a folder's batch, which has to exist. */
export function readVersions(folder: string): Pick<MapState, "interpreter" | "loader"> {
  return parseState(getFilePath(folder));
}

/** The hashes of a folder's batch, or undefined if it has none. */
export function readWorkHashes(folder: string): Pick<MapState, "work" | "call" | "loader"> | undefined {
  return existsSync(getFilePath(folder)) ? parseState(getFilePath(folder)) : undefined;
}

/** Whether a folder's batch has jobs to finish, and lacks the call hash that would tell if it's this work. */
export function isUnmatched(folder: string, own: Pick<MapState, "chainId" | "market" | "work" | "call">): boolean {
  if (own.call === undefined || !existsSync(getFilePath(folder))) return false;

  const state = parseState(getFilePath(folder));
  // A retry's hash has a suffix, and is never the batch before it.
  const isOtherHash = state.work !== own.work && state.work.split("/")[1] === own.work.split("/")[1];
  const mayBeMissed = isUnhashed({ ...state, callHash: state.call });
  return mayBeMissed && isOtherHash && isOnMarket(state, own) && mayHaveUncollectedJobs(state);
}

function isOnMarket({ chainId, market }: MarketDomain, own: MarketDomain): boolean {
  return chainId === own.chainId && market.toLowerCase() === own.market.toLowerCase();
}

function mayHaveUncollectedJobs({ isCollected, jobs }: z.infer<typeof stateSchema>): boolean {
  return isCollected !== true && Object.keys(jobs).length > 0;
}

/**
 * Reads the state of an earlier run with the same program, data and tasks.
 *
 * @param isRetry - Whether this run may follow a different one, to redo the tasks without a result.
 * @throws FatalError `USAGE_TASKS` if the folder has another run's results, `FILE_UNUSABLE`
 */
export function readMap(
  folder: string,
  own: Omit<MapState, "perJob" | "jobs">,
  isRetry: boolean,
): MapState | undefined {
  const file = getFilePath(folder);
  if (!existsSync(file)) {
    if (!isRetry) return undefined;
    throw new FatalError("USAGE_TASKS", `${folder} has no earlier run to retry. Name that run's folder with --out.`);
  }

  const state = parseState(file);
  const { id, work, loader, perJob, jobs, only, leftOut, lost } = state;
  if (isRetry && state.isOutdated && state.isCollected) return undefined;

  const isSameRun = work === own.work && isOnMarket(state, own);
  if (!isSameRun) {
    if (mayHaveUncollectedJobs(state))
      throw new FatalError(
        "USAGE_TASKS",
        `The run in ${folder} isn't finished, and you may have paid for some of its jobs. Its program, data, ` +
          "tasks, limits or network have changed since. Finish it first: put them back as they were, and run the " +
          "same command. With another --out, you pay for every task again.",
      );
    if (isRetry) return undefined;
    throw new FatalError(
      "USAGE_TASKS",
      `${folder} has results of another program, other data or tasks, or another network. Nothing was paid. ` +
        "Name a new folder with --out, or add --retry to keep these results and run the failed tasks.",
    );
  }

  if (state.token !== undefined && state.token.toLowerCase() !== own.token?.toLowerCase()) {
    throw new FatalError(
      "USAGE_TASKS",
      `The jobs of ${folder} are paid in another token. Nothing was paid. Continue with --token ${state.token}.`,
    );
  }

  return {
    ...own,
    ...omitUndefined({ pricing: state.pricing, limits: state.limits, interpreter: state.interpreter }),
    perJob,
    only,
    ...omitUndefined({ id, loader, leftOut, lost }),
    jobs: new Map(Object.entries(jobs).map(([number, jobId]) => [Number(number), jobId])),
  };
}

export function writeMap(folder: string, { jobs, ...state }: MapState): void {
  const json = { type: "quorate-map", version: 1, ...state, jobs: Object.fromEntries(jobs) };
  safeWriteFile(getFilePath(folder), `${JSON.stringify(json, null, 2)}\n`);
}

/** The folder of raw results that were paid for. A retry adds to it. */
const getRawResultsFolder = (folder: string): string => join(folder, ".results");

/** Identifies a task by its number, row and files. */
function getTaskKey({ rows, tasks }: Tasks, number: number): string {
  const hash = createHash("sha256").update(JSON.stringify(rows[number] ?? null));
  for (const content of Object.values(tasks[number]?.files ?? {})) hash.update(content);
  return `${number + 1}-${hash.digest("hex").slice(0, 16)}`;
}

/**
 * Saves a task's result for {@link readTaskResults}. Anything but a success deletes the saved result.
 *
 * @param number - The task's index, from 0.
 */
export function saveTaskResult(folder: string, work: Tasks, number: number, result: TaskResult | undefined): void {
  const file = join(getRawResultsFolder(folder), getTaskKey(work, number));
  if (result?.kind === "ok") safeWriteFile(file, result.output);
  else rmSync(file, { force: true });
}

/**
 * Reads a folder's saved results in task order, with undefined for tasks that have none.
 *
 * @throws FatalError `USAGE_TASKS` if a result belongs to a task that was removed or changed
 */
export function readTaskResults(folder: string, work: Tasks): (TaskResult | undefined)[] {
  const results: (TaskResult | undefined)[] = work.tasks.map(() => undefined);
  const names = existsSync(getRawResultsFolder(folder)) ? readdirSync(getRawResultsFolder(folder)) : [];
  for (const name of names.filter((one) => /^\d+-\w+$/.test(one))) {
    const number = Number.parseInt(name, 10) - 1;
    if (name !== getTaskKey(work, number))
      throw new FatalError(
        "USAGE_TASKS",
        `Task ${number + 1} has a result in ${folder}, but its line or file has changed or moved. ` +
          "Nothing was paid. Name all tasks again in the same order, and change only those that failed.",
      );
    results[number] = { kind: "ok", output: readFileSync(join(getRawResultsFolder(folder), name)) };
  }
  return results;
}

/** Deletes the saved results, so that a first run starts with none. */
export function deleteTaskResults(folder: string): void {
  rmSync(getRawResultsFolder(folder), { recursive: true, force: true });
}
