// A backup is a copy, so another browser may have gone on with the same work. Only the chain knows. A batch's jobs have
// random keys, so this browser can't take over what the other one has paid for.
import { FatalError, isQuorateError } from "@quorate/core";
import { MAX_LABEL } from "@quorate/sdk/internal";
import type { JobRecord, OpenedJobs, SearchStart } from "@quorate/sdk/internal/steps";
import { type Address, type Hex, isHash } from "viem";
import { getPayer, type TaskRun } from "../../../data/task-runs.ts";

/** The chain's jobs, and this browser's. */
export type JobSources = {
  readonly findOpened: (requester: Address, since: SearchStart) => Promise<OpenedJobs>;
  readonly getRecord: (jobId: Hex) => Promise<Pick<JobRecord, "label" | "createdAtBlock"> | undefined>;
};

/** How far a device's clock may be ahead of the chain's, in seconds. */
const CLOCK_MARGIN = 24 * 3_600;
/** A job's label is its batch's, shortened to make room for its number. */
const SHARED_LABEL_LENGTH = MAX_LABEL - " (10000000/10000000)".length;

function listRequested({ requested = [], jobs }: TaskRun): Hex[] {
  return [...requested, ...Object.values(jobs)];
}

/**
 * Makes sure that a batch's payer has paid for no job that may be the batch's, and that the batch doesn't know.
 *
 * @param runs All of this browser's batches.
 * @param accepted What the user has just been shown, and has chosen to pay despite.
 * @throws FatalError `BATCH_PAID_ELSEWHERE`
 */
export async function requireNotPaidElsewhere(
  run: TaskRun,
  runs: readonly TaskRun[],
  { findOpened, getRecord }: JobSources,
  accepted?: OpenedJobs,
): Promise<void> {
  const [firstId] = listRequested(run);
  const block = firstId && (await getRecord(firstId))?.createdAtBlock;
  const since = block === undefined ? { time: Math.floor(run.createdAt / 1_000) - CLOCK_MARGIN } : { block };
  const { jobIds: opened, isComplete } = await findOpened(getPayer(run), since);

  const known = new Set([...[run, ...runs].flatMap(listRequested), ...(run.ignored ?? [])]);
  const jobIds: Hex[] = [];
  for (const jobId of opened) if (!known.has(jobId) && mayBeMissing(run, await getRecord(jobId))) jobIds.push(jobId);

  const shown = new Set(accepted?.jobIds);
  const isAccountedFor = jobIds.every((jobId) => shown.has(jobId));
  if (isAccountedFor && (isComplete || accepted?.isComplete === false)) return;

  throw new FatalError("BATCH_PAID_ELSEWHERE", "Another browser may have paid for these jobs. Nothing more was paid.", {
    details: { jobIds: jobIds.join(), isComplete },
  });
}

/** Having a job's keys isn't enough: a restore adds a newer file's keys, and keeps the batch that is here. */
function mayBeMissing(run: TaskRun, record: Pick<JobRecord, "label"> | undefined): boolean {
  if (record === undefined) return true;
  // Without that list, only the keys tell which jobs it has replaced.
  if (run.requested === undefined) return false;
  return run.purse !== undefined || record.label?.startsWith(run.label.slice(0, SHARED_LABEL_LENGTH)) === true;
}

/** What a batch has stopped for. Undefined for any other error. */
export function getPaidElsewhere(error: unknown): OpenedJobs | undefined {
  if (!isQuorateError(error, "BATCH_PAID_ELSEWHERE")) return undefined;

  const { jobIds, isComplete } = error.details ?? {};
  return { jobIds: String(jobIds).split(",").filter(isHash), isComplete: isComplete === true };
}

/** Whether a job's requester may have paid for its second panel in another browser. */
export async function mayHaveSecondPanel(
  { request, createdAtBlock }: Pick<JobRecord, "request" | "createdAtBlock">,
  { findOpened, getRecord }: JobSources,
): Promise<boolean> {
  const { jobIds, isComplete } = await findOpened(request.requester, { block: createdAtBlock });
  return !isComplete || (await Promise.all(jobIds.map(getRecord))).includes(undefined);
}
