import {
  cidOfPackage,
  decodePackage,
  decryptPackage,
  FatalError,
  type Package,
  RetryableError,
  readPackageRoot,
} from "@quorate/core";
import { type Hex, hexToBytes } from "viem";
import type { RequesterContext } from "./context.ts";
import { requireRecord } from "./find-again.ts";
import type { JobRecord } from "./record.ts";

/** A package as relays gave it. */
export type FetchedPackage = {
  /** As it was encoded. */
  readonly bytes: Uint8Array;
  /** Files that it shares, such as interpreters, are only named. */
  readonly pkg: Package;
};

/**
 * Program and data of a job, from the relays.
 *
 * @param context The requester's context.
 * @param jobId Job whose keys are in the store.
 * @param options Signal.
 * @throws RetryableError `PACKAGE_NOT_ON_RELAYS`; FatalError for a package that isn't the job's.
 */
export async function fetchPackage(
  context: RequesterContext,
  jobId: Hex,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<Package> {
  return (await readBack(context, await requireRecord(context, jobId), signal)).pkg;
}

/**
 * {@link fetchPackage}, for a record.
 *
 * @param context The requester's context.
 * @param record Of the job.
 * @param signal Ends it.
 */
export async function readBack(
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
    throw gone(jobId, cause);
  }
}

/**
 * Program and data that relays have dropped.
 *
 * @param jobId Job.
 * @param cause What the relays said.
 */
export function gone(jobId: Hex, cause: unknown): RetryableError {
  return new RetryableError(
    "PACKAGE_NOT_ON_RELAYS",
    `No relay has the program and data of job ${jobId} any more. Its result can still be read and shown to others.`,
    { cause },
  );
}
