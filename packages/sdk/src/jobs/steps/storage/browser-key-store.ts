import { browserRecords } from "../../../store/browser-records.ts";
import { type RequesterKeyStore, sortRecords } from "./key-store.ts";
import { decodeJobRecord, encodeJobRecord } from "./record.ts";

/**
 * Stores a requester's jobs and their keys in IndexedDB. Every page of the site can read them, and clearing the site's
 * data loses the results.
 *
 * @param name The database's name.
 * @throws Each call: FatalError `STORAGE_UNAVAILABLE`.
 */
export function browserKeyStore(name = "quorate-jobs"): RequesterKeyStore {
  const records = browserRecords(name);
  return {
    put: (record) => records.put(record.jobId, encodeJobRecord(record)),
    async get(jobId) {
      const text = await records.get(jobId);
      return text === undefined ? undefined : decodeJobRecord(text);
    },
    list: async () => sortRecords((await records.list()).map(decodeJobRecord)),
    delete: (jobId) => records.delete(jobId),
  };
}
