import { Flag, JobStatus, type Terms } from "./job.ts";
import type { JobFacts } from "./job-facts.ts";

/** Facts that decide the status. */
export type StatusFacts = Pick<
  JobFacts,
  "openedAt" | "committed" | "declined" | "promotions" | "lastCommitAt" | "lastDeclineAt" | "bySet"
> & {
  /** Without places there are no shadows. */
  readonly terms: Pick<Terms, "seats" | "spares" | "commitWindow" | "revealWindow"> & Partial<Pick<Terms, "places">>;
  readonly settled?: Pick<NonNullable<JobFacts["settled"]>, "status">;
};

/** A job's status at a point in time, with everything a party needs to choose its next action. */
export type StatusView = {
  readonly status: JobStatus;
  /** R, in Unix seconds. From then on, openings count and the job can't return to Committing. */
  readonly revealAt: number;
  /** `R + revealWindow`, or `R` if nobody committed, in Unix seconds. From then on, anyone can settle. */
  readonly revealDeadline: number;
  /** Each seat's current occupant, as a place index. */
  readonly occupants: readonly number[];
  /** Each seat's commit deadline, in Unix seconds. */
  readonly deadlines: readonly number[];
  /** Seats whose occupant declined or is late, lowest first. */
  readonly vacant: readonly number[];
  /** Places of spares that can still be promoted, lowest first. */
  readonly sparesLeft: readonly number[];
};

/**
 * Computes a job's status by rules S0–S4 and R0–R4 of docs/protocol/lifecycle.md.
 *
 * It matches the contract's `statusOf`, but also reports a settled job's times, which the contract discards. Without
 * new facts, the status only moves forward with the clock.
 *
 * @param facts Undefined gives `None`.
 * @param now The block's timestamp, in Unix seconds.
 */
export function statusAt(facts: StatusFacts | undefined, now: number): StatusView {
  if (facts === undefined) {
    return {
      status: JobStatus.None,
      revealAt: 0,
      revealDeadline: 0,
      occupants: [],
      deadlines: [],
      vacant: [],
      sparesLeft: [],
    };
  }

  const { occupants, deadlines } = panelOf(facts);
  const sparesLeft = facts.bySet ? [] : listRemainingSpares(facts);
  const vacant = occupants.flatMap((place, seat) => {
    if (facts.bySet || facts.committed.includes(place)) return [];
    return facts.declined.includes(place) || now >= (deadlines[seat] as number) ? [seat] : [];
  });

  const revealAt = revealStart(facts, occupants, deadlines, sparesLeft.length);
  const revealDeadline = revealAt + (facts.committed.length === 0 ? 0 : facts.terms.revealWindow);
  return {
    status: facts.settled?.status ?? openStatus(now, revealAt, revealDeadline),
    revealAt,
    revealDeadline,
    occupants,
    deadlines,
    vacant,
    sparesLeft,
  };
}

/** Returns each seat's current occupant and commit deadline. */
export function panelOf(facts: Pick<StatusFacts, "openedAt" | "promotions" | "terms">): {
  readonly occupants: readonly number[];
  readonly deadlines: readonly number[];
} {
  const { seats, commitWindow } = facts.terms;
  const occupants = Array.from({ length: seats }, (_, seat) => seat);
  const deadlines = occupants.map(() => facts.openedAt + commitWindow);
  for (const { spare, seat, promotedAt } of facts.promotions) {
    occupants[seat] = spare;
    deadlines[seat] = promotedAt + commitWindow;
  }
  return { occupants, deadlines };
}

/** Returns the deadline in Unix seconds for promoting a spare, while seats are vacant and spares remain. */
export function promotionDeadline(facts: Pick<StatusFacts, "openedAt" | "promotions" | "terms">): number {
  return Math.max(...panelOf(facts).deadlines) + Math.floor(facts.terms.commitWindow / 2);
}

/**
 * Returns the deadline in Unix seconds for a place to decline: a quarter of its window after `openedAt` or its
 * promotion.
 */
export function declineDeadline(facts: Pick<StatusFacts, "openedAt" | "promotions" | "terms">, place: number): number {
  const promotion = facts.promotions.find(({ spare }) => spare === place);
  return (promotion?.promotedAt ?? facts.openedAt) + Math.floor(facts.terms.commitWindow / 4);
}

function listRemainingSpares({ terms, promotions, declined }: StatusFacts): number[] {
  const used = new Set(promotions.map(({ spare }) => spare));
  return Array.from({ length: terms.spares }, (_, index) => terms.seats + index).filter(
    (place) => !used.has(place) && !declined.includes(place),
  );
}

function revealStart(
  facts: StatusFacts,
  occupants: readonly number[],
  deadlines: readonly number[],
  sparesLeft: number,
): number {
  const { committed, declined, lastCommitAt, lastDeclineAt, terms } = facts;
  // R4
  const shadowTime = undecidedShadows(facts).length === 0 ? 0 : firstQuarter(facts);

  // R0, R1
  if (facts.bySet || occupants.every((place) => committed.includes(place))) return Math.max(lastCommitAt, shadowTime);

  // R2
  if (sparesLeft === 0) {
    const undecided = deadlines.filter((_, seat) => {
      const place = occupants[seat] as number;
      return !committed.includes(place) && !declined.includes(place);
    });
    return Math.max(lastDeclineAt, lastCommitAt, shadowTime, ...undecided);
  }

  // R3
  return Math.max(...deadlines) + Math.floor(terms.commitWindow / 2);
}

/**
 * Returns the end of the commit window's first quarter, in Unix seconds. Until then, any place may decline, and nobody
 * can cut a shadow's time short.
 */
export function firstQuarter({ openedAt, terms }: Pick<StatusFacts, "openedAt" | "terms">): number {
  return openedAt + Math.floor(terms.commitWindow / 4);
}

/** Lists the shadows that have neither committed nor declined. */
export function undecidedShadows({
  committed,
  declined,
  terms,
}: Pick<StatusFacts, "committed" | "declined" | "terms">): readonly number[] {
  const shadows = (terms.places ?? []).map((_, place) => place).slice(terms.seats + terms.spares);
  return shadows.filter((place) => !committed.includes(place) && !declined.includes(place));
}

/**
 * Checks whether an undecided shadow can still commit on chain. With set votes it has only the first quarter of the
 * window, since openings may be visible after that.
 *
 * @param now The block's timestamp, in Unix seconds.
 */
export function mayShadowCommit(facts: StatusFacts & { readonly terms: Pick<Terms, "flags"> }, now: number): boolean {
  if ((facts.terms.flags & Flag.SetVotes) !== 0 && now >= firstQuarter(facts)) return false;
  return statusAt(facts, now).status === JobStatus.Committing;
}

function openStatus(now: number, revealAt: number, revealDeadline: number): JobStatus {
  if (now < revealAt) return JobStatus.Committing;
  return now < revealDeadline ? JobStatus.Revealing : JobStatus.Settleable;
}

/** Checks whether a job status is final. */
export function isSettled(status: JobStatus): boolean {
  return status === JobStatus.Accepted || status === JobStatus.Inconclusive;
}
