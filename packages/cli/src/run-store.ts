import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isQuorateError } from "@quorate/core";
import type { RunStore, Unlock } from "@quorate/sdk/jobs";
import { lockFile } from "@quorate/service";
import { writeWhole } from "./write-whole.ts";

/** The progress of the state folder's runs, batches and series. Reading it needs no passphrase. */
export function getRunStore(home: string): RunStore {
  const directory = join(home, "workflows");
  const file = (key: string): string => join(directory, `${key}.json`);
  return {
    get: async (key) => (existsSync(file(key)) ? readFileSync(file(key), "utf8") : undefined),
    put: async (key, value) => writeWhole(file(key), value),
    delete: async (key) => rmSync(file(key), { force: true }),
    keys: async (prefix) =>
      (existsSync(directory) ? readdirSync(directory) : [])
        .filter((name) => name.startsWith(prefix) && name.endsWith(".json"))
        .map((name) => name.slice(0, -".json".length))
        .sort(),
    async lock(key) {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      return tryLock(file(key));
    },
  };
}

/** Takes the kernel's lock of a path. Undefined if another command has it. */
export function tryLock(path: string): Unlock | undefined {
  try {
    const lock = lockFile(path);
    return async () => lock.close({ remove: true });
  } catch (error) {
    if (isQuorateError(error, "ALREADY_RUNNING")) return undefined;
    throw error;
  }
}
