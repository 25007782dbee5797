import type { ConsentRequest, ConsentReview, Papers } from "@quorate/proofs";
import type { SubjectAuditEntry, SubjectKey } from "@quorate/wire";
import type { Address, Hex } from "viem";
import type { OwnRecordView } from "./own-records.ts";
import type { SubjectState } from "./subject-store.ts";

/** What a subject gives to askers: where its records are, and under which key. Says nothing about them. */
export type SubjectCard = {
  readonly version: 1;
  readonly chainId: number;
  /** Query market. */
  readonly market: Address;
  readonly provider: Address;
  readonly providerUrl: string;
  readonly dataset: Hex;
  readonly subjectKey: SubjectKey;
  /** ID details as the provider wrote them, sealed: only who saw the papers opens it. Absent for records of nobody's papers. */
  readonly papers?: string | undefined;
};

/** Where a subject stands after enrolling. */
export type EnrolledSubject = {
  /** Number of the person that the provider puts into its records; 0 for nobody's papers. */
  readonly person: bigint;
  readonly subjectId: bigint;
};

/** A consent, sealed to the provider: the asker carries it and cannot read it. */
export type SealedConsent = {
  readonly query: bigint;
  /** Base64. */
  readonly sealed: string;
  /** Unix s. */
  readonly notAfter: number;
};

/**
 * The client of a subject at one provider. It holds no state of its own but the secret. A person with records under several references
 * has a key for each: questions find theirs, records and log are shown together.
 */
export type SubjectClient = {
  /** The newest key that enrolled, as far as this client has looked; `card` always names it. */
  readonly publicKey: SubjectKey;
  /** What askers need to ask about this subject. */
  card(): Promise<SubjectCard>;
  /**
   * Binds the records that the provider registered under a code to a key: the first one that is not bound to other records.
   *
   * @throws FatalError `SUBJECT_REFUSED` with the provider's reason, `ENROLMENT_MISMATCH` when it has other papers
   */
  enrol(parameters: { readonly code: string; readonly papers?: Papers | undefined }): Promise<EnrolledSubject>;
  /** The subject's records; remembers them as seen. */
  records(): Promise<readonly OwnRecordView[]>;
  /**
   * Takes a record as right that the provider changed since this client first saw it, so that questions about it can be reviewed
   * again. Ask the subject first.
   *
   * @returns False when no changed record has this leaf.
   */
  accept(leaf: bigint): Promise<boolean>;
  /**
   * Recomputes all that a request asks to consent to, and says in plain words what will be learned.
   *
   * @throws FatalError `CONSENT_REFUSED_…`, `RECORD_NOT_FOUND`
   */
  review(request: ConsentRequest): Promise<ConsentReview>;
  /**
   * Signs what was reviewed, and seals it to the provider. The consent is stored before it leaves.
   *
   * @throws FatalError `CONSENT_NOT_REVIEWED`
   */
  consent(
    request: ConsentRequest,
    review: ConsentReview,
    options?: { readonly notAfter?: number | undefined },
  ): Promise<SealedConsent>;
  /** Who asked what at the provider, by its log. */
  audit(): Promise<readonly SubjectAuditEntry[]>;
  /** What the store keeps of this provider, newest key first; nothing before enrolling. */
  states(): Promise<readonly SubjectState[]>;
};
