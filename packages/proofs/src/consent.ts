import { FatalError } from "@quorate/core";
import { dateOf } from "@quorate/receipt-check/internal/questions";
import { type BlindQuestion, consentMessage, type Question, queryOfQuestion } from "./query.ts";
import { type SubjectSignature, verifySignature } from "./subject.ts";

/** A subject's consent to one question about one record. */
export type Consent = {
  readonly query: bigint;
  readonly leaf: bigint;
  /** The data provider accepts it until this time, in Unix seconds. */
  readonly notAfter: number;
  readonly signature: SubjectSignature;
};

/** Parameters of {@link verifyConsent}. */
export type VerifyConsentParameters = {
  readonly consent: Consent;
  readonly question: Question | BlindQuestion;
  /** Unix seconds. */
  readonly now: number;
};

/**
 * Verifies a consent without looking at any record: it's for this query, unexpired, and signed by the key that the
 * question names. Its leaf shows whether it's about the right record.
 *
 * @throws FatalError `CONSENT_INVALID`, `CONSENT_EXPIRED`.
 */
export function verifyConsent({ consent, question, now }: VerifyConsentParameters): void {
  const { query, leaf, notAfter, signature } = consent;
  if (query !== queryOfQuestion(question)) throw invalid("is for another question");
  if (!verifySignature(question.subjectKey, consentMessage(query, leaf), signature)) {
    throw invalid("isn't signed with the person's key");
  }
  if (notAfter < now) {
    throw new FatalError("CONSENT_EXPIRED", `The consent expired on ${dateOf(notAfter)}. Ask the person again.`);
  }
}

function invalid(why: string): FatalError {
  return new FatalError("CONSENT_INVALID", `The consent ${why}. Ask the person again.`, {
    docsPath: "protocol/queries.md#what-the-subjects-client-checks",
  });
}
