import { Verdict } from "./job.ts";

/** Consecutive aligned results that end a probation, in jobs opened after it started. */
export const PROBATION_ALIGNMENTS = 3;

/** Seconds without a fault that end a probation: 180 days. */
export const PROBATION_SECONDS: number = 180 * 86_400;

/** A provider's track record in the contract. */
export type Standing = {
  /** Number of the current or last probation. Zero before the first. */
  readonly probation: number;
  /** In Unix seconds. Zero if there was no probation, or aligned results ended the last one. */
  readonly probationSince: number;
  /** Unix seconds. */
  readonly lastFaultAt: number;
  /** Consecutive aligned results during the probation. The third ends it. */
  readonly alignedInRow: number;
};

/** The standing of a new provider. */
export const unknownStanding: Standing = { probation: 0, probationSince: 0, lastFaultAt: 0, alignedInRow: 0 };

/** Checks whether a provider is on probation at `now`, in Unix seconds. */
export function onProbation(standing: Standing, now: number): boolean {
  return standing.probationSince !== 0 && now < standing.lastFaultAt + PROBATION_SECONDS;
}

/** A verdict that is about to be recorded. */
export type VerdictRecord = {
  readonly verdict: Verdict;
  /** When the job was opened, Unix seconds. */
  readonly openedAt: number;
  /** When it settles, Unix seconds. */
  readonly now: number;
};

/** A verdict's effect on a provider's standing. */
export type StandingChange = {
  readonly standing: Standing;
  /** Row T1–T7 of docs/protocol/lifecycle.md that applied. */
  readonly rule: "T1" | "T2" | "T3" | "T4" | "T5" | "T6" | "T7";
  /** Number of the quarantine entry that gets the bond; absent without a fault. */
  readonly entry?: number;
  /**
   * Whether the bond's amount is burned immediately from the entry's balance in the job's token. Absent if nothing is
   * burned.
   */
  readonly burns?: true;
};

/** Applies a verdict to a standing, by rules T1–T7 of docs/protocol/lifecycle.md. */
export function standingAfter(standing: Standing, { verdict, openedAt, now }: VerdictRecord): StandingChange {
  const probed = onProbation(standing, now);
  const isLater = openedAt > standing.probationSince;
  switch (verdict) {
    case Verdict.Aligned:
      if (!probed || !isLater) return { standing, rule: "T1" };
      return { standing: withAlignment(standing), rule: "T1" };
    case Verdict.Late:
      if (!probed || !isLater) return { standing, rule: "T2" };
      return { standing: { ...standing, alignedInRow: 0 }, rule: "T2" };
    case Verdict.Reported:
    case Verdict.Undecided:
    case Verdict.Declined:
      return { standing, rule: "T3" };
    case Verdict.Overruled:
    case Verdict.Dissent:
    case Verdict.Standby:
    case Verdict.None:
      return { standing, rule: "T4" };
    case Verdict.Fault: {
      if (probed && !isLater) {
        return { standing: { ...standing, lastFaultAt: now }, rule: "T6", entry: standing.probation };
      }
      const probation = probed ? standing.probation : standing.probation + 1;
      const begun = { probation, probationSince: now, lastFaultAt: now, alignedInRow: 0 };
      return probed
        ? { standing: begun, rule: "T7", entry: probation, burns: true }
        : { standing: begun, rule: "T5", entry: probation };
    }
    default:
      return verdict satisfies never;
  }
}

function withAlignment(standing: Standing): Standing {
  const alignedInRow = standing.alignedInRow + 1;
  const ends = alignedInRow === PROBATION_ALIGNMENTS;
  return { ...standing, alignedInRow, probationSince: ends ? 0 : standing.probationSince };
}
