// Saves unsent forms. A form shows a change before it's on disk, and a browser aborts the writes of a page that
// unloads, so the page asks before it's left during a write.
import { readValues, writeValues } from "./values.ts";

/** Values by key. Undefined deletes an entry. */
export type DraftEntries = Readonly<Record<string, unknown>>;

/** The entries of the next transaction. */
let queued: DraftEntries | undefined;
let lastWrite: Promise<void> = Promise.resolve();

const confirmLeaving = (event: Event): void => event.preventDefault();

/**
 * Saves entries atomically. Calls in the same tick, or during an earlier write, share a transaction.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export function writeDrafts(entries: DraftEntries): Promise<void> {
  if (queued === undefined) lastWrite = lastWrite.then(writeQueued, writeQueued);
  queued = { ...queued, ...entries };

  addEventListener("beforeunload", confirmLeaving);
  return lastWrite;
}

async function writeQueued(): Promise<void> {
  const entries = queued ?? {};
  queued = undefined;

  try {
    await writeValues("drafts", entries);
  } finally {
    if (queued === undefined) removeEventListener("beforeunload", confirmLeaving);
  }
}

/** Reads entries atomically, after this tab's earlier writes. */
export async function readDrafts(keys: readonly string[]): Promise<readonly unknown[]> {
  await lastWrite.catch(() => {});

  return await readValues("drafts", keys);
}
