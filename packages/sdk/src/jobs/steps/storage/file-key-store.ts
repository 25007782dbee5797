import { checkOptions } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import { sealedFiles } from "../../../store/sealed-files.ts";
import { type JobSummary, summarySchema, toSummary } from "./job-summary.ts";
import { type RequesterKeyStore, toKeyStore } from "./key-store.ts";

/** Options of {@link fileKeyStore}. */
export type FileKeyStoreOptions = {
  /** Created with mode 0700. Each job is one file with mode 0600. */
  readonly directory: string;
  /** Encrypts every record with AES-256-GCM and a scrypt key (N = 2^17, r = 8, p = 1). New jobs need this or `key`. */
  readonly passphrase?: string;
  /**
   * Returns a requester's 32-byte key to encrypt with instead, and is called when a record is read or written. Each
   * {@link JobSummary} stays readable without it, as do existing plain records.
   */
  readonly key?: (requester: Address) => Promise<Uint8Array>;
};

/** A file-based key store that can also summarize jobs without their keys. */
export type FileKeyStore = RequesterKeyStore & {
  /** Returns a job's summary. If the whole record is encrypted with a passphrase, it's decrypted first. */
  summary(jobId: Hex): Promise<JobSummary | undefined>;
  /** The IDs of all jobs that have a file, readable or not. */
  ids(): Promise<readonly Hex[]>;
};

/**
 * A file-based key store. Writes are atomic and durable, so a crash leaves either the old record or the new one.
 *
 * @returns A store whose methods throw `KEY_STORE_DAMAGED`, `KEY_STORE_LOCKED` (a record needs a passphrase or key) or
 *   `KEY_STORE_PASSPHRASE_WRONG`. `put` also throws `PASSPHRASE_EMPTY`, `STORE_NEEDS_PASSPHRASE`.
 */
export function fileKeyStore(options: FileKeyStoreOptions): FileKeyStore {
  checkOptions("fileKeyStore", options, { directory: true, passphrase: true, key: true });
  const { key, ...others } = options;
  const files = sealedFiles({
    ...others,
    what: "job",
    key: key === undefined ? undefined : (open) => key(summarySchema.parse(open).requester),
  });
  const store = toKeyStore(files);
  return {
    ...store,
    ids: () => files.ids(),
    async summary(jobId) {
      const found = await files.peek(jobId);
      const open = found !== undefined && "open" in found ? summarySchema.safeParse(found.open).data : undefined;
      if (open !== undefined) return { jobId, ...open };

      const record = await store.get(jobId);
      return record && toSummary(record);
    },
  };
}
