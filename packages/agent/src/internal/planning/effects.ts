import { declineDeadline, JobStatus, type StatusView, statusAt } from "@quorate/core/internal";
import type { TransactionDuty } from "../journal/journal-entry.ts";
import {
  type AgentState,
  findPlace,
  getJobFacts,
  type Horizons,
  hasUnknownTerms,
  type JobState,
  type ReducerSettings,
} from "../journal/state.ts";
import {
  canDecline,
  isPanelAccepted,
  planAnswer,
  planCommitmentBatch,
  planOwnCommitment,
  planPromotion,
} from "./committing.ts";
import { planDelivery } from "./delivering.ts";
import type { Effect } from "./effect.ts";
import { type JobView, transact } from "./job-view.ts";
import { hasRevealed, planReveal } from "./revealing.ts";
import { planSetVoting } from "./set-voting.ts";

/** A message changes only one job, so the others' effects stay valid until the next block. */
const cache = new WeakMap<
  JobState,
  { readonly horizons: Horizons; readonly settings: ReducerSettings; readonly effects: readonly Effect[] }
>();

/** Lists every effect that a state calls for. Their keys are unique. */
export function wantedEffects(state: AgentState, settings: ReducerSettings): readonly Effect[] {
  const { horizons } = state;
  if (horizons === undefined) return [];
  return [...state.jobs.values()].flatMap((job) => {
    const known = cache.get(job);
    if (known?.horizons === horizons && known.settings === settings) return known.effects;
    const effects = [...planTransactionWatches(job), ...planJobEffects(job, horizons, settings)];
    cache.set(job, { horizons, settings, effects });
    return effects;
  });
}

function planTransactionWatches(job: JobState): Effect[] {
  return Object.entries(job.transactions)
    .filter(([, record]) => record.state === "pending")
    .map(([duty, { attempt, key }]) => ({
      type: "watch-transaction",
      jobId: job.jobId,
      key: `${job.jobId}/watch/${key}`,
      duty: duty as TransactionDuty,
      attempt,
      transactionKey: key,
    }));
}

function planJobEffects(job: JobState, horizons: Horizons, settings: ReducerSettings): Effect[] {
  const { jobId } = job;
  const now = horizons.head.timestamp;
  const facts = getJobFacts(job);
  if (facts === undefined) return hasUnknownTerms(job) ? planUnknownJob(job, horizons) : planOffer(job, horizons);

  const own = findPlace(facts, settings.provider);
  const final = at(job, horizons.final);
  if (own === undefined)
    return final === undefined ? [] : [{ type: "close", jobId, key: `${jobId}/close`, why: "not-chosen" }];

  const confirmed = at(job, horizons.confirmed);
  const status = statusAt(facts, now);
  const revealHorizon = pickRevealHorizon(job, horizons, status, facts.terms.revealWindow);
  const view: JobView = {
    job,
    settings,
    now,
    facts,
    status,
    terms: facts.terms,
    own,
    confirmed,
    final,
    revealHorizon,
  };
  const votes = isPanelAccepted(view)
    ? [...planOwnCommitment(view), ...planCommitmentBatch(view), ...planSetVoting(view)]
    : [];
  return [
    ...planDrops(view),
    ...planOpenedJob(view),
    ...planAnswer(view),
    ...planPromotion(view),
    ...votes,
    ...planReveal(view),
    ...planDelivery(view),
  ];
}

function at(job: JobState, block: Horizons["final"]): JobView["final"] {
  if (block === undefined) return undefined;
  const facts = getJobFacts(job, block.number);
  return facts === undefined ? undefined : { facts, status: statusAt(facts, block.timestamp) };
}

/**
 * Picks the newest block that shows the end of the commit phase and is safe enough by now. Never revealing loses the
 * bond for certain, while revealing too early lets others copy the vote. So the agent waits for finality in the first
 * half of the reveal window, then only for depth, and in the last quarter only for confirmations. It never reveals
 * while an endpoint reports a different chain as final.
 */
