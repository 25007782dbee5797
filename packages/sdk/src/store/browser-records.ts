import { FatalError } from "@quorate/core";
import { type DBSchema, type IDBPDatabase, openDB } from "idb";

interface Schema extends DBSchema {
  records: { key: string; value: string };
}

/** A string store in this site's IndexedDB. A value is durable once `put` resolves. */
export type BrowserRecords = {
  put(id: string, text: string): Promise<void>;
  get(id: string): Promise<string | undefined>;
  list(): Promise<readonly string[]>;
  /** Sorted. */
  keys(): Promise<readonly string[]>;
  delete(id: string): Promise<void>;
};

/** Opens a string store in the IndexedDB database with this name. */
export function browserRecords(name: string): BrowserRecords {
  let opened: Promise<IDBPDatabase<Schema>> | undefined;
  const run = async <T>(use: (database: IDBPDatabase<Schema>) => Promise<T>): Promise<T> => {
    try {
      opened ??= openDB<Schema>(name, 1, { upgrade: (database) => void database.createObjectStore("records") });
      return await use(await opened);
    } catch (cause) {
      opened = undefined;
      throw new FatalError(
        "STORAGE_UNAVAILABLE",
        "This browser didn't keep the keys, so nothing was sent. " +
          "Leave private browsing, or allow storage for this site, then try again.",
        { cause },
      );
    }
  };
  return {
    put: (id, text) =>
      run(async (database) => {
        const transaction = database.transaction("records", "readwrite", { durability: "strict" });
        await transaction.store.put(text, id.toLowerCase());
        await transaction.done;
      }),
    get: (id) => run((database) => database.get("records", id.toLowerCase())),
    list: () => run((database) => database.getAll("records")),
    keys: () => run((database) => database.getAllKeys("records")),
    delete: (id) => run((database) => database.delete("records", id.toLowerCase())),
  };
}
