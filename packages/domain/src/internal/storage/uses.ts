import type { Address } from "@quorate/core/internal";
import { nullifierOf, type RecordMeta, type Statement } from "@quorate/proofs/internal";
import { isAddressEqual } from "viem";
import type { State } from "./state.ts";
import { getThresholdTag } from "./thresholds.ts";

/** The most that a leaf's 16 bits hold. */
const MAX_BUDGET = 65_535;

/** A record as it was imported. Its budget is that of one year. */
type ImportedRecord = RecordMeta & { readonly topic: bigint };

/** One of the different questions about a record. Both are null for an answer that is only known from the chain. */
type Asked = { readonly asker: Address | null; readonly threshold: Uint8Array | null };

/** The number of answers that a record allows. */
export type Budget = {
  /** Identifies the subject, topic and period, regardless of the record's values. From {@link Uses.getLane}. */
  readonly lane: Uint8Array;
  /** Number of answers, as in the leaf. */
  readonly budget: number;
  /** Nullifier key of the subject. */
  readonly nk: bigint;
  readonly topic: bigint;
  /** In Unix seconds. */
  readonly validFrom: number;
};

/** One answer of a budget. */
export type Use = {
  /** The zero-based index, less than the budget. */
  readonly i: number;
  /** The chain accepts it only once. */
  readonly nullifier: bigint;
};

/** Tracks budget usage. Each index and each nullifier belongs to at most one question, across all subjects. */
export type Uses = {
  /** Returns a budget's identifier. */
  getLane(subjectId: number, topic: bigint, validFrom: number): Uint8Array;
  /** Number of indexes of a lane that are used or reserved. */
  count(lane: Uint8Array): number;
  /** The record as its leaf has it. Nullifiers can't be used again, so its budget includes the renewed answers. */
  withRenewals<Body extends ImportedRecord>(subjectId: number, record: Body): Body;
  /** Whether all answers in a record's leaf are used or reserved. */
  isSpent(subjectId: number, record: ImportedRecord): boolean;
  /**
   * Whether an asker repeats a question about a record, or has had fewer different ones than one year's budget. That
   * limit never renews, and reads no value.
   */
  allows(subjectId: number, record: ImportedRecord, asker: Address, statement: Statement): boolean;
  /** The lanes with answers that ended before a time in Unix seconds, and aren't renewed yet. */
  listRenewable(before: number): readonly { readonly lane: Uint8Array; readonly subjectId: number }[];
  /** Renews those answers of a lane. The caller recomputes its records' leaves in the same transaction. */
  renew(lane: Uint8Array, before: number): void;
  /** Uses that are neither spent nor reserved, lowest first. */
  free(budget: Budget): Generator<Use>;
  /** Reserves a use for a question. */
  reserve(questionId: number, lane: Uint8Array, use: Use): void;
  /** Index that is reserved for a question. */
  of(questionId: number): number | undefined;
  /**
   * Moves a question to the next free use, because an endpoint rejected its nullifier. The endpoint may be wrong, so
   * the old use is released.
   */
  rotate(questionId: number, budget: Budget): void;
  /** Marks an index as spent on chain, without a question. */
  spend(lane: Uint8Array, i: number): void;
  /** Marks a question's index as spent, so that the question needs another. */
  spendReserved(questionId: number): void;
  /** Releases the index of a question whose nullifier was never exposed. */
  release(questionId: number): void;
};

