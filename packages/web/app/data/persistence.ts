// Browsers evict a site's storage, and the keys in it, unless they have granted persistence.
import { useEffect } from "react";
import { createStore, useStore } from "../lib/store.ts";

const mayBeEvicted = createStore(false);

async function record(answer: Promise<boolean> | undefined): Promise<void> {
  const isPersistent = await answer?.catch(() => false);
  mayBeEvicted.set(isPersistent !== true);
}

/** Asks the browser to keep this site's storage. Firefox asks the user, so nothing waits for the answer. */
export function requestPersistence(): void {
  void record(navigator.storage?.persist?.());
}

/** Whether the browser may delete this site's storage by itself. */
export function useMayBeEvicted(): boolean {
  useEffect(() => void record(navigator.storage?.persisted?.()), []);
  return useStore(mayBeEvicted);
}
