// Reads, cancels and erases the run of a job by its idempotency key.
import { FatalError, isQuorateError, RetryableError, systemClock } from "@quorate/core/internal";
import { type Hex, isHash, zeroHash } from "viem";
import { withPlainJson } from "../common/with-plain-json.ts";
import { endCanceledRun } from "./cancel-job.ts";
import type { JobClient } from "./client.ts";
import { type Claim, requireLock } from "./engine/claim.ts";
import { getBatchKey, getRunKey, toSavedId } from "./engine/identity.ts";
import { readPartStatus } from "./engine/request.ts";
import { loadState, parseState, toRun } from "./engine/saved-state.ts";
import { type Attempt, getCost, getCurrent, getFirstJob, type RunState } from "./engine/state.ts";
import { getOpener } from "./opener.ts";
import {
  cancelReservation,
  eraseReservation,
  hasUnseenCancellation,
  readReservation,
  runCanceled,
} from "./reservation.ts";
import type { CanceledRequest } from "./steps/request/cancel-request.ts";
import { getEvidenceKey } from "./steps/results/saved-evidence.ts";
import { getResultKey } from "./steps/results/saved-result.ts";
import { markReported, RUN_PREFIX, unindexJob } from "./storage/run-index.ts";
import { parseTombstone, saveTombstone } from "./storage/tombstone.ts";
import type { Run } from "./types.ts";

/** Where a run stands. */
export type RunStatus = {
  readonly id: string;
  /** A `settled` job has ended on chain. `finishRuns` or `resumeRun` then collects its result, or hires a second panel. */
  readonly status: "unpaid" | "running" | "settled" | "finished" | "failed" | "canceled" | "erased";
  /** Its latest job. A run that is erased, or has yet to request a job, has no `jobId`, `cost` or `run`. */
  readonly jobId?: Hex;
  /** What its settled jobs cost, as far as a call has followed them. In base units, without gas. */
  readonly cost?: bigint;
  /** Set if a job's events were pruned. `cost` is then an upper bound. */
  readonly pruned?: true;
  readonly run?: Run;
};

/** A stored run. */
export type ListedRun = Pick<RunStatus, "status" | "pruned"> &
  Required<Pick<RunStatus, "jobId" | "cost" | "run">> & {
    /** It starts with `saved:` if its call had none, or was made by a command, a series or an earlier release. */
    readonly id: string;
  };

/** See `RunCalls.getRun`. */
export async function getRun(client: JobClient, id: string, signal?: AbortSignal): Promise<RunStatus | undefined> {
  try {
    const key = getRunKey(client, id);
    const reserved = await readReservation(client.runStore, key);
    const state = await loadState(client.runStore, key);
    if (state === undefined) return reserved && { id, status: reserved };

    const status = await readStatus(client, state, signal);
    const isFree = status === "canceled" || state.failure !== undefined;
    const isRepeated = isFree && state.finishedAt !== undefined && reserved === "unpaid";
    if (isRepeated) return { id, status: "unpaid" };

    return withPlainJson({ id, ...describeRun(state, status) });
  } catch (error) {
    if (!isQuorateError(error, "RUN_ERASED")) throw error;
    return { id, status: "erased" };
  }
}

/** See `RunCalls.listRuns`. */
export async function listRunStatuses(client: JobClient, signal?: AbortSignal): Promise<readonly ListedRun[]> {
  const { runStore, keyStore } = client;

  const runs: ListedRun[] = [];
  for (const key of await runStore.keys(RUN_PREFIX)) {
    signal?.throwIfAborted();
    const state = parseState((await runStore.get(key)) ?? "", key);
    const record = state && (await keyStore.get(getFirstJob(state)).catch(skipLocked));
    if (state === undefined || record === undefined) continue;

    const id = record.runId ?? toSavedId(key);
    runs.push(withPlainJson({ id, ...describeRun(state, await readStatus(client, state, signal)) }));
  }
  return runs.sort((a, b) => a.run.createdAt - b.run.createdAt);
}

/** The command line or another connection may use the same store with another secret. */
function skipLocked(error: unknown): undefined {
  if (!isQuorateError(error, "KEY_STORE_LOCKED")) throw error;
}

function describeRun(state: RunState, status: RunStatus["status"]): Omit<ListedRun, "id"> {
  return { status, jobId: getLatest(state).jobId, ...getCost(state), run: toRun(state) };
}

/**
 * The job that has a run's result, or the given one. A job's ID could also be a run's.
 *
 * @throws FatalError `RUN_UNKNOWN`, `RUN_ERASED`
 */
export async function resolveJobId(client: JobClient, id: string): Promise<Hex> {
  const state = await loadState(client.runStore, getRunKey(client, id));
  if (state !== undefined) return getLatest(state).jobId;
  if (isHash(id)) return id;
  throw runUnknown();
}

/** See `RunCalls.cancelRun`. */
export async function cancelRun(client: JobClient, id: string, signal?: AbortSignal): Promise<CanceledRequest> {
  const { runStore, clock = systemClock } = client;
  const key = await findKeyToCancel(client, id);
  signal?.throwIfAborted();
  await cancelReservation(runStore, key);

  const state = await loadState(runStore, key);
  if (state === undefined) return { jobId: zeroHash, canceledAt: clock.now(), providersNotified: true };
  if (state.split !== undefined) {
    throw new FatalError(
      "RUN_UNKNOWN",
      "This id belongs to a batch that has begun, and may have paid for jobs. To stop it, abort its call's signal.",
    );
  }

  const { jobId } = getLatest(state);
  const canceled = await getOpener(client).cancel(jobId, signal);
  await endCanceledRun(client, key, jobId);
  return canceled;
}

