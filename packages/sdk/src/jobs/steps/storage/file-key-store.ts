import { FatalError } from "@quorate/core";
import { checkOptions } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import * as z from "zod";
import { sealedFiles } from "../../../store/sealed-files.ts";
import type { SealedRecords } from "../../../store/sealed-records.ts";
import { type RequesterKeyStore, sortRecords } from "./key-store.ts";
import { decodeJobRecord, encodeJobRecord, type JobRecord } from "./record.ts";

/** Options of {@link fileKeyStore}. */
export type FileKeyStoreOptions = {
  /** Created with mode 0700. Each job is one file with mode 0600. */
  readonly directory: string;
  /**
   * Encrypts every record with AES-256-GCM and a scrypt key (N = 2^17, r = 8, p = 1). Without it, files are plain JSON.
   */
  readonly passphrase?: string;
  /**
   * Returns a requester's 32-byte key to encrypt with instead, and is called when a record is read or written. Each
   * {@link JobSummary} stays readable without it, as do existing plain records.
   */
  readonly key?: (requester: Address) => Promise<Uint8Array>;
};

/** The part of a job's file that is readable without the key. Nothing in it can decrypt the package or the result. */
export type JobSummary = {
  readonly jobId: Hex;
  readonly requester: Address;
  readonly token: Address;
  readonly label?: string | undefined;
  /** In Unix milliseconds. */
  readonly createdAt: number;
  /** All of the job's events come after this block. */
  readonly createdAtBlock: number;
  /** In Unix milliseconds. */
  readonly publishedAt?: number | undefined;
  /** In Unix milliseconds. */
  readonly canceledAt?: number | undefined;
  /** Whether a transaction was sent for it. */
  readonly isSent: boolean;
  /** The last moment that the job could be opened, in Unix seconds. */
  readonly expiry: number;
};

/** A file-based key store that can also summarize jobs without their keys. */
export type FileKeyStore = RequesterKeyStore & {
  /** Returns a job's summary. If the whole record is encrypted with a passphrase, it's decrypted first. */
  summary(jobId: Hex): Promise<JobSummary | undefined>;
  /** The IDs of all jobs that have a file, readable or not. */
  ids(): Promise<readonly Hex[]>;
  /**
   * Encrypts a requester's plain records. It skips jobs that could still be opened, because
   * another process may be writing to them.
   *
   * @param requester An account whose key is available.
   * @param now In Unix seconds.
   */
  seal(requester: Address, now: number): Promise<void>;
};

/** This long after a request has expired, nothing writes to its record anymore. */
const IDLE_AFTER_S = 86_400;

const hex = (digits: number) => z.templateLiteral(["0x", z.string().regex(new RegExp(`^[0-9a-fA-F]{${digits}}$`))]);
const openSchema = z.object({
  requester: hex(40),
  token: hex(40),
  label: z.string().optional(),
  createdAt: z.int(),
  createdAtBlock: z.int(),
  publishedAt: z.int().optional(),
  canceledAt: z.int().optional(),
  isSent: z.boolean(),
  expiry: z.int(),
});

/**
 * A file-based key store. Writes are atomic and durable, so a crash leaves either the old record or the new one.
 *
 * @returns A store whose methods throw `KEY_STORE_DAMAGED`, `KEY_STORE_LOCKED` (a record needs a passphrase or key) or
 *   `KEY_STORE_PASSPHRASE_WRONG`. `put` also throws `PASSPHRASE_EMPTY`.
 */
export function fileKeyStore(options: FileKeyStoreOptions): FileKeyStore {
  checkOptions("fileKeyStore", options, { directory: true, passphrase: true, key: true });
  const { key, ...others } = options;
  const files = sealedFiles({
    ...others,
    what: "job",
    key: key === undefined ? undefined : (open) => key(openSchema.parse(open).requester),
  });
  return toKeyStore(files);
}

/** Keeps jobs in encrypted records. */
export function toKeyStore(files: SealedRecords): FileKeyStore {
  const decode = (jobId: Hex, text: string): JobRecord => {
    const record = decodeJobRecord(text);
    if (record.jobId !== jobId) {
      throw new FatalError(
        "KEY_STORE_DAMAGED",
        `The file of job ${jobId} holds another job's record. Restore it from a backup.`,
      );
    }
    return record;
  };
  const read = async (jobId: Hex): Promise<JobRecord | undefined> => {
    const text = await files.get(jobId);
    return text === undefined ? undefined : decode(jobId, text);
  };
  const put = (record: JobRecord): Promise<void> => {
    const { jobId: _, ...open } = toSummary(record);
    return files.put(record.jobId, encodeJobRecord(record), open);
  };

  return {
    put,
    get: read,
    async list() {
      const records: JobRecord[] = [];
      for (const jobId of await files.ids()) {
        const record = await read(jobId);
        if (record !== undefined) records.push(record);
      }
      return sortRecords(records);
    },
    delete: (jobId) => files.delete(jobId),
    ids: () => files.ids(),
    async summary(jobId) {
      const found = await files.peek(jobId);
      if (found === undefined) return undefined;
      if ("text" in found) return toSummary(decode(jobId, found.text));

      const open = openSchema.safeParse(found.open);
      if (open.success) return { jobId, ...open.data };

      const record = await read(jobId);
      return record === undefined ? undefined : toSummary(record);
    },
    async seal(requester, now) {
      for (const jobId of await files.ids()) {
        const found = await files.peek(jobId);
        if (found === undefined || !("text" in found)) continue;

        let record: JobRecord;
        try {
          record = decode(jobId, found.text);
        } catch {
          // A damaged file is reported when its job is requested.
          continue;
        }

        const { request } = record;
        const isOwn = request.requester.toLowerCase() === requester.toLowerCase();
        const isIdle = request.expiry + IDLE_AFTER_S < now;
        if (isOwn && isIdle) await put(record);
      }
    },
  };
}

function toSummary({
  jobId,
  request,
  label,
  createdAt,
  createdAtBlock,
  publishedAt,
  canceledAt,
  transactions,
}: JobRecord): JobSummary {
  return {
    jobId,
    requester: request.requester,
    token: request.token,
    ...(label === undefined ? {} : { label }),
    createdAt,
    createdAtBlock,
    ...(publishedAt === undefined ? {} : { publishedAt }),
    ...(canceledAt === undefined ? {} : { canceledAt }),
    isSent: transactions.length > 0,
    expiry: request.expiry,
  };
}