function pickRevealHorizon(
  job: JobState,
  horizons: Horizons,
  { revealAt }: StatusView,
  revealWindow: number,
): JobView["revealHorizon"] {
  const { head, confirmed, deep, final } = horizons;
  const waited = (head.timestamp - revealAt) / revealWindow;
  const blocks =
    deep === undefined ? [final] : [final, ...(waited >= 1 / 2 ? [deep] : []), ...(waited >= 3 / 4 ? [confirmed] : [])];
  return blocks.map((block) => at(job, block)).find((found) => found !== undefined && isAfterCommitting(found.status));
}

function isAfterCommitting({ status }: StatusView): boolean {
  return status !== JobStatus.None && status !== JobStatus.Committing;
}

/** Every call needs a job's terms, so only others can end it. It's kept until they have, because it may lock a bond. */
function planUnknownJob({ jobId, checked }: JobState, { final }: Horizons): Effect[] {
  const isOver = checked !== undefined && checked.phase !== "open" && checked.block <= (final?.number ?? -1);
  return isOver ? [{ type: "close", jobId, key: `${jobId}/close`, why: "settled", pruned: true }] : [];
}

/** Plans an offer whose job hasn't been opened yet. */
function planOffer(job: JobState, horizons: Horizons): Effect[] {
  const { jobId, offer } = job;
  // The job was rolled back and we never offered for it. Wait until that is final before closing it.
  const expiry = offer?.expiry ?? 0;
  if (horizons.final !== undefined && horizons.final.timestamp >= expiry)
    return [{ type: "close", jobId, key: `${jobId}/close`, why: "offer-expired" }];
  if (offer === undefined || job.offerPublishedAt !== undefined || horizons.head.timestamp >= expiry) return [];
  return [{ type: "publish-offer", jobId, key: `${jobId}/publish-offer/${expiry}`, validUntil: expiry }];
}

/** Drops queued calls that have expired or whose purpose is already achieved. */
function planDrops({ job, own, confirmed }: JobView): Effect[] {
  if (confirmed === undefined) return [];
  const { facts, status } = confirmed;
  const isCommitting = status.status === JobStatus.Committing;
  const isRevealing = status.status === JobStatus.Revealing;
  const isNeedless: Readonly<Record<TransactionDuty, boolean>> = {
    decline: !isCommitting || facts.committed.includes(own) || facts.declined.includes(own),
    commit: !isCommitting || facts.committed.includes(own) || facts.declined.includes(own),
    "carry-commitments": !isCommitting,
    promote: !isCommitting,
    reveal: hasRevealed(facts, own) || !(isCommitting || isRevealing),
    "carry-openings": !(isCommitting || isRevealing),
    "reveal-set": facts.bySet || facts.openings.length > 0 || !(isCommitting || isRevealing),
    settle: facts.settled !== undefined,
  };
  return Object.entries(job.transactions)
    .filter(([duty, { state }]) => state === "pending" && isNeedless[duty as TransactionDuty])
    .map(([, { key }]) => ({
      type: "drop-transaction",
      jobId: job.jobId,
      key: `${job.jobId}/drop/${key}`,
      transactionKey: key,
    }));
}

/** Plans an opened job's messages, panel check and decline. */
function planOpenedJob(view: JobView): Effect[] {
  const { job, facts, status, own, now, confirmed } = view;
  const { jobId } = job;
  const effects: Effect[] = [];
  if (facts.settled === undefined) effects.push({ type: "follow-messages", jobId, key: `${jobId}/messages` });
  if (confirmed === undefined || findPlace(confirmed.facts, view.settings.provider) !== own) return effects;
  if (job.panel === undefined) effects.push({ type: "judge-panel", jobId, key: `${jobId}/judge-panel`, place: own });
  if (canDecline(view) && status.status === JobStatus.Committing && now < declineDeadline(facts, own))
    effects.push(
      ...transact(view, "decline", declineDeadline(facts, own), { name: "decline", place: own, terms: view.terms }),
    );
  return effects;
}
