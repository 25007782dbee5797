export { buildStatement, type Comparison, type StatementInput, type StatementValue } from "@quorate/proofs";
export { consentFileOf, offerFor, readEnrolmentCode } from "../legacy/query-names.ts";
export type { AskedQuery, AskQueryOptions, RefundedQuery, SendQueryOptions } from "./asker/ask-query.ts";
export { type Asker, type AskerOptions, createAsker } from "./asker/create-asker.ts";
export type { QueryStage, QueryView, WaitForQueryOptions } from "./asker/follow-query.ts";
export type { OpenAnswerOptions, OpenedAnswer } from "./asker/open-answer.ts";
export type { PreparedQuery, PrepareQueryParameters } from "./asker/prepare-query.ts";
export {
  MAX_QUERY_LABEL,
  type RequestConsentParameters,
  type RequestedConsent,
  requestConsent,
} from "./asker/request-consent.ts";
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
} from "./asker/run-query.ts";
export { getQueryStatus, type QueryStatus } from "./asker/status.ts";
export { getAsker, getTrustedProofs } from "./client.ts";
export {
  type FetchDatasetParameters,
  type FetchedDataset,
  fetchDataset,
  findOffer,
} from "./fetch-dataset.ts";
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
export { receiveRequest, type ShortLinkParameters, sendConsent } from "./short-link.ts";
export { browserQueryStore } from "./storage/browser-query-store.ts";
export {
  decodeQueryRecord,
  encodeQueryRecord,
  type FoundAnswer,
  type QueryPurpose,
  type QueryRecord,
} from "./storage/record.ts";
export { memoryQueryStore, type QueryStore } from "./storage/store.ts";
export {
  decodeSubjectState,
  encodeSubjectState,
  type GivenConsent,
  memorySubjectStore,
  type SeenRecord,
  type SubjectState,
  type SubjectStore,
  subjectStateId,
} from "./storage/subject-store.ts";
export { createSubject, type SubjectOptions } from "./subject/create-subject.ts";
export { parseEnrollmentCode } from "./subject/enrollment-code.ts";
export {
  type ConsentFile,
  parseConsentFile,
  parseSubjectCard,
  toConsentFile,
} from "./subject/handover.ts";
export type { OwnRecordView } from "./subject/own-records.ts";
export type { EnrolledSubject, SealedConsent, SubjectCard, SubjectClient } from "./subject/subject-client.ts";
export type { QueryClient, QueryNetwork } from "./types.ts";
