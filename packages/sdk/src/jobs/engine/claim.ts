import { FatalError, RetryableError, systemClock, waitForLock } from "@quorate/core/internal";
import { bytesToHex, type Hex } from "viem";
import { getJob, isFailedJob } from "../../chain/actions/get-job.ts";
import type { Unlock } from "../../store/run-store.ts";
import type { JobClient } from "../client.ts";
import { isUnhashed } from "../find/call-hash.ts";
import { findDifference, findJobRuns, identifyDraft, OTHER_WORK } from "../find/find-job.ts";
import type { Identities, Match } from "../find/match-runs.ts";
import { adviseSavedId } from "../find/unhashed-runs.ts";
import type { JobCall, PackagedDraft } from "../prepare/types.ts";
import { readPaymentStatus } from "../steps/payment/unpaid.ts";
import { isOldRun, isResumable } from "../storage/open-runs.ts";
import { getRunKey } from "./identity.ts";
import { dropRequest, readPartStatus } from "./request.ts";
import { loadState, saveState } from "./saved-state.ts";
import { getCurrent, getFirstJob, type RunState } from "./state.ts";

const LOCK_POLL_MS = 500;

/** A locked key, and the run that's saved under it. */
export type Claim = { readonly key: string; readonly saved: RunState | undefined; readonly unlock: Unlock };

/** Locks a key of the run store, or throws `RUN_LOCKED`. */
export async function requireLock({ runStore }: JobClient, key: string): Promise<Unlock> {
  const unlock = await runStore.lock(key);
  if (unlock !== undefined) return unlock;
  throw new RetryableError(
    "RUN_LOCKED",
    "Another call, process or tab is working on this run. Let it finish, or stop it and try again.",
  );
}

/** Locks and loads a run. Undefined if another call has it. */
export async function tryClaim({ runStore }: JobClient, key: string): Promise<Claim | undefined> {
  const unlock = await runStore.lock(key);
  if (unlock === undefined) return undefined;
  try {
    return { key, saved: await loadState(runStore, key), unlock };
  } catch (error) {
    await unlock();
    throw error;
  }
}

/** Waits until no other call has a run. That's how calls share one: each continues from where the last one stopped. */
export async function claim(client: JobClient, key: string, signal: AbortSignal | undefined): Promise<Claim> {
  return await waitForLock(() => tryClaim(client, key), LOCK_POLL_MS, signal);
}

/** A locked run that a call may continue. */
export type FoundRun = Match<RunState> & { readonly isPaid: boolean; readonly unlock?: Unlock };

/**
 * Claims a call's paid run, or else an unpaid one that it can replace. Without an `id`, it skips those that other calls
 * are working on. With one, the call has the lock already.
 */
export async function claimJobRun(
  client: JobClient,
  call: JobCall & Identities,
  signal: AbortSignal | undefined,
): Promise<FoundRun | undefined> {
  const unpaid: Match<RunState>[] = [];

  for await (const match of findJobRuns(client, call)) {
    if (call.id !== undefined) return { ...match, isPaid: await hasPaid(client, match.run, signal) };

    const found = await claimMatch(client, match, signal);
    if (found?.isPaid) return found;
    await found?.unlock?.();

    // A key names its package, so another package needs a new one.
    if (!match.isChanged && !match.isPreviousVersion) unpaid.push(match);
  }

  for (const match of unpaid) {
    const found = await claimMatch(client, match, signal);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Takes the key for a job that matches no saved run. A canceled request frees its `id` for other work. So does an
 * unpaid one that is unhashed, which may be this very call's.
 *
 * @throws FatalError `RUN_ID_REUSED`
 */
export async function claimNewRun(
  client: JobClient,
  draft: PackagedDraft,
  signal?: AbortSignal,
): Promise<Omit<Claim, "unlock"> & Pick<FoundRun, "unlock">> {
  if (draft.reservation === undefined) {
    const [prefix] = identifyDraft(client, draft).keyPrefixes;
    const key = prefix + bytesToHex(crypto.getRandomValues(new Uint8Array(8))).slice(2);
    return { key, saved: undefined, unlock: await requireLock(client, key) };
  }

  const { key, saved } = draft.reservation;
  if (saved === undefined || (await isCanceledForGood(client, getFirstJob(saved)))) return { key, saved };

  const difference = await findDifference(client, saved, draft);
  const mayBeSameCall = isUnhashed(saved) && draft.callHash !== undefined && difference === OTHER_WORK;
  if (mayBeSameCall && !(await hasPaid(client, saved, signal))) return { key, saved };
  throw idReused(getFirstJob(saved), difference, mayBeSameCall ? adviseSavedId(saved) : "");
}

/** The first job of the run that has an idempotency key. Undefined if the key is free. */
export async function findJobOfId(client: JobClient, id: string): Promise<Hex | undefined> {
  const jobId = (await loadState(client.runStore, getRunKey(client, id)))?.parts.flat()[0]?.jobId;
  return jobId === undefined || (await isCanceledForGood(client, jobId)) ? undefined : jobId;
}

export function idReused(jobId: Hex, difference: string = OTHER_WORK, advice = ""): FatalError {
  return new FatalError(
    "RUN_ID_REUSED",
    `This id belongs to job ${jobId}, which has ${difference}. Nothing more was paid. ` +
      `Use a new id, or cancel that job if it's unpaid.${advice}`,
    { details: { jobId } },
  );
}

async function isCanceledForGood(client: JobClient, jobId: Hex): Promise<boolean> {
  const status = await readPaymentStatus(client, jobId).catch(() => undefined);
  return status?.isUnpaid === true && status.record.canceledAt !== undefined;
}

/** Whether a run has paid for a job, or has sent something that still can. */
export async function hasPaid(client: JobClient, run: RunState, signal: AbortSignal | undefined): Promise<boolean> {
  const [first, second] = run.parts.flat();
  if (first?.end !== undefined || second !== undefined) return true;
  return !(await readPaymentStatus(client, getFirstJob(run), { signal })).isUnpaid;
}

/** Its holder may have finished it since it was found, or replaced its request with one on other terms. */
async function claimMatch(
  client: JobClient,
  match: Match<RunState>,
  signal: AbortSignal | undefined,
): Promise<FoundRun | undefined> {
  const { clock = systemClock } = client;
  const claimed = await tryClaim(client, match.run.key);
  if (claimed === undefined) return undefined;

  const { saved: run, unlock } = claimed;
  let found: FoundRun | undefined;
  try {
    const isOpen = run?.fingerprint === match.run.fingerprint && isResumable(run, clock.now());
    if (!isOpen || (isOldRun(run, clock.now()) && (await endIfFailed(client, run, signal)))) return undefined;

    found = { ...match, run, unlock, isPaid: await hasPaid(client, run, signal) };
    return found;
  } finally {
    if (found === undefined) await unlock();
  }
}

/** Finishes a run whose paid jobs have all failed, where its saved state alone doesn't show that. */
async function endIfFailed(client: JobClient, run: RunState, signal: AbortSignal | undefined): Promise<boolean> {
  const status = await readPartStatus(client, run, 0, signal);

  if (status?.isUnpaid && getCurrent(run, 0)?.panel === "second") {
    await dropRequest(client, run, 0, status, signal);
  } else {
    if (status?.stage !== "settled") return false;
    if (!isFailedJob(await getJob(client.client, { jobId: status.record.jobId }))) return false;
  }

  await saveState(client.runStore, { ...run, finishedAt: client.clock.now() });
  return true;
}
