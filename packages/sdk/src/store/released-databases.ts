// Moves the IndexedDB databases of 0.6.0 and earlier into a browser's store.
//
// Each database first gets version 2, which those releases refuse, so they can't pay again. A record is deleted once
// its copy is durable, and nobody uses the store until none is left, so an interrupted move can simply be repeated.
import { type IDBPDatabase, openDB } from "idb";
import { type BrowserStore, getWebLocks, sealSection, storageUnavailable } from "./browser-store.ts";
import { openSection } from "./section.ts";

/** The databases that the SDK's stores had by default. */
export const SDK_DATABASES: readonly string[] = ["quorate-jobs", "quorate-runs"];

const JOB_ID = /^0x[0-9a-f]{64}$/;
const RECORDS_PER_WRITE = 32;

/** One object store of a database at version 2. */
export type ReleasedRecords = {
  readonly database: IDBPDatabase;
  readonly objectStore: string;
  readonly stays?: (key: string) => boolean;
  readonly copy: (target: BrowserStore, key: string, value: never) => Promise<void>;
};

/** Empties an object store into a browser's store. */
export async function moveRecords(store: BrowserStore, source: ReleasedRecords): Promise<void> {
  const { database, objectStore, stays, copy } = source;
  if (!database.objectStoreNames.contains(objectStore)) return;

  const listKeys = async (): Promise<string[]> =>
    ((await database.getAllKeys(objectStore)) as string[]).filter((key) => !stays?.(key));
  if ((await listKeys()).length === 0) return;

  // Without the lock, a slow tab could copy an old record over one that a faster tab has changed since.
  await getWebLocks().request(`${database.name}/move`, {}, async () => {
    const left = await listKeys();
    while (left.length > 0) {
      const keys = left.splice(0, RECORDS_PER_WRITE);
      await store.atomically(async (staged) => {
        for (const key of keys) await copy(staged, key, (await database.get(objectStore, key)) as never);
      });

      const transaction = database.transaction(objectStore, "readwrite", { durability: "strict" });
      await Promise.all([...keys.map(async (key) => transaction.store.delete(key)), transaction.done]);
    }
  });
}

/**
 * Moves the databases of a key store and a run store. It waits while an earlier release has one open, since those
 * never close it, and could go on paying.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`
 */
export async function moveSdkDatabases(store: BrowserStore, names: readonly string[] = SDK_DATABASES): Promise<void> {
  const move = async (name: string): Promise<void> => {
    const database = await openDB(name, 2);
    await moveRecords(store, { database, objectStore: "records", copy: copySdkRecord }).finally(() => database.close());
  };

  await Promise.all(names.map(move)).catch((cause: unknown) => {
    throw storageUnavailable(cause);
  });
}

/** Both stores may have been given the same database. */
function copySdkRecord(target: BrowserStore, key: string, text: string): Promise<void> {
  const section = JOB_ID.test(key) ? sealSection<string>(target, "jobs", "job") : openSection(target, "runs");
  return section.put(key, text);
}
