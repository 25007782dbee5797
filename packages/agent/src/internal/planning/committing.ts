import {
  type CarriedCommitment,
  declineDeadline,
  firstQuarter,
  type Hex,
  type JobFacts,
  JobStatus,
  mayShadowCommit,
  Outcome,
  promotionDeadline,
  roleOfPlace,
  type StatusView,
  ZERO_HASH,
} from "@quorate/core/internal";
import type { Effect } from "./effect.ts";
import { getShadowWait, isTurn, type JobView, listActivePlaces, transact } from "./job-view.ts";
import { getHoldBackTime, holdsSet, mayHaveSignedSet, votesBySet } from "./set-voting.ts";

/** Plans how to get this provider's vote, as long as it has none. */
export function planAnswer(view: JobView): Effect[] {
  const { job, facts, status, own, now, confirmed } = view;
  const { jobId } = job;
  const isWaitingForPanel = confirmed === undefined || job.panel === undefined;
  if (job.vote !== undefined || isWaitingForPanel || facts.declined.includes(own)) return [];

  const seen = listOwnCommitments(view);
  if (facts.committed.includes(own)) return planVoteRecovery(view, seen);

  const window = getActiveWindow(confirmed.facts, own);
  const current = getCommitWindow(facts, own);
  if (window === undefined || current === undefined || status.status !== JobStatus.Committing) return [];
  if (now >= current.deadline) return [];

  if (now >= reportTime(current.startedAt, facts.terms.commitWindow))
    return [
      { type: "report", jobId, key: `${jobId}/report`, place: own, seen },
      ...planPublishedCommitment(view, seen, current.deadline),
    ];

  if (canDecline(view) && now < declineDeadline(facts, own)) return [];
  // There is no key without the offer, but another machine may have it. Give that one time to answer.
  if (job.offer === undefined) return [];
  return [{ type: "answer", jobId, key: `${jobId}/answer`, place: own, seen }];
}

/**
 * Submits a commitment that this provider published before it lost the vote. The vote guard refuses a report in its
 * place, and no one else can submit an unsigned one. Once it's on chain, {@link planVoteRecovery} finds the vote.
 */
function planPublishedCommitment(view: JobView, [published]: readonly Hex[], deadline: number): Effect[] {
  const { own, terms } = view;
  // A shadow only risks its bond by committing.
  if (published === undefined || roleOfPlace(terms, own) === "shadow") return [];
  return transact(view, "commit", deadline, { name: "commit", place: own, published, terms });
}

/** This provider's vote is on chain but not in the journal, so the journal is outdated. Recovers the answer. */
function planVoteRecovery({ job, facts, status, own }: JobView, seen: Hex[]): Effect[] {
  const { jobId } = job;
  if (status.status !== JobStatus.Committing && status.status !== JobStatus.Revealing) return [];

  const reveals = [...facts.openings, ...Object.values(job.peers.openings)];
  const answers = [
    { outcome: Outcome.Report, resultHash: ZERO_HASH },
    ...reveals.map(({ outcome, resultHash }) => ({ outcome: outcome as Outcome, resultHash })),
  ];
  const recall: Effect = { type: "recall-vote", jobId, key: `${jobId}/recall-vote`, answers, seen };

  // Without the offer, there is no key to decrypt the package.
  if (job.offer === undefined) return [recall];
  return [recall, { type: "answer", jobId, key: `${jobId}/answer`, place: own, seen }];
}

/**
 * When a provider without an answer gives up and reports, in Unix seconds. Being late is worse than reporting, and the
 * commitment still needs time to reach the chain.
 *
 * @param startedAt Start of the window, in Unix seconds.
 * @param commitWindow Its length in seconds.
 */
export function reportTime(startedAt: number, commitWindow: number): number {
  return startedAt + Math.floor((commitWindow * 3) / 4);
}

