// A folder that moved into a shared store no longer knows what was paid, so a file in it stops further use. Release 0.6.0
// stops at any such file, even in a running process. So every folder gets one, of version 2 until it moves.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { writeFileAtomic } from "@quorate/core/internal/node";
import * as z from "zod";
import type { RunStore } from "../../store/run-store.ts";

type Folder = { readonly path: string };
type Marker = { readonly storeId: string; readonly isComplete: boolean };

const NOT_MOVED = JSON.stringify({ version: 2, note: "This folder needs Quorate 0.7.0 or later. Keep this file." });

const schema = z.object({ version: z.literal(1), storeId: z.string(), isComplete: z.boolean() });

const toPath = ({ path }: Folder): string => join(path, "moved.json");

/** Whether a move has at least begun. */
export function isMoved(folder: Folder): boolean {
  return (readMarker(folder) ?? NOT_MOVED) !== NOT_MOVED;
}

/** @throws FatalError `FOLDER_MOVED` if it went to another store, or the marker is unreadable. */
export function isMoveComplete(folder: Folder, storeId: string): boolean {
  if (!isMoved(folder)) return false;

  const marker = parseMarker(readMarker(folder) ?? "");
  if (marker?.storeId !== storeId) throw folderMoved(folder, "another store");
  return marker.isComplete;
}

/** @throws FatalError `FILE_UNUSABLE` */
export function markMoved(folder: Folder, marker: Marker): Promise<void> {
  return writeMarker(folder, JSON.stringify({ version: 1, ...marker }), true);
}

/**
 * Makes release 0.6.0 refuse a folder.
 *
 * @throws FatalError `FILE_UNUSABLE`
 */
export async function markUpgraded(folder: Folder): Promise<void> {
  if (readMarker(folder) === undefined) await writeMarker(folder, NOT_MOVED, false);
}

/** @throws FatalError `FOLDER_MOVED` */
export function requireNotMoved(folder: Folder): void {
  if (isMoved(folder)) throw folderMoved(folder, "a store");
}

/**
 * Makes a folder's run store stop once the folder moves, even in a process that connected before.
 *
 * @returns A store whose `put` and `lock` throw FatalError `FOLDER_MOVED`.
 */
export function untilMoved(folder: Folder, runs: RunStore): RunStore {
  const getRuns = (): RunStore => {
    requireNotMoved(folder);
    return runs;
  };
  return { ...runs, put: async (key, text) => getRuns().put(key, text), lock: async (key) => getRuns().lock(key) };
}

function readMarker(folder: Folder): string | undefined {
  try {
    return readFileSync(toPath(folder), "utf8");
  } catch (error) {
    const isMissing = ["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "");
    return isMissing ? undefined : "";
  }
}

function parseMarker(text: string): Marker | undefined {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

async function writeMarker(folder: Folder, text: string, replace: boolean): Promise<void> {
  try {
    await writeFileAtomic(toPath(folder), text, { replace });
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === "EEXIST") return;
    throw new FatalError("FILE_UNUSABLE", `Can't write ${toPath(folder)}. Make its folder writable.`, { cause });
  }
}

function folderMoved(folder: Folder, where: string): FatalError {
  return new FatalError(
    "FOLDER_MOVED",
    `${folder.path} has moved into ${where}, so it doesn't know what was paid since. Connect with that store. ` +
      `If it's gone for good, delete ${toPath(folder)}.`,
    { docsPath: "integrate/sdk.md#move-a-folder-in" },
  );
}
