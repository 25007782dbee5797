import { encodeStatement, evaluateStatement, NOBODY, type RecordData, valuesOf } from "@quorate/proofs";
import type { HostedKey } from "../storage/hosted-keys.ts";
import { isCurrent, toRecordData } from "../storage/records.ts";
import type { StoredSubject } from "../storage/subjects.ts";
import type { ConsentContext } from "./context.ts";
import { type Link, matchPerson } from "./links.ts";

/** Why a person who has signed in can't agree. */
export type Obstacle = "unknownLogin" | "noIdentity" | "otherPerson" | "noRecord" | "budgetSpent";

/** What a person sees before they agree, and what is signed if they do. */
export type Review = {
  readonly subject: StoredSubject;
  /** Whether the asker spells their ID details differently. */
  readonly isRespelled: boolean;
  readonly key: HostedKey;
  readonly record: RecordData;
  readonly leaf: bigint;
  readonly answer: boolean;
  /** Comes back with "I agree". It's unguessable, and changes with the link and the record. */
  readonly token: string;
};

/** Reviews a link for a person who has signed in. Their leaf is published while they read. */
export async function reviewLink(
  context: ConsentContext,
  link: Link,
  subject: StoredSubject | undefined,
): Promise<Review | Obstacle> {
  const { state, records, hostedKeys, uses } = context;
  const { dataset, secret } = link;
  const { statement } = link.request;
  if (subject === undefined) return "unknownLogin";
  if (subject.person === NOBODY) return "noIdentity";

  const match = await matchPerson(context, link, subject);
  if (match === "other") return "otherPerson";

  const { nullifierTopic } = encodeStatement(statement);
  const stored = records.of(subject.id, dataset.id).find((each) => isCurrent(each, nullifierTopic, statement.asOf));
  if (stored === undefined) return "noRecord";

  const { topic, validFrom, budget } = stored.body;
  if (uses.count(uses.getLane(subject.id, topic, validFrom)) >= budget) return "budgetSpent";

  const key = hostedKeys.enroll(subject);
  const leaf = records.copy(dataset, stored, key);
  context.requestRoot();

  const record = toRecordData(dataset.definition, stored.body);
  const answer = evaluateStatement(statement, valuesOf(record));
  const token = Buffer.from(state.vault.tag("review", `${secret}/${leaf}`)).toString("base64url");
  return { subject, isRespelled: match === "respelled", key, record, leaf, answer, token };
}
