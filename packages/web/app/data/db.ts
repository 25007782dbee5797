import type { FollowerSnapshot } from "@quorate/chain/internal";
import { FatalError } from "@quorate/core";
import { type DBSchema, type IDBPDatabase, openDB } from "idb";
import type { StoredLog } from "./log.ts";

/** Everything that the app keeps in this browser. */
export interface QuorateSchema extends DBSchema {
  /** Job records, serialized by the SDK. */
  jobs: { key: string; value: string };
  /** Query records, serialized by the SDK. */
  queries: { key: string; value: string };
  /** Subject states, serialized by the SDK. */
  subjects: { key: string; value: string };
  /** Forms that are being filled in. */
  drafts: { key: string; value: unknown };
  /** Networks, trust policies, theme, burner key. */
  settings: { key: string; value: unknown };
  /** By network, block, position in the block. */
  logs: { key: [string, number, number]; value: StoredLog };
  /** By network. */
  cursors: { key: string; value: FollowerSnapshot };
}

/** The open database. */
export type Database = IDBPDatabase<QuorateSchema>;

const NAME = "quorate";
const VERSION = 1;

let opened: Promise<Database> | undefined;

/**
 * Opens this origin's database, once per page load.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE` when the browser keeps nothing: private windows of some browsers, a full disk.
 */
export function openDatabase(): Promise<Database> {
  opened ??= open();
  return opened;
}

async function open(): Promise<Database> {
  try {
    const database = await openDB<QuorateSchema>(NAME, VERSION, {
      upgrade(db) {
        for (const store of ["jobs", "queries", "subjects", "drafts", "settings", "logs", "cursors"] as const) {
          db.createObjectStore(store);
        }
      },
      // A newer version of the app in another tab wants to change the stores: make way, the next call opens again.
      blocking: () => {
        database.close();
        opened = undefined;
      },
      terminated: () => {
        opened = undefined;
      },
    });
    return database;
  } catch (cause) {
    opened = undefined;
    throw unavailable(cause);
  }
}

/** Whether this browser lets the app store anything. */
export function hasStorage(): Promise<boolean> {
  return openDatabase().then(
    () => true,
    () => false,
  );
}

/** The error for a failed write. */
export function unavailable(cause: unknown): FatalError {
  return new FatalError(
    "STORAGE_UNAVAILABLE",
    "This browser couldn't save your keys, so nothing was sent. Leave private browsing, allow storage for this site or free some space, then try again.",
    { cause },
  );
}

type DurableStore = "jobs" | "queries" | "subjects" | "drafts" | "settings";

/**
 * Writes one entry, durable when the promise resolves.
 *
 * @param value - Undefined deletes the entry.
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function putDurably(store: DurableStore, key: string, value: unknown): Promise<void> {
  await putAllDurably(store, { [key]: value });
}

/** Like {@link putDurably}, for several entries in one transaction. */
export async function putAllDurably(store: DurableStore, entries: Readonly<Record<string, unknown>>): Promise<void> {
  const database = await openDatabase();

  try {
    const transaction = database.transaction(store, "readwrite", { durability: "strict" });
    const writes = Object.entries(entries).map(([key, value]) =>
      value === undefined ? transaction.store.delete(key) : transaction.store.put(value as never, key),
    );
    await Promise.all([...writes, transaction.done]);
  } catch (cause) {
    throw unavailable(cause);
  }

  for (const key of Object.keys(entries)) notify(store, key);
}

/** Opens a channel to the other tabs. A browser that denies storage may have none. */
export function openChannel(name: string): BroadcastChannel | undefined {
  try {
    return new BroadcastChannel(`quorate/${name}`);
  } catch {
    return undefined;
  }
}

/** A change that another tab, or this one, made. */
export type Change = { readonly store: keyof QuorateSchema | "runs"; readonly key: string };

const listeners = new Set<(change: Change) => void>();
const channel = openChannel("changes");
channel?.addEventListener("message", ({ data }: MessageEvent<Change>) => tell(data));
// Node, where the stores are tested, would wait for it; browsers do not have this.
(channel as { unref?: () => void } | undefined)?.unref?.();

function tell(change: Change): void {
  for (const listener of listeners) listener(change);
}

/** Says that an entry changed, here and in other tabs. */
export function notify(store: Change["store"], key: string): void {
  const change: Change = { store, key };
  tell(change);
  channel?.postMessage(change);
}

/**
 * Subscribes to changes from any tab, including this one.
 *
 * @returns Ends the listening.
 */
export function onChange(listener: (change: Change) => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Runs a task that no other tab of this browser may run at the same time. */
export async function exclusively<T>(name: string, task: () => Promise<T>): Promise<T> {
  return await (await getLocks()).request(`quorate/${name}`, task);
}

/**
 * Web Locks, which browsers deny along with storage, and on pages without HTTPS.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function getLocks(): Promise<LockManager> {
  await openDatabase();
  if (navigator.locks === undefined) throw unavailable(new TypeError("navigator.locks is missing"));
  return navigator.locks;
}
