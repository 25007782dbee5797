// Tags that tell an asker's repeated question from a new one, after its statement has been erased.
import type { Address } from "@quorate/core/internal";
import { type AnsweredQuestion, encodeStatement, type Statement } from "@quorate/proofs/internal";
import type { State } from "./state.ts";

/** A keyed hash of a statement, whatever its day. It differs for each subject and asker. */
export function getThresholdTag(
  vault: State["vault"],
  subjectId: number,
  asker: Address,
  statement: Statement,
): Uint8Array {
  const { topic, params } = encodeStatement({ ...statement, asOf: 0 });
  return vault.tag("threshold", `${subjectId}/${asker.toLowerCase()}/${topic}/${params}`);
}

/** Tags the questions that were stored without a tag, from the consent log or the history. Call it in a transaction. */
export function tagStoredQuestions({ db, vault }: Pick<State, "db" | "vault">): void {
  const selectUntagged = db.prepare(
    `SELECT question.id, question.query, question.asker, audit.subject_id, hash, consent_log.body AS logged,
     history.body AS recent FROM question LEFT JOIN audit ON question_id = question.id
     LEFT JOIN consent_log ON hash = consent_hash LEFT JOIN history ON history.query = question.query
     WHERE threshold IS NULL LIMIT 1000`,
  );
  const setTag = db.prepare("UPDATE question SET threshold = coalesce(?, x'') WHERE id = ?");

  const findStatement = ({ query, hash, logged, recent }: Record<string, unknown>): Statement | undefined => {
    if (recent !== null) return vault.open<AnsweredQuestion>(`history/${query}`, recent as Uint8Array).statement;
    if (logged === null) return undefined;
    return vault.open<{ consent: { statement: Statement } }>(`consent/${hash}`, logged as Uint8Array).consent.statement;
  };

  for (let page = selectUntagged.all(); page.length > 0; page = selectUntagged.all()) {
    for (const row of page) {
      const statement = findStatement(row);
      const tag = statement && getThresholdTag(vault, row.subject_id as number, row.asker as Address, statement);
      setTag.run(tag ?? null, row.id as number);
    }
  }
}
