// Compiler output by the hash of its inputs, shared by a user's clones and worktrees. It holds no test results.
import { hash } from "node:crypto";
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";

const RETENTION_MS = 14 * 86_400_000;

/** Without a writable home folder, as in some containers, the checkout has its own cache. */
function createCacheFolder(): string {
  try {
    return createWritable(resolve(homedir(), process.env.XDG_CACHE_HOME || ".cache", "quorate-build"));
  } catch {
    return createWritable(join(import.meta.dirname, "../../.cache/build"));
  }
}

/** Returns the real path, since circom doesn't follow links. */
function createWritable(folder: string): string {
  mkdirSync(folder, { recursive: true });
  accessSync(folder, constants.W_OK);
  return realpathSync(folder);
}

/**
 * Returns the folder that `build` filled from these inputs, now or earlier. It appears whole or not at all, so
 * concurrent builds do no harm.
 *
 * @param inputs - Everything that the output depends on, including the compiler's version.
 */
export async function buildCached(
  label: string,
  inputs: readonly string[],
  build: (folder: string) => Promise<void>,
): Promise<string> {
  const cache = createCacheFolder();
  const entry = join(cache, `${label}-${hash("sha256", JSON.stringify(inputs))}`);
  if (existsSync(entry)) {
    utimesSync(entry, new Date(), new Date());
    return entry;
  }

  removeUnused(cache);

  const draft = mkdtempSync(join(cache, "draft-"));
  try {
    await build(draft);
    renameSync(draft, entry);
  } catch (error) {
    if (!existsSync(entry)) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return entry;
}

function removeUnused(cache: string): void {
  for (const name of readdirSync(cache)) {
    const entry = join(cache, name);
    const usedAt = statSync(entry, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Date.now() - usedAt > RETENTION_MS) rmSync(entry, { recursive: true, force: true });
  }
}