/** This provider's commitments that are on chain or at a relay. */
export function listOwnCommitments({ facts, job, own }: Pick<JobView, "facts" | "job" | "own">): Hex[] {
  const placed = facts.commitments.filter(({ place }) => place === own).map(({ commitment }) => commitment);
  const carried = job.peers.commitments[own]?.commitment;
  const signed = (job.peers.sets[own] ?? []).flatMap(({ commitments }) => commitments[own] ?? []);
  const shared = job.peers.setCommitments[own]?.commitment;
  return [...placed, ...[carried, shared].filter((found) => found !== undefined), ...signed];
}

/** Whether the panel was rejected and the agent hasn't committed to it yet. */
export function canDecline(view: JobView): boolean {
  const { job, facts, own } = view;
  if (job.panel?.stays !== false || facts.declined.includes(own) || facts.committed.includes(own)) return false;
  // A vote only binds the agent once it's published. After a reorg, it may predate this panel.
  if (job.commitmentPublishedAt !== undefined || job.setCommitmentPublishedAt !== undefined) return false;
  if (mayHaveSignedSet(view)) return false;
  return getActiveWindow(facts, own) !== undefined || roleOfPlace(facts.terms, own) === "spare";
}

/** Whether the panel was checked and accepted. A reorg can replace the panel after the vote was recorded. */
export function isPanelAccepted(view: JobView): boolean {
  return view.job.panel !== undefined && !(canDecline(view) && view.now < declineDeadline(view.facts, view.own));
}

/** Publishes this provider's commitment for a carrier, and submits it directly if nobody does. */
export function planOwnCommitment(view: JobView): Effect[] {
  const { job, facts, status, own, now, terms } = view;
  const { jobId, vote } = job;
  if (vote === undefined || status.status !== JobStatus.Committing) return [];
  if (facts.committed.includes(own) || facts.declined.includes(own)) return [];

  const window = getCommitWindow(facts, own);
  if (window === undefined || now >= window.deadline) return [];

  const validUntil = window.deadline;
  const effects: Effect[] = [];
  if (job.commitmentPublishedAt === undefined && now >= getHoldBackTime(view))
    effects.push({ type: "publish-commitment", jobId, key: `${jobId}/publish-commitment`, place: own, validUntil });

  // The reveal phase doesn't wait for a shadow, so holding back its commitment protects nobody.
  const holdBackUntil = roleOfPlace(terms, own) === "shadow" ? 0 : getHoldBackTime(view);
  if (now >= Math.max(getOwnCommitTime(view, vote.at, window), holdBackUntil))
    effects.push(...transact(view, "commit", validUntil, { name: "commit", place: own, terms }));
  return effects;
}

/** When to stop waiting for a carrier: halfway between the vote and the deadline. Shadows and late votes don't wait. */
function getOwnCommitTime(
  { terms, own }: JobView,
  votedAt: number,
  { startedAt, deadline }: { readonly startedAt: number; readonly deadline: number },
): number {
  const since = Math.max(votedAt, startedAt);
  if (roleOfPlace(terms, own) === "shadow" || since >= reportTime(startedAt, terms.commitWindow)) return since;
  return since + Math.floor((deadline - since) / 2);
}

/** The time to commit on chain. If the job allows set votes, a shadow only has the first quarter. */
function getCommitWindow(facts: JobFacts, place: number): ReturnType<typeof getActiveWindow> {
  const window = getActiveWindow(facts, place);
  const isShort = roleOfPlace(facts.terms, place) === "shadow" && votesBySet(facts);
  return window === undefined || !isShort ? window : { ...window, deadline: firstQuarter(facts) };
}

/** A provider's commit window, if its vote is needed. An unused spare or a replaced seat has none. */
export function getActiveWindow(
  facts: JobFacts,
  place: number,
): { readonly startedAt: number; readonly deadline: number } | undefined {
  const { commitWindow } = facts.terms;
  const role = roleOfPlace(facts.terms, place);
  const promotion = facts.promotions.find(({ spare }) => spare === place);
  if (role === "spare" && promotion === undefined) return undefined;
  if (facts.promotions.some(({ seat }) => seat === place)) return undefined;

  const startedAt = promotion?.promotedAt ?? facts.openedAt;
  return { startedAt, deadline: startedAt + commitWindow };
}

