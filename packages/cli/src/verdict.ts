import { nameOf, Verdict } from "@quorate/core";

/** Where the contract's name isn't what people would say. */
const WORDS: Readonly<Partial<Record<Verdict, string>>> = {
  [Verdict.None]: "no part",
  [Verdict.Aligned]: "agreed",
  [Verdict.Dissent]: "dissented",
  [Verdict.Fault]: "wrong",
  [Verdict.Standby]: "stood by",
};

/** How a provider came out of a job, as the web app says it. */
export const wordOf = (verdict: Verdict): string => WORDS[verdict] ?? nameOf(Verdict, verdict).toLowerCase();
