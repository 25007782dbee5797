import {
  commitmentAt,
  commitmentOf,
  Flag,
  firstQuarter,
  type Hex,
  hashTerms,
  type JobFacts,
  JobStatus,
  type Opening,
  roleOfPlace,
  type Terms,
  undecidedShadows,
  ZERO_HASH,
} from "@quorate/core/internal";
import { findPlace, type SignedSet } from "../journal/state.ts";
import { dutyOrder } from "../runtime/rotation.ts";
import type { Effect } from "./effect.ts";
import { getShadowWait, isTurn, type JobView, transact } from "./job-view.ts";

/** Compares two sets of commitments, indexed by place. */
export function isSameSet(a: readonly Hex[], b: readonly Hex[]): boolean {
  return a.length === b.length && a.every((commitment, place) => commitment === b[place]);
}

/**
 * The deadline for signing a set and revealing under it, in Unix seconds. The rest of the window is left for submitting
 * the set, or else the individual commitments.
 */
function getSetDeadline({ openedAt, terms }: Pick<JobFacts, "openedAt" | "terms">): number {
  return openedAt + Math.floor(terms.commitWindow / 2);
}

/** Whether the panel can still agree on a set: all seats are filled and participating, and there is time. */
function mayAgreeOnSet(view: JobView): boolean {
  const { facts, status, now, terms } = view;
  const isWhole = !terms.places.some((_, place) => place < terms.seats && facts.declined.includes(place));
  return votesBySet(facts) && isWhole && isCommitting(status) && now < getSetDeadline(facts) && !isSetBypassed(view);
}

/**
 * Whether a seat votes the usual way, and this agent has signed no set. Waiting for that seat's signature would cost
 * half of the window. Without this agent's signature no set is complete and no opening is shown, so its commitment has
 * nothing to protect.
 *
 * This must never turn false again while the commitment is being published: nothing that the seat sends later undoes
 * it.
 */
function isSetBypassed({ job, confirmed, own, terms }: JobView): boolean {
  if (job.set !== undefined || job.peers.sets[own] !== undefined) return false;
  return listSeats(terms).some(
    (seat) => job.peers.commitments[seat] !== undefined || confirmed?.facts.committed.includes(seat) === true,
  );
}

/**
 * Until when the agent neither publishes a signed commitment nor commits on chain, in Unix seconds, or zero. Otherwise,
 * a member with all signatures and reveals could front-run the set: submit everyone's commitments with a different one
 * of its own, and reveal them, in one transaction. The reveal phase can't start while one seat hasn't committed, so
 * each seat protects its own reveal.
 */
export function getHoldBackTime(view: JobView): number {
  const { facts, terms } = view;
  if (!votesBySet(facts)) return 0;
  const shown = getRevealedAt(view);
  if (shown === undefined) return mayAgreeOnSet(view) ? getSetDeadline(facts) : 0;
  return shown + Math.floor((facts.openedAt + terms.commitWindow - shown) / 2);
}

/** When the agent published its reveal. After a crash, it learns this from the relays. */
function getRevealedAt({ job, own }: JobView): number | undefined {
  return job.openingPublishedAt ?? job.peers.openings[own]?.seenAt;
}

/**
 * Whether it's safe to reveal to the set's signers: no omitted shadow can still commit to a copy, and no one else has
 * this seat's signed commitment.
 */
function mayRevealToSigners(view: JobView, set: readonly Hex[]): boolean {
  const { job, facts, own, terms } = view;
  const { transactions, peers } = job;
  if (!mayAgreeOnSet(view) || facts.declined.includes(own) || !isSetDue(view, set)) return false;
  if (roleOfPlace(terms, own) === "shadow") return true;
  return (
    !facts.committed.includes(own) &&
    job.commitmentPublishedAt === undefined &&
    peers.commitments[own] === undefined &&
    transactions.commit === undefined &&
    transactions["carry-commitments"] === undefined
  );
}

/** Whether the market would accept a set now. Omitted shadows have the first quarter of the window. */
function isSetDue({ facts, confirmed, now }: JobView, set: readonly Hex[]): boolean {
  const leftOut = undecidedShadows(confirmed?.facts ?? facts).filter((place) => set[place] === ZERO_HASH);
  return leftOut.length === 0 || now >= firstQuarter(facts);
}

/** Whether this agent has all members' signatures over its set, and the set can still be submitted. */
export function holdsSet(view: JobView): boolean {
  return view.now < view.facts.openedAt + view.terms.commitWindow && collectSignatures(view) !== undefined;
}

/**
 * Whether others may hold this agent's signature over a set for the current panel. They could submit that set after the
 * agent declines, which burns its bond.
 */
export function mayHaveSignedSet({ job, own, terms }: JobView): boolean {
  return job.peers.sets[own] !== undefined || (job.set !== undefined && job.set.termsHash === hashTerms(terms));
}

