// Checks a receipt, with a function call or the `<quorate-receipt>` element.

export { type ChallengeOptions, drawChallenge } from "./challenge.ts";
export { type AcceptedReceipts, type CheckedReceipt, type CheckReceiptOptions, checkReceipt } from "./check-receipt.ts";
export { defineReceiptElement, RECEIPT_CHECKED_EVENT, RECEIPT_PROBLEM_EVENT, type ReceiptElement } from "./element.ts";
export {
  type LinkParameters,
  type ReceiptRequest,
  type ReturnedReceipt,
  receiptLink,
  returnedReceipt,
} from "./links.ts";
export { type IdentityDocument, personOf } from "./person.ts";
export { challengeMessage } from "./receipt.ts";
