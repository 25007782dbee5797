import { randomBytes } from "node:crypto";
import { inTransaction } from "@quorate/chain/internal/sqlite";
import { FatalError } from "@quorate/core";
import { NOBODY } from "@quorate/proofs/internal";
import { COPY_TABLE, checkpointWal } from "@quorate/service/internal";
import type { Agreement } from "./replies.ts";
import type { State } from "./state.ts";
import { createSubjects } from "./subjects.ts";

/** What the audit log calls an erased person. */
const ERASED = { reference: "(erased)", person: NOBODY } as const;

const ERASURES = [
  // An empty row stays, so that the next root removes its leaf.
  "UPDATE record SET body = x'', leaf = '0', confirmed_at = NULL, valid_until = NULL WHERE subject_id = ?",
  // Whoever can derive the hosted key could test guesses of the value against a leaf.
  "UPDATE audit SET leaf = '0' WHERE subject_id = ?",
  "UPDATE question SET threshold = x'' WHERE id IN (SELECT question_id FROM audit WHERE subject_id = ?)",
  "DELETE FROM consent_log WHERE subject_id = ?",
  "DELETE FROM view_log WHERE subject_id = ?",
  "DELETE FROM career WHERE subject_id = ?",
  "DELETE FROM alias WHERE subject_id = ?",
  "DELETE FROM history WHERE subject_id = ?",
  "DELETE FROM enrolment_code WHERE subject_id = ?",
  "DELETE FROM held_key WHERE subject_id = ?",
];

/**
 * Erases subjects atomically. Their IDs stay taken, since hosted keys and budgets are derived from them.
 *
 * @throws FatalError `SUBJECT_BUSY`
 */
export function eraseSubjects(state: State, ids: readonly number[]): void {
  const { db, vault } = state;
  const anonymize = db.prepare(
    `UPDATE subject SET body = ?, reference_tag = ?, near_tag = NULL, key_tag = NULL, hosted_tag = NULL,
     person_tag = x'00', number_tag = NULL WHERE id = ?`,
  );

  inTransaction(db, () => {
    for (const id of ids) {
      requireNoOpenQuestion(state, id);
      for (const sql of ERASURES) db.prepare(sql).run(id);
      anonymize.run(vault.seal(`subject/${id}`, ERASED), randomBytes(32), id);
    }

    const erased = new Set(ids);
    for (const { tag, body } of db.prepare("SELECT tag, body FROM reply WHERE body IS NOT NULL").all()) {
      const { subjectId } = vault.open<Agreement>(`reply/${tag}`, body as Uint8Array);
      if (erased.has(subjectId)) db.prepare("DELETE FROM reply WHERE tag = ?").run(tag as string);
    }
  });
}

/**
 * Rewrites the database without its deleted data. `secure_delete` misses what moved rows leave in a page's unused part.
 *
 * @returns False if the data is in PostgreSQL, or a reader holds the write-ahead log.
 */
export function purgeDeleted(db: State["db"]): boolean {
  const isWorkingCopy = db.prepare("SELECT 1 FROM sqlite_schema WHERE name = ?").get(COPY_TABLE) !== undefined;
  if (!isWorkingCopy) db.exec("VACUUM");
  return checkpointWal(db) && !isWorkingCopy;
}

function requireNoOpenQuestion(state: State, subjectId: number): void {
  const selectOpen = state.db.prepare(
    "SELECT 1 FROM audit JOIN question ON question_id = question.id WHERE subject_id = ? AND question.body IS NOT NULL",
  );
  if (selectOpen.get(subjectId) === undefined) return;

  const { reference } = createSubjects(state).byId(subjectId);
  throw new FatalError(
    "SUBJECT_BUSY",
    `Nothing was erased, because a quote or query about "${reference}" is open, and not answering it would cost your ` +
      "bond. Keep your server running, and try again when it has ended.",
    { docsPath: "operate/data-provider.md#erase-a-person" },
  );
}
