import { type AnsweredQuestion, rankThreshold, type Statement } from "@quorate/proofs/internal";
import { type Address, isAddressEqual } from "viem";
import type { State } from "./state.ts";
import { IS_NOT_ERASED, type StoredSubject, type Subjects } from "./subjects.ts";

/** The questions that people agreed to lately. It follows the person, so no new key, record or reference resets it. */
export type History = {
  /** A query is stored once. `now` is in Unix seconds. */
  add(subject: StoredSubject, query: bigint, question: AnsweredQuestion, now: number): void;
  list(subject: StoredSubject): readonly AnsweredQuestion[];
  /** Whether a statement is among an asker's first `limit` different ones about its attributes. It reads no value. */
  allows(subject: StoredSubject, asker: Address, statement: Statement, limit: number | undefined): boolean;
  dropExpired(now: number): void;
};

const RETENTION_S = 90 * 86_400;

/** Opens a state's history. */
export function createHistory({ db, vault }: State, subjects: Subjects): History {
  // The person may have been erased while their consent was signed.
  const insert = db.prepare(
    `INSERT INTO history (query, subject_id, at, body) SELECT ?1, id, ?3, ?4 FROM subject
     WHERE id = ?2 AND ${IS_NOT_ERASED} ON CONFLICT DO NOTHING`,
  );
  const select = db.prepare("SELECT query, body FROM history WHERE subject_id = ? ORDER BY id");
  const removeBefore = db.prepare("DELETE FROM history WHERE at < ?");

  const list: History["list"] = (subject) =>
    subjects
      .withIdentity(subject)
      .flatMap(({ id }) => select.all(id))
      .map(({ query, body }) => vault.open(`history/${query}`, body as Uint8Array));

  return {
    add: ({ id }, query, question, now) =>
      void insert.run(`${query}`, id, now, vault.seal(`history/${query}`, question)),
    list,
    allows(subject, asker, statement, limit) {
      if (limit === undefined) return true;

      const earlier = list(subject).filter((question) => isAddressEqual(question.asker, asker));
      return rankThreshold(statement, earlier) <= limit;
    },
    dropExpired: (now) => void removeBefore.run(now - RETENTION_S),
  };
}
