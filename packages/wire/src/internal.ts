// For Quorate's own packages. Any release may change these.

export {
  bodySchemas,
  type CommitmentBody,
  type DeliveryBody,
  type EnvelopeBodies,
  type EnvelopeKind,
  type OpeningBody,
  requestSchema,
} from "./bodies.ts";
export { CANCELLATIONS_TOPIC, type Cancellation, draftCancellation, readCancellation } from "./cancellation.ts";
export { startProgressTimer } from "./client/progress.ts";
export { judgeRelayRoom } from "./client/relay-room.ts";
export type {
  CallOptions,
  PublishReport,
  PutBlockOptions,
  RelayState,
  SubscribeOptions,
  Subscription,
} from "./client/types.ts";
export { DOMAIN_DOCS_PATH, type DomainErrorCode, domainError, domainErrors } from "./domain/errors.ts";
export { MAX_DOMAIN_BODY_BYTES, MAX_REPLY_AUDIT, MAX_REPLY_RECORDS, MAX_SUBJECT_SKEW_S } from "./domain/limits.ts";
export {
  type ConsentContent,
  type DomainDataset,
  type DomainInfo,
  type DomainOffer,
  domainInfoSchema,
  type JsonObject,
  type KeyExpiry,
  type KeyRequest,
  keyExpirySchema,
  keyRequestSchema,
  type QuestionContent,
  type QuestionMessage,
  questionMessageSchema,
  type SealedReply,
  type SignedQuestionKey,
  type SignedQuote,
  type SubjectAction,
  type SubjectAuditEntry,
  type SubjectKey,
  type SubjectMessage,
  type SubjectRecord,
  type SubjectReply,
  type SubjectRequest,
  type SubjectRequestDraft,
  sealedReplySchema,
  signedQuestionKeySchema,
  signedQuoteSchema,
  subjectMessageSchema,
} from "./domain/messages.ts";
export { domainRoutes } from "./domain/routes.ts";
export {
  consentHashOf,
  openConsent,
  openQuestion,
  openSubjectReply,
  openSubjectRequest,
  type QueryContext,
  sealConsent,
  sealQuestion,
  sealSubjectReply,
  sealSubjectRequest,
  subjectRequestHash,
} from "./domain/seals.ts";
export {
  assertFresh,
  encodeEnvelope,
  envelopeDigest,
  envelopeSchema,
  isSignedBy,
  parseEnvelope,
  REQUESTS_TOPIC,
  verifiedDigest,
  verifyEnvelope,
} from "./envelope.ts";
export {
  parseWire,
  RELAY_DOCS_PATH,
  type RelayErrorBody,
  type RelayErrorCode,
  relayError,
  relayErrorBodySchema,
  relayErrors,
} from "./errors.ts";
export { handedOver, handOver, handoverSecret, isHandoverSecret, listHandovers } from "./handover.ts";
export * from "./index.ts";
export { fromBase64, toBase64 } from "./internal/base64.ts";
export { line } from "./internal/primitives.ts";
export {
  MAX_CLOCK_SKEW_S,
  MAX_MESSAGE_BYTES,
  MAX_MESSAGE_LIFETIME_S,
  MAX_PAGE_BYTES,
  MAX_PAGE_MESSAGES,
  MAX_PAGE_PROFILES,
  MAX_PRESENCE_LIFETIME_S,
  MAX_PROFILE_BYTES,
  MAX_PROFILE_LIFETIME_S,
  MAX_WAIT_MS,
} from "./limits.ts";
export { encodeLinkBlock, type LinkHeader, MAX_LINK_HEADER_BYTES, parseLinkBlock } from "./link-block.ts";
export {
  type BlockState,
  blockStateSchema,
  type Cursor,
  cursorSchema,
  type MessagePage,
  messagePageSchema,
  type PostedMessage,
  postedMessageSchema,
  profilePageSchema,
  relayInfoSchema,
  termsPageSchema,
} from "./pages.ts";
export {
  encodePresence,
  encodeProfile,
  type Presence,
  type Profile,
  type ProfileRecord,
  presenceSchema,
  profileDigest,
  profileRecordSchema,
  profileSchema,
  signAgentProfile,
  signPresence,
  signProfile,
  verifyAgentProfile,
  verifyPresence,
  verifyProfile,
} from "./profile.ts";
export { type ProfileUrlVerdict, proofDocumentSchema, verifyProfileUrl } from "./profile-url.ts";
export { type JobReference, MAX_JOB_REFERENCES, type ProviderStatus, readProviderStatus } from "./provider-status.ts";
export {
  encodeTerms,
  readTerms,
  signTerms,
  type TermsStatement,
  termsStatementSchema,
  verifyTerms,
} from "./provider-terms.ts";
export { draftRedeliveryNotice, readRedeliveryNotice } from "./redelivery-notice.ts";
export type { Route } from "./routes.ts";
export { openOffer, sealOffer } from "./sealed-offer.ts";
export { verifyUpload } from "./upload-claim.ts";
