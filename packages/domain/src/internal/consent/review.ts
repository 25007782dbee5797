import { isDeepStrictEqual } from "node:util";
import {
  combineAnswers,
  evaluateStatement,
  type Knowledge,
  leafOf,
  NOBODY,
  type RecordData,
  valuesOf,
} from "@quorate/proofs/internal";
import { findOnlyRecord } from "../several-records.ts";
import type { HoldReason } from "../sources/career.ts";
import { findHold } from "../sources/holds.ts";
import { isExpired } from "../storage/freshness.ts";
import type { HostedKey } from "../storage/hosted-keys.ts";
import { type StoredRecord, toRecordData } from "../storage/records.ts";
import type { StoredSubject } from "../storage/subjects.ts";
import type { ConsentContext } from "./context.ts";
import { type Link, matchPerson } from "./links.ts";

/** Why a person who has signed in can't agree. */
export type Obstacle =
  | "unknownLogin"
  | "noIdentity"
  | "otherPerson"
  | "noRecord"
  | "severalRecords"
  | "jobsOpen"
  | "jobOutdated"
  | "recordHeldBack"
  | "notAddable"
  | "budgetSpent"
  | "thresholdLimit";

const OBSTACLES: Partial<Record<HoldReason, Obstacle>> = {
  overlap: "jobsOpen",
  expired: "jobOutdated",
  noValue: "jobOutdated",
  notAddable: "notAddable",
};

/** What a person sees before they agree, and what is signed if they do. */
export type Review = {
  readonly signedInId: number;
  /** Whose record it is. Several jobs are added up under one of the person's references. */
  readonly subject: StoredSubject;
  /** The ID details on file, if the asker spells them differently. It needs them to verify the proof. */
  readonly sentPapers: StoredSubject["papers"];
  readonly key: HostedKey;
  readonly stored: StoredRecord;
  readonly record: RecordData;
  readonly leaf: bigint;
  readonly answer: boolean;
  readonly knowledge: Knowledge;
  /** Comes back with "I agree". It's unguessable, and changes with the link and the record. */
  readonly token: string;
};

/** Reviews a link for a person who has signed in. It publishes nothing, since the asker can watch the chain. */
export async function reviewLink(
  context: ConsentContext,
  link: Link,
  signedIn: StoredSubject | undefined,
): Promise<Review | Obstacle> {
  const { config, state, subjects, hostedKeys, history, uses } = context;
  const { dataset, secret } = link;
  const { statement, asker } = link.request;
  if (signedIn === undefined) return "unknownLogin";
  if (signedIn.person === NOBODY) return "noIdentity";

  const stored = findOnlyRecord(context, dataset, signedIn, statement);
  const subject = typeof stored === "object" ? subjects.byId(stored.subjectId) : signedIn;
  // Equal ID details alone don't open another reference's record.
  const isOwn = subject.id === signedIn.id || subjects.byLogin(signedIn.reference, context.now())?.id === subject.id;
  if (!isOwn) return "noRecord";

  const match = await matchPerson(context, link, subject);
  if (match === "other") return "otherPerson";

  const hold = findHold(context, dataset, subject, statement, { now: context.now(), maxAgeS: config.maxRecordAgeS });
  if (hold !== undefined) return OBSTACLES[hold] ?? "recordHeldBack";
  if (stored === "several") return "severalRecords";
  if (stored === undefined) return "noRecord";
  if (isExpired(stored, dataset, config.maxRecordAgeS, { asOf: statement.asOf, now: context.now() })) return "noRecord";

  // An import may have run during the comparison.
  if (!isDeepStrictEqual(stored, findOnlyRecord(context, dataset, signedIn, statement)))
    return await reviewLink(context, link, subjects.byId(signedIn.id));

  if (uses.isSpent(subject.id, stored.body)) return "budgetSpent";
  if (!uses.allows(subject.id, stored.body, asker, statement)) return "thresholdLimit";
  if (!history.allows(subject, asker, statement, config.thresholdsPerAsker)) return "thresholdLimit";

  const key = hostedKeys.enroll(subject);
  const record = toRecordData(dataset.definition, uses.withRenewals(subject.id, stored.body));
  const leaf = leafOf(record, key);
  const answer = evaluateStatement(statement, valuesOf(record));
  const knowledge = combineAnswers(statement, { record, stored: [], earlier: history.list(subject) });
  const token = Buffer.from(state.vault.tag("review", `${secret}/${leaf}`)).toString("base64url");
  return {
    signedInId: signedIn.id,
    stored,
    subject,
    sentPapers: match === "respelled" ? subject.papers : undefined,
    key,
    record,
    leaf,
    answer,
    knowledge,
    token,
  };
}
