import type { Hex } from "viem";
import { decodeQueryRecord, encodeQueryRecord, type QueryRecord } from "./record.ts";

/**
 * Stores the keys and progress of an asker's queries. Once `put` resolves, the record must survive a crash or power
 * failure.
 */
export type QueryStore = {
  /** Stores a record, replacing any earlier one for the same query. */
  put(record: QueryRecord): Promise<void>;
  /** Returns a query's record, or undefined if there's none. */
  get(queryId: Hex): Promise<QueryRecord | undefined>;
  /** Returns all records, oldest first. */
  list(): Promise<readonly QueryRecord[]>;
  /** Permanently deletes a query and its decryption key. */
  delete(queryId: Hex): Promise<void>;
};

/** An in-memory query store. */
export function memoryQueryStore(): QueryStore {
  const records = new Map<Hex, string>();
  return {
    async put(record) {
      records.set(record.queryId, encodeQueryRecord(record));
    },
    async get(queryId) {
      const text = records.get(queryId);
      return text === undefined ? undefined : decodeQueryRecord(text);
    },
    async list() {
      return sortQueries([...records.values()].map(decodeQueryRecord));
    },
    async delete(queryId) {
      records.delete(queryId);
    },
  };
}

/** Sorts records oldest first. */
export function sortQueries(records: readonly QueryRecord[]): QueryRecord[] {
  return [...records].sort((a, b) => a.createdAt - b.createdAt || (a.queryId < b.queryId ? -1 : 1));
}
