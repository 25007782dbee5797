// For Quorate's own packages. Any release may change these.

export { asOfDay } from "./as-of-day.ts";
export { buildStatement, type StatementInput } from "./build-statement.ts";
export { checkChallengeDestination, drawChallenge, getChallengeAddress } from "./challenge.ts";
export { compareIdentities, type IdentityField, normalizeDocumentNumber } from "./compare-identities.ts";
export {
  type AttributeDefinition,
  attributeDefinitionSchema,
  attributeOf,
  type DatasetDefinition,
  datasetDefinitionSchema,
  definitionHash,
  parseDatasetDefinition,
  SCORECARD_FIELDS,
  type ScorecardDefinition,
  schemaOf,
  scorecardDefinitionSchema,
} from "./dataset.ts";
export { describeValue } from "./describe.ts";
export { assertField, FIELD_MODULUS, hash } from "./field.ts";
export type { ExpectedStatement, VerifyReceiptParameters } from "./internal/accepts.ts";
export { ceilDivide } from "./internal/divide.ts";
export { address, decimalBelow, fieldElement, hash32, parseWith, toJson, unixTime } from "./internal/json.ts";
export { isByName, resolveExpected } from "./internal/resolve-expected.ts";
export { sealSpelling } from "./internal/spelling.ts";
export type { VerificationKey, VerificationPoints } from "./internal/verification-key.ts";
export { type Phrases, type Wording, wordIntervals, wordStatement, wordValue } from "./internal/word-statement.ts";
export { assessKey, findKeyRisk, isOnPublicPhase1 } from "./key-risk.ts";
export { type IdentityDocument, NOBODY, normalizeIdentity, personOf } from "./person.ts";
export { personLike } from "./person-like.ts";
export {
  cipherOf,
  contextOf,
  keyHashOf,
  NONCE_BITS,
  openCipher,
  type QueryContext,
  queryOf,
  SECRET_BITS,
  subjectRefOf,
} from "./query.ts";
export * from "./questions.ts";
export {
  challengeMessage,
  describeReceipt,
  parseReceipt,
  queryOfReceipt,
  type Receipt,
  receiptToJson,
  verifyReceipt,
} from "./receipt.ts";
export { openIdentity, sealIdentity } from "./sealed-identity.ts";
export {
  AS_OF_TOLERANCE_S,
  type AttributeStatement,
  CIRCUITS,
  type Circuit,
  type CircuitInput,
  type Clause,
  checkStatement,
  dateOf,
  evaluateStatement,
  pack,
  type RangeRelation,
  type Relation,
  type ScorecardStatement,
  statementInputs,
  statementSchema,
} from "./statement.ts";
export { decodeValue, encodeValue, formatDecimal, parseDecimal, SIGN_SHIFT, VALUE_LIMIT } from "./value.ts";
export { describeKeyRisk, hasCaveats, judgeReceipt, type KeyRisk } from "./verdict.ts";
export {
  developmentVerifiers,
  isNonMalleable,
  type KnownVerifiers,
  parseVerificationKey,
  parseVerificationKeys,
  type VerificationKeys,
  verificationKeyFor,
} from "./verifiers.ts";
export { type ProofWords, type Signals, verificationKeyOf, verifyProof } from "./verify.ts";
export { questionPhrases, refusalWords, signalWords } from "./words.ts";
