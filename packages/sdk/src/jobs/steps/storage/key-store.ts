import type { Hex } from "viem";
import { decodeJobRecord, encodeJobRecord, type JobRecord } from "./record.ts";

/**
 * Stores the keys and progress of a requester's jobs. Once `put` resolves, the record must survive a crash or power
 * failure.
 */
export type RequesterKeyStore = {
  /** Stores a record, replacing any earlier one for the same job. */
  put(record: JobRecord): Promise<void>;
  /** Returns a job's record, or undefined if there's none. */
  get(jobId: Hex): Promise<JobRecord | undefined>;
  /** Returns all records, oldest first. */
  list(): Promise<readonly JobRecord[]>;
  /** Permanently deletes a job and its keys. */
  delete(jobId: Hex): Promise<void>;
};

/** An in-memory key store, for tests and for jobs whose results aren't needed later. */
export function memoryKeyStore(): RequesterKeyStore {
  const records = new Map<Hex, string>();
  return {
    async put(record) {
      records.set(record.jobId, encodeJobRecord(record));
    },
    async get(jobId) {
      const text = records.get(jobId);
      return text === undefined ? undefined : decodeJobRecord(text);
    },
    async list() {
      return sortRecords([...records.values()].map(decodeJobRecord));
    },
    async delete(jobId) {
      records.delete(jobId);
    },
  };
}

/** Sorts records oldest first. */
export function sortRecords(records: readonly JobRecord[]): JobRecord[] {
  return [...records].sort((a, b) => a.createdAt - b.createdAt || (a.jobId < b.jobId ? -1 : 1));
}
