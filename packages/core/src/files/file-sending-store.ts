import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { waitForLock } from "../async/waiting.ts";
import { isQuorateError } from "../errors.ts";
import { writeFileAtomic } from "./atomic-files.ts";
import { type FileLock, lockFile } from "./file-lock.ts";

/** Delay between lock attempts. The kernel doesn't queue waiters for these locks. */
const PAUSE_MS = 50;

/** Per-account locks and notes, for the SDK clients' `sending` option. */
export type FileSendingStore = {
  /** Runs a task under the account's lock, which covers all processes that use this folder. */
  alone<T>(account: string, task: () => Promise<T>, signal?: AbortSignal): Promise<T>;
  /** Reads an account's last note. */
  read(account: string): Promise<string | undefined>;
  /** Durably stores an account's note. */
  write(account: string, text: string): Promise<void>;
};

/**
 * Lets several processes on one machine send from the same account. They take turns, and each sees the others' pending
 * transactions. The lock is an OS lock, so it's released however its process dies.
 *
 * @param folder Where notes are stored. Created on first use.
 */
export function fileSendingStore(folder: string): FileSendingStore {
  const fileOf = (account: string): string => join(folder, `${account}.json`);
  return {
    async alone(account, task, signal = new AbortController().signal) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      const lock = await waitForLock(() => tryLockFile(join(folder, account)), PAUSE_MS, signal);
      try {
        return await task();
      } finally {
        lock.close();
      }
    },
    async read(account) {
      try {
        return await readFile(fileOf(account), "utf8");
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
        throw error;
      }
    },
    async write(account, text) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await writeFileAtomic(fileOf(account), text);
    },
  };
}

/** Unlike `tryLock`, it leaves the lock files for the next transaction. */
function tryLockFile(path: string): FileLock | undefined {
  try {
    return lockFile(path);
  } catch (error) {
    if (isQuorateError(error, "ALREADY_RUNNING")) return undefined;
    throw error;
  }
}
