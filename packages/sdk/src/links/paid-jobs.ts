// What an organizer's account has paid for a link, on any machine. The command line, the SDK and the web app ask here.
//
// A link's jobs carry a tag, which only those who have the link can compute. Nothing about the data is published, since
// a hidden list could be guessed from its hash. Instead, a machine that has a job's keys compares its package.
import { concatBytes, FatalError, isQuorateError, type Package, utf8 } from "@quorate/core/internal";
import { bytesToBigInt, type Hex, hexToBytes, sha256 } from "viem";
import { getBlockHead } from "../chain/reading/head.ts";
import { read } from "../chain/reading/read.ts";
import type { JobClient } from "../jobs/client.ts";
import { findTaggedJobs, type TaggedJob, type TaggedJobs } from "../jobs/steps/payment/tagged-jobs.ts";
import type { JobTag } from "../jobs/steps/request/request-job.ts";
import { getWalletSecrets } from "../jobs/steps/storage/wallet-secrets.ts";
import { requireRecord } from "../jobs/steps/tracking/recover-job.ts";
import { findRun } from "../jobs/storage/run-record.ts";
import { isDraw } from "../verify/parse/announcement.ts";
import type { OpenedLink } from "../verify/read/read-link.ts";
import { readAnnounced } from "./link-notes.ts";
import { findResult } from "./link-steps.ts";
import { organizerWording } from "./organizer-wording.ts";
import { hasSameData, requireLockedList } from "./plan-result.ts";

/** What the jobs of a link mean for a call with some data. */
export type PaidJobs = {
  /** The job that has this data, and is open or has its result. Nothing has to be paid. */
  readonly same?: { readonly jobId: Hex; readonly hidesData: boolean } | undefined;
  /** Jobs that aren't on the link yet, and have other data. Paying is a recount. */
  readonly others: readonly Hex[];
};

type Comparison = {
  readonly pkg: Package;
  /** Whether the wallet is asked to derive keys that this machine lacks. */
  readonly derivesKeys: boolean;
  readonly signal?: AbortSignal | undefined;
};

/** The tag's lowest bit tells another machine that the organizer chose to hide the data. */
const HIDES_DATA = 1n;

/**
 * Searches the chain for a link's jobs that haven't failed.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`
 */
export async function searchLinkJobs(client: JobClient, opened: OpenedLink, signal?: AbortSignal): Promise<TaggedJobs> {
  const { requester, program } = opened.announcement;
  const fromBlock = await findFirstBlock(client, opened);

  // A draw's job needs the seed, which comes after its lock.
  const notBefore = isDraw(program) ? (opened.lockedAt ?? Number.POSITIVE_INFINITY) : undefined;
  return await findTaggedJobs(client.client, { requester, tag: getTag(opened), fromBlock, notBefore, signal });
}

/**
 * Compares a link's jobs with a call's data.
 *
 * @throws FatalError `LINK_KEYS_MISSING`, `LINK_RULES_DIFFER`; RetryableError `PACKAGE_NOT_ON_RELAYS`
 */
export async function comparePaidJobs(
  client: JobClient,
  opened: OpenedLink,
  { jobs }: TaggedJobs,
  comparison: Comparison,
): Promise<PaidJobs> {
  const others: Hex[] = [];
  let locked: Hex | undefined;
  // An organizer who has published a job has given up those before it.
  let isSuperseded = false;

  for (const job of jobs) {
    const { jobId } = job;
    if (await isKnownWrong(client, jobId)) continue;

    const data = await compareData(client, opened, job, comparison);
    if (data === "same") return { same: { jobId, hidesData: (job.tag & HIDES_DATA) !== 0n }, others: [] };

    isSuperseded ||= findResult(opened, jobId) !== undefined;
    if (isSuperseded || job.isOld) continue;
    if (data === "locked") locked ??= jobId;
    else others.push(jobId);
  }

  if (locked === undefined) return { others };
  throw new FatalError(
    "LINK_KEYS_MISSING",
    `Your account has already paid for this link's job ${locked}, but this machine doesn't have its keys. Nothing ` +
      "more was paid. Finish it where you started it, or restore that machine's backup here. If the keys are lost, " +
      "announce a new link, or wait until the job is 30 days old.",
    { details: { jobId: locked } },
  );
}

