import { FatalError } from "@quorate/core";
import { isAddressEqual } from "viem";
import { getBlockHead } from "../../internal/head.ts";
import { getMaxEscrow } from "../../requester/build-request.ts";
import { DEFAULT_TASKS_PER_JOB } from "../../tasks/trial.ts";
import { getMaxJobCost } from "../budget.ts";
import type { JobClient } from "../client.ts";
import type { JobOptions } from "../options.ts";
import { estimateCost, resolveRunTerms } from "../prices.ts";
import { getRequestOptions } from "../second-panel.ts";
import {
  type Attempt,
  type Batch,
  getCommitted,
  getCurrent,
  getDishonest,
  getOutcome,
  getSpent,
  isEmptyJob,
  loadBatch,
} from "./state.ts";
import type { BatchOptions, BatchParameters } from "./types.ts";

/**
 * Loads, takes over or starts a batch. This is the only place where its total is set, and it rises only with `confirm`.
 */
export async function agreeOnBatch(
  client: JobClient,
  identity: Pick<Batch, "key" | "fingerprint">,
  parameters: BatchParameters,
  { confirm, signal }: BatchOptions,
): Promise<Batch> {
  const { options, secondPanel } = resolveRunTerms(parameters);
  const saved = await loadBatch(client.runStore, identity.key);
  if (saved && (saved.fingerprint !== identity.fingerprint || !isAddressEqual(saved.token, options.token))) {
    throw new FatalError(
      "BATCH_CHANGED",
      "This batch began with another program, other data or tasks, or another token. Nothing more was paid. " +
        "Put them back as they were, or start a new batch with another id.",
    );
  }
  const batch = saved ?? (await createBatch(client, identity, parameters, options));
  await dropUnusedRequests(client, batch, options, signal);

  const isNew = saved === undefined && parameters.earlier === undefined;
  const unrequested = [...batch.parts.keys()].filter(
    (number) => !getCurrent(batch, number) && !isEmptyJob(batch, number),
  );
  const getMaxCost = (jobs: number): bigint => getCommitted(batch) + getMaxJobCost(options) * BigInt(jobs);
  if (saved === undefined && !isNew) batch.maxTotal = getMaxCost(unrequested.length);
  const failed = batch.isFinished ? findFailed(batch) : [];
  const jobs = unrequested.length + failed.length;
  const committed = getCommitted(batch);
  // The price may have been raised since. A batch that was killed after a payment first has to end within its total,
  // though.
  const isShort = (batch.isFinished || committed === 0n) && jobs > 0 && getMaxCost(jobs) > batch.maxTotal;
  if (!isNew && !(parameters.retry === true && (failed.length > 0 || isShort))) return batch;

  const limit = parameters.maxTotal;
  const needed = getMaxCost(jobs);
  if (limit !== undefined && limit < needed) {
    if (!isNew) return batch;
    throw new FatalError(
      "BUDGET_TOO_LOW",
      `The jobs of this batch can cost ${needed} base units, which is more than the maximum total of ${limit}. ` +
        "You haven't paid. Raise the total, or lower the price or the number of providers.",
      { details: { needed: String(needed), maxTotal: String(limit) } },
    );
  }
  const left = limit === undefined ? undefined : limit - committed;
  const maxTotal = committed + estimateCost([], { options, secondPanel, jobs, maxTotal: left }).maxTotal;
  if (
    (await confirm?.({ reason: isNew ? "start" : "retry", jobs, secondPanel, spent: getSpent(batch), maxTotal })) ===
    false
  )
    throw new FatalError("RUN_DECLINED", "No job was requested, and nothing more was paid.");
  for (const attempt of failed) attempt.isReplaced = true;
  return Object.assign(batch, { secondPanel, maxTotal });
}

/** Attempts that ended without results, unless this machine has seen the program itself fail. */
function findFailed(batch: Batch): Attempt[] {
  const dishonest = getDishonest(batch);
  return [...batch.parts.keys()]
    .flatMap((number) => getCurrent(batch, number) ?? [])
    .filter((attempt) => (getOutcome(attempt, dishonest) ?? "result") !== "result" && !attempt.failsLocally);
}

async function createBatch(
  { keyStore }: JobClient,
  identity: Pick<Batch, "key" | "fingerprint">,
  { tasks, perJob = DEFAULT_TASKS_PER_JOB, earlier }: BatchParameters,
  options: JobOptions,
): Promise<Batch> {
  const parts: Attempt[][] = [];
  for (let number = 0; number * perJob < tasks.length; number++) {
    const jobId = earlier?.jobs[number];
    const cost = earlier?.costs?.[number];
    if (jobId === undefined) parts.push([]);
    else if (cost !== undefined)
      parts.push([{ jobId, panel: "first", maxCost: cost, isOpened: true, isCollected: true }]);
    else {
      const record = await keyStore.get(jobId);
      parts.push([{ jobId, panel: "first", maxCost: record ? getMaxEscrow(record.request) : getMaxJobCost(options) }]);
    }
  }
  return {
    version: 1,
    ...identity,
    token: options.token,
    taskCount: tasks.length,
    perJob,
    secondPanel: false,
    maxTotal: 0n,
    lostEarlier: earlier?.lost ?? 0n,
    candidates: [],
    leftOut: { ...earlier?.leftOut },
    parts,
    isFinished: false,
  };
}

/** Forgets requests that nothing can pay for any more, or that nothing was sent for and whose terms are out of date. */
async function dropUnusedRequests(
  client: JobClient,
  batch: Batch,
  options: JobOptions,
  signal: AbortSignal | undefined,
): Promise<void> {
  for (const attempts of batch.parts) {
    const attempt = attempts.at(-1);
    // Without its record, a job stays as it is: it may have been paid for from another key store.
    if (!attempt || attempt.isOpened || !(await client.keyStore.get(attempt.jobId))) continue;
    // Read first: a job that's still absent after a block past its request's expiry can never be opened.
    const { timestamp } = await getBlockHead(client.client);
    const { stage, record } = await client.requester.resume(attempt.jobId, signal && { signal });
    if (stage === "open" || stage === "settled") {
      attempt.isOpened = true;
      continue;
    }
    const terms = Object.entries(getRequestOptions(record.request));
    const isOutdated = terms.some(
      ([name, value]) => `${value}`.toLowerCase() !== `${options[name as keyof JobOptions]}`.toLowerCase(),
    );
    // With a selection, another job's record may hold a transaction that opens both.
    if (record.selection === undefined ? isOutdated : timestamp > record.request.expiry) attempts.pop();
  }
}
