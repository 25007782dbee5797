import { openBrowserStore } from "./open-browser-store.ts";
import type { RunStore } from "./run-store.ts";
import { openSection } from "./section.ts";

/**
 * A run store in IndexedDB, shared by all tabs of a site. Its locks are Web Locks, so closing a tab releases them.
 *
 * @param name Keeps it apart from the site's other stores.
 * @throws Each call: FatalError `STORAGE_UNAVAILABLE`, also for a database that a newer version wrote; RetryableError
 *   `STORAGE_IN_USE`.
 */
export function browserRunStore(name?: string): RunStore {
  return openSection(openBrowserStore(name), "runs");
}
