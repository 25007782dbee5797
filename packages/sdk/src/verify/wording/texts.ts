// The web app's build translates this folder, so it has whole sentences, and no logic.
import type { Coded } from "../findings.ts";

/** How a caveat is worded. */
export type CaveatWords = {
  /** Two or three words, for a badge. */
  readonly label: string;
  /** Its part of the first sentence. */
  readonly clause: string;
  /** What it means, in full sentences. */
  readonly words: string;
};

/** A text for each code. */
export type Texts<Data, Words = string> = {
  readonly [Code in keyof Data]: Words | ((data: Readonly<Data[Code]>) => Words);
};

/** Looks up the text for a finding. */
export function getText<Data, Words>(texts: Texts<Data, Words>, finding: NoInfer<Coded<Data>>): Words {
  const text = texts[finding.code];
  return typeof text === "function" ? text(finding) : (text as Words);
}
