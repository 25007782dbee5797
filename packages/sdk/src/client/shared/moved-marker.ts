// A folder that moved into a store no longer knows what was paid, so a file in it stops further use.
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { writeFileAtomic } from "@quorate/core/internal/node";
import * as z from "zod";
import type { RunStore } from "../../store/run-store.ts";

type Folder = { readonly path: string };
type Marker = { readonly storeId: string; readonly isComplete: boolean };

const schema = z.object({ version: z.literal(1), storeId: z.string(), isComplete: z.boolean() });

const toPath = ({ path }: Folder): string => join(path, "moved.json");

/** Whether a move has at least begun. */
export function isMoved(folder: Folder): boolean {
  return existsSync(toPath(folder));
}

/** @throws FatalError `FOLDER_MOVED` if it went to another store, or the marker is unreadable. */
export async function isMoveComplete(folder: Folder, storeId: string): Promise<boolean> {
  if (!isMoved(folder)) return false;

  const json = await readFile(toPath(folder), "utf8")
    .then(JSON.parse)
    .catch(() => undefined);
  const marker = schema.safeParse(json).data;
  if (marker?.storeId !== storeId) throw folderMoved(folder, "another store");
  return marker.isComplete;
}

/** @throws FatalError `FILE_UNUSABLE` */
export async function writeMarker(folder: Folder, marker: Marker): Promise<void> {
  try {
    await writeFileAtomic(toPath(folder), JSON.stringify({ version: 1, ...marker }));
  } catch (cause) {
    const message = `Can't mark ${folder.path} as moved into the store. Make it writable, and connect again.`;
    throw new FatalError("FILE_UNUSABLE", message, { cause });
  }
}

/**
 * Makes a folder's run store stop once the folder moves, even in a process that connected before.
 *
 * @throws FatalError `FOLDER_MOVED`, also from `put` and `lock`.
 */
export function untilMoved(folder: Folder, runs: RunStore): RunStore {
  const getRuns = (): RunStore => {
    if (isMoved(folder)) throw folderMoved(folder, "a store");
    return runs;
  };
  return { ...getRuns(), put: async (key, text) => getRuns().put(key, text), lock: async (key) => getRuns().lock(key) };
}

function folderMoved(folder: Folder, where: string): FatalError {
  return new FatalError(
    "FOLDER_MOVED",
    `${folder.path} has moved into ${where}, so it doesn't know what was paid since. Connect with that store. ` +
      `If it's gone for good, delete ${toPath(folder)}.`,
    { docsPath: "integrate/sdk.md#move-a-folder-in" },
  );
}
