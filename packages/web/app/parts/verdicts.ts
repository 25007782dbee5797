import { Verdict } from "@quorate/core/internal";
import type { Tone } from "../ui/index.ts";

/** A short label with its tone. */
export type Word = { readonly text: string; readonly tone: Tone | "neutral" };

/** What the settlement says of a provider. The chain knows who was outvoted, not who was right. */
export const verdictWords: Readonly<Record<Verdict, Word>> = {
  [Verdict.None]: { text: "Took no part", tone: "neutral" },
  [Verdict.Aligned]: { text: "Agreed", tone: "good" },
  [Verdict.Reported]: { text: "Couldn't run it", tone: "warn" },
  [Verdict.Overruled]: { text: "Ran it, but the others couldn't", tone: "warn" },
  [Verdict.Undecided]: { text: "Answered, but too few agreed", tone: "warn" },
  [Verdict.Dissent]: { text: "Gave a different answer", tone: "warn" },
  [Verdict.Fault]: { text: "Gave a different answer", tone: "bad" },
  [Verdict.Declined]: { text: "Declined the job", tone: "warn" },
  [Verdict.Late]: { text: "Didn't answer in time", tone: "bad" },
  [Verdict.Standby]: { text: "Spare, not needed", tone: "neutral" },
};
