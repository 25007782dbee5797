import { FatalError, type Store } from "@quorate/core/internal";
import { type IDBPDatabase, openDB } from "idb";
import type { Hex } from "viem";
import type { Unlock } from "./run-store.ts";
import { type RecordKey, type SealedRecords, type SealOptions, sealRecords } from "./sealed-records.ts";
import { openSection } from "./section.ts";

/** A store that all tabs of a site share. Its methods throw FatalError `STORAGE_UNAVAILABLE`. */
export type BrowserStore = Store & {
  /** Collects what a task puts and deletes, and then writes all of it in one transaction. */
  atomically(task: (staged: BrowserStore) => Promise<unknown>): Promise<void>;
  /** The key that encrypts this store's records. It's created on first use, and no script can export it. */
  getKey(): Promise<RecordKey>;
};

type LockManager = {
  request<T>(name: string, options: { ifAvailable?: true }, hold: (lock: unknown) => Promise<T>): Promise<T>;
};
type Ranges = { IDBKeyRange: { bound(lower: string, upper: string): never } };
type Reads = { readonly keys: string[]; readonly values: Promise<readonly (string | undefined)[]> };

const DURABLE = { durability: "strict" } as const;

/** The name of the store that the web app and the SDK share on a site. */
export const SITE_STORE = "quorate";

/** A store in IndexedDB. Its locks are Web Locks, so closing a tab releases them. */
export function browserStore(name: string): BrowserStore {
  let opened: Promise<IDBPDatabase> | undefined;
  let key: Promise<RecordKey> | undefined;
  let reads: Reads | undefined;

  const forget = (): void => {
    opened = undefined;
    key = undefined;
  };

  const run = async <T>(use: (database: IDBPDatabase) => Promise<T>): Promise<T> => {
    try {
      opened ??= open(name, forget);
      return await use(await opened);
    } catch (cause) {
      forget();
      throw storageUnavailable(cause);
    }
  };

  const putAll = (entries: ReadonlyMap<string, string | undefined>): Promise<void> =>
    run(async (database) => {
      const { store, done } = database.transaction("records", "readwrite", DURABLE);
      const writes = [...entries].map(async ([id, text]) =>
        text === undefined ? store.delete(id) : store.put(text, id),
      );
      await Promise.all([...writes, done]);
    });

  /** Reads of the same tick share a transaction, so they're fast, and never see half of an atomic write. */
  const startReads = (): Reads => {
    const keys: string[] = [];
    const values = run((database) => {
      const { store } = database.transaction("records");
      return Promise.all(keys.map((id) => store.get(id)));
    });
    return { keys, values };
  };

  const store: BrowserStore = {
    async get(id) {
      if (reads === undefined) {
        queueMicrotask(() => (reads = undefined));
        reads = startReads();
      }
      const { keys, values } = reads;
      const index = keys.push(id) - 1;
      return (await values)[index];
    },
    keys: (prefix) =>
      run(async (database) => {
        const range = (globalThis as unknown as Ranges).IDBKeyRange.bound(prefix, `${prefix}\uffff`);
        return (await database.getAllKeys("records", range)) as string[];
      }),
    put: (id, text) => putAll(new Map([[id, text]])),
    delete: (id) => putAll(new Map([[id, undefined]])),
    async atomically(task) {
      const entries = new Map<string, string | undefined>();
      const stage = async (id: string, text?: string): Promise<void> => void entries.set(id, text);
      await task({ ...store, put: stage, delete: stage });
      await putAll(entries);
    },
    lock: async (id) => tryLock(`${name}/${id}`),
    getKey: () => (key ??= run(readOrCreateKey)),
  };
  return store;
}

/** A section of a browser's store, encrypted under that store's key. */
export function sealSection<Id extends string = Hex>(
  store: BrowserStore,
  path: string,
  what: SealOptions["what"],
): SealedRecords<Id> {
  return sealRecords<Id>(openSection(store, path), { key: store.getKey, what, refusesPlain: true });
}

/** The same store, whose every call first waits for `ready`. */
export function whenReady(store: BrowserStore, ready: () => Promise<unknown>): BrowserStore {
  return {
    get: (id) => ready().then(() => store.get(id)),
    put: (id, text) => ready().then(() => store.put(id, text)),
    delete: (id) => ready().then(() => store.delete(id)),
    keys: (prefix) => ready().then(() => store.keys(prefix)),
    lock: (id) => ready().then(() => store.lock(id)),
    atomically: (task) => ready().then(() => store.atomically(task)),
    getKey: () => ready().then(store.getKey),
  };
}

async function open(name: string, onClosed: () => void): Promise<IDBPDatabase> {
  const database = await openDB(`${name}/store`, 1, {
    upgrade(created) {
      for (const store of ["records", "keys"]) created.createObjectStore(store);
    },
    // Makes way for a newer release, whose database this one then refuses.
    blocking() {
      database.close();
      onClosed();
    },
    terminated: onClosed,
  });
  return database;
}

async function readOrCreateKey(database: IDBPDatabase): Promise<RecordKey> {
  const stored = await database.get("keys", "records");
  if (stored !== undefined) return stored;

  const created = await crypto.subtle.generateKey({ name: "AES-GCM", length: 256 }, false, ["encrypt", "decrypt"]);
  const { store, done } = database.transaction("keys", "readwrite", DURABLE);
  // Another tab may have been faster.
  const keepFirst = async (): Promise<RecordKey> =>
    (await store.get("records")) ?? (await store.add(created, "records").then(() => created));
  const [key] = await Promise.all([keepFirst(), done]);
  return key;
}

/** The error for a browser that doesn't store. */
export function storageUnavailable(cause: unknown): FatalError {
  return new FatalError(
    "STORAGE_UNAVAILABLE",
    "This browser couldn't save your keys, so nothing was sent. Leave private browsing, allow storage for this site or free some space, then try again.",
    { cause },
  );
}

/** @throws FatalError `STORAGE_UNAVAILABLE` */
export function getWebLocks(): LockManager {
  const locks = (globalThis as { navigator?: { locks?: LockManager } }).navigator?.locks;
  if (locks !== undefined) return locks;
  throw new FatalError(
    "STORAGE_UNAVAILABLE",
    "This page has no Web Locks, which keep two tabs from paying twice. Open it over HTTPS or on localhost.",
  );
}

function tryLock(name: string): Promise<Unlock | undefined> {
  return new Promise((resolve, reject) => {
    const released = getWebLocks().request(name, { ifAvailable: true }, async (lock) => {
      if (lock === null) return resolve(undefined);
      await new Promise<void>((release) =>
        resolve(async () => {
          release();
          await released;
        }),
      );
    });
    released.catch(reject);
  });
}
