// For Quorate's own packages. Any release may change these.

export { buildStatement, type StatementInput } from "@quorate/proofs/internal";
export * from "../queries.ts";
export { type Asker, createAsker } from "./asker/create-asker.ts";
export type { QueryStage, QueryView } from "./asker/follow-query.ts";
export type { OpenAnswerOptions, OpenedAnswer } from "./asker/open-answer.ts";
export type { PreparedQuery } from "./asker/prepare-query.ts";
export { MAX_QUERY_LABEL } from "./asker/request-consent.ts";
export { finishQuery, type QueryEvent, startQuery } from "./asker/run-query.ts";
export { getQueryStatus, type QueryStatus } from "./asker/status.ts";
export { getAsker } from "./client.ts";
export { type FetchedDataset, fetchDataset, findOffer } from "./fetch-dataset.ts";
export {
  checkReturnAddress,
  parseReceiptRequest,
  type ReceiptRequest,
  receiptLink,
  returnWithConsent,
  returnWithReceipt,
} from "./links.ts";
export { receiveRequest, sendConsent } from "./short-link.ts";
export {
  decodeQueryRecord,
  encodeQueryRecord,
  type NamedPerson,
  type QueryRecord,
  toNamedPerson,
} from "./storage/record.ts";
export { memoryQueryStore, type QueryStore } from "./storage/store.ts";
export {
  decodeSubjectState,
  encodeSubjectState,
  type GivenConsent,
  memorySubjectStore,
  type SubjectState,
  type SubjectStore,
  subjectStateId,
} from "./storage/subject-store.ts";
export { parseEnrollmentCode } from "./subject/enrollment-code.ts";
export { type ConsentFile, parseConsentFile, parseSubjectCard, toConsentFile } from "./subject/handover.ts";
export type { OwnRecordView } from "./subject/own-records.ts";
export type { SubjectCard } from "./subject/subject-client.ts";
