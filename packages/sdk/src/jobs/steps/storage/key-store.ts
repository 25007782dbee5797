import { FatalError } from "@quorate/core";
import type { Hex } from "viem";
import type { SealedRecords } from "../../../store/sealed-records.ts";
import { toSummary } from "./job-summary.ts";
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

/** Keeps jobs in encrypted records, each with its summary as the unencrypted part. */
export function toKeyStore(records: Omit<SealedRecords, "peek">): RequesterKeyStore {
  const get = async (jobId: Hex): Promise<JobRecord | undefined> => {
    const text = await records.get(jobId);
    const record = text === undefined ? undefined : decodeJobRecord(text);
    if (record === undefined || record.jobId === jobId.toLowerCase()) return record;
    throw new FatalError("KEY_STORE_DAMAGED", `The record of job ${jobId} is another job's. Restore it from a backup.`);
  };

  return {
    get,
    put(record) {
      const { jobId, ...summary } = toSummary(record);
      return records.put(jobId, encodeJobRecord(record), summary);
    },
    async list() {
      const found: JobRecord[] = [];
      for (const jobId of await records.ids()) {
        const record = await get(jobId);
        if (record !== undefined) found.push(record);
      }
      return sortRecords(found);
    },
    delete: (jobId) => records.delete(jobId),
  };
}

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
