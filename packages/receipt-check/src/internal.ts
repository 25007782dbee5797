// For Quorate's own packages. Any release may change these.

export { type CheckReceiptInput, type CheckStep, challengeFor, type JudgedReceipt } from "./check-receipt.ts";
export * from "./index.ts";
export { ceilDivide } from "./internal/divide.ts";
export { address, decimalBelow, fieldElement, hash32, parseWith, unixTime } from "./internal/json.ts";
export { isByName, resolveExpected } from "./internal/resolve-expected.ts";
export { sealSpelling } from "./internal/spelling.ts";
export { type Phrases, type Wording, wordIntervals, wordStatement, wordValue } from "./internal/word-statement.ts";
export { parseReceipt } from "./receipt.ts";
export type { CheckVerdict } from "./verdict.ts";
export { questionPhrases, refusalWords, signalWords } from "./words.ts";
