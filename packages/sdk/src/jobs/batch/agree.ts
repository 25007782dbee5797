import { FatalError, readDataNote } from "@quorate/core/internal";
import { isAddressEqual } from "viem";
import { DEFAULT_TASKS_PER_JOB } from "../../programs/tasks/trial.ts";
import type { JobClient } from "../client.ts";
import { findChangedTerm } from "../engine/changed-terms.ts";
import { budgetTooLow } from "../engine/checks.ts";
import { dropRequest, readPartStatus } from "../engine/request.ts";
import {
  type Attempt,
  getCommitted,
  getCost,
  getCurrent,
  getDishonest,
  getSpent,
  hasFailed,
  isEmptyPart,
  isSuspect,
  lowerLimits,
  type RunState,
  type TaskSplit,
} from "../engine/state.ts";
import { adviseSavedId } from "../find/unhashed-runs.ts";
import type { BatchDraft } from "../prepare/types.ts";
import { getMaxJobCost } from "../pricing/budget.ts";
import { estimateCost, resolveRunTerms } from "../pricing/prices.ts";
import { resolveVia } from "../steps/payment/resolve-via.ts";
import { getMaxEscrow } from "../steps/request/build-request.ts";
import type { JobOptions } from "../steps/request/job-options.ts";
import { isPublicJob } from "../steps/storage/derive-job-keys.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import type { BatchOptions, BatchParameters, BatchProposal } from "./types.ts";

type Identity = Pick<RunState, "key" | "fingerprint" | "callHash" | "loader" | "interpreter"> &
  Pick<TaskSplit, "limits">;

/** A batch as it's saved, taken over or new, and whether its call gives other packages than it has requested. */
type Found = { readonly saved: RunState | undefined; readonly state: RunState; readonly isOutdated: boolean };

/** Continues, takes over or starts a batch. This is the only place where its total is set. */
export async function agreeOnBatch(
  client: JobClient,
  { saved, state, isOutdated }: Found,
  parameters: BatchParameters,
  call: BatchOptions,
): Promise<void> {
  const { options, secondPanel } = resolveRunTerms(parameters);

  await dropUnusedRequests(client, { state, isOutdated }, parameters, call.signal);
  await requireTermsMet(client, state, parameters);
  recheckDenied(client, state);
  state.via = await resolveVia(client);
  state.public = parameters.public === true;

  if (saved === undefined && parameters.earlier === undefined)
    return await raiseTotal(state, "start", parameters, call);

  if (saved === undefined) state.maxTotal = getNeeded(state, options, countUnrequested(state));
  const isRetry = parameters.retry === true && !isOutdated && canRetry(state, options);
  if (isRetry) await raiseTotal(state, "retry", parameters, call);
  lowerLimits(state, { secondPanel, maxTotal: parameters.maxTotal });
}

/** @throws FatalError `BATCH_CHANGED` */
export function requireSameWork(
  saved: RunState,
  identity: Identity,
  { tasks, options: { token } }: Pick<BatchDraft, "tasks" | "options">,
): void {
  const { fingerprint, split } = saved;
  const isSameSplit = split?.taskCount === tasks.length && isAddressEqual(split.token, token);
  if (isSameSplit && fingerprint === identity.fingerprint) return;

  const mayBeSameCall = isSameSplit && identity.callHash !== undefined;
  throw new FatalError(
    "BATCH_CHANGED",
    "This batch began with another program, other data or tasks, or another token. Nothing more was paid. " +
      `Put them back as they were, or start a new batch with another id.${mayBeSameCall ? adviseSavedId(saved) : ""}`,
  );
}

/** No result may come from a job on weaker terms than this call asks for. */
async function requireTermsMet({ keyStore }: JobClient, state: RunState, terms: BatchParameters): Promise<void> {
  const dishonest = getDishonest(state);
  const attempts = listCurrent(state).filter((each) => !hasFailed(each, dishonest));
  const records: JobRecord[] = [];
  for (const { jobId } of attempts) {
    const record = await keyStore.get(jobId);
    if (record !== undefined) records.push(record);
  }

  // A saved batch can have both public and private jobs. No value would fit them all.
  const arePublic = await Promise.all(records.map((record) => isPublicJob(record.request, record)));
  const isMixed = new Set(arePublic).size > 1;

  for (const [index, record] of records.entries()) {
    const unmet = await findChangedTerm(record, isMixed ? { ...terms, public: arePublic[index] } : terms, "sufficient");
    if (unmet === undefined) continue;

    throw new FatalError(
      "BATCH_CHANGED",
      `This batch has jobs that were paid for with ${unmet}. Nothing more was paid. ` +
        "Use the terms that it began with, or start a new batch with another id or output folder.",
      { details: { jobId: record.jobId } },
    );
  }
}

/** A provider that was denied since no longer vouches for a result, so this machine has to. */
function recheckDenied({ trustPolicy }: JobClient, state: RunState): void {
  const denied = trustPolicy.deny.map(({ provider }) => provider);
  for (const attempt of listCurrent(state)) {
    const isUnchecked = attempt.check === undefined || attempt.check === "skipped";
    if (isUnchecked && isSuspect(attempt, denied)) attempt.check = "due";
  }
}

