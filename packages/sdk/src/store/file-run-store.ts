import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { checkOptions } from "@quorate/core/internal";
import { tryLock, writeFileAtomic } from "@quorate/core/internal/node";
import { checkRunKey, type RunStore } from "./run-store.ts";

/** Options of {@link fileRunStore}. */
export type FileRunStoreOptions = {
  /** Created with mode 0700. Each key is one file. */
  readonly directory: string;
};

/**
 * A run store in a folder. Its locks are the kernel's: they exclude other threads, processes and containers, and a
 * crash releases them.
 */
export function fileRunStore(options: FileRunStoreOptions): RunStore {
  checkOptions("fileRunStore", options, { directory: true });
  const { directory } = options;
  const toPath = (key: string): string => join(directory, `${checkRunKey(key)}.json`);
  const create = (): Promise<unknown> => mkdir(directory, { recursive: true, mode: 0o700 });
  return {
    get: async (key) => readFile(toPath(key), "utf8").catch(ignoreMissing),
    async put(key, value) {
      await create();
      await writeFileAtomic(toPath(key), value);
    },
    delete: async (key) => rm(toPath(key), { force: true }),
    async keys(prefix) {
      const names = (await readdir(directory).catch(ignoreMissing)) ?? [];
      const keys = names.flatMap((name) => /^([a-z0-9][a-z0-9-]*)\.json$/.exec(name)?.[1] ?? []);
      return keys.filter((key) => key.startsWith(prefix)).sort();
    },
    async lock(key) {
      await create();
      return tryLock(toPath(key));
    },
  };
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}
