import {
  derivePackageKeys,
  deriveResultKey,
  FatalError,
  hex,
  isQuorateError,
  readSharedFile,
} from "@quorate/core/internal";
import { getAddress, type Hex, hexToBytes } from "viem";
import { evidenceUnavailable } from "../../../chain/evidence/fetch-evidence.ts";
import { limitSignal } from "../../../common/limit-signal.ts";
import {
  type Certificate,
  type CertificateShows,
  parseCertificateTitle,
  type ShownPackage,
} from "../../../verify/parse/certificate.ts";
import { explain, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { fetchRecordPackage, packageGone } from "./fetch-package.ts";
import { fetchResult } from "./fetch-result.ts";
import { findJobBlocks } from "./find-job-blocks.ts";
import { fetchAndSaveEvidence, readSavedEvidence, waitForEvidence } from "./saved-evidence.ts";

// Loaded on demand, because it imports every ready program.
const loadShowPackage = () => import("./show-package.ts");

/** How long a certificate waits for its blocks' receipts, unless the caller insists on evidence. */
const EVIDENCE_TIMEOUT_MS = 15_000;

/** What the maker of a certificate without evidence is told. */
export const NO_EVIDENCE_WARNING: string =
  "This certificate has no evidence, so readers can only tell who agreed while their RPC endpoints keep the job's logs.";

/** Options of `Requester.certify`. */
export type CertifyOptions = {
  /** Anything that isn't shown stays secret. Default `result`. */
  readonly shows?: CertificateShows;
  /** One line of up to 100 characters. Checkers show it as unchecked text. */
  readonly title?: string | undefined;
  /**
   * Insists on evidence: if none can be had, the call fails. Otherwise it returns a certificate without `evidence`,
   * whose readers only learn who agreed and when while their RPC endpoints keep the job's events.
   */
  readonly evidence?: boolean | undefined;
  readonly signal?: AbortSignal;
};

/**
 * Creates a certificate for an accepted result, which anyone can check.
 *
 * @throws Errors of `fetchResult`; RetryableError `PACKAGE_NOT_ON_RELAYS` if the program or data to show are gone;
 *   FatalError `PACKAGE_IN_ONE_PIECE` if the package's hash doesn't let its program be shown without its data;
 *   `CERTIFICATE_TITLE_INVALID`; with `evidence`, `EVIDENCE_UNAVAILABLE` and `EVIDENCE_UNSUPPORTED`.
 */
export async function certifyJob(
  context: RequesterContext,
  jobId: Hex,
  { shows = "result", title, evidence = false, signal }: CertifyOptions = {},
): Promise<Certificate> {
  const titled = title === undefined ? {} : { title: parseCertificateTitle(title) };
  const record = await requireRecord(context, jobId);
  const { bytes } = await fetchResult(context, jobId, { ...(signal && { signal }), needsFinality: true });

  const history = await getHistory(context, record, evidence, signal);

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
    ...history,
  };
}

/** The job's blocks, with their evidence wherever it can be had. */
async function getHistory(
  context: RequesterContext,
  record: JobRecord,
  needsEvidence: boolean,
  signal: AbortSignal | undefined,
): Promise<Pick<Certificate, "blocks" | "evidence">> {
  const { jobId, createdAtBlock } = record;
  await waitForEvidence(signal, jobId);
  const saved = await readSavedEvidence(context, jobId);
  if (saved !== undefined) return { blocks: saved.blocks, evidence: saved.evidence };

  // If the endpoint has pruned the events, these stay as hints, from which a reader's endpoint can search.
  let blocks = { opened: createdAtBlock, settled: createdAtBlock };
  try {
    blocks = await findJobBlocks(context, record, { signal });
    const limited = needsEvidence ? signal : limitSignal(signal, EVIDENCE_TIMEOUT_MS);
    return await fetchAndSaveEvidence(context, jobId, blocks, limited);
  } catch (error) {
    signal?.throwIfAborted();
    if (isQuorateError(error, "NODE_UNREACHABLE")) throw error;

    const isExplained = isQuorateError(error) && error.code.startsWith("EVIDENCE_");
    if (needsEvidence) throw isExplained ? error : evidenceUnavailable(jobId, error);

    context.logger.warn("certificate.no-evidence", { jobId, ...explain(error) });
    return { blocks };
  }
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
