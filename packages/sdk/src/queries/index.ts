export type { AskedQuery, AskQueryOptions, RefundedQuery, SendQueryOptions } from "./ask-query.ts";
export { browserQueryStore } from "./browser-query-store.ts";
export * from "./build-statement.ts";
export { getAsker, getTrustedProofs } from "./client.ts";
export * from "./create-asker.ts";
export * from "./create-subject.ts";
export { parseEnrollmentCode, readEnrolmentCode } from "./enrollment-code.ts";
export {
  type FetchDatasetParameters,
  type FetchedDataset,
  fetchDataset,
  findOffer,
  offerFor,
} from "./fetch-dataset.ts";
export type { QueryStage, QueryView, WaitForQueryOptions } from "./follow-query.ts";
export * from "./handover.ts";
export * from "./links.ts";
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
export * from "./request-consent.ts";
export * from "./run-query.ts";
export { receiveRequest, type ShortLinkParameters, sendConsent } from "./short-link.ts";
export * from "./status.ts";
export { memoryQueryStore, type QueryStore } from "./store.ts";
export type * from "./subject-client.ts";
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
export type * from "./types.ts";
