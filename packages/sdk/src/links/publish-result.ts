import {
  cidOfRawHash,
  FatalError,
  isQuorateError,
  MAX_BLOCK_BYTES,
  type Package,
  pause,
  RetryableError,
} from "@quorate/core/internal";
import { encodeLinkBlock, MAX_LINK_HEADER_BYTES } from "@quorate/wire/internal";
import { type Hex, isAddressEqual, sha256 } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import {
  deployResultRegistry,
  getRecordKey,
  MAX_RESULTS,
  type ResultRecord,
  sendRecord,
} from "../chain/result-registry.ts";
import { requireAccount } from "../chain/sending/send-call.ts";
import { untilMined } from "../chain/sending/until-mined.ts";
import type { Requester } from "../jobs/steps/index.ts";
import { canShowBallots } from "../programs/tables/sort-ballots.ts";
import { compareJob } from "../verify/compare/compare-job.ts";
import { isFailure, refused } from "../verify/findings.ts";
import { type Certificate, certificateToJson } from "../verify/parse/certificate.ts";
import { packContents } from "../verify/parse/certificate-link.ts";
import { type LinkBlocks, type LinkSource, listBlocks } from "../verify/parse/link-blocks.ts";
import { parseJob, toShownJob } from "../verify/parse/parse-job.ts";
import { seal } from "../verify/parse/seal.ts";
import {
  getKeptUntil,
  type LinkClient,
  type OpenedLink,
  openLink,
  requireKnownResults,
} from "../verify/read/read-link.ts";
import { uploadLink } from "./announce.ts";
import { linkFull, rulesDiffer } from "./plan-result.ts";

/** What {@link publishResult} works with. A `JobClient` has all but the relays. */
export type PublishClient = LinkClient & {
  readonly requester: Pick<Requester, "certify">;
  /** The front end's sending lock. */
  readonly sending?: (<T>(send: () => Promise<T>) => Promise<T>) | undefined;
};

