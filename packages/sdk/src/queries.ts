// A query's steps. They need `@quorate/proofs`, which is under the GPL.

export {
  type RequestConsentParameters,
  type RequestedConsent,
  requestConsent,
} from "./queries/asker/request-consent.ts";
export {
  type QueryOutput,
  type RunQueryOptions,
  type RunQueryParameters,
  runQuery,
} from "./queries/asker/run-query.ts";
export { getTrustedProofs } from "./queries/client.ts";
export { consentLink, returnedConsent } from "./queries/links.ts";
export { createSubject, type SubjectOptions } from "./queries/subject/create-subject.ts";
export type { SubjectClient } from "./queries/subject/subject-client.ts";
export type { QueryClient } from "./queries/types.ts";
