// Opens this browser's storage: the store, which has all that must not be lost, and a database of caches.
import type { FollowerSnapshot } from "@quorate/chain/internal";
import { type BrowserStore, browserStore, SITE_STORE, storageUnavailable, whenReady } from "@quorate/sdk/internal";
import { type DBSchema, type IDBPDatabase, openDB } from "idb";
import { createStore, type Store } from "../lib/store.ts";
import type { StoredLog } from "./log.ts";

/** What can be read from the chain again, or only describes this browser. It has no secrets, and isn't backed up. */
export interface QuorateSchema extends DBSchema {
  /** Those that `isCached` names. */
  settings: { key: string; value: unknown };
  /** By network, block, position in the block. */
  logs: { key: [string, number, number]; value: StoredLog };
  /** By network. */
  cursors: { key: string; value: FollowerSnapshot };
}

/** The open database of caches. */
export type Database = IDBPDatabase<QuorateSchema>;

/** The store's sections. A backup has them all. */
export const SECTIONS = ["jobs", "queries", "subjects", "runs", "sending", "drafts", "settings"] as const;

/** One of {@link SECTIONS}. */
export type Section = (typeof SECTIONS)[number];

const NAME = "quorate";
/** 0.6.0 kept its keys in version 1, and refuses this one. */
const VERSION = 2;
const MOVED = "local/moved";
const SLOW_MS = 3_000;

const unmoved = browserStore(SITE_STORE);
let opened: Promise<Database> | undefined;

/** This site's store. */
export const store: BrowserStore = whenReady(unmoved, openDatabase);

/** Whether opening takes long, as it does while a tab with an earlier release is open. */
export const isOpeningSlowly: Store<boolean> = createStore(false);

/**
 * Opens the caches once per page load, and moves what earlier releases stored.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE` when the browser keeps nothing: private windows of some browsers, a full disk.
 */
export function openDatabase(): Promise<Database> {
  opened ??= open();
  return opened;
}

async function open(): Promise<Database> {
  const timer = setTimeout(() => isOpeningSlowly.set(true), SLOW_MS);
  try {
    const database = await openDB<QuorateSchema>(NAME, VERSION, {
      upgrade(db, oldVersion) {
        if (oldVersion === 0) for (const name of ["settings", "logs", "cursors"] as const) db.createObjectStore(name);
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

    await Promise.all([unmoved.getKey(), finishUpgrade(database as IDBPDatabase)]);
    return database;
  } catch (cause) {
    opened = undefined;
    throw storageUnavailable(cause);
  } finally {
    clearTimeout(timer);
    isOpeningSlowly.set(false);
  }
}

async function finishUpgrade(database: IDBPDatabase): Promise<void> {
  const wasVersion1 = database.objectStoreNames.contains("jobs");
  if (!wasVersion1 || (await database.get("settings", MOVED)) === true) return;

  const { moveReleasedData } = await import("./released-data.ts");
  await moveReleasedData(database, unmoved);
  await database.put("settings", true, MOVED);
}

/** Whether this browser lets the app store anything. */
export function hasStorage(): Promise<boolean> {
  return openDatabase().then(
    () => true,
    () => false,
  );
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
export type Change = { readonly store: Section; readonly key: string };

const listeners = new Set<(change: Change) => void>();
const channel = openChannel("changes");
channel?.addEventListener("message", ({ data }: MessageEvent<Change>) => tell(data));
// Node, where the stores are tested, would wait for it; browsers do not have this.
(channel as { unref?: () => void } | undefined)?.unref?.();

function tell(change: Change): void {
  for (const listener of listeners) listener(change);
}

/** Says that an entry changed, here and in other tabs. */
export function notify(section: Section, key: string): void {
  const change: Change = { store: section, key };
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
  if (navigator.locks === undefined) throw storageUnavailable(new TypeError("navigator.locks is missing"));
  return navigator.locks;
}
