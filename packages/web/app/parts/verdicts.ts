import { Verdict } from "@quorate/core";
import type { Tone } from "../ui/index.ts";

/** A few words with their tone. */
export type Word = { readonly text: string; readonly tone: Tone | "neutral" };
/** A verdict: a word, and what it means. */
export type VerdictWord = Word & { readonly note: string };

const verdicts: Readonly<Record<Verdict, VerdictWord>> = {
  [Verdict.None]: { text: "no part", tone: "neutral", note: "took no part" },
  [Verdict.Aligned]: { text: "agreed", tone: "good", note: "gave the accepted answer" },
  [Verdict.Reported]: { text: "reported", tone: "warn", note: "said it couldn't compute" },
  [Verdict.Overruled]: { text: "overruled", tone: "warn", note: "computed, but the others agreed it couldn't be done" },
  [Verdict.Undecided]: { text: "undecided", tone: "warn", note: "computed, but too few agreed" },
  [Verdict.Dissent]: { text: "dissented", tone: "warn", note: "gave a different answer" },
  [Verdict.Fault]: { text: "wrong", tone: "bad", note: "most others gave a different answer" },
  [Verdict.Declined]: { text: "declined", tone: "neutral", note: "said no in time" },
  [Verdict.Late]: { text: "late", tone: "bad", note: "didn't answer in time" },
  [Verdict.Standby]: { text: "stood by", tone: "neutral", note: "wasn't needed" },
};

/**
 * How a place came out.
 *
 * @param verdict - From the settlement.
 */
export function verdictWord(verdict: Verdict): VerdictWord {
  return verdicts[verdict];
}