/**
 * Whether signing a set is safe, whenever the others submit it. A set doesn't restart the reveal window, so it must not
 * be able to give this place a commitment after revealing has begun. Revealing waits for a seat, but not for a shadow.
 */
function mayJoinSet({ job, facts, confirmed, own, terms }: JobView, commitment: Hex): boolean {
  // A reorg can still bring a decline that seemed too late, and a member that declined loses its bond.
  if (confirmed === undefined || job.transactions.decline !== undefined) return false;
  const role = roleOfPlace(terms, own);
  if (role !== "shadow") return role === "seat";
  return commitmentAt(confirmed.facts, own) === commitment && commitmentAt(facts, own) === commitment;
}

/** Plans set voting: sign a set, reveal once everyone has signed, and submit both. */
export function planSetVoting(view: JobView): Effect[] {
  const { job, facts, own, confirmed } = view;
  const { jobId, vote, set } = job;
  if (vote === undefined || !votesBySet(facts) || confirmed === undefined) return [];
  if (findPlace(confirmed.facts, view.settings.provider) !== own || !mayJoinSet(view, vote.commitment)) return [];

  const validUntil = getSetDeadline(facts);
  const effects: Effect[] = [];
  // The seats read a shadow's commitment from the chain.
  const isSeat = roleOfPlace(view.terms, own) === "seat";
  if (isSeat && job.setCommitmentPublishedAt === undefined && mayAgreeOnSet(view) && !facts.declined.includes(own))
    effects.push({
      type: "publish-set-commitment",
      jobId,
      key: `${jobId}/publish-set-commitment`,
      place: own,
      validUntil,
    });

  if (set === undefined) {
    const commitments = pickSetToSign(view, vote.commitment);
    if (commitments !== undefined) effects.push({ type: "fix-set", jobId, key: `${jobId}/fix-set`, commitments });
    return effects;
  }

  // The job may have been reopened with another panel, which makes this set invalid.
  if (set.termsHash !== hashTerms(view.terms)) return effects;
  if (!isValidSet(view.terms, set.commitments) || set.commitments[own] !== vote.commitment) return effects;

  if (job.setSignaturePublishedAt === undefined && mayAgreeOnSet(view))
    effects.push({
      type: "publish-set-signature",
      jobId,
      key: `${jobId}/publish-set-signature`,
      place: own,
      validUntil,
    });

  const signatures = collectSignatures(view);
  if (signatures === undefined) return effects;
  const completeAt = Math.max(set.at, ...signatures.map(({ seenAt }) => seenAt));
  // Everyone who can see the reveal is bound by a signature, and half of the window remains to submit the set.
  if (getRevealedAt(view) === undefined && mayRevealToSigners(view, set.commitments))
    effects.push({ type: "publish-opening", jobId, key: `${jobId}/publish-opening`, place: own, validUntil });
  return [...effects, ...planSetSubmission(view, set.commitments, signatures, completeAt)];
}

function planSetSubmission(
  view: JobView,
  set: readonly Hex[],
  signatures: readonly (SignedSet & { readonly seenAt: number })[],
  completeAt: number,
): Effect[] {
  const { facts, status, own, now, terms, settings } = view;
  const deadline = facts.openedAt + terms.commitWindow;
  if (now >= deadline || (!isCommitting(status) && status.status !== JobStatus.Revealing)) return [];

  // The market rejects a set after any reveal, or one that omits a shadow that can still commit.
  if (facts.openings.length > 0 || !isSetDue(view, set)) return [];
  const shown = getRevealedAt(view);
  const isOpen = shown !== undefined;
  // If this agent can still reveal, it does that first, since the others are waiting for it.
  if (!isOpen && mayRevealToSigners(view, set)) return [];

  const members = listMembers(set);
  if (members.every((place) => commitmentAt(facts, place) === set[place])) return [];
  const others = members.flatMap((place) => findSetReveal(view, set, place));
  const isComplete = others.length + (isOpen ? 1 : 0) === members.length;

  const waitSeconds = Math.min(settings.carrying.patienceSeconds, Math.floor(terms.commitWindow / 8));
  const since = isComplete
    ? Math.max(completeAt, shown ?? 0, ...others.map(({ seenAt }) => seenAt))
    : Math.min(completeAt + waitSeconds, getSetDeadline(facts));
  if (!isTurn(view, "reveal-set", listSeats(terms), since)) return [];

  return transact(view, "reveal-set", deadline, {
    name: "revealSet",
    landed: facts.commitments,
    commitments: set,
    openings: others.map(({ place, outcome, resultHash, salt }) => ({ place, outcome, resultHash, salt })),
    signatures: signatures.map(({ place, signature }) => ({ place, signature })),
    ownPlace: own,
    opensOwn: isOpen,
    terms,
  });
}

/**
 * The set that this agent would sign now: the one that it signed before, one that a member proposes, or its own
 * proposal.
 */
