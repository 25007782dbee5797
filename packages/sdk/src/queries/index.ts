export type { AskedQuery, AskQueryOptions, RefundedQuery, SendQueryOptions } from "./askQuery.ts";
export { browserQueryStore } from "./browserQueryStore.ts";
export * from "./buildStatement.ts";
export { getAsker, getTrustedProofs } from "./client.ts";
export * from "./createAsker.ts";
export * from "./createSubject.ts";
export { readEnrolmentCode } from "./enrolmentCode.ts";
export { type FetchDatasetParameters, type FetchedDataset, fetchDataset, offerFor } from "./fetchDataset.ts";
export type { QueryStage, QueryView, WaitForQueryOptions } from "./followQuery.ts";
export * from "./handover.ts";
export * from "./links.ts";
export type { OpenAnswerOptions, OpenedAnswer } from "./openAnswer.ts";
export type { OwnRecordView } from "./ownRecords.ts";
export type { PreparedQuery, PrepareQueryParameters } from "./prepareQuery.ts";
export {
  decodeQueryRecord,
  encodeQueryRecord,
  type FoundAnswer,
  type QueryPurpose,
  type QueryRecord,
} from "./record.ts";
export * from "./requestConsent.ts";
export * from "./runQuery.ts";
export { receiveRequest, type ShortLinkParameters, sendConsent } from "./shortLink.ts";
export * from "./status.ts";
export { memoryQueryStore, type QueryStore } from "./store.ts";
export type * from "./subjectClient.ts";
export {
  decodeSubjectState,
  encodeSubjectState,
  type GivenConsent,
  memorySubjectStore,
  type SeenRecord,
  type SubjectState,
  type SubjectStore,
  subjectStateId,
} from "./subjectStore.ts";
export type * from "./types.ts";
