export { buildStatement, type Comparison, type StatementInput, type StatementValue } from "@quorate/proofs";
export type { AskedQuery, AskQueryOptions, RefundedQuery, SendQueryOptions } from "./ask-query.ts";
export { browserQueryStore } from "./browser-query-store.ts";
export { getAsker, getTrustedProofs } from "./client.ts";
export { type Asker, type AskerOptions, createAsker } from "./create-asker.ts";
export { createSubject, type SubjectOptions } from "./create-subject.ts";
export { parseEnrollmentCode, readEnrolmentCode } from "./enrollment-code.ts";
export {
  type FetchDatasetParameters,
  type FetchedDataset,
  fetchDataset,
  findOffer,
  offerFor,
} from "./fetch-dataset.ts";
export type { QueryStage, QueryView, WaitForQueryOptions } from "./follow-query.ts";
export { type ConsentFile, consentFileOf, parseConsentFile, parseSubjectCard, toConsentFile } from "./handover.ts";
export {
  checkReturnAddress,
  consentLink,
  type LinkParameters,
  parseReceiptWish,
  type ReceiptWish,
  type ReturnedReceipt,
  receiptLink,
  returnedConsent,
  returnedReceipt,
  returnWithConsent,
  returnWithReceipt,
} from "./links.ts";
export type { OpenAnswerOptions, OpenedAnswer } from "./open-answer.ts";
export type { OwnRecordView } from "./own-records.ts";
export type { PreparedQuery, PrepareQueryParameters } from "./prepare-query.ts";
export {
  decodeQueryRecord,
  encodeQueryRecord,
  type FoundAnswer,
  type QueryPurpose,
  type QueryRecord,
} from "./record.ts";
export {
  MAX_QUERY_LABEL,
  type RequestConsentParameters,
  type RequestedConsent,
  requestConsent,
} from "./request-consent.ts";
export {
  finishQuery,
  getQueryQuote,
  type QueryEvent,
  type QueryOutput,
  type QueryProposal,
  type RunQueryOptions,
  type RunQueryParameters,
  runQuery,
  startQuery,
} from "./run-query.ts";
export { receiveRequest, type ShortLinkParameters, sendConsent } from "./short-link.ts";
export { getQueryStatus, type QueryStatus } from "./status.ts";
export { memoryQueryStore, type QueryStore } from "./store.ts";
export type { EnrolledSubject, SealedConsent, SubjectCard, SubjectClient } from "./subject-client.ts";
export {
  decodeSubjectState,
  encodeSubjectState,
  type GivenConsent,
  memorySubjectStore,
  type SeenRecord,
  type SubjectState,
  type SubjectStore,
  subjectStateId,
} from "./subject-store.ts";
export type { QueryClient, QueryNetwork } from "./types.ts";
