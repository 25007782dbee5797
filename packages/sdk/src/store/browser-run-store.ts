import { FatalError } from "@quorate/core";
import { browserRecords } from "./browser-records.ts";
import { checkRunKey, type RunStore, type Unlock } from "./run-store.ts";

type LockManager = {
  request(name: string, options: { ifAvailable: true }, hold: (lock: unknown) => Promise<void>): Promise<void>;
};

/**
 * A run store in IndexedDB, shared by all tabs of a site. Its locks are Web Locks, so closing a tab releases them.
 *
 * @param name The database's name.
 * @throws Each call: FatalError `STORAGE_UNAVAILABLE`, also for a database that a newer version wrote.
 */
export function browserRunStore(name = "quorate-runs"): RunStore {
  const records = browserRecords(name);
  return {
    get: async (key) => records.get(checkRunKey(key)),
    put: async (key, value) => records.put(checkRunKey(key), value),
    delete: async (key) => records.delete(checkRunKey(key)),
    keys: async (prefix) => (await records.keys()).filter((key) => key.startsWith(prefix)),
    lock: async (key) => tryLock(`${name}/${checkRunKey(key)}`),
  };
}

function tryLock(name: string): Promise<Unlock | undefined> {
  const locks = (globalThis as { navigator?: { locks?: LockManager } }).navigator?.locks;
  if (locks === undefined) {
    throw new FatalError(
      "STORAGE_UNAVAILABLE",
      "This page has no Web Locks, which keep two tabs from paying twice. Open it over HTTPS or on localhost.",
    );
  }
  return new Promise((resolve, reject) => {
    const released = locks.request(name, { ifAvailable: true }, async (lock) => {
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
