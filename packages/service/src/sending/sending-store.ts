import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { sleep } from "@quorate/chain";
import { isQuorateError } from "@quorate/core";
import { type FileLock, lockFile } from "@quorate/core/node";
import { replaceSecretFile } from "../keystore/files.ts";

/** Between two tries for a turn, milliseconds. The kernel has no queue for these locks. */
const PAUSE_MS = 50;

/** Turns and notes of accounts, as clients of the SDK take them in `sending`. */
export type FileSendingStore = {
  /** Runs a task while no other one of the account runs, in any process of the folder. */
  alone<T>(account: string, task: () => Promise<T>, signal?: AbortSignal): Promise<T>;
  /** What was written last for an account. */
  read(account: string): Promise<string | undefined>;
  /** Keeps a text for an account, durable when the promise resolves. */
  write(account: string, text: string): Promise<void>;
};

/**
 * Lets several processes of one machine send with the same account: they take turns, and each knows what the others
 * have under way. The turn is a lock of the operating system, so it ends with its process, however that dies.
 *
 * @param folder Folder of the notes; made when it is first used.
 */
export function fileSendingStore(folder: string): FileSendingStore {
  const fileOf = (account: string): string => join(folder, `${account}.json`);
  return {
    async alone(account, task, signal = new AbortController().signal) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      for (;;) {
        signal.throwIfAborted();
        let lock: FileLock;
        try {
          lock = lockFile(join(folder, account));
        } catch (error) {
          if (!isQuorateError(error, "ALREADY_RUNNING")) throw error;
          await sleep(PAUSE_MS * (1 + Math.random()), signal);
          continue;
        }
        try {
          return await task();
        } finally {
          lock.close();
        }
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
    write: (account, text) => replaceSecretFile(fileOf(account), text),
  };
}
