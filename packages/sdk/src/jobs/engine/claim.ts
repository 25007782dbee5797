import { FatalError, RetryableError, systemClock, waitForLock } from "@quorate/core";
import { bytesToHex, type Hex } from "viem";
import { readPaymentStatus } from "../../requester/payment/unpaid.ts";
import { getContext, type JobClient } from "../client.ts";
import type { Unlock } from "../storage/run-store.ts";
import { type AskedTerms, findChangedTerm } from "./changed-terms.ts";
import { getRunKey, type JobIdentity } from "./identity.ts";
import { loadState } from "./saved-state.ts";
import type { Attempt, RunState } from "./state.ts";

/** After this long, the same call means a new job: a daily script mustn't get yesterday's. */
const RESUME_WITHIN_MS = 12 * 3_600_000;

const LOCK_POLL_MS = 500;

/** A locked key, and the run that's saved under it. */
export type Claim = { readonly key: string; readonly saved: RunState | undefined; readonly unlock: Unlock };

/** Whether the same call without an idempotency key would continue a run at this time, in Unix milliseconds. */
export function isResumable(
  { finishedAt, createdAt }: Pick<RunState, "finishedAt" | "createdAt">,
  now: number,
): boolean {
  return finishedAt === undefined && now - createdAt < RESUME_WITHIN_MS;
}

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
 * @throws FatalError `RUN_ID_REUSED`
 */
export async function claimById(
  client: JobClient,
  { fingerprints }: JobIdentity,
  terms: AskedTerms & { readonly id: string },
  signal: AbortSignal | undefined,
): Promise<Claim> {
  const claimed = await claim(client, getRunKey(client, terms.id), signal);
  const { saved } = claimed;
  if (saved === undefined) return claimed;

  try {
    const { jobId } = saved.parts.flat()[0] as Attempt;
    const record = await client.keyStore.get(jobId);
    const changed = record && (await findChangedTerm(record, terms, "exact"));

    const isSame = changed === undefined && fingerprints.includes(saved.fingerprint);
    if (isSame || (await isCanceledForGood(client, jobId))) return claimed;
    throw idReused(jobId, changed);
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

export function idReused(jobId: Hex, difference = "another program, other data or other terms"): FatalError {
  return new FatalError(
    "RUN_ID_REUSED",
    `This id belongs to job ${jobId}, which has ${difference}. Nothing more was paid. ` +
      "Use a new id, or cancel that job if it's unpaid.",
    { details: { jobId } },
  );
}

async function isCanceledForGood(client: JobClient, jobId: Hex): Promise<boolean> {
  const status = await readPaymentStatus(getContext(client), jobId).catch(() => undefined);
  return status?.isUnpaid === true && status.record.canceledAt !== undefined;
}

/** Claims an unfinished run of a job that meets the terms and that nobody is working on, or else a new key. */
export async function claimUnfinished(
  client: JobClient,
  { keyPrefixes }: JobIdentity,
  terms: AskedTerms,
): Promise<Claim> {
  const { runStore, clock = systemClock } = client;
  const isOpen = (state: RunState | undefined): boolean => state !== undefined && isResumable(state, clock.now());

  const keys = await Promise.all(keyPrefixes.map((prefix) => runStore.keys(prefix)));
  for (const key of keys.flat()) {
    const state = await loadState(runStore, key);
    const first = state?.parts[0]?.[0];
    if (first === undefined || !isOpen(state)) continue;

    const record = await client.keyStore.get(first.jobId);
    if (record !== undefined && (await findChangedTerm(record, terms, "sufficient")) !== undefined) continue;

    // Its holder may have finished it just now.
    const claimed = await tryClaim(client, key);
    if (claimed !== undefined && isOpen(claimed.saved)) return claimed;
    await claimed?.unlock();
  }

  const key = keyPrefixes[0] + bytesToHex(crypto.getRandomValues(new Uint8Array(8))).slice(2);
  return { key, saved: undefined, unlock: await requireLock(client, key) };
}