/** Opens a state's budget usage. */
export function createUses({ db, vault }: Pick<State, "db" | "vault">): Uses {
  const indexes = db.prepare("SELECT i FROM use WHERE lane = ?");
  const count = db.prepare("SELECT count(*) AS n FROM use WHERE lane = ?");
  const insert = db.prepare("INSERT INTO use (lane, i, question_id, nullifier) VALUES (?, ?, ?, ?)");
  const insertSpent = db.prepare("INSERT INTO use (lane, i) VALUES (?, ?) ON CONFLICT DO NOTHING");
  const selectNullifier = db.prepare("SELECT 1 FROM use WHERE nullifier = ?");
  const selectIndex = db.prepare("SELECT i FROM use WHERE question_id = ?");
  const detach = db.prepare("UPDATE use SET question_id = NULL WHERE question_id = ?");
  const remove = db.prepare("DELETE FROM use WHERE question_id = ?");
  const countRenewed = db.prepare("SELECT count(*) AS n FROM use WHERE lane = ? AND is_renewed = 1");
  const selectAsked = db.prepare(
    `SELECT asker, threshold FROM use LEFT JOIN question ON question.id = question_id WHERE lane = ?
     GROUP BY asker, coalesce(nullif(threshold, x''), i)`,
  );
  const selectRenewable = db.prepare(
    `SELECT DISTINCT lane, subject_id AS subjectId FROM use JOIN audit USING (question_id)
     WHERE is_renewed = 0 AND ended_at < ?`,
  );
  const setRenewed = db.prepare(
    `UPDATE use SET is_renewed = 1 WHERE lane = ? AND is_renewed = 0
     AND (question_id IS NULL OR (SELECT ended_at FROM audit WHERE audit.question_id = use.question_id) < ?)`,
  );

  const getTag = (nullifier: bigint): Uint8Array => vault.tag("nullifier", nullifier.toString());
  const uses: Uses = {
    getLane: (subjectId, topic, validFrom) => vault.tag("lane", `${subjectId}/${topic}/${validFrom}`),
    count: (lane) => count.get(lane)?.n as number,
    withRenewals(subjectId, record) {
      const renewed = countRenewed.get(uses.getLane(subjectId, record.topic, record.validFrom))?.n as number;
      return { ...record, budget: Math.min(record.budget + renewed, MAX_BUDGET) };
    },
    isSpent: (subjectId, record) =>
      uses.count(uses.getLane(subjectId, record.topic, record.validFrom)) >=
      uses.withRenewals(subjectId, record).budget,
    allows(subjectId, { topic, validFrom, budget }, asker, statement) {
      const lane = uses.getLane(subjectId, topic, validFrom);
      if (uses.count(lane) < budget) return true;

      const all = selectAsked.all(lane) as Asked[];
      // An answer that a restored backup lacks may have been anyone's.
      const theirs = all.filter((asked) => asked.asker === null || isAddressEqual(asked.asker, asker));
      if (theirs.length < budget) return true;

      const tag = Buffer.from(getThresholdTag(vault, subjectId, asker, statement));
      return theirs.some(({ threshold }) => threshold !== null && tag.equals(threshold));
    },
    listRenewable: (before) => selectRenewable.all(before) as { lane: Uint8Array; subjectId: number }[],
    renew: (lane, before) => void setRenewed.run(lane, before),
    *free({ lane, budget, nk, topic: nullifierTopic, validFrom }) {
      const taken = new Set(indexes.all(lane).map(({ i }) => i));
      for (let i = 0; i < budget; i += 1) {
        if (taken.has(i)) continue;
        const nullifier = nullifierOf({ nk, nullifierTopic, validFrom, i });
        if (selectNullifier.get(getTag(nullifier)) === undefined) yield { i, nullifier };
      }
    },
    reserve: (questionId, lane, { i, nullifier }) => void insert.run(lane, i, questionId, getTag(nullifier)),
    of: (questionId) => selectIndex.get(questionId)?.i as number | undefined,
    rotate(questionId, budget) {
      const present = uses.of(questionId) ?? -1;
      let next: Use | undefined;
      for (const use of uses.free(budget)) {
        next ??= use;
        if (use.i < present) continue;
        next = use;
        break;
      }
      if (next === undefined) return;

      remove.run(questionId);
      uses.reserve(questionId, budget.lane, next);
    },
    spend: (lane, i) => void insertSpent.run(lane, i),
    spendReserved: (questionId) => void detach.run(questionId),
    release: (questionId) => void remove.run(questionId),
  };
  return uses;
}
