import {
  commitmentAt,
  commitmentOf,
  type Hex,
  type JobFacts,
  JobStatus,
  type Opening,
  type Terms,
} from "@quorate/core/internal";
import type { Effect, MarketCall } from "./effect.ts";
import { isTurn, type JobView, listActivePlaces, transact } from "./job-view.ts";

/** Plans reveals, but only once it's certain enough that nobody can still commit. */
export function planReveal(view: JobView): Effect[] {
  const { job, facts, status, own, now, terms, revealHorizon } = view;
  const { jobId, vote } = job;
  if (revealHorizon === undefined) return [];
  if (status.status === JobStatus.Settleable) return planSettlement(view);
  if (status.status !== JobStatus.Revealing) return [];

  const effects: Effect[] = [];
  const canOpen =
    vote !== undefined &&
    commitmentAt(revealHorizon.facts, own) === vote.commitment &&
    mayReveal(facts, own) &&
    !hasRevealed(facts, own);
  const validUntil = status.revealDeadline;
  if (canOpen && job.openingPublishedAt === undefined)
    effects.push({ type: "publish-opening", jobId, key: `${jobId}/publish-opening`, place: own, validUntil });

  const waiting = facts.committed.filter((place) => mayReveal(facts, place) && !hasRevealed(facts, place));
  const others = waiting.flatMap((place) => findPeerReveal(view, place, commitmentAt(facts, place)));
  const call: MarketCall = {
    name: "reveal",
    commitments: facts.commitments,
    others: others.map(({ place, outcome, resultHash, salt }) => ({ place, outcome, resultHash, salt })),
    ...(canOpen ? { ownPlace: own } : {}),
    terms,
  };

  const isComplete = others.length + (canOpen ? 1 : 0) === waiting.length && waiting.length > 0;
  const since = Math.max(status.revealAt, ...others.map(({ seenAt }) => seenAt));
  if (isComplete && isTurn(view, "openings", facts.committed, since))
    effects.push(...transact(view, "carry-openings", validUntil, call));
  if (canOpen && now >= status.revealAt + Math.floor(terms.revealWindow / 2))
    effects.push(...transact(view, "reveal", validUntil, call));
  return effects;
}

/** A provider that declined never reveals, even if it's a member of a set. */
function mayReveal(facts: JobFacts, place: number): boolean {
  return !facts.declined.includes(place);
}

/** Whether a place has revealed on chain. */
export function hasRevealed(facts: JobFacts, place: number): boolean {
  return facts.openings.some((opening) => opening.place === place);
}

function findPeerReveal(
  { job, facts, settings, own }: JobView,
  place: number,
  commitment: Hex | undefined,
): (Opening & { readonly seenAt: number })[] {
  const opening = job.peers.openings[place];
  if (place === own || opening === undefined) return [];
  // A rollback may have changed the commitments since the reveal was verified.
  const { provider } = facts.terms.places[place] as Terms["places"][number];
  const { outcome, resultHash, salt } = opening;
  const opens = commitmentOf({ jobId: job.jobId, provider, outcome, resultHash, salt }, settings.domain) === commitment;
  return opens ? [opening] : [];
}

function planSettlement(view: JobView): Effect[] {
  const { status, terms, facts, own, settings } = view;
  const willing = listActivePlaces(view);
  // A provider that declined may still have a bond locked and be the only one left, so it takes the last turn.
  const isTurnNow = facts.declined.includes(own)
    ? isTurn(
        view,
        "settlement",
        facts.declined,
        status.revealDeadline + willing.length * settings.carrying.patienceSeconds,
      )
    : isTurn(view, "settlement", willing, status.revealDeadline);

  if (!isTurnNow) return [];
  // Settling has no deadline, and the market rejects a second settlement.
  return transact(view, "settle", status.revealDeadline + 30 * 86_400, { name: "settle", terms });
}
