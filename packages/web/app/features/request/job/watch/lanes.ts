import { JobStatus, Outcome, Verdict } from "@quorate/core/internal";
import type { JobView, SeatView } from "@quorate/sdk/internal/steps";
import { type Address, isAddressEqual } from "viem";
import { verdictWords, type Word } from "../../../../parts/verdicts.ts";

/** `sent` is announced on a relay, which proves nothing. Only the chain makes a step `done`. */
export type Mark = "ahead" | "current" | "sent" | "done" | "failed";

/** One provider's way through a job. */
export type Lane = Word & {
  readonly provider: Address;
  readonly marks: readonly [commit: Mark, reveal: Mark, agree: Mark];
  /** The provider whose seat this spare took. */
  readonly replaces: Address | undefined;
  /** Start of the revealed answer's hash. Equal answers have the same. */
  readonly answer: string | undefined;
};

type Progress = Word & Pick<Lane, "marks">;

/**
 * Builds each provider's progress through a job.
 *
 * @param differing Providers whose answer differs from the requester's own run.
 */
export function getLanes(view: JobView, differing: readonly Address[] = []): readonly Lane[] {
  return view.panel.map((place) => ({
    ...(place.verdict === undefined ? getProgress(view, place) : getEnding(view, place, place.verdict, differing)),
    provider: place.provider,
    replaces: place.role === "spare" && place.seat !== undefined ? view.panel[place.seat]?.provider : undefined,
    answer: place.outcome === Outcome.Ok ? place.resultHash?.slice(2, 8) : undefined,
  }));
}

function getProgress({ status, messages, tally, terms }: JobView, seat: SeatView): Progress {
  const step = (text: string, tone: Word["tone"], commit: Mark, reveal: Mark = "ahead", agree: Mark = "ahead") =>
    ({ text, tone, marks: [commit, reveal, agree] }) as const;
  switch (seat.state) {
    case "waiting":
      return messages.commitments.includes(seat.place)
        ? step("Locking in its answer", "info", "sent")
        : step("Computing", "neutral", "current");
    case "committed":
      if (status === JobStatus.Committing) return step("Answer locked in", "info", "done");
      if (status === JobStatus.Settleable) return step("Time to reveal is up", "warn", "done", "failed");
      return messages.openings.includes(seat.place)
        ? step("Revealing its answer", "info", "done", "sent")
        : step("Answer locked in", "info", "done", "current");
    case "opened": {
      const [leading] = tally;
      if (leading === undefined || terms === undefined || leading.votes < terms.quorum)
        return step("Answer revealed", "info", "done", "done", "current");
      return leading.outcome === seat.outcome && leading.resultHash === seat.resultHash
        ? step("Agrees", "good", "done", "done", "done")
        : step("Gave a different answer", "warn", "done", "done", "failed");
    }
    case "late":
      return step("Time to answer is up", "warn", "failed");
    case "declined":
      return step("Declined the job", "warn", "failed");
    case "replaced":
      return step("Replaced by a spare", "warn", "failed");
    case "standby":
      return step("Spare, standing by", "neutral", "ahead");
    case "released":
      return step("Took no part", "neutral", "ahead");
    default:
      return seat.state satisfies never;
  }
}

function getEnding({ panel }: JobView, seat: SeatView, verdict: Verdict, differing: readonly Address[]): Progress {
  const word = verdictWords[verdict];
  if (seat.state === "committed") return { ...word, marks: ["done", "failed", "ahead"] };
  if (seat.state !== "opened")
    return { ...word, marks: [word.tone === "neutral" ? "ahead" : "failed", "ahead", "ahead"] };
  const differs = ({ provider }: SeatView): boolean => differing.some((other) => isAddressEqual(other, provider));
  const marks = ["done", "done", "failed"] as const;
  if (differs(seat)) return { text: "Differs from your own run", tone: "bad", marks };
  if (verdict === Verdict.Aligned) return { ...word, marks: ["done", "done", "done"] };
  // Losing to a majority that contradicts the requester's own run is no fault.
  const isMajorityOff = panel.some((other) => other.verdict === Verdict.Aligned && differs(other));
  return isMajorityOff ? { text: "Outvoted", tone: "neutral", marks } : { ...word, marks };
}
