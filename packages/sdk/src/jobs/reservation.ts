// A call takes its `id` before it loads anything, so that it can be canceled before it has a job.
//
// A cancellation saves a marker, and then looks for the run. The call saves its run, and then looks for a marker that
// is new since it began. So at least one of them sees the other, also across processes, and neither has to wait.
import { FatalError, systemClock, waitForLock } from "@quorate/core/internal";
import type { RunStore } from "../store/run-store.ts";
import type { JobClient } from "./client.ts";
import { claim } from "./engine/claim.ts";
import { getBatchKey, getRunKey } from "./engine/identity.ts";
import type { BegunCall } from "./engine/state.ts";

type Target = {
  readonly kind: "job" | "batch";
  readonly id: string | undefined;
  readonly signal: AbortSignal | undefined;
};

type Call = { readonly runStore: RunStore; readonly key: string; isCanceled: boolean };

const POLL_MS = 50;

const RESERVED_PREFIX = "reserved-";
const CANCELED_PREFIX = "canceled-";

/** This process's calls, including those that haven't reached their store yet. */
const calls = new Set<Call>();

/** Holds a call's `id`, if it has one, while `use` runs. Call it before the first `await`. */
export async function withReservation<T>(
  client: JobClient,
  { kind, id, signal }: Target,
  use: (begun: BegunCall) => Promise<T>,
): Promise<T> {
  const { runStore, clock = systemClock } = client;
  const calledAt = clock.now();
  if (id === undefined) return await use({ calledAt });

  const key = kind === "job" ? getRunKey(client, id) : getBatchKey(client, { id });
  const call = { runStore, key, isCanceled: false };
  calls.add(call);

  try {
    const marker = await runStore.get(CANCELED_PREFIX + key);
    const requireActive = async (): Promise<void> => {
      if (call.isCanceled || marker !== (await runStore.get(CANCELED_PREFIX + key))) throw runCanceled();
    };

    const { saved, unlock } = await claim(client, key, signal);
    try {
      await runStore.put(RESERVED_PREFIX + key, encodeReservation(marker));
      return await use({ calledAt, reservation: { key, saved, requireActive } });
    } finally {
      // The record means nothing without the lock, so it may stay behind.
      await runStore.delete(RESERVED_PREFIX + key).catch(() => {});
      await unlock();
    }
  } finally {
    calls.delete(call);
  }
}

/** Where a key stands, apart from its saved run. Undefined if no call has it, and none was canceled. */
export async function readReservation(runStore: RunStore, key: string): Promise<"unpaid" | "canceled" | undefined> {
  if (listCalls(runStore, key).some((call) => !call.isCanceled)) return "unpaid";

  const marker = await runStore.get(CANCELED_PREFIX + key);
  if ((await runStore.get(RESERVED_PREFIX + key)) === encodeReservation(marker)) {
    const unlock = await runStore.lock(key);
    if (unlock === undefined) return "unpaid";
    await unlock();
  }
  return marker === undefined ? undefined : "canceled";
}

/** Whether a call was canceled and hasn't acted on that, as after a crash. Its request may then still be open. */
export async function hasUnseenCancellation(runStore: RunStore, key: string): Promise<boolean> {
  const reserved = await runStore.get(RESERVED_PREFIX + key);
  return reserved !== undefined && reserved !== encodeReservation(await runStore.get(CANCELED_PREFIX + key));
}

/** Returns a function that throws `JOB_CANCELED` once a key is canceled from now on. */
export async function watchCancellation(runStore: RunStore, key: string): Promise<() => Promise<void>> {
  const marker = await runStore.get(CANCELED_PREFIX + key);
  return async () => {
    if (marker !== (await runStore.get(CANCELED_PREFIX + key))) throw runCanceled();
  };
}

/** Waits for the calls that this process has begun with a key, which may not have its lock yet. */
export async function waitForCalls(runStore: RunStore, key: string, signal: AbortSignal | undefined): Promise<void> {
  const begun = listCalls(runStore, key);
  await waitForLock(() => (begun.some((call) => calls.has(call)) ? undefined : true), POLL_MS, signal);
}

/** Keeps the calls that have begun with this key from requesting a first job. */
export async function cancelReservation(runStore: RunStore, key: string): Promise<void> {
  for (const call of listCalls(runStore, key)) call.isCanceled = true;
  await runStore.put(CANCELED_PREFIX + key, JSON.stringify({ version: 1, nonce: crypto.randomUUID() }));
}

export async function eraseReservation(runStore: RunStore, key: string): Promise<void> {
  for (const prefix of [RESERVED_PREFIX, CANCELED_PREFIX]) await runStore.delete(prefix + key);
}

export function runCanceled(): FatalError {
  return new FatalError("JOB_CANCELED", "This run was canceled, and no job was paid for. To run it, repeat its call.");
}

function listCalls(runStore: RunStore, key: string): Call[] {
  return [...calls].filter((call) => call.runStore === runStore && call.key === key);
}

function encodeReservation(marker: string | undefined): string {
  return JSON.stringify({ version: 1, marker });
}
