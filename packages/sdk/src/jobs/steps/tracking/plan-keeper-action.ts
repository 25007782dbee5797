import {
  type CarriedCommitment,
  Flag,
  type JobFacts,
  JobStatus,
  mayShadowCommit,
  type Opening,
  promotionDeadline,
  roleOfPlace,
  statusAt,
} from "@quorate/core/internal";
import type { KeeperFallback } from "../context.ts";

/** A transaction that the requester can send as a fallback keeper. */
export type KeeperPlan =
  | { readonly action: "carry-commitments"; readonly commitments: readonly CarriedCommitment[] }
  | { readonly action: "promote" }
  | { readonly action: "carry-openings"; readonly openings: readonly Opening[] }
  | { readonly action: "settle" };

/** The longest that the requester waits for someone else to settle and earn the settlement fee. */
const MAX_SETTLE_GRACE_S = 300;

/**
 * Picks the requester's next keeper action, if any. Providers get the first half of each window to act themselves.
 *
 * @param input `now` is chain time in Unix seconds.
 */
export function planKeeperAction(input: {
  readonly facts: JobFacts;
  readonly now: number;
  readonly commitments: readonly CarriedCommitment[];
  readonly openings: readonly Opening[];
  readonly mode: KeeperFallback;
}): KeeperPlan | undefined {
  const { facts, now, mode } = input;
  if (mode === "off" || facts.settled !== undefined) return undefined;

  const always = mode === "always";
  const status = statusAt(facts, now);
  const { commitWindow, revealWindow } = facts.terms;
  switch (status.status) {
    case JobStatus.Committing: {
      const open = input.commitments.filter(({ place }) => canStillCommit(place, facts, status, now));
      const isDue = open.some(({ place }) => {
        const deadline = status.deadlines[status.occupants.indexOf(place)] ?? facts.openedAt + commitWindow;
        return 2 * (deadline - now) <= commitWindow;
      });

      // Once one commitment is due, submit the others with it, since each extra one costs little. With set votes, the
      // first half of the window is reserved for the set.
      const isSetTime = (facts.request.flags & Flag.SetVotes) !== 0 && 2 * (now - facts.openedAt) < commitWindow;
      const shouldSubmit = isDue || (always && !isSetTime);
      if (open.length > 0 && shouldSubmit) return { action: "carry-commitments", commitments: open };

      const until = promotionDeadline(facts);
      const canPromote = status.vacant.length > 0 && status.sparesLeft.length > 0 && now < until;
      if (!canPromote) return undefined;

      const vacantSince = Math.min(...status.vacant.map((seat) => getVacancyStart(seat, facts, status)));
      const isPromotionDue = 2 * (now - vacantSince) >= until - vacantSince;
      return always || isPromotionDue ? { action: "promote" } : undefined;
    }
    case JobStatus.Revealing: {
      const openings = input.openings.filter(({ place }) => !facts.openings.some((opening) => opening.place === place));
      const isDue = 2 * (now - status.revealAt) >= revealWindow;
      return openings.length > 0 && (always || isDue) ? { action: "carry-openings", openings } : undefined;
    }
    case JobStatus.Settleable: {
      const grace = Math.min(MAX_SETTLE_GRACE_S, Math.floor(revealWindow / 2));
      return always || now >= status.revealDeadline + grace ? { action: "settle" } : undefined;
    }
    case JobStatus.None:
    case JobStatus.Accepted:
    case JobStatus.Inconclusive:
      return undefined;
    default:
      return status.status satisfies never;
  }
}

function canStillCommit(place: number, facts: JobFacts, status: ReturnType<typeof statusAt>, now: number): boolean {
  if (facts.committed.includes(place) || facts.declined.includes(place)) return false;
  if (roleOfPlace(facts.terms, place) === "shadow") return mayShadowCommit(facts, now);
  const deadline = status.deadlines[status.occupants.indexOf(place)];
  return deadline !== undefined && now < deadline;
}

function getVacancyStart(seat: number, facts: JobFacts, status: ReturnType<typeof statusAt>): number {
  const place = status.occupants[seat] as number;
  return facts.declined.includes(place) ? facts.lastDeclineAt : (status.deadlines[seat] as number);
}
