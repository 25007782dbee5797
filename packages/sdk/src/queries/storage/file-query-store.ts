import { FatalError } from "@quorate/core";
import type { Hex } from "viem";
import { sealedFiles } from "../../store/sealed-files.ts";
import type { SealedRecords } from "../../store/sealed-records.ts";
import { decodeQueryRecord, encodeQueryRecord, type QueryRecord } from "./record.ts";
import { type QueryStore, sortQueries } from "./store.ts";

/** Options of {@link fileQueryStore} and `fileSubjectStore`. */
export type FileQueryStoreOptions = {
  /** Created with mode 0700. Each record is one file with mode 0600. */
  readonly directory: string;
  /** Encrypts every record with AES-256-GCM and a scrypt key (N = 2^17, r = 8, p = 1). New ones need this or `key`. */
  readonly passphrase?: string;
  /**
   * A 32-byte key to encrypt new records with instead. Records that were encrypted with the passphrase stay readable.
   */
  readonly key?: Uint8Array;
};

/** Adapts a store's `key` option for `sealedFiles`. */
export function toKeyOption({ key }: FileQueryStoreOptions): (() => Promise<Uint8Array>) | undefined {
  return key === undefined ? undefined : async () => key;
}

/**
 * Stores an asker's queries in files. Writes are atomic, so a crash leaves either the old record or the new one.
 *
 * @returns A store whose methods throw `KEY_STORE_DAMAGED`, `KEY_STORE_LOCKED` (a record needs a passphrase) or
 *   `KEY_STORE_PASSPHRASE_WRONG`.
 */
export function fileQueryStore(options: FileQueryStoreOptions): QueryStore {
  return toQueryStore(sealedFiles({ ...options, key: toKeyOption(options), what: "query" }));
}

/** Keeps queries in encrypted records. */
export function toQueryStore(files: SealedRecords): QueryStore {
  const read = async (queryId: Hex): Promise<QueryRecord | undefined> => {
    const text = await files.get(queryId);
    if (text === undefined) return undefined;
    const record = decodeQueryRecord(text);
    if (record.queryId !== queryId) {
      throw new FatalError(
        "KEY_STORE_DAMAGED",
        `The file of query ${queryId} holds another query's record. Restore it from a backup.`,
      );
    }
    return record;
  };

  return {
    put: (record) => files.put(record.queryId, encodeQueryRecord(record)),
    get: read,
    async list() {
      const records: QueryRecord[] = [];
      for (const queryId of await files.ids()) {
        const record = await read(queryId);
        if (record !== undefined) records.push(record);
      }
      return sortQueries(records);
    },
    delete: (queryId) => files.delete(queryId),
  };
}
