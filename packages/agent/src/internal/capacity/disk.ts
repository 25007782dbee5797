import { statfsSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import type { StoredBytes } from "../journal/stored-bytes.ts";
import { isStranger, type RequesterLists } from "./requesters.ts";

/** Space for results, in bytes. */
export type DiskSpace = {
  /** What is free, and what results take. */
  readonly total: bigint;
  /** What each stranger's results take. They're kept long after their jobs have left the agent's state. */
  readonly strangers: ReadonlyMap<string, bigint>;
};

/** Measures the disk that holds the journal. Undefined for a journal in memory. */
export function readDiskSpace(db: DatabaseSync, stored: StoredBytes, lists: RequesterLists): DiskSpace | undefined {
  const file = db.prepare("PRAGMA database_list").get()?.file;
  if (!file) return undefined;

  const { bavail, bsize } = statfsSync(file as string, { bigint: true });
  const space = { total: bavail * bsize, strangers: new Map<string, bigint>() };
  for (const [requester, bytes] of stored) {
    space.total += bytes;
    if (isStranger(lists, requester)) space.strangers.set(requester, bytes);
  }
  return space;
}
