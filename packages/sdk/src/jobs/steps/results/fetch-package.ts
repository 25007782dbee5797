import {
  cidOfPackage,
  decodePackage,
  decryptPackage,
  derivePackageKeys,
  FatalError,
  openDataNote,
  type Package,
  RetryableError,
  readPackageRoot,
} from "@quorate/core/internal";
import { type Hex, hexToBytes } from "viem";
import type { RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { requireRecord } from "../tracking/recover-job.ts";

/** How long relays keep a package by default. Providers have dropped its result long before. */
export const PACKAGE_LIFETIME_MS: number = 30 * 86_400_000;

/** A package fetched from relays. */
export type FetchedPackage = {
  /** Its encoded form. */
  readonly bytes: Uint8Array;
  /** Shared files, such as interpreters, are only referenced. */
  readonly pkg: Package;
};

/**
 * Fetches a job's program and data from the relays. Its keys must be in the store.
 *
 * @throws RetryableError `PACKAGE_NOT_ON_RELAYS`; FatalError if the package isn't the job's.
 */
export async function fetchPackage(
  context: RequesterContext,
  jobId: Hex,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<Package> {
  const record = await requireRecord(context, jobId);
  const { pkg } = await fetchRecordPackage(context, record, signal);
  // A second panel gets this package under another key.
  return openDataNote(pkg, derivePackageKeys(hexToBytes(record.packageKey)).contentKey);
}

/** Like {@link fetchPackage}, for a caller that has the record. The data note stays sealed. */
export async function fetchRecordPackage(
  { relays }: Pick<RequesterContext, "relays">,
  { jobId, request: { packageHash }, packageKey }: JobRecord,
  signal: AbortSignal | undefined,
): Promise<FetchedPackage> {
  const get = (cid: string): Promise<Uint8Array> => relays.getBlock(cid, signal === undefined ? {} : { signal });
  try {
    const root = await get(cidOfPackage(packageHash));
    const leaves: Uint8Array[] = [];
    for (const cid of readPackageRoot(packageHash, root).leaves) leaves.push(await get(cid));
    const bytes = decryptPackage({ packageHash, root, leaves }, hexToBytes(packageKey));
    return { bytes, pkg: decodePackage(bytes) };
  } catch (cause) {
    signal?.throwIfAborted();
    if (cause instanceof FatalError) throw cause;
    throw packageGone(jobId, cause);
  }
}

/** The error for a package that the relays have dropped. */
export function packageGone(jobId: Hex, cause: unknown): RetryableError {
  return new RetryableError(
    "PACKAGE_NOT_ON_RELAYS",
    `No relay has the program and data of job ${jobId} any more. Its result can still be read and shown to others.`,
    { cause },
  );
}
