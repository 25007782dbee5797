import {
  type BlockRef,
  type CheckedJob,
  foldCheckedJob,
  matchesCheckedJob,
  readCheckedJob,
} from "@quorate/chain/internal";
import { FatalError, foldJobEvent, type JobFacts, longestLock } from "@quorate/core/internal";
import type { Hex } from "viem";
import { quorumRead } from "../../../chain/reading/quorum-read.ts";
import type { RequesterContext } from "../context.ts";
import { readSavedEvidence } from "../results/saved-evidence.ts";
import type { JobRecord } from "../storage/record.ts";
import { foldEvents, type PlacedEvent } from "./fold-events.ts";

/** What is known about a job after a gap, whether or not its events can still be read. */
export type ResyncedJob = {
  readonly checked: CheckedJob;
  /** Whether the blocks after a cursor are worth reading, given the job's events so far. */
  lacksEvents(events: readonly PlacedEvent[], cursor: BlockRef | undefined): boolean;
  /**
   * Folds the job's events, corrected by its state.
   *
   * @returns Undefined if it isn't open, or was settled unseen.
   * @throws FatalError `SEARCH_INCOMPLETE` if it's open, and its terms are unknown.
   */
  fold(events: readonly PlacedEvent[]): JobFacts | undefined;
};

type Findings = {
  readonly checked: CheckedJob;
  /** The job as its saved panel or evidence shows it. The contract's hash or the chain's headers vouch for that. */
  readonly saved: JobFacts | undefined;
  /** Until when its next event can have come, in Unix seconds. */
  readonly lookUntil: number;
  /** Whether its opening had been read before the gap. */
  readonly wasOpen: boolean;
};

/** How long after a job's last possible deadline its settlement is still looked for. */
const SETTLEMENT_GRACE_S = 3_600;

/** Checks a watched job against contract state. */
export async function resyncJob(
  context: RequesterContext,
  jobId: Hex,
  events: readonly PlacedEvent[],
  block: number,
): Promise<ResyncedJob> {
  const seen = foldEvents(events);
  const record = await context.keyStore.get(jobId);
  const selected = record && foldSelection(record);

  const { terms } = seen ?? selected ?? {};
  const { value: checked } = await quorumRead(context.client, (reader) =>
    readCheckedJob(reader.public, { market: reader.market, jobId, block, terms }),
  );

  const isSettled = checked.phase === "accepted" || checked.phase === "inconclusive";
  // Only the terms that were read with have been compared with the contract's hash.
  const verified = seen === undefined ? selected : undefined;
  const saved = isSettled ? await foldEvidence(context, jobId) : verified;
  const openedBy = checked.progress?.openedAt ?? record?.request.expiry ?? 0;
  const lookUntil = seen === undefined ? openedBy : seen.openedAt + longestLock(seen.terms) + SETTLEMENT_GRACE_S;
  const found = { checked, saved, lookUntil, wasOpen: seen !== undefined };
  return {
    checked,
    lacksEvents: (...read) => lacksEvents(found, ...read),
    fold: (read) => foldAroundGap(jobId, found, read),
  };
}

function lacksEvents(job: Findings, events: readonly PlacedEvent[], cursor: BlockRef | undefined): boolean {
  const seen = foldEvents(events);
  if (matchesCheckedJob(seen, job.checked)) return false;

  // Pruning drops the oldest logs first, so an endpoint that has just served the opening has the rest too.
  const hasAllLogs = seen !== undefined && !job.wasOpen;
  return hasAllLogs || cursor === undefined || cursor.timestamp <= job.lookUntil;
}

function foldAroundGap(jobId: Hex, job: Findings, events: readonly PlacedEvent[]): JobFacts | undefined {
  const { checked, saved } = job;
  const earlier = events.filter(({ block }) => block <= checked.block);
  const later = events.filter(({ block }) => block > checked.block);

  const seen = foldEvents(earlier);
  const known = foldCheckedJob(seen, checked) ?? foldCheckedJob(saved, checked);
  if (known !== undefined || checked.phase !== "open") return foldEvents(later, known);

  throw new FatalError(
    "SEARCH_INCOMPLETE",
    `Job ${jobId} is still open, but your RPC endpoints have pruned the event with its providers, and they aren't ` +
      "saved here. Its payment stays in escrow until it's settled. Run `quorate job settle` where it was paid for, " +
      "or use an RPC endpoint that keeps all events.",
    { details: { jobId } },
  );
}

/** The job as its saved panel would have opened it. Its time comes from the contract later. */
function foldSelection({ jobId, request, selection }: JobRecord): JobFacts | undefined {
  if (selection === undefined) return undefined;

  const { spares, offers } = selection;
  const places = offers.map(({ provider, price }) => ({ provider, price }));
  const args = {
    jobId,
    requester: request.requester,
    request,
    spares,
    places,
    keyWraps: offers.map(({ keyWrap }) => keyWrap),
  };
  return foldJobEvent(undefined, { eventName: "JobOpened", args, timestamp: 0 });
}

async function foldEvidence(context: RequesterContext, jobId: Hex): Promise<JobFacts | undefined> {
  const saved = await readSavedEvidence(context, jobId);
  if (saved?.times === undefined) return undefined;

  const { events, times } = saved;
  const opened = foldJobEvent(undefined, {
    eventName: "JobOpened",
    args: events.opened.args,
    timestamp: times.openedAt,
  });
  return foldJobEvent(opened, { eventName: "JobSettled", args: events.settled.args, timestamp: times.settledAt });
}
