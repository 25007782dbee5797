import { existsSync, mkdirSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { replaceFileSync } from "@quorate/core/node";

/** Only its owner reads it. */
const PRIVATE = 0o600;
/** Whoever the account's settings let. */
export const SHARED = 0o666;

/**
 * Writes a file, whole or not at all: half of one would look like one. A link stays a link, and a device or pipe gets the content.
 *
 * @param file - Path; missing folders are made.
 * @param content - What it holds.
 * @param mode - Who may read it; only its owner unless told.
 */
export function writeWhole(file: string, content: string | Uint8Array, mode: number = PRIVATE): void {
  makeFolder(dirname(file));
  const there = statSync(file, { throwIfNoEntry: false });
  if (there !== undefined && !there.isFile()) {
    writeFileSync(file, content);
    return;
  }
  const target = there === undefined ? file : realpathSync(file);
  // Not named after the file, whose name may be as long as a name can be.
  const temporary = join(dirname(target), `.quorate.${process.pid}.tmp`);
  try {
    writeFileSync(temporary, content, { mode });
    replaceFileSync(temporary, target);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}

/** Node's own way never ends where a folder can't be made though the one above it is there, as in `/proc`. */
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