/** Submits everyone's commitments in one call when it's this provider's turn. */
export function planCommitmentBatch(view: JobView): Effect[] {
  const { job, facts, status, own, now, terms, confirmed } = view;
  if (confirmed === undefined || status.status !== JobStatus.Committing) return [];
  if (now < getHoldBackTime(view)) return [];

  // A vacant seat without a spare stays empty, so there is nothing to wait for.
  const isEmpty = (seat: number): boolean => status.sparesLeft.length === 0 && status.vacant.includes(seat);
  const missing = status.occupants.filter((place, seat) => !facts.committed.includes(place) && !isEmpty(seat));
  const available = missing.map((place) => findCommitment(view, place));
  if (missing.length === 0 || available.some((found) => found === undefined)) return [];
  if (missing.some((place) => wasSkipped(view, place))) return [];

  const complete = Math.max(facts.openedAt, ...available.map((found) => found?.seenAt ?? 0));
  const since = complete + getShadowWait(view, job.peers.commitments);
  if (!isTurn(view, "commitments", listActiveSeats(view), since)) return [];

  const shadows = Object.values(job.peers.commitments).filter(
    ({ place }) =>
      roleOfPlace(terms, place) === "shadow" &&
      mayShadowCommit(facts, now) &&
      !facts.committed.includes(place) &&
      !facts.declined.includes(place) &&
      !wasSkipped(view, place),
  );
  const others = [
    ...shadows,
    ...available.filter((found) => found !== undefined && "signature" in found),
  ] as CarriedCommitment[];

  const deadline = Math.min(...missing.map((place) => status.deadlines[status.occupants.indexOf(place)] ?? 0));
  if (now >= deadline) return [];
  return transact(view, "carry-commitments", deadline, {
    name: "commitBySig",
    others: others
      .filter(({ place }) => place !== own)
      .map(({ place, commitment, signature }) => ({ place, commitment, signature })),
    ...(missing.includes(own) ? { ownPlace: own } : {}),
    terms,
  });
}

function findCommitment(
  { job, own }: JobView,
  place: number,
): (Partial<CarriedCommitment> & { readonly seenAt: number }) | undefined {
  if (place === own) return job.vote === undefined ? undefined : { seenAt: job.vote.at };
  return job.peers.commitments[place];
}

/**
 * Whether this agent already submitted a peer's commitment and the market skipped it, for example because its
 * authorization ended. Retrying would let that peer burn our gas.
 */
function wasSkipped({ job }: JobView, place: number): boolean {
  const last = job.transactions["carry-commitments"];
  const carried = job.peers.commitments[place];
  return last?.state === "mined" && carried !== undefined && carried.seenAt <= last.at;
}

function listActiveSeats({ status, facts }: JobView): readonly number[] {
  return status.occupants.filter((place) => !facts.declined.includes(place));
}

/** Promotes spares to vacant seats. */
export function planPromotion(view: JobView): Effect[] {
  const { facts, status, now, terms, confirmed } = view;
  if (confirmed === undefined || confirmed.status.status !== JobStatus.Committing) return [];

  const isPossible = ({ vacant, sparesLeft }: StatusView): boolean => vacant.length > 0 && sparesLeft.length > 0;
  const deadline = promotionDeadline(facts);
  if (status.status !== JobStatus.Committing || now >= deadline) return [];
  if (!isPossible(status) || !isPossible(confirmed.status)) return [];

  const since = Math.min(
    ...status.vacant.map((seat) =>
      facts.declined.includes(status.occupants[seat] as number)
        ? facts.lastDeclineAt
        : (status.deadlines[seat] as number),
    ),
  );

  // A set would undo the promotion.
  if (holdsSet(view) || !isTurn(view, "promotion", listActivePlaces(view), since)) return [];
  return transact(view, "promote", deadline, { name: "promote", terms });
}
