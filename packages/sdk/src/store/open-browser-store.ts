import { RetryableError } from "@quorate/core";
import { type BrowserStore, browserStore, SITE_STORE, whenReady } from "./browser-store.ts";
import { moveSdkDatabases, SDK_DATABASES } from "./released-databases.ts";

const MOVE_TIMEOUT_MS = 30_000;

/** The store behind `browserKeyStore` and `browserRunStore`, with what earlier releases stored under that name. */
export function openBrowserStore(name: string | undefined): BrowserStore {
  const isDefault = name === undefined || SDK_DATABASES.includes(name);
  const store = browserStore(isDefault ? SITE_STORE : name);

  let moved: Promise<void> | undefined;
  return whenReady(store, () => {
    moved ??= limitWait(moveSdkDatabases(store, isDefault ? SDK_DATABASES : [name])).catch((error: unknown) => {
      moved = undefined;
      throw error;
    });
    return moved;
  });
}

function limitWait(moving: Promise<void>): Promise<void> {
  const message =
    "This browser's store is still being upgraded, so nothing was sent. Close or reload this site's other tabs, then try again.";

  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new RetryableError("STORAGE_IN_USE", message)), MOVE_TIMEOUT_MS);
    moving.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