/** A job and a batch can have the same `id`. A call that is running comes before a job that has ended. */
async function findKeyToCancel(client: JobClient, id: string): Promise<string> {
  const { runStore } = client;
  const [job, batch] = [getRunKey(client, id), getBatchKey(client, { id })];

  const jobCall = await readReservation(runStore, job);
  if (jobCall === "unpaid") return job;

  const batchCall = await readReservation(runStore, batch);
  const hasBatch = (await runStore.get(batch)) !== undefined;
  if (batchCall === "unpaid" && !hasBatch) return batch;

  const saved = await loadState(runStore, job);
  const hidesRunningBatch = batchCall === "unpaid" && saved?.finishedAt !== undefined;
  if (saved !== undefined && !hidesRunningBatch) return job;
  if (hasBatch || batchCall === "canceled") return batch;
  if (jobCall === "canceled") return job;
  throw runUnknown();
}

/** See `RunCalls.eraseRun`. */
export async function eraseRun(client: JobClient, id: string, signal?: AbortSignal): Promise<void> {
  const { runStore, keyStore } = client;
  const key = getRunKey(client, id);
  signal?.throwIfAborted();

  const unlock = await requireLock(client, key);
  try {
    // The tombstone comes first and names the jobs, so that an interrupted call can be repeated.
    const jobs = parseTombstone(await runStore.get(key))?.jobs ?? (await endRun(client, key, signal));
    await saveTombstone(runStore, key, { jobs });

    for (const jobId of jobs) {
      await keyStore.delete(jobId);
      await runStore.delete(getResultKey(jobId));
      await runStore.delete(getEvidenceKey(jobId));
      await unindexJob(runStore, jobId);
    }
    await eraseReservation(runStore, key);
    await markReported(runStore, key);
    await saveTombstone(runStore, key, { jobs: [] });
  } finally {
    await unlock();
  }
}

/** @throws FatalError `RUN_UNKNOWN`, `JOB_CANCELED` */
export async function requireRun({ runStore }: JobClient, { key, saved }: Claim): Promise<RunState> {
  if (saved !== undefined) return saved;
  throw (await readReservation(runStore, key)) === "canceled" ? runCanceled() : runUnknown();
}

function runUnknown(): FatalError {
  return new FatalError(
    "RUN_UNKNOWN",
    "No job was requested with this id, by this account and in this store. " +
      "Check the id, or repeat the runJob that stopped before its request. A batch or a series has to be repeated too.",
  );
}

/**
 * Refuses an unpaid request that only its call can renew: one that has expired, or that has no call hash. It
 * cancels one that `cancelRun` came too early to find.
 *
 * @throws FatalError `REQUEST_EXPIRED`
 */
export async function requirePayable(client: JobClient, run: RunState, signal: AbortSignal | undefined): Promise<void> {
  const isFirst = getLatest(run).panel === "first";
  const payment = isFirst ? await readPartStatus(client, run, 0, signal) : undefined;
  if (payment?.isUnpaid !== true || payment.record.canceledAt !== undefined) return;

  if (await hasUnseenCancellation(client.runStore, run.key)) {
    await getOpener(client).cancel(payment.record.jobId, signal);
    return;
  }
  if (payment.isLive && run.callHash !== undefined) return;

  throw new FatalError(
    "REQUEST_EXPIRED",
    `This run's request ${payment.isLive ? "is from an earlier release" : "has expired"}, and you haven't paid. ` +
      "Repeat its runJob with the same id.",
  );
}

/** Makes sure that a run has nothing in escrow and can't pay anymore, and returns all its jobs. */
async function endRun(client: JobClient, key: string, signal: AbortSignal | undefined): Promise<Hex[]> {
  const state = await loadState(client.runStore, key);
  if (state === undefined) {
    if ((await readReservation(client.runStore, key)) === undefined) throw runUnknown();
    return [];
  }

  const { jobId } = getLatest(state);
  const payment = await readPartStatus(client, state, 0, signal);
  if (payment?.isUnpaid === false && payment.stage !== "settled") {
    throw new RetryableError(
      "JOB_NOT_SETTLED",
      `Job ${jobId} is paid for, or about to be, and isn't settled yet. Nothing was erased. Call resumeRun first.`,
    );
  }
  if (payment?.isLive) await getOpener(client).cancel(jobId, signal);

  return [...state.parts.flat().map((attempt) => attempt.jobId), ...(state.replaced ?? [])];
}

async function readStatus(
  client: JobClient,
  state: RunState,
  signal: AbortSignal | undefined,
): Promise<RunStatus["status"]> {
  if (state.failure !== undefined) return "failed";

  const { end, panel } = getLatest(state);
  const isFinished = state.finishedAt !== undefined;
  if (end !== undefined && isFinished) return end.outcome === "result" ? "finished" : "failed";

  const payment = await readPartStatus(client, state, 0, signal);
  if (payment === undefined || payment.stage === "settled") return "settled";
  if (!payment.isUnpaid) return "running";
  if (payment.record.canceledAt !== undefined) return "canceled";
  if (panel !== "first") return "running";
  return (await hasUnseenCancellation(client.runStore, state.key)) ? "canceled" : "unpaid";
}

function getLatest(state: RunState): Attempt {
  return getCurrent(state, 0) as Attempt;
}
