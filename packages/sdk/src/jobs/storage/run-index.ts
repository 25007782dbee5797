// Small records beside the runs, so that a lookup needn't read them all. Each only points to a run, which decides.
import type { Hex } from "viem";
import * as z from "zod";
import type { RunStore } from "../../store/run-store.ts";
import type { RunState } from "../engine/state.ts";

/** Every run's key starts with it. Batches and series have other prefixes. */
export const RUN_PREFIX = "job-";

/** How the key of a run with an idempotency key starts. */
export const ID_PREFIX = "job-id-";

const CALL_PREFIX = "call-";
const FINISHED_PREFIX = "finished-";
const KNOWN_PREFIX = "known-";
const OPEN_PREFIX = "open-";
const STARTED_PREFIX = "started-";

/** The value of a record whose key says everything. */
const MARKER = JSON.stringify({ version: 1 });

const jobEntrySchema = z.object({ version: z.literal(1), key: z.string().regex(/^job-[a-z0-9-]{1,100}$/) });

type Indexed = Pick<RunState, "key" | "callHash" | "moved">;

/** Saves which run a job belongs to. */
export async function indexJob(store: RunStore, jobId: Hex, key: string): Promise<void> {
  await store.put(toJobEntry(jobId), JSON.stringify({ version: 1, key }));
}

export async function unindexJob(store: RunStore, jobId: Hex): Promise<void> {
  await store.delete(toJobEntry(jobId));
}

/** The key of a job's run. Undefined if the index doesn't tell: some stored jobs have no entry. */
export async function findKeyOfJob(store: RunStore, jobId: Hex): Promise<string | undefined> {
  const text = /^0x[0-9a-f]{64}$/i.test(jobId) ? await store.get(toJobEntry(jobId)) : undefined;
  try {
    return jobEntrySchema.parse(JSON.parse(text ?? "")).key;
  } catch {
    return undefined;
  }
}

/** Saves which call started or continued a run or batch that has no idempotency key. */
export async function indexCall(store: RunStore, run: Indexed): Promise<void> {
  await indexCallHashes(store, run);
  await markKnown(store, run.key);
}

/** Lets a call find a run by its hash. An unhashed run still stops the calls that may repeat it. */
export async function indexCallHashes(store: RunStore, run: Indexed): Promise<void> {
  for (const entry of toCallEntries(run)) await store.put(entry, MARKER);
}

/** Saves that a run needn't stop any call for lack of a call hash. */
export async function markKnown(store: RunStore, key: string): Promise<void> {
  await store.put(KNOWN_PREFIX + key, MARKER);
}

/** The keys of the runs or batches that a call started. */
export async function listKeysOfCall(store: RunStore, callHash: string): Promise<string[]> {
  const prefix = toCallPrefix(callHash);
  return (await store.keys(prefix)).map((entry) => entry.slice(prefix.length));
}

/** Saves that no call will continue a run. One with an idempotency key, and a batch, can always be asked for again. */
export async function markFinished(store: RunStore, run: Indexed): Promise<void> {
  if (run.key.startsWith(ID_PREFIX)) await store.delete(OPEN_PREFIX + run.key);
  if (!isRunWithoutId(run.key)) return;

  await store.put(FINISHED_PREFIX + run.key, MARKER);
  for (const entry of toCallEntries(run)) await store.delete(entry);
  await store.delete(KNOWN_PREFIX + run.key);
}

/** The keys of the runs without an idempotency key that aren't marked as finished. */
export async function listUnfinishedKeys(store: RunStore, prefix: string = RUN_PREFIX): Promise<string[]> {
  const keys = (await store.keys(prefix)).filter(isRunWithoutId);
  if (keys.length === 0) return [];

  const finished = new Set(await store.keys(FINISHED_PREFIX + prefix));
  return keys.filter((key) => !finished.has(FINISHED_PREFIX + key));
}

/** Those of these keys that aren't marked as known. */
export async function listUnknownKeys(store: RunStore, keys: readonly string[]): Promise<string[]> {
  if (keys.length === 0) return [];

  const known = new Set(await store.keys(KNOWN_PREFIX));
  return keys.filter((key) => !known.has(KNOWN_PREFIX + key));
}

/** Lets `finishRuns` find a new run with an idempotency key, in case its call stops after paying. */
export async function markOpen(store: RunStore, key: string): Promise<void> {
  await store.delete(STARTED_PREFIX + key);
  await store.put(OPEN_PREFIX + key, MARKER);
}

/** Hands a run to `finishRuns`, which pays for it if need be, until it has reported its end. */
export async function markStarted(store: RunStore, key: string): Promise<void> {
  await store.put(STARTED_PREFIX + key, MARKER);
}

export async function isStarted(store: RunStore, key: string): Promise<boolean> {
  return (await store.get(STARTED_PREFIX + key)) !== undefined;
}

/** Saves that `finishRuns` has nothing left to do for a run. */
export async function markReported(store: RunStore, key: string): Promise<void> {
  for (const prefix of [OPEN_PREFIX, STARTED_PREFIX]) await store.delete(prefix + key);
}

/** The keys of the runs that `finishRuns` has to look at. */
export async function listOpenKeys(store: RunStore): Promise<string[]> {
  const list = async (prefix: string) => (await store.keys(prefix + ID_PREFIX)).map((key) => key.slice(prefix.length));
  return [...new Set([...(await list(OPEN_PREFIX)), ...(await list(STARTED_PREFIX))])];
}

export function isRunWithoutId(key: string): boolean {
  return key.startsWith(RUN_PREFIX) && !key.startsWith(ID_PREFIX);
}

function toJobEntry(jobId: Hex): string {
  return `run-of-${jobId.toLowerCase()}`;
}

function toCallEntries({ key, callHash, moved }: Indexed): string[] {
  return [callHash, moved?.alias].flatMap((hash) => (hash === undefined ? [] : toCallPrefix(hash) + key));
}

function toCallPrefix(callHash: string): string {
  return `${CALL_PREFIX}${callHash}-`;
}