function pickSetToSign(view: JobView, commitment: Hex): readonly Hex[] | undefined {
  const { job, facts, own, terms, settings } = view;
  if (!mayAgreeOnSet(view) || facts.declined.includes(own)) return undefined;

  const known = (place: number): { readonly commitment: Hex; readonly seenAt: number } | undefined => {
    if (place === own) return { commitment, seenAt: job.vote?.at ?? 0 };
    const placed = commitmentAt(facts, place);
    if (placed !== undefined) return { commitment: placed, seenAt: facts.lastCommitAt };
    return job.peers.setCommitments[place] ?? job.peers.commitments[place];
  };
  const seats = listSeats(terms);
  const needed = seats.map(known);
  const placed = commitmentAt(facts, own);
  if (needed.includes(undefined) || (placed !== undefined && placed !== commitment)) return undefined;

  const isSound = ({ commitments }: { readonly commitments: readonly Hex[] }): boolean =>
    isValidSet(terms, commitments) &&
    commitments[own] === commitment &&
    listMembers(commitments).every((place) => known(place)?.commitment === commitments[place]);

  // A restored backup may not know what it signed, but the relays do.
  const [signed] = job.peers.sets[own] ?? [];
  if (signed !== undefined) return isSound(signed) ? signed.commitments : undefined;
  // Once that commitment is confirmed, the set is bypassed. A signature now would bind this agent to half a window of
  // waiting.
  if (seats.some((seat) => facts.committed.includes(seat))) return undefined;

  const order = dutyOrder(job.jobId, "set", seats);
  const proposals = Object.values(job.peers.sets)
    .flat()
    .filter(({ place }) => seats.includes(place))
    .sort((a, b) => a.seenAt - b.seenAt || order.indexOf(a.place) - order.indexOf(b.place));
  const proposal = proposals.find(isSound);
  if (proposal !== undefined) return proposal.commitments;

  // A proposal may name a shadow whose commitment is still on its way.
  const disputedUntil = Math.max(0, ...proposals.map(({ seenAt }) => seenAt + settings.carrying.patienceSeconds));
  const since =
    Math.max(...needed.map((found) => found?.seenAt ?? 0)) +
    getShadowWait(view, { ...job.peers.commitments, ...job.peers.setCommitments });
  if (!isTurn(view, "set", seats, Math.max(since, facts.openedAt, disputedUntil))) return undefined;

  return terms.places.map((_, place) =>
    roleOfPlace(terms, place) === "spare" || facts.declined.includes(place)
      ? ZERO_HASH
      : (known(place)?.commitment ?? ZERO_HASH),
  );
}

/** Collects all other members' signatures over this agent's set. Returns undefined while one is missing. */
function collectSignatures({ job, own }: JobView): readonly (SignedSet & { readonly seenAt: number })[] | undefined {
  const { set, peers } = job;
  if (set === undefined || (set.commitments[own] ?? ZERO_HASH) === ZERO_HASH) return undefined;
  const found = listMembers(set.commitments)
    .filter((place) => place !== own)
    .map((place) => peers.sets[place]?.find(({ commitments }) => isSameSet(commitments, set.commitments)));
  return found.every((signed) => signed !== undefined) ? found : undefined;
}

function findSetReveal(
  { job, own, settings, terms }: JobView,
  set: readonly Hex[],
  place: number,
): (Opening & { readonly seenAt: number })[] {
  const opening = job.peers.openings[place];
  const provider = terms.places[place]?.provider;
  if (place === own || opening === undefined || provider === undefined) return [];
  const { outcome, resultHash, salt } = opening;
  const commitment = commitmentOf({ jobId: job.jobId, provider, outcome, resultHash, salt }, settings.domain);
  return commitment === set[place] ? [opening] : [];
}

/**
 * Whether commitments form a valid set for a panel: every seat is a member, and no spare is.
 *
 * @param commitments Indexed by place, with zero for non-members.
 */
export function isValidSet(terms: Terms, commitments: readonly Hex[]): boolean {
  if (commitments.length !== terms.places.length) return false;
  return commitments.every((commitment, place) => {
    const role = roleOfPlace(terms, place);
    return role === "shadow" || (commitment === ZERO_HASH) === (role === "spare");
  });
}

/** Whether the job allows set votes and no set has been submitted yet. */
export function votesBySet({ request, bySet, settled }: JobFacts): boolean {
  return (request.flags & Flag.SetVotes) !== 0 && !bySet && settled === undefined;
}

function listMembers(set: readonly Hex[]): readonly number[] {
  return set.flatMap((commitment, place) => (commitment === ZERO_HASH ? [] : [place]));
}

function listSeats({ seats }: Terms): readonly number[] {
  return Array.from({ length: seats }, (_, seat) => seat);
}

function isCommitting({ status }: JobView["status"]): boolean {
  return status === JobStatus.Committing;
}
