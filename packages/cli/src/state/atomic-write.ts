import { existsSync, lchownSync, mkdirSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { writeFileAtomicSync } from "@quorate/core/internal/node";

/** Readable only by the owner. */
const PRIVATE = 0o600;
/** Readable by whoever the umask allows. */
export const SHARED = 0o666;

/** The user and group of the containers that root sets up. No account has this ID. */
export const CONTAINER_ID = 65_532;

/**
 * Writes a file atomically, private by default, and creates missing folders. Symlinks are followed, and devices and
 * pipes are written to directly.
 */
export function safeWriteFile(file: string, content: string | Uint8Array, mode: number = PRIVATE): void {
  makeFolder(dirname(file));
  const there = statSync(file, { throwIfNoEntry: false });
  if (there !== undefined && !there.isFile()) {
    writeFileSync(file, content);
    return;
  }
  writeFileAtomicSync(there === undefined ? file : realpathSync(file), content, mode);

  // A container has to be able to read the settings that root changes.
  const isForContainer = process.getuid?.() === 0 && statSync(dirname(file)).uid === CONTAINER_ID;
  if (isForContainer) lchownSync(file, CONTAINER_ID, CONTAINER_ID);
}

/** Node's recursive mkdir loops forever if a folder can't be created although its parent exists, as in `/proc`. */
function makeFolder(path: string): void {
  if (existsSync(path)) return;
  makeFolder(dirname(path));
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    // Another process was faster.
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
}
