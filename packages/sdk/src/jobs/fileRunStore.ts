import { randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { writeFileAtomic } from "@quorate/core/node";
import { checkRunKey, type RunStore, type Unlock } from "./runStore.ts";

/** Options of {@link fileRunStore}. */
export type FileRunStoreOptions = {
  /** Created with mode 0700. Each key is one file. */
  readonly directory: string;
  /**
   * Locks a path, or returns undefined if it's locked. The default tells a live holder by its process ID, so it only excludes
   * processes that can see each other. Pass a lock of the kernel if containers or machines share the folder.
   */
  readonly lock?: ((path: string) => Unlock | undefined | Promise<Unlock | undefined>) | undefined;
};

/** A run store in a folder. */
export function fileRunStore({ directory, lock }: FileRunStoreOptions): RunStore {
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
      return lock === undefined ? lockByPid(directory, checkRunKey(key)) : lock(toPath(key));
    },
  };
}

/** Claims of this process. One with its ID that isn't here is from an earlier process, as after a container's restart. */
const claims = new Set<string>();

/** Each caller writes a claim of its own, then looks for others. Two at the same moment may both give up, but never both win. */
async function lockByPid(directory: string, key: string): Promise<Unlock | undefined> {
  const own = `${key}.${process.pid}.${randomUUID()}.claim`;
  const unlock = async (): Promise<void> => {
    await rm(join(directory, own), { force: true });
    claims.delete(own);
  };
  claims.add(own);
  await writeFile(join(directory, own), "", { mode: 0o600 });
  for (const name of await readdir(directory)) {
    const [claimed, pid, , extension] = name.split(".");
    if (claimed !== key || extension !== "claim" || name === own) continue;
    if (Number(pid) === process.pid ? claims.has(name) : isAlive(Number(pid))) {
      await unlock();
      return undefined;
    }
    await rm(join(directory, name), { force: true });
  }
  return unlock;
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== "ENOENT") throw error;
}
