import type { Phrases } from "./internal/word-statement.ts";

/** Explains a refusal: what's wrong, and what that means for the receipt's reader. */
export type RefusalWords = { readonly title: string; readonly meaning: string };

const refusals: Readonly<Record<string, RefusalWords>> = {
  RECEIPT_INVALID: {
    title: "This is not a receipt",
    meaning: "Parts are missing, or it's something else. Ask for the whole file.",
  },
  RECEIPT_MARKET: {
    title: "It's from another market or chain",
    meaning: "It may be good there, but it can't be checked here.",
  },
  RECEIPT_PROVIDER: {
    title: "You haven't said that you trust this data provider",
    meaning: "A proof only shows what a provider has on record. So it all depends on whether you trust that provider.",
  },
  RECEIPT_VERIFIER: {
    title: "An unknown contract checked its proof",
    meaning: "Such a contract could accept anything, so the receipt proves nothing.",
  },
  RECEIPT_TEST_KEYS: {
    title: "It uses test keys, so it can be forged",
    meaning: "Anyone can make a proof with these keys. Accept it only for a test.",
  },
  RECEIPT_STATEMENT: {
    title: "It answers a different question from yours",
    meaning: "The proof may be good. Ask for a receipt that answers your question.",
  },
  RECEIPT_VACUOUS: {
    title: "Its question has no content",
    meaning: "It's true for everyone or for no one, so the answer says nothing about this person.",
  },
  RECEIPT_PERSON: {
    title: "It doesn't match the ID details",
    meaning: "It's about someone else, its record has no ID details, or there's a typo.",
  },
  RECEIPT_STALE: {
    title: "It's about the wrong day",
    meaning: "That day is too long ago for you, or still to come. Ask for a new one.",
  },
  RECEIPT_QUERY: {
    title: "Its parts don't belong together",
    meaning: "Price and question don't match. Someone put it together wrongly, or on purpose.",
  },
  RECEIPT_ANSWER: {
    title: "It was changed",
    meaning: "Its key doesn't open the answer. Someone changed the question, the person, the asker or the key.",
  },
  RECEIPT_PROOF: {
    title: "Its proof is wrong",
    meaning: "The math doesn't work out. Someone changed the receipt, or it never was one.",
  },
  RECEIPT_CHALLENGE: {
    title: "It has no valid signature from the one who asked",
    meaning:
      "The signature is wrong, or the phrase is old or isn't yours. This may be a copy of someone else's receipt.",
  },
  RECEIPT_UNANSWERED: {
    title: "The chain has no such answer",
    meaning: "Nobody asked this question there, or nobody answered it. A proof that nobody paid for doesn't count.",
  },
  RECEIPT_CIPHER: {
    title: "The chain has another answer",
    meaning: "The provider gave a different answer from the one in the receipt.",
  },
  RECEIPT_NULLIFIER: {
    title: "It's not the proof that was paid for",
    meaning: "The use of the record that it names was never counted on chain.",
  },
  RECEIPT_DATASET: {
    title: "Its data is someone else's",
    meaning: "The provider it names hasn't registered this data.",
  },
  RECEIPT_ROOT: {
    title: "The provider doesn't stand behind the data",
    meaning: "It was never published, or it was withdrawn.",
  },
  RECEIPT_CODE: {
    title: "The verifier on chain isn't the contract it names",
    meaning: "Its code differs from the one that the receipt names.",
  },
  VERIFIER_SAYS_NO: {
    title: "The contract that checks proofs says no",
    meaning: "On the chain, this proof counts as wrong.",
  },
};

/** Explains an error code from `verifyReceipt`, or `VERIFIER_SAYS_NO`. */
export function refusalWords(code: string): RefusalWords {
  return (
    refusals[code] ?? {
      title: "It can't be checked",
      meaning: "This version can't read its question or its numbers.",
    }
  );
}

/** The codes that this module can explain. */
export const refusalCodes: readonly string[] = /* @__PURE__ */ Object.keys(refusals);

/** What each public signal of a proof is, in plain words. */
export const signalWords: Readonly<
  Record<"cipher" | "nullifier" | "root" | "query", { readonly title: string; readonly meaning: string }>
> = {
  cipher: {
    title: "The answer, encrypted",
    meaning: "All that the chain shows of the answer. Only the key in this receipt turns it into yes or no.",
  },
  nullifier: {
    title: "One use of the record",
    meaning: "Counts one answer, since a record gives only a limited number. It doesn't tell which record it is.",
  },
  root: {
    title: "The provider's data",
    meaning:
      "A fingerprint of all records the provider had published. The record is one of them. The proof doesn't say which.",
  },
  query: {
    title: "The question",
    meaning:
      "A fingerprint of the question: who asked, which provider, about which person, and what. Change a word in the receipt, and this number changes.",
  },
};

/** The parts of a question in English. */
export const questionPhrases: Phrases = {
  relations: (name, first, second) => ({
    "at-least": `${name} is at least ${first}`,
    "at-most": `${name} is at most ${first}`,
    "less-than": `${name} is less than ${first}`,
    "greater-than": `${name} is greater than ${first}`,
    equal: `${name} is exactly ${first}`,
    "not-equal": `${name} is not exactly ${first}`,
    between: `${name} is at least ${first} and at most ${second}`,
    outside: `${name} is less than ${first} or greater than ${second}`,
  }),
  anyValue: (name) => `${name} can be any value`,
  asOf: (claim, day) => `${claim} as of ${day}`,
  and: (first, second) => `${first} and ${second}`,
  or: (first, second) => `${first}, or ${second}`,
  plus: (first, second) => `${first} plus ${second}`,
  percentOf: (percent, base) => `${percent}% of ${base}`,
  allOf: (_, rules) => rules,
  someOf: (scorecard, needed, rules) => `${scorecard} meets at least ${needed} of ${rules}`,
  pointsFor: (points, rule) => `${countPoints(points)} if ${rule}`,
  score: (scorecard, needed, points) => `${scorecard} scores at least ${countPoints(needed)}, with ${points}`,
};

function countPoints(points: number): string {
  return points === 1 ? `${points} point` : `${points} points`;
}