/** Parameters of {@link publishResult}. */
export type PublishResultParameters = {
  /** The job whose result was accepted. */
  readonly jobId: Hex;
  /** From `planResult`. Data that turns out too large is left out. */
  readonly showsData: boolean;
  /** Called before the wallet is asked for the transaction. */
  readonly onRecording?: (() => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

type Recording = Pick<PublishResultParameters, "onRecording" | "signal"> & {
  readonly block: Uint8Array;
  readonly recordKey: Hex;
};

type SealedResult = Pick<Certificate, "request"> & { readonly sealed: Uint8Array };

/** A server's endpoint may see the record later than ours. Until then, it only grants an announcement's 90 days. */
const EXTEND_ATTEMPTS = 4;
const EXTEND_PAUSE_MS = 2_000;
const UNPAID_LIFETIME_S = 100 * 86_400;

/**
 * Shows a job's result on its link: uploads the encrypted certificate, and records its hash on chain. It waits until
 * the job is final. Repeating it, also after a crash, adds nothing, because the chain lists what was published.
 *
 * @throws FatalError `LINK_RULES_DIFFER`, `LINK_FULL`; the errors of `openLink`, `certify` and a write action.
 */
export async function publishResult(
  context: PublishClient,
  source: LinkSource,
  parameters: PublishResultParameters,
): Promise<OpenedLink> {
  const { client, sending = (send) => send() } = context;
  const { jobId, signal } = parameters;

  const before = await openLink(context, source, { signal });
  if (hasJob(before, jobId)) return await keepLink(context, before, signal);

  const { address } = requireAccount(client);
  if (!isAddressEqual(address, before.announcement.requester))
    throw rulesDiffer(refused({ code: "linkAccount", account: address, organizer: before.announcement.requester }));

  // A recorded result that the servers lack may be this one.
  const result = await sealCertificate(context, before, parameters);
  const candidates = before.results.flatMap(({ state }, at) =>
    state === "missing" ? [toBlock(before, result, at)] : [],
  );

  const recorded = await sending(async () => {
    // A pending transaction from a closed tab may be this same record.
    await untilMined(client, { signal });
    const current = await reopen(context, before, candidates, signal);
    return hasJob(current, jobId) ? current : await record(context, current, result, parameters);
  });
  return await keepLink(context, recorded, signal);
}

async function record(
  context: PublishClient,
  opened: OpenedLink,
  result: SealedResult,
  { jobId, onRecording, signal }: PublishResultParameters,
): Promise<OpenedLink> {
  const { announcement, results } = opened;
  requireKnownResults(opened);
  if (results.length >= MAX_RESULTS) throw linkFull();

  const recordKey = getRecordKey(announcement.name, results.length);
  const block = toBlock(opened, result, results.length);
  return await recordBlock(context, { block, recordKey, onRecording, signal }, async () => {
    const after = await reopen(context, opened, [block], signal);
    return hasJob(after, jobId) ? after : undefined;
  });
}

/**
 * Uploads a block and then records it, so that the chain never lists one that no server had.
 *
 * @param findRecorded Reads the registry again. Undefined if it doesn't list the block.
 */
export async function recordBlock<Found>(
  { client, relays }: LinkClient,
  { block, recordKey, onRecording, signal }: Recording,
  findRecorded: () => Promise<Found | undefined>,
): Promise<Found> {
  // Until it's recorded, it counts as a job's result, because strangers can fill the room for free links.
  const uploader = { signer: privateKeyToAccount(generatePrivateKey()), purpose: "result" } as const;
  await relays.putBlock(cidOfRawHash(sha256(block)), block, { signal, uploader });

  onRecording?.();
  await deployResultRegistry(client, { signal });
  const failure = await sendRecord(client, recordKey, sha256(block), { signal }).then(
    () => undefined,
    (error: unknown) => ({ error }),
  );
  signal?.throwIfAborted();
  if (isQuorateError(failure?.error, "TRANSACTION_UNKNOWN")) await untilMined(client, { signal });

  // The registry is the source of truth, whatever the wallet reported.
  const found = await findRecorded();
  if (found !== undefined) return found;
  if (failure !== undefined) throw failure.error;
  throw new RetryableError(
    "NODE_REFUSED",
    "The result was recorded, but the RPC endpoint doesn't show that yet. Try again in a minute. You won't pay twice.",
  );
}

async function sealCertificate(
  { requester }: PublishClient,
  opened: OpenedLink,
  { jobId, showsData, signal }: PublishResultParameters,
): Promise<SealedResult> {
  const { link, announcement } = opened;
  for (const shows of showsData ? (["everything", "program"] as const) : (["program"] as const)) {
    const certificate = await requester.certify(jobId, { shows, ...(signal && { signal }) });
    const pkg = await requireRules(opened, certificate);
    if (shows === "everything" && announcement.program.name === "stv" && !canShowBallots(pkg)) continue;

    const sealed = await seal(packContents(certificateToJson(certificate)), link.key);
    if (sealed !== undefined && sealed.length + MAX_LINK_HEADER_BYTES <= MAX_BLOCK_BYTES)
      return { request: certificate.request, sealed };
  }
  throw new FatalError("LINK_FULL", "This result is too large for a link. Share its certificate as a file.");
}

/** A record can't be taken back. Returns the files that the certificate shows. */
async function requireRules({ announcement, results }: OpenedLink, certificate: Certificate): Promise<Package> {
  const job = await parseJob(certificate);
  if (isFailure(job)) throw rulesDiffer(job);

  const { chainId, market } = certificate;
  const link = { announcement, results, place: results.length };
  const compared = await compareJob(toShownJob(job), { accepts: { chainId, market }, link });
  if (isFailure(compared)) throw rulesDiffer(compared);
  return job.pkg as Package;
}

function toBlock({ link, announcement }: OpenedLink, { request, sealed }: SealedResult, index: number): Uint8Array {
  const recordKey = getRecordKey(announcement.name, index);
  return encodeLinkBlock({ kind: "result", announcement: link.hash, request, recordKey }, sealed);
}

/** Uploads a link until the servers keep it for a year, which they do once they see that its result is recorded. */
export async function keepLink<Opened extends LinkBlocks & { readonly results: readonly ResultRecord[] }>(
  { relays }: LinkClient,
  opened: Opened,
  signal: AbortSignal | undefined,
): Promise<Opened> {
  const recordedAt = Math.max(...opened.results.map((result: ResultRecord) => result.recordedAt));

  for (let attempt = 1; ; attempt++) {
    await uploadLink(relays, opened, { signal });
    const keptUntil = await getKeptUntil(relays, opened, { signal });
    const isUnpaid = keptUntil !== undefined && keptUntil < recordedAt + UNPAID_LIFETIME_S;
    if (!isUnpaid || attempt === EXTEND_ATTEMPTS) return opened;

    await pause(EXTEND_PAUSE_MS, signal);
  }
}

function reopen(
  context: LinkClient,
  opened: OpenedLink,
  added: readonly Uint8Array[],
  signal: AbortSignal | undefined,
): Promise<OpenedLink> {
  return openLink(context, { ...opened.link, blocks: [...listBlocks(opened), ...added] }, { signal });
}

function hasJob({ results }: OpenedLink, jobId: Hex): boolean {
  return results.some((result) => result.state === "found" && result.jobId === jobId.toLowerCase());
}