/** What an organizer has to confirm before paying. */
export function describePaidJobs({ isComplete }: TaggedJobs, { others }: PaidJobs): string[] {
  return [...others.map(organizerWording.otherJob), ...(isComplete ? [] : [organizerWording.mayBePaid])];
}

/** What a link's new job carries. It isn't paid for if the account opens a job that this search didn't find. */
export function getJobTag(
  opened: OpenedLink,
  { jobs, block }: TaggedJobs,
  { showsData, derivesKeys }: { readonly showsData: boolean; readonly derivesKeys: boolean },
): JobTag {
  const tag = getTag(opened) | (showsData ? 0n : HIDES_DATA);
  return { tag, known: jobs.map(({ jobId }) => jobId), searchedAtBlock: block, derivesKeys };
}

/** A long search takes minutes on a free RPC plan. An account without code that has sent nothing since needs none. */
async function findFirstBlock(client: JobClient, opened: OpenedLink): Promise<number> {
  const { public: reader } = client.client;
  const { requester: address } = opened.announcement;
  const { block = client.fromBlock, nonce = 0 } = (await readAnnounced(client.runStore, opened)) ?? {};

  const { number: head } = await getBlockHead(client.client);
  const at = { address, blockNumber: BigInt(head) };
  const [code, sent] = await read(Promise.all([reader.getCode(at), reader.getTransactionCount(at)]));
  return code === undefined && sent <= nonce ? head : block;
}

/** Paid jobs carry this value. Never change it. */
function getTag({ link }: OpenedLink): bigint {
  const hash = sha256(
    concatBytes(utf8("quorate/link/job-tag/v1"), hexToBytes(link.hash), hexToBytes(link.key)),
    "bytes",
  );
  return bytesToBigInt(hash.subarray(0, 16)) & ~HIDES_DATA;
}

/** The chain shows a wrong result as accepted. */
async function isKnownWrong({ runStore }: JobClient, jobId: Hex): Promise<boolean> {
  const attempt = (await findRun(runStore, jobId))?.attempts.find((each) => each.jobId === jobId);
  return attempt?.end?.outcome === "wrong";
}

async function compareData(
  client: JobClient,
  opened: OpenedLink,
  { jobId, isOld }: TaggedJob,
  { pkg, derivesKeys, signal }: Comparison,
): Promise<"same" | "other" | "locked"> {
  if (!(await findKeys(client, jobId, derivesKeys))) return "locked";

  try {
    const paid = await client.requester.fetchPackage(jobId, signal && { signal });
    if (!isDraw(opened.announcement.program)) return hasSameData(pkg, paid) ? "same" : "other";

    // A name has only one list and one seed.
    requireLockedList(opened, pkg);
    return "same";
  } catch (error) {
    // A job without its package can't be published. But a relay that doesn't answer may still have it.
    const isMissing = isQuorateError(error, "PACKAGE_NOT_ON_RELAYS");
    if (isMissing && (isOld || isQuorateError(error.cause, "BLOCK_NOT_FOUND"))) return "other";
    throw error;
  }
}

/** Whether the key store has a job's keys. Those that can be derived are added. */
async function findKeys(client: JobClient, jobId: Hex, derivesKeys: boolean): Promise<boolean> {
  if ((await client.keyStore.get(jobId)) !== undefined) return true;

  const secrets = [...(client.earlierSecrets ?? []), ...(derivesKeys ? await getWalletSecrets(client) : [])];
  try {
    await requireRecord({ ...client, earlierSecrets: secrets }, jobId);
    return true;
  } catch (error) {
    if (!isQuorateError(error, "JOB_UNKNOWN")) throw error;
    return false;
  }
}
