import type { ConsentRequest, ConsentReview, DetailedConsentReview, IdentityDocument } from "@quorate/proofs/internal";
import type { SubjectAuditEntry, SubjectKey } from "@quorate/wire/internal";
import type { Address, Hex } from "viem";
import type { SubjectState } from "../storage/subject-store.ts";
import type { OwnRecordView } from "./own-records.ts";

/**
 * What a subject gives to askers: which provider holds their records, and under which key. It reveals nothing about the
 * records.
 */
export type SubjectCard = {
  readonly version: 1;
  readonly chainId: number;
  /** The query market's address. */
  readonly market: Address;
  readonly provider: Address;
  readonly providerUrl: string;
  readonly dataset: Hex;
  readonly subjectKey: SubjectKey;
  /**
   * The identity document as the provider spelled it, encrypted so that only someone who has seen the document can read
   * it. Absent for records that aren't tied to one.
   */
  readonly papers?: string | undefined;
};

/** The result of enrolling. */
export type EnrolledSubject = {
  /** The identity hash that the provider puts in the records, or 0 if they aren't tied to a document. */
  readonly person: bigint;
  readonly subjectId: bigint;
};

/** A consent that is encrypted to the provider. The asker forwards it, but can't read it. */
export type SealedConsent = {
  readonly query: bigint;
  /** Base64. */
  readonly sealed: string;
  /** In Unix seconds. */
  readonly notAfter: number;
};

/**
 * A subject's client for one provider. Its only state is the secret. Someone with records under several references has
 * a key for each: queries use the matching key, and records and audit logs are merged.
 */
export type SubjectClient = {
  /** The newest enrolled key that this client has loaded. `card` always has the current one. */
  readonly publicKey: SubjectKey;
  /** What askers need to ask about this subject. */
  card(): Promise<SubjectCard>;
  /**
   * Redeems an enrollment code, which binds the provider's records to the first unused key. Without a code, it picks up
   * the enrollments that this secret made on another device, but not the consents given there.
   *
   * @throws FatalError `SUBJECT_REFUSED` with the provider's reason; `ENROLMENT_MISMATCH` if the provider has a
   *   different identity document; `CANNOT_ANSWER` if it knows neither the code nor the key.
   */
  enrol(parameters: {
    readonly code?: string | undefined;
    readonly papers?: IdentityDocument | undefined;
  }): Promise<EnrolledSubject>;
  /** Fetches the subject's records, and remembers them to detect later changes. */
  records(): Promise<readonly OwnRecordView[]>;
  /**
   * Accepts the provider's change to a record, so that queries about it can be reviewed again. Ask the subject first.
   *
   * @returns False if no changed record has this leaf.
   */
  accept(leaf: bigint): Promise<boolean>;
  /**
   * Recomputes everything in a consent request, and explains what the asker would learn.
   *
   * @throws FatalError `CONSENT_REFUSED_…`, `RECORD_NOT_FOUND`
   */
  review(request: ConsentRequest): Promise<DetailedConsentReview>;
  /**
   * Signs a reviewed request, and encrypts the consent to the provider. It's stored before it's returned.
   *
   * @throws FatalError `CONSENT_NOT_REVIEWED`
   */
  consent(
    request: ConsentRequest,
    review: ConsentReview,
    options?: { readonly notAfter?: number | undefined },
  ): Promise<SealedConsent>;
  /** Reads the provider's log of who asked what. */
  audit(): Promise<readonly SubjectAuditEntry[]>;
  /** The stored state for each key at this provider, newest first. Empty before enrolling. */
  states(): Promise<readonly SubjectState[]>;
};
