/** How a caveat is worded. */
export type CaveatWords = {
  /** Two or three words, for a badge. */
  readonly label: string;
  /** Its part of the first sentence. */
  readonly clause: string;
  /** What it means, in full sentences. */
  readonly words: string;
};
