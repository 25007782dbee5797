import type { Store } from "@quorate/core/internal";
import { checkRunKey, type RunStore } from "./run-store.ts";

/** The records of a store under one path, such as `jobs`. */
export function openSection(store: Store, path: string): RunStore {
  const root = `${path}/`;
  const toKey = (key: string): string => root + checkRunKey(key);
  return {
    get: async (key) => store.get(toKey(key)),
    put: async (key, value) => store.put(toKey(key), value),
    delete: async (key) => store.delete(toKey(key)),
    keys: async (prefix) =>
      (await store.keys(root + prefix)).map((key) => key.slice(root.length)).filter((key) => !key.includes("/")),
    lock: async (key) => store.lock(toKey(key)),
  };
}

/** Returns false if the key has another value, which stays. The caller holds its lock. */
export async function putIfAbsent<Key extends string>(
  target: { get(key: Key): Promise<string | undefined>; put(key: Key, text: string): Promise<void> },
  key: Key,
  text: string,
): Promise<boolean> {
  const existing = await target.get(key);
  if (existing === undefined) await target.put(key, text);
  return (existing ?? text) === text;
}
