import { FatalError } from "@quorate/core";
import type { Address, Hex } from "viem";
import * as z from "zod";
import { sealedFiles } from "../internal/sealed-files.ts";
import { type RequesterKeyStore, sortRecords } from "./key-store.ts";
import { decodeJobRecord, encodeJobRecord, type JobRecord } from "./record.ts";

/** Settings of {@link fileKeyStore}. */
export type FileKeyStoreOptions = {
  /** Folder of the store; created with mode 0700. One file a job, mode 0600. */
  readonly directory: string;
  /** Encrypts every record: AES-256-GCM under a scrypt key (N = 2^17, r = 8, p = 1). Without it files are plain JSON. */
  readonly passphrase?: string;
  /**
   * Gives 32 secret bytes of a requester, that its records are encrypted under instead; asked for when one is opened or written.
   * What a {@link JobSummary} says stays readable, and so do records that were written before in the plain.
   */
  readonly key?: (requester: Address) => Promise<Uint8Array>;
};

/** What a file says of its job without the key: nothing that opens package or result. */
export type JobSummary = {
  readonly jobId: Hex;
  readonly requester: Address;
  readonly token: Address;
  readonly label?: string | undefined;
  /** Unix ms. */
  readonly createdAt: number;
  /** Every event of the job lies after this block. */
  readonly createdAtBlock: number;
  /** Unix ms. */
  readonly publishedAt?: number | undefined;
  /** Whether a transaction was sent for it. */
  readonly isSent: boolean;
  /** Last second at which the job could be opened, unix s. */
  readonly expiry: number;
};

/** A key store of files, which tells what needs no key. */
export type FileKeyStore = RequesterKeyStore & {
  /**
   * What can be said of a job without its keys. Where the whole record is under a passphrase, it is opened.
   *
   * @param jobId Job.
   */
  summary(jobId: Hex): Promise<JobSummary | undefined>;
  /** Ids of all jobs that have a file, readable or not. */
  ids(): Promise<readonly Hex[]>;
  /**
   * Encrypts the plain records of a requester, as an earlier version wrote them. Those that may still be opened on chain are left
   * for later: another process may be writing to them.
   *
   * @param requester Account whose key is at hand.
   * @param now Unix seconds.
   */
  seal(requester: Address, now: number): Promise<void>;
};

/** Time after which nobody writes to the record of a job that was not to be opened any more, seconds. */
const AT_REST_S = 86_400;

const hex = (digits: number) => z.templateLiteral(["0x", z.string().regex(new RegExp(`^[0-9a-fA-F]{${digits}}$`))]);
const openSchema = z.object({
  requester: hex(40),
  token: hex(40),
  label: z.string().optional(),
  createdAt: z.int(),
  createdAtBlock: z.int(),
  publishedAt: z.int().optional(),
  isSent: z.boolean(),
  expiry: z.int(),
});

/**
 * A key store of files. Every write goes to a temporary file that is synced and renamed, then the folder is synced: after a
 * crash the old record or the new one is there, never half of one.
 *
 * @param options Folder and passphrase or key.
 * @returns The store; its methods throw KEY_STORE_DAMAGED, KEY_STORE_LOCKED (a record needs a passphrase or key),
 * KEY_STORE_PASSPHRASE_WRONG, and `put` PASSPHRASE_EMPTY.
 */
export function fileKeyStore(options: FileKeyStoreOptions): FileKeyStore {
  const { key, ...others } = options;
  const files = sealedFiles({
    ...others,
    what: "job",
    key: key === undefined ? undefined : (open) => key(openSchema.parse(open).requester),
  });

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
    const { jobId: _, ...open } = summaryOf(record);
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
      if ("text" in found) return summaryOf(decode(jobId, found.text));
      const open = openSchema.safeParse(found.open);
      if (open.success) return { jobId, ...open.data };
      const record = await read(jobId);
      return record === undefined ? undefined : summaryOf(record);
    },
    async seal(requester, now) {
      for (const jobId of await files.ids()) {
        const found = await files.peek(jobId);
        if (found === undefined || !("text" in found)) continue;
        let record: JobRecord;
        try {
          record = decode(jobId, found.text);
        } catch {
          // A damaged file is named when somebody asks for it.
          continue;
        }
        const { request } = record;
        if (request.requester.toLowerCase() === requester.toLowerCase() && request.expiry + AT_REST_S < now)
          await put(record);
      }
    },
  };
}

function summaryOf({
  jobId,
  request,
  label,
  createdAt,
  createdAtBlock,
  publishedAt,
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
    isSent: transactions.length > 0,
    expiry: request.expiry,
  };
}
