/** Shared with `@quorate/proofs` and the web app. Not a public API. */
export { ceilDivide } from "./internal/divide.ts";
export { address, decimalBelow, fieldElement, hash32, parseWith, unixTime } from "./internal/json.ts";
export { type PlainClause, toPlainClause } from "./internal/plain-clause.ts";
export { isByName, resolveExpected } from "./internal/resolve-expected.ts";
export { sealSpelling } from "./internal/spelling.ts";
export { type Phrases, type Wording, wordIntervals, wordStatement, wordValue } from "./internal/word-statement.ts";
export { questionPhrases, refusalWords, signalWords } from "./words.ts";
