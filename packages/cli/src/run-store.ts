import { join } from "node:path";
import { isQuorateError } from "@quorate/core";
import type { RunStore, Unlock } from "@quorate/sdk/jobs";
import { fileRunStore } from "@quorate/sdk/node";
import { lockFile } from "@quorate/service";

/** The progress of the state folder's runs, batches and series. Reading it needs no passphrase. */
export function getRunStore(home: string): RunStore {
  return fileRunStore({ directory: join(home, "workflows"), lock: tryLock });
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
