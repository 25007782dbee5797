import { derivePackageKeys, deriveResultKey, FatalError, hex, RetryableError, readSharedFile } from "@quorate/core";
import { getAddress, type Hex, hexToBytes } from "viem";
import { findJobLog } from "../../actions/job-logs.ts";
import {
  type Certificate,
  type CertificateShows,
  parseCertificateTitle,
  type ShownPackage,
} from "../../certificates/certificate.ts";
import { awaitEvent } from "../../internal/reading/await-event.ts";
import type { RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { fetchRecordPackage, packageGone } from "./fetch-package.ts";
import { fetchResult } from "./fetch-result.ts";

// Loaded on demand, because it imports every ready program.
const loadShowPackage = () => import("../../certificates/show-package.ts");

/** Options of `Requester.certify`. */
export type CertifyOptions = {
  /** Anything that isn't shown stays secret. Default `result`. */
  readonly shows?: CertificateShows;
  /** One line of up to 100 characters. Checkers show it as unchecked text. */
  readonly title?: string | undefined;
  readonly signal?: AbortSignal;
};

/**
 * Creates a certificate for an accepted result, which anyone can check.
 *
 * @throws Errors of `fetchResult`; RetryableError `PACKAGE_NOT_ON_RELAYS` if the program or data to show are gone;
 *   FatalError `PACKAGE_IN_ONE_PIECE` if the package is from an earlier version, whose program can't be shown without
 *   its data; `CERTIFICATE_TITLE_INVALID`.
 */
export async function certifyJob(
  context: RequesterContext,
  jobId: Hex,
  { shows = "result", title, signal }: CertifyOptions = {},
): Promise<Certificate> {
  const titled = title === undefined ? {} : { title: parseCertificateTitle(title) };
  const record = await requireRecord(context, jobId);
  const { bytes } = await fetchResult(context, jobId, { ...(signal && { signal }), needsFinality: true });

  const findBlock = async (name: "JobOpened" | "JobSettled", byTime?: number): Promise<number> => {
    const find = () => findJobLog(context, jobId, name, record.createdAtBlock);
    const log = await awaitEvent(context.client, find, { byTime, signal });
    if (log !== undefined) return log.blockNumber;
    throw new RetryableError("NODE_REFUSED", `The RPC endpoint has no events of job ${jobId}. Ask another one.`);
  };
  const blocks = {
    opened: await findBlock("JobOpened", record.request.expiry),
    settled: await findBlock("JobSettled"),
  };

  const shown = shows === "result" ? {} : { package: await fetchShown(context, record, shows, signal) };
  return {
    version: 1,
    ...titled,
    chainId: context.domain.chainId,
    market: getAddress(context.domain.market),
    request: record.request,
    resultKey: hex(deriveResultKey(hexToBytes(record.packageKey), jobId)),
    result: bytes,
    ...shown,
    blocks,
  };
}

async function fetchShown(
  { relays }: RequesterContext,
  record: JobRecord,
  shows: Exclude<CertificateShows, "result">,
  signal: AbortSignal | undefined,
): Promise<ShownPackage> {
  const { listShownShared, showPackage } = await loadShowPackage();
  const { pkg } = await fetchRecordPackage({ relays }, record, signal);
  const { contentKey } = derivePackageKeys(hexToBytes(record.packageKey));
  const shown = showPackage(contentKey, pkg, shows);

  const small = listShownShared(pkg.manifest);
  const get = (cid: string): Promise<Uint8Array> => relays.getBlock(cid, signal === undefined ? {} : { signal });
  try {
    const shared = await Promise.all(
      small.map(async ([name, file]) => [name, await readSharedFile(file, get)] as const),
    );
    return shared.length === 0 ? shown : { ...shown, shared: Object.fromEntries(shared) };
  } catch (cause) {
    signal?.throwIfAborted();
    if (cause instanceof FatalError) throw cause;
    throw packageGone(record.jobId, cause);
  }
}
