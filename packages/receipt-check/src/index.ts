/**
 * For relying parties: check a receipt with a function call or the `<quorate-receipt>` element. No framework is needed.
 */

export { type ChallengeOptions, drawChallenge } from "./challenge.ts";
export * from "./check-receipt.ts";
export * from "./element.ts";
export type { ExpectedStatement } from "./internal/accepts.ts";
export {
  type LinkParameters,
  type ReceiptRequest,
  type ReceiptWish,
  type ReturnedReceipt,
  receiptLink,
  returnedReceipt,
} from "./links.ts";
export { type IdentityDocument, type Papers, personOf } from "./person.ts";
export { personLike } from "./person-like.ts";
export { challengeMessage, parseReceipt, type Receipt } from "./receipt.ts";
export * from "./verdict.ts";
export { developmentVerifiers, type KnownVerifiers, parseVerificationKey, type VerificationKeys } from "./verifiers.ts";
export { type RefusalWords, refusalWords } from "./words.ts";
