import { inTransaction } from "@quorate/chain/internal/sqlite";
import type { Quote } from "@quorate/core/internal";
import { nullifierOf, type RecordMeta, topicOf } from "@quorate/proofs/internal";
import { decodeState } from "@quorate/service/internal";
import type { QuestionBody } from "./questions.ts";
import { IS_LIVE } from "./schema.ts";
import type { State } from "./state.ts";
import { getFuzzyTag, getIdentityTags, keyTags, type StoredSubject } from "./subjects.ts";
import { tagStoredQuestions } from "./thresholds.ts";

/** Fills in what SQL migrations can't, because it's derived from encrypted data. Idempotent. */
export function upgradeState({ db, vault }: Pick<State, "db" | "vault">): void {
  const subjects = db.prepare(
    `SELECT id, body FROM subject WHERE key_tag IS NOT NULL AND id > ?
     AND NOT EXISTS (SELECT 1 FROM held_key WHERE subject_id = subject.id) ORDER BY id LIMIT 1000`,
  );
  const hold = db.prepare("INSERT INTO held_key VALUES (?, ?)");
  const questions = db.prepare(
    "SELECT id, quote, key, body FROM question WHERE token IS NULL AND status IN ('quoted', 'asked', 'proven', " +
      "'expiring')",
  );
  const setQuote = db.prepare("UPDATE question SET expiry = ?, token = ?, bond = ? WHERE id = ?");
  const selectIndex = db.prepare("SELECT i FROM use WHERE question_id = ?");
  // In an old state, two questions may have reserved the same nullifier. The first keeps it, and the other gets a new
  // one.
  const setNullifier = db.prepare("UPDATE OR IGNORE use SET nullifier = ? WHERE question_id = ?");
  const { keyTag, nkTag } = keyTags(vault);

  const untagged = db.prepare("SELECT id, body FROM subject WHERE person_tag IS NULL LIMIT 1000");
  const setTags = db.prepare("UPDATE subject SET near_tag = ?, person_tag = ?, number_tag = ? WHERE id = ?");

  const undated = db.prepare(`SELECT id, body FROM record WHERE confirmed_at IS NULL AND ${IS_LIVE} LIMIT 1000`);
  const setDates = db.prepare("UPDATE record SET confirmed_at = 0, valid_until = ? WHERE id = ?");

  inTransaction(db, () => {
    tagStoredQuestions({ db, vault });
    for (let page = undated.all(); page.length > 0; page = undated.all()) {
      for (const { id, body } of page)
        setDates.run(vault.open<RecordMeta>(`record/${id}`, body as Uint8Array).validUntil, id as number);
    }
    for (let page = untagged.all(); page.length > 0; page = untagged.all()) {
      for (const { id, body } of page) {
        const subject = vault.open<StoredSubject>(`subject/${id}`, body as Uint8Array);
        setTags.run(getFuzzyTag(vault, subject.reference), ...getIdentityTags(vault, subject), id as number);
      }
    }
    let last = 0;
    for (let page = subjects.all(last); page.length > 0; page = subjects.all(last)) {
      for (const row of page) {
        last = row.id as number;
        const { keys } = vault.open<Pick<StoredSubject, "keys">>(`subject/${last}`, row.body as Uint8Array);
        if (keys === undefined) continue;
        for (const tag of [keyTag(keys.publicKey), nkTag(keys.nk)]) hold.run(tag, last);
      }
    }
    for (const row of questions.all()) {
      const id = row.id as number;
      const { expiry, token, bond } = decodeState(row.quote as string) as Quote;
      setQuote.run(expiry, token, bond.toString(), id);
      const i = selectIndex.get(id)?.i as number | undefined;
      if (i === undefined || row.key === null) continue;
      const key = vault.open<Uint8Array>(`question-key/${id}`, row.key as Uint8Array);
      const { nk, record } = vault.open<QuestionBody>(`question/${id}`, row.body as Uint8Array, key);
      const nullifier = nullifierOf({ nk, nullifierTopic: topicOf(record), validFrom: record.validFrom, i });
      setNullifier.run(vault.tag("nullifier", nullifier.toString()), id);
    }
  });
}
