import { FatalError } from "@quorate/core";

/** Releases a lock. */
export type Unlock = () => Promise<void>;

/**
 * Where workflows save their progress, as text by key. A value is durable once `put` resolves, and is replaced
 * atomically.
 */
export type RunStore = {
  get(key: string): Promise<string | undefined>;
  put(key: string, value: string): Promise<void>;
  delete(key: string): Promise<void>;
  keys(prefix: string): Promise<readonly string[]>;
  /**
   * Locks a key against other callers, processes and tabs, without waiting. Undefined if one has it. A crash releases
   * it.
   */
  lock(key: string): Promise<Unlock | undefined>;
};

/**
 * Checks that a key is safe as a file name on every platform.
 *
 * @throws FatalError `RUN_KEY_INVALID`
 */
export function checkRunKey(key: string): string {
  if (/^[a-z0-9][a-z0-9-]{0,159}$/.test(key)) return key;
  throw new FatalError("RUN_KEY_INVALID", "A key of the run store has 1 to 160 lowercase letters, digits and hyphens.");
}

/** A run store that lasts as long as the process. */
export function memoryRunStore(): RunStore {
  const values = new Map<string, string>();
  const locked = new Set<string>();
  return {
    get: async (key) => values.get(checkRunKey(key)),
    put: async (key, value) => void values.set(checkRunKey(key), value),
    delete: async (key) => void values.delete(checkRunKey(key)),
    keys: async (prefix) => [...values.keys()].filter((key) => key.startsWith(prefix)).sort(),
    async lock(key) {
      if (locked.has(checkRunKey(key))) return undefined;
      locked.add(key);
      return async () => void locked.delete(key);
    },
  };
}
