import { FatalError } from "@quorate/core";
import type { Address, Hex } from "viem";
import * as z from "zod";
import { addressSchema, hexSchema } from "../../queries/schemas.ts";
import { hasAddress, uniqueAddresses } from "../gather-offers.ts";
import { addresses as addressesSchema, amount as amountSchema, attemptEndSchema } from "../run-record.ts";
import type { RunStore } from "../run-store.ts";
import type { AttemptOutcome, RunAttempt } from "../types.ts";
import type { BatchProgress } from "./types.ts";

/** One request for a part of a batch. */
export type Attempt = {
  jobId: Hex;
  panel: "first" | "second";
  /** What the budget holds back for it until it's settled. */
  maxCost: bigint;
  isOpened?: boolean | undefined;
  end?: RunAttempt["end"];
  /** Providers that revealed the accepted vote. */
  agreed?: readonly Address[] | undefined;
  /** Whether its results have arrived. */
  isCollected?: boolean | undefined;
  /** Hash of those results, by which a cached copy is recognized. Earlier versions saved none. */
  resultsHash?: Hex | undefined;
  /** Absent until the sample is drawn. `undecided`: this machine couldn't finish it. */
  check?: "due" | "skipped" | "done" | "undecided" | undefined;
  /** Whether the whole job fails on this machine, so that no panel can do better. */
  failsLocally?: boolean | undefined;
  /** Whether this machine has looked for tasks that end the whole job. */
  isDiagnosed?: boolean | undefined;
  /** Set if a new first panel follows: a task was left out, or the requester agreed to a retry. */
  isReplaced?: boolean | undefined;
};

/** The saved state of a batch. It holds no keys, data or results. */
export type Batch = {
  readonly version: 1;
  readonly key: string;
  readonly fingerprint: string;
  readonly token: Address;
  readonly taskCount: number;
  readonly perJob: number;
  secondPanel: boolean;
  maxTotal: bigint;
  /** What jobs without results had cost before the batch was taken over. */
  readonly lostEarlier: bigint;
  /** Trusted providers that made an offer. */
  candidates: readonly Address[];
  readonly leftOut: Record<number, string>;
  /** The attempts of each job number, oldest first. */
  readonly parts: readonly Attempt[][];
  isFinished: boolean;
};

const flag = z.boolean().optional();

const batchSchema = z.strictObject({
  version: z.literal(1),
  key: z.string(),
  fingerprint: z.string(),
  token: addressSchema,
  taskCount: z.int().min(0),
  perJob: z.int().min(1),
  secondPanel: z.boolean(),
  maxTotal: amountSchema,
  lostEarlier: amountSchema,
  candidates: addressesSchema,
  leftOut: z.record(z.string().regex(/^\d+$/), z.string()),
  parts: z.array(
    z.array(
      z.strictObject({
        jobId: hexSchema(32),
        panel: z.enum(["first", "second"]),
        maxCost: amountSchema,
        isOpened: flag,
        end: attemptEndSchema.optional(),
        agreed: addressesSchema.optional(),
        isCollected: flag,
        resultsHash: hexSchema(32).optional(),
        check: z.enum(["due", "skipped", "done", "undecided"]).optional(),
        failsLocally: flag,
        isDiagnosed: flag,
        isReplaced: flag,
      }),
    ),
  ),
  isFinished: z.boolean(),
}) as z.ZodType<Batch, unknown>;

export async function saveBatch(store: RunStore, batch: Batch): Promise<void> {
  await store.put(batch.key, JSON.stringify(z.encode(batchSchema, batch)));
}

/** @throws FatalError `RUN_DAMAGED` */
export async function loadBatch(store: RunStore, key: string): Promise<Batch | undefined> {
  const text = await store.get(key);
  try {
    return text === undefined ? undefined : batchSchema.parse(JSON.parse(text));
  } catch (cause) {
    throw new FatalError(
      "RUN_DAMAGED",
      `The saved batch ${key} is damaged or from a newer version, so it's unknown what it has paid. ` +
        "Nothing more was paid. Update, or restore it from a backup.",
      { cause, details: { key } },
    );
  }
}

/** The numbers of a job's tasks, including those that are left out. */
export function getTaskNumbers({ taskCount, perJob }: Batch, number: number): number[] {
  const first = number * perJob;
  return Array.from({ length: Math.min(perJob, taskCount - first) }, (_, index) => first + index);
}

/** Whether every task of a job is left out, so that nobody has to run it. */
export function isEmptyJob(batch: Batch, number: number): boolean {
  return getTaskNumbers(batch, number).every((task) => task in batch.leftOut);
}

/** The attempt that decides a job number. Undefined if a first panel is still to be requested. */
export function getCurrent(batch: Batch, number: number): Attempt | undefined {
  const last = batch.parts[number]?.at(-1);
  return last?.isReplaced === true ? undefined : last;
}

export function getDishonest({ parts }: Batch): Address[] {
  return uniqueAddresses(parts.flat().flatMap(({ end }) => end?.dishonest ?? []));
}

/** Whether a provider that agreed on this attempt's outcome was caught lying anywhere in the batch. */
export function isSuspect({ agreed = [] }: Attempt, dishonest: readonly Address[]): boolean {
  return agreed.some((provider) => hasAddress(dishonest, provider));
}

/**
 * How an attempt ended. A result that a dishonest provider agreed on counts as wrong unless this machine confirms it.
 */
export function getOutcome(attempt: Attempt, dishonest: readonly Address[]): AttemptOutcome | undefined {
  const { end, check } = attempt;
  const isAccepted = end?.outcome === "result" || end?.outcome === "failed";
  return isAccepted && check === "undecided" && isSuspect(attempt, dishonest) ? "wrong" : end?.outcome;
}

/** What the settled jobs have cost. */
export function getSpent({ parts, lostEarlier }: Batch): bigint {
  return parts.flat().reduce((sum, { end }) => sum + (end?.cost ?? 0n), lostEarlier);
}

/** What the batch has cost, plus the most that its unsettled jobs still can. */
export function getCommitted(batch: Batch): bigint {
  return batch.parts.flat().reduce((sum, { end, maxCost }) => sum + (end ? 0n : maxCost), getSpent(batch));
}

export function getBatchProgress(batch: Batch): BatchProgress {
  const dishonest = getDishonest(batch);
  const jobs: Record<number, Hex> = {};
  const costs: Record<number, bigint> = {};
  const opened: number[] = [];
  const cost = getSpent(batch);
  let lost = cost;
  let checked = 0;
  for (const number of batch.parts.keys()) {
    if (isEmptyJob(batch, number)) costs[number] = 0n;
    const attempt = getCurrent(batch, number);
    if (attempt === undefined || (getOutcome(attempt, dishonest) ?? "result") !== "result") continue;
    jobs[number] = attempt.jobId;
    lost -= attempt.end?.cost ?? 0n;
    if (attempt.isOpened) opened.push(number);
    if (attempt.isCollected) costs[number] = attempt.end?.cost ?? attempt.maxCost;
    if (attempt.check === "done") checked += 1;
  }
  const { maxTotal, isFinished } = batch;
  const leftOut = { ...batch.leftOut };
  return {
    jobCount: batch.parts.length,
    jobs,
    opened,
    costs,
    leftOut,
    cost,
    lost,
    maxTotal,
    checked,
    dishonest,
    isFinished,
  };
}
