import { closeSync, openSync, readdirSync, readSync, realpathSync, type Stats, statSync } from "node:fs";

/** Undefined for any path that can't be examined. */
export function stat(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** A folder's names in order, or none if it can't be listed. */
export function listNames(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

/** Follows links. A path that isn't there stays as it is. */
export function toRealPath(path: string): string {
  return stat(path) === undefined ? path : realpathSync(path);
}

/** Reads at most that many bytes of a file. */
export function readStart(path: string, bytes: number): Buffer {
  const start = Buffer.alloc(bytes);
  const file = openSync(path, "r");
  try {
    return start.subarray(0, readSync(file, start));
  } finally {
    closeSync(file);
  }
}
