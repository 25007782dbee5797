// Where the records of 0.6.0 and earlier go. They were unencrypted, and beside the caches.
import { type BrowserStore, moveRecords, moveSdkDatabases, sealSection } from "@quorate/sdk/internal";
import type { IDBPDatabase } from "idb";
import type { Hex } from "viem";
import { isCached, openValueRecords } from "./value-records.ts";
import { encodeValue } from "./value-text.ts";

const copiers = {
  jobs: (target, id, text) => sealSection(target, "jobs", "job").put(id as Hex, text),
  queries: (target, id, text) => sealSection(target, "queries", "query").put(id as Hex, text),
  subjects: (target, id, text) => sealSection(target, "subjects", "subject").put(id as Hex, text),
  drafts: (target, name, value) => openValueRecords(target, "drafts").put(name, encodeValue(value)),
  settings: (target, name, value) =>
    name.startsWith("sending/")
      ? target.put(name, value)
      : openValueRecords(target, "settings").put(name, encodeValue(value)),
} satisfies Record<string, Parameters<typeof moveRecords>[1]["copy"]>;

/** Moves everything but the caches into the store. */
export async function moveReleasedData(database: IDBPDatabase, store: BrowserStore): Promise<void> {
  const moves = Object.entries(copiers).map(([objectStore, copy]) =>
    moveRecords(store, { database, objectStore, copy, stays: isCached }),
  );
  await Promise.all([...moves, moveSdkDatabases(store)]);
}
