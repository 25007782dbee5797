import { FatalError, RetryableError, systemClock, waitForLock } from "@quorate/core";
import { bytesToHex, type Hex } from "viem";
import type { Unlock } from "../../internal/storage/run-store.ts";
import { readPaymentStatus } from "../../requester/payment/unpaid.ts";
import { getRequesterContext, type JobClient } from "../client.ts";
import { isResumable } from "../storage/open-runs.ts";
import { ID_PREFIX } from "../storage/run-index.ts";
import { getRunKey } from "./identity.ts";
import { findDifference, findRunsOfPackage, identifyDraft, OTHER_WORK, type PackagedDraft } from "./match-run.ts";
import { loadState } from "./saved-state.ts";
import { getFirstJob, type RunState } from "./state.ts";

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

/**
 * Claims the run with an idempotency key. A canceled request frees its key for other work.
 *
 * @throws FatalError `RUN_ID_REUSED`, `RUN_ERASED`
 */
export async function claimById(
  client: JobClient,
  draft: PackagedDraft & { readonly id: string },
  signal: AbortSignal | undefined,
): Promise<Claim> {
  const claimed = await claim(client, getRunKey(client, draft.id), signal);
  const { saved } = claimed;
  if (saved === undefined) return claimed;

  try {
    const jobId = getFirstJob(saved);
    const difference = await findDifference(client, saved, draft);
    if (difference === undefined || (await isCanceledForGood(client, jobId))) return claimed;
    throw idReused(jobId, difference);
  } catch (error) {
    await claimed.unlock();
    throw error;
  }
}

/** The first job of the run that has an idempotency key. Undefined if the key is free. */
export async function findJobOfId(client: JobClient, id: string): Promise<Hex | undefined> {
  const jobId = (await loadState(client.runStore, getRunKey(client, id)))?.parts.flat()[0]?.jobId;
  return jobId === undefined || (await isCanceledForGood(client, jobId)) ? undefined : jobId;
}

export function idReused(jobId: Hex, difference: string = OTHER_WORK): FatalError {
  return new FatalError(
    "RUN_ID_REUSED",
    `This id belongs to job ${jobId}, which has ${difference}. Nothing more was paid. ` +
      "Use a new id, or cancel that job if it's unpaid.",
    { details: { jobId } },
  );
}

async function isCanceledForGood(client: JobClient, jobId: Hex): Promise<boolean> {
  const status = await readPaymentStatus(getRequesterContext(client), jobId).catch(() => undefined);
  return status?.isUnpaid === true && status.record.canceledAt !== undefined;
}

/** Claims an unfinished run of a job that meets the terms and that nobody is working on, or else a new key. */
export async function claimUnfinished(client: JobClient, draft: PackagedDraft): Promise<Claim> {
  for (const { key } of await findRunsOfPackage(client, draft)) {
    const claimed = await claimIfResumable(client, key);
    if (claimed !== undefined) return claimed;
  }

  const [prefix] = identifyDraft(client, draft).keyPrefixes;
  const key = prefix + bytesToHex(crypto.getRandomValues(new Uint8Array(8))).slice(2);
  return { key, saved: undefined, unlock: await requireLock(client, key) };
}

/** A locked run that has paid. */
export type PaidClaim = Claim & { readonly saved: RunState };

/** Claims the first of these runs that has paid, or may have. It only waits for one with an idempotency key. */
export async function claimPaid(
  client: JobClient,
  runs: readonly RunState[],
  signal: AbortSignal | undefined,
): Promise<PaidClaim | undefined> {
  for (const run of runs) {
    if (!(await hasPaid(client, run, signal))) continue;

    const { key } = run;
    const claimed = await (key.startsWith(ID_PREFIX) ? claim(client, key, signal) : claimIfResumable(client, key));
    // A payment that was pending may have failed since, and the key may have gone to other work.
    if (claimed?.saved !== undefined && getFirstJob(claimed.saved) === getFirstJob(run)) return claimed as PaidClaim;
    await claimed?.unlock();
  }
  return undefined;
}

/** Whether a run has paid for a job, or has sent something that still can. */
export async function hasPaid(client: JobClient, run: RunState, signal: AbortSignal | undefined): Promise<boolean> {
  if (run.parts[0]?.[0]?.end !== undefined) return true;
  return !(await readPaymentStatus(getRequesterContext(client), getFirstJob(run), { signal })).isUnpaid;
}

/** Its holder may have finished it since it was found. */
async function claimIfResumable(client: JobClient, key: string): Promise<Claim | undefined> {
  const { clock = systemClock } = client;
  const claimed = await tryClaim(client, key);
  if (claimed?.saved !== undefined && isResumable(claimed.saved, clock.now())) return claimed;

  await claimed?.unlock();
  return undefined;
}
