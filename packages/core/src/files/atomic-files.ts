import { randomBytes } from "node:crypto";
import { renameSync, rmSync, writeFileSync } from "node:fs";
import { link, open, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";

/** Options of {@link writeFileAtomic}. */
export type AtomicWriteOptions = {
  /** False for a cache: faster, but the file may be lost or damaged after a power failure. Default: true. */
  readonly durable?: boolean;
  /** False fails with `EEXIST` if the file exists. Default: true. */
  readonly replace?: boolean;
  /** An existing directory on the same file system for the temporary file. Default: the file's own. */
  readonly temporaryDirectory?: string;
};

/** Pauses before each retry of a rename on Windows. */
const RETRY_DELAYS_MS: readonly number[] = [10, 20, 50, 100, 200, 500, 1_000];

/**
 * Writes a file that only its owner can read. Readers see the old content or the new, never a part.
 *
 * @param path Its directory must exist.
 * @param content Text is written as UTF-8.
 * @param options Durability, and whether an existing file is replaced.
 * @throws The file system's error. No temporary file is left.
 */
export async function writeFileAtomic(
  path: string,
  content: string | Uint8Array | readonly Uint8Array[],
  options: AtomicWriteOptions = {},
): Promise<void> {
  const { durable = true, replace = true, temporaryDirectory = dirname(path) } = options;
  const temporary = getTemporaryPath(temporaryDirectory);

  const file = await open(temporary, "wx", 0o600);
  try {
    try {
      await writeFile(file, content);
      if (durable) await file.sync();
    } finally {
      await file.close();
    }
    // A link fails where a rename would replace.
    await (replace ? replaceFile : link)(temporary, path);
  } finally {
    await rm(temporary, { force: true }).catch(() => {});
  }

  if (durable) await syncDirectory(dirname(path));
}

/**
 * The blocking form of {@link writeFileAtomic}. It always replaces the file, and doesn't flush it to disk, so a power
 * failure can lose it.
 *
 * @param mode Permissions, before the umask. Default: only the owner can read and write.
 * @throws The file system's error. No temporary file is left.
 */
export function writeFileAtomicSync(path: string, content: string | Uint8Array, mode = 0o600): void {
  const temporary = getTemporaryPath(dirname(path));
  try {
    writeFileSync(temporary, content, { mode, flag: "wx" });
    replaceFileSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}

/** Not derived from the target's name, which may already have the maximum length. */
function getTemporaryPath(directory: string): string {
  return join(directory, `.${randomBytes(8).toString("hex")}.tmp`);
}

/**
 * Makes changes to a directory's entries survive a power failure. Does nothing on Windows, which can't sync one.
 *
 * @param path The directory, not the file in it.
 */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === "win32") return;
  const directory = await open(path, "r");
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

/**
 * Renames a file over another one. On Windows that fails while a reader or virus scanner has either open, so it
 * retries briefly there.
 *
 * @param from The new content.
 * @param to The file to replace.
 */
function replaceFileSync(from: string, to: string): void {
  for (let attempt = 0; ; attempt++) {
    try {
      renameSync(from, to);
      return;
    } catch (error) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, getRetryDelay(error, attempt));
    }
  }
}

async function replaceFile(from: string, to: string): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await rename(from, to);
    } catch (error) {
      await setTimeout(getRetryDelay(error, attempt));
    }
  }
}

/** Throws the error if a retry is pointless. */
function getRetryDelay(error: unknown, attempt: number): number {
  const { code = "" } = error as NodeJS.ErrnoException;
  const delayMs = RETRY_DELAYS_MS[attempt];
  if (process.platform !== "win32" || !["EPERM", "EACCES", "EBUSY"].includes(code) || delayMs === undefined)
    throw error;
  return delayMs;
}
