import type { Store } from "@quorate/core/internal";
import type { RunStore } from "../../store/run-store.ts";
import { openSection } from "../../store/section.ts";
import { getLossHandler } from "./lost-locks.ts";

/** The part of the caller's store that stands for one folder. Keys outside `sdk/` are the application's. */
export function openSharedSection(store: Store, path: string): RunStore {
  const reportingLosses: Store = {
    get: (key) => store.get(key),
    put: (key, value) => store.put(key, value),
    delete: (key) => store.delete(key),
    keys: (prefix) => store.keys(prefix),
    lock: (key) => store.lock(key, getLossHandler()),
  };
  return openSection(reportingLosses, `sdk/${path}`);
}

/** Whether a value has a store's methods. */
export function isStore(value: unknown): boolean {
  return ["get", "put", "delete", "keys", "lock"].every((name) => typeof Object(value)[name] === "function");
}
