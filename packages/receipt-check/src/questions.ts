/** The data model of questions, answers and receipts. `@quorate/proofs` builds on it and re-exports it. */
export { asOfDay } from "./as-of-day.ts";
export { buildStatement, type Comparison, type StatementInput, type StatementValue } from "./build-statement.ts";
export {
  type ChallengeOptions,
  checkChallengeDestination,
  drawChallenge,
  getChallengeAddress,
  partyOfChallenge,
} from "./challenge.ts";
export * from "./compare-identities.ts";
export * from "./dataset.ts";
export * from "./describe.ts";
export { assertField, FIELD_MODULUS, hash } from "./field.ts";
export {
  type CheckedAccepts,
  checkAccepts,
  type ExpectedStatement,
  type SignedChallenge,
  type VerifyReceiptParameters,
} from "./internal/accepts.ts";
export { toJson } from "./internal/json.ts";
export type { VerificationKey, VerificationPoints } from "./internal/verification-key.ts";
export * from "./key-risk.ts";
export * from "./person.ts";
export * from "./person-like.ts";
export * from "./query.ts";
export * from "./receipt.ts";
export * from "./sealed-identity.ts";
export * from "./statement.ts";
export * from "./value.ts";
export * from "./verdict.ts";
export * from "./verifiers.ts";
export {
  type ProofWords,
  type Signals,
  verificationKeyOf,
  verifyProof,
} from "./verify.ts";
