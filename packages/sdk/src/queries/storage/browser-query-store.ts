import { browserRecords } from "../../internal/storage/browser-records.ts";
import { decodeQueryRecord, encodeQueryRecord } from "./record.ts";
import type { QueryStore } from "./store.ts";

/**
 * Stores an asker's queries in IndexedDB, so that answers can still be decrypted after a reload. Every page of the site
 * can read them, and clearing the site's data loses the answers.
 *
 * @param name The database's name.
 * @throws Each call: FatalError `STORAGE_UNAVAILABLE`.
 */
export function browserQueryStore(name = "quorate-queries"): QueryStore {
  const records = browserRecords(name);
  return {
    put: (record) => records.put(record.queryId, encodeQueryRecord(record)),
    async get(queryId) {
      const text = await records.get(queryId);
      return text === undefined ? undefined : decodeQueryRecord(text);
    },
    list: async () => (await records.list()).map(decodeQueryRecord).sort((a, b) => a.createdAt - b.createdAt),
    delete: (queryId) => records.delete(queryId),
  };
}