/** Whether some jobs have failed, or no longer fit within the total because the price was raised. */
function canRetry(state: RunState, options: JobOptions): boolean {
  if (findFailed(state).length > 0) return true;

  // A batch that was killed after a payment first has to end within its total.
  const isAtRest = state.finishedAt !== undefined || getCommitted(state) === 0n;
  const jobs = countUnrequested(state);
  return isAtRest && jobs > 0 && getNeeded(state, options, jobs) > state.maxTotal;
}

/** Asks `confirm` about a total that covers every job that is still to be requested. */
async function raiseTotal(
  state: RunState,
  reason: BatchProposal["reason"],
  parameters: BatchParameters,
  call: BatchOptions,
): Promise<void> {
  const { options, secondPanel } = resolveRunTerms(parameters);
  const failed = findFailed(state);
  const jobs = countUnrequested(state) + failed.length;

  const limit = parameters.maxTotal;
  const needed = getNeeded(state, options, jobs);
  if (limit !== undefined && limit < needed) {
    if (reason === "retry") return;
    throw budgetTooLow({ needed, maxTotal: limit, jobs, spent: getCost(state) }, call);
  }

  const committed = getCommitted(state);
  const left = limit === undefined ? undefined : limit - committed;
  const maxTotal = committed + estimateCost([], { options, secondPanel, jobs, maxTotal: left }).maxTotal;
  const isAgreed = await call.confirm?.({ reason, jobs, secondPanel, spent: getSpent(state), maxTotal });
  if (isAgreed === false) throw new FatalError("RUN_DECLINED", "No job was requested, and nothing more was paid.");

  for (const attempt of failed) attempt.isReplaced = true;
  state.secondPanel = secondPanel;
  state.maxTotal = maxTotal;
}

/** The total that leaves room for so many more first panels. */
function getNeeded(state: RunState, options: JobOptions, jobs: number): bigint {
  return getCommitted(state) + getMaxJobCost(options) * BigInt(jobs);
}

function countUnrequested(state: RunState): number {
  return [...state.parts.keys()].filter((part) => !getCurrent(state, part) && !isEmptyPart(state, part)).length;
}

/** A finished batch's attempts without results, unless this machine has seen the program itself fail. */
function findFailed(state: RunState): Attempt[] {
  if (state.finishedAt === undefined) return [];
  const dishonest = getDishonest(state);
  return listCurrent(state).filter((attempt) => hasFailed(attempt, dishonest) && !attempt.failsLocally);
}

function listCurrent(state: RunState): Attempt[] {
  return [...state.parts.keys()].flatMap((part) => getCurrent(state, part) ?? []);
}

/** The state of a batch that is new, or taken over. */
export async function createBatch(
  client: JobClient,
  { limits, ...identity }: Identity,
  parameters: BatchParameters,
): Promise<RunState> {
  const { options } = resolveRunTerms(parameters);
  const { tasks, perJob = DEFAULT_TASKS_PER_JOB, earlier } = parameters;
  const { keyStore, clock } = client;

  const parts: Attempt[][] = [];
  for (let part = 0; part * perJob < tasks.length; part++) {
    const jobId = earlier?.jobs[part];
    const cost = earlier?.costs?.[part];
    if (jobId === undefined) {
      parts.push([]);
    } else if (cost !== undefined) {
      parts.push([{ jobId, panel: "first", maxCost: cost, isOpened: true, isCollected: true }]);
    } else {
      const record = await keyStore.get(jobId);
      parts.push([{ jobId, panel: "first", maxCost: record ? getMaxEscrow(record.request) : getMaxJobCost(options) }]);
    }
  }

  const leftOut = { ...earlier?.leftOut };
  return {
    version: 2,
    ...identity,
    createdAt: clock.now(),
    secondPanel: false,
    maxTotal: 0n,
    via: "relays",
    public: parameters.public === true,
    preferred: [],
    candidates: [],
    parts,
    split: { token: options.token, taskCount: tasks.length, perJob, limits, leftOut, lostEarlier: earlier?.lost ?? 0n },
  };
}

/** Gives up unpaid requests that are about to expire, or that this call's package, terms or limits don't cover. */
async function dropUnusedRequests(
  client: JobClient,
  { state, isOutdated }: Omit<Found, "saved">,
  parameters: BatchParameters,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { options } = resolveRunTerms(parameters);

  for (const part of state.parts.keys()) {
    const attempt = getCurrent(state, part);
    // Without its record, a job stays as it is: it may have been paid for from another key store.
    if (!attempt || attempt.end || !(await client.keyStore.get(attempt.jobId))) continue;

    const status = await readPartStatus(client, state, part, signal);
    // A reorg can undo a payment. One that this store didn't send may only be missing from a slow endpoint.
    if (attempt.isOpened && status?.stage !== "opening") continue;
    attempt.isOpened = status?.stage === "open" || status?.stage === "settled";
    if (!status?.isUnpaid) continue;

    const isOverTotal = parameters.maxTotal !== undefined && getCommitted(state) > parameters.maxTotal;
    const changed = await findChangedTerm(status.record, { ...parameters, options }, "exact");
    // A batch is the same whatever its note about the data says, so the request may have another one.
    const hasNote = readDataNote(parameters.package) !== undefined;
    const isAsAsked = attempt.panel === "first" && changed === undefined && !hasNote && !isOutdated;
    if (!status.isUsable || !isAsAsked || isOverTotal) await dropRequest(client, state, part, status, signal);
  }
}
