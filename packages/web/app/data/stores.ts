import { decodeJobRecord, encodeJobRecord, type JobRecord, type RequesterKeyStore } from "@quorate/sdk/internal/steps";
import { browserRunStore, type RunStore } from "@quorate/sdk/jobs";
import { notify, openDatabase, putDurably } from "./db.ts";

/** The requester's key store in IndexedDB. Lists skip damaged records, which `damagedRecords` reports. */
export const jobStore: RequesterKeyStore = {
  async put(record) {
    await putDurably("jobs", record.jobId.toLowerCase(), encodeJobRecord(record));
  },
  async get(jobId) {
    const text = await (await openDatabase()).get("jobs", jobId.toLowerCase());
    return text === undefined ? undefined : decodeJobRecord(text);
  },
  async list() {
    const texts = await (await openDatabase()).getAll("jobs");
    return texts.flatMap(readable).sort((a, b) => a.createdAt - b.createdAt || (a.jobId < b.jobId ? -1 : 1));
  },
  async delete(jobId) {
    await putDurably("jobs", jobId.toLowerCase(), undefined);
  },
};

function readable(text: string): JobRecord[] {
  try {
    return [decodeJobRecord(text)];
  } catch {
    return [];
  }
}

const runs = browserRunStore();

/** The progress of runs and batches. Every tab hears of a change, as `runs`. */
export const runStore: RunStore = {
  ...runs,
  async put(key, value) {
    await runs.put(key, value);
    notify("runs", key);
  },
  async delete(key) {
    await runs.delete(key);
    notify("runs", key);
  },
};
