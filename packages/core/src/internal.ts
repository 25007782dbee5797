// For Quorate's own packages. Any release may change these.

export { type Clock, systemClock, unixSeconds } from "./async/clock.ts";
export { Mutex } from "./async/mutex.ts";
export { createSemaphore, type Semaphore } from "./async/semaphore.ts";
export { getServerHealth, ServerHealth } from "./async/server-health.ts";
export { getBackoffMs, Pulse, pause, pauseUnlessAborted, untilAborted, waitForLock } from "./async/waiting.ts";
export { bigEndian, concatBytes, equalBytes, fromUtf8, hex, key32, utf8 } from "./bytes.ts";
export { checkArguments, checkOptions, getDistance, type OptionNames } from "./check-options.ts";
export {
  checkEncryptionKey,
  type EncryptionKeyPair,
  encryptionPublicKey,
  generateEncryptionKeyPair,
  openSealed,
  queryAad,
  type SealPurpose,
  sealAad,
  sealTo,
} from "./crypto/hpke.ts";
export {
  deriveOfferKeyPair,
  derivePackageKeys,
  deriveSalt,
  generatePackageKey,
  resultHashOf,
  saltOfProvider,
} from "./crypto/keys.ts";
export { openNote, sealNote } from "./crypto/sealed-note.ts";
export {
  hasPrivateSignatures,
  isLoopbackUrl,
  markSignaturesPrivate,
  rejectExposedSignatures,
  requirePrivateSignatures,
} from "./crypto/signature-privacy.ts";
export { recoverSigner } from "./crypto/signer.ts";
export type { StructOf } from "./crypto/struct.ts";
export {
  commitmentSetTypes,
  commitmentTypes,
  envelopeTypes,
  offerTypes,
  profileTypes,
  questionKeyTypes,
  quoteTypes,
  requestTypes,
  sealedQuestionTypes,
  signedCommitmentTypes,
  subjectKeyDomain,
  subjectKeyTypes,
  typedDomain,
} from "./crypto/typed-data.ts";
export { typedDigest } from "./crypto/typed-digest.ts";
export { signXEdDsa, verifyXEdDsa } from "./crypto/xeddsa.ts";
export type { ErrorCode } from "./errors.ts";
export { isDiskFull } from "./files/disk-full.ts";
export * from "./index.ts";
export { type LogFields, silentLogger } from "./logger.ts";
export {
  type Block,
  blocksOf,
  cidOf,
  cidOfPackage,
  cidOfRawHash,
  DAG_PB_CODEC,
  isCid,
  isRawCid,
  MAX_BLOCK_BYTES,
  RAW_CODEC,
  verifyBlock,
  verifyBlockAsync,
} from "./packaging/block.ts";
export {
  contentHashOf,
  openContent,
  openParts,
  programFileOf,
  programHashOf,
  type ShownPart,
  type ShownParts,
  showParts,
} from "./packaging/content-hash.ts";
export { openDataNote, readDataNote, sealDataNote, withDataNote } from "./packaging/data-note.ts";
export { encodeFailure, type Failure } from "./packaging/failure.ts";
export {
  type Engine,
  engineOf,
  fuelFor,
  hashRequirements,
  isSafeFileName,
  MAX_FILE_NAME,
  MAX_MEMORY_BYTES,
  MAX_OUTPUT_BYTES,
  MAX_TASKS,
  MAX_WALL_TIME_MS,
  type Manifest,
  parseManifest,
  type Requirements,
  type RunLimits,
  requirementsOf,
  requirementsSchema,
  type SharedFile,
  safeFileNames,
  type Task,
} from "./packaging/manifest.ts";
export { decodePackage, MAX_FILES, MAX_PACKAGE_BYTES, ownFiles } from "./packaging/package.ts";
export {
  decryptPackage,
  type EncryptedPackage,
  encryptedBytes,
  encryptPackage,
  openPackage,
  readPackageRoot,
} from "./packaging/package-cipher.ts";
export { type ProgramResult, readProgramResult } from "./packaging/program-result.ts";
export { completePackage, readSharedFile, shareFile } from "./packaging/shared-file.ts";
export { isSpacedFileName } from "./packaging/spaced-names.ts";
export { readTaskResults, type TaskResult } from "./packaging/task-results.ts";
export { isAmount, MAX_AMOUNT, shareOf } from "./parsing/amounts.ts";
export { checkBirthDate, isPossibleBirthDate } from "./parsing/birth-date.ts";
export { canonicalJson, readJson } from "./parsing/canonical-json.ts";
export { dayReadings, hasShortYear, localDay, readDay } from "./parsing/date-input.ts";
export { endpointName, hideUrlKeys } from "./parsing/endpoint-name.ts";
export { fromBase64Url, fromLinkPart, toBase64Url, toDenseLinkPart, toLinkPart } from "./parsing/link-part.ts";
export {
  isSameUnit,
  type NumberReadings,
  numberReadings,
  readAmount,
  readNumber,
  type Typed,
  writeNumber,
} from "./parsing/number-input.ts";
export { listPastedParts } from "./parsing/pasted-link.ts";
export {
  addressSetting,
  foundingProvidersSetting,
  hashSetting,
  type NodeLimits,
  nodeLimitsSetting,
  originSetting,
  projectIdSetting,
  urlSetting,
} from "./parsing/settings.ts";
export { shellWord } from "./parsing/shell-word.ts";
export { stripComments } from "./parsing/strip-comments.ts";
export { decodeText, nameKey, oneLine, visibleText, withoutSpaces } from "./parsing/text-input.ts";
export { installPolyfills } from "./polyfills.ts";
export {
  chainCommitments,
  commitmentOf,
  commitmentSetDigest,
  offerDigest,
  openingOf,
  packSetSignature,
  type SetSignature,
  signedCommitmentDigest,
  type Vote,
} from "./protocol/commitment.ts";
export { commitmentAt, foldJobEvent, isJobEventName, type JobEvent } from "./protocol/facts.ts";
export {
  type Address,
  type BadOffer,
  type CarriedCommitment,
  FailureCause,
  Flag,
  type Hex,
  JobStatus,
  MAX_CALLBACK_GAS,
  MAX_PLACES,
  nameOf,
  type Offer,
  OfferFault,
  type Opening,
  Outcome,
  type Place,
  type PlacedCommitment,
  ReportCode,
  Role,
  type SignedOffer,
  type Terms,
  Verdict,
  ZERO_ADDRESS,
  ZERO_HASH,
} from "./protocol/job.ts";
export type { JobFacts, Promotion } from "./protocol/job-facts.ts";
export { findPanelObjections, type PanelObjection, type PanelRule } from "./protocol/panel-rule.ts";
export {
  type AskedTerms,
  evaluateProviderTerms,
  longestLock,
  type ProviderTerms,
  priceJobGas,
  priceOf,
  type TermsFigure,
  type TermsObjection,
  type TokenTerms,
} from "./protocol/provider-terms.ts";
export {
  datasetIdOf,
  type QuestionKey,
  QuestionStatus,
  type Quote,
  questionKeyDigest,
  quoteDigest,
  type SealedQuestion,
  sealedQuestionDigest,
} from "./protocol/quote.ts";
export {
  checkRequest,
  DEFAULT_STANDBY_BPS,
  defaultCarrierFee,
  defaultWindowLimits,
  getMinQuorum,
  MAX_CALLOUT_BPS,
  MAX_STANDBY_BPS,
  type WindowLimits,
} from "./protocol/request.ts";
export {
  classOfOpening,
  type Settlement,
  type SettlementFacts,
  settlementOf,
  tallyVotes,
  type VoteCount,
} from "./protocol/settlement.ts";
export {
  onProbation,
  PROBATION_ALIGNMENTS,
  PROBATION_SECONDS,
  type Standing,
  type StandingChange,
  standingAfter,
  unknownStanding,
} from "./protocol/standing.ts";
export {
  declineDeadline,
  firstQuarter,
  isSettled,
  mayShadowCommit,
  panelOf,
  promotionDeadline,
  type StatusView,
  statusAt,
  undecidedShadows,
} from "./protocol/status.ts";
export { escrowOf, hashTerms, type PlaceRole, roleOfPlace } from "./protocol/terms.ts";
export type { Store } from "./store.ts";
export { withJson } from "./with-json.ts";
