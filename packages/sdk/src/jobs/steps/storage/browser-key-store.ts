import { sealSection } from "../../../store/browser-store.ts";
import { openBrowserStore } from "../../../store/open-browser-store.ts";
import { type RequesterKeyStore, toKeyStore } from "./key-store.ts";

type Page = { navigator?: { storage?: { persist?(): Promise<boolean> } } };

/**
 * Stores a requester's jobs and their keys in IndexedDB, encrypted under a key that can't be exported, and asks the
 * browser not to evict them. Every page of the site can still read them, and clearing the site's data loses the results.
 *
 * @param name Keeps it apart from the site's other stores.
 * @throws Each call: FatalError `STORAGE_UNAVAILABLE`, `KEY_STORE_DAMAGED`, `KEY_STORE_PASSPHRASE_WRONG`;
 *   RetryableError `STORAGE_IN_USE`.
 */
export function browserKeyStore(name?: string): RequesterKeyStore {
  const keyStore = toKeyStore(sealSection(openBrowserStore(name), "jobs", "job"));
  let hasAsked = false;

  return {
    ...keyStore,
    put(record) {
      // Firefox asks the user, so nothing waits for the answer.
      if (!hasAsked) (globalThis as Page).navigator?.storage?.persist?.().catch(() => {});
      hasAsked = true;
      return keyStore.put(record);
    },
  };
}
