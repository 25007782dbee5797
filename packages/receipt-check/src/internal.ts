// For Quorate's own packages. Any release may change these.

export { type CheckReceiptInput, type CheckStep, challengeFor, type JudgedReceipt } from "./check-receipt.ts";
export { checkTransaction } from "./check-transaction.ts";
export * from "./index.ts";
export { parseReceipt } from "./receipt.ts";
export type { CheckVerdict } from "./verdict.ts";
