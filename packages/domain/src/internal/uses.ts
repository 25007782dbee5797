import { nullifierOf } from "@quorate/proofs";
import type { State } from "./state.ts";

/** Answers that a record may give. */
export type Budget = {
  /** Subject, topic and period, whatever the record says otherwise; from {@link Uses.getLane}. */
  readonly lane: Uint8Array;
  /** Number of answers. */
  readonly budget: number;
  /** Nullifier key of the subject. */
  readonly nk: bigint;
  readonly topic: bigint;
  /** Unix s. */
  readonly validFrom: number;
};

/** One answer of a budget. */
export type Use = {
  /** From 0, below the budget. */
  readonly i: number;
  /** The chain takes it once. */
  readonly nullifier: bigint;
};

/** Uses of budgets. An index has one question at most, and so has a nullifier, whoever's records give it. */
export type Uses = {
  /** Name of a budget. */
  getLane(subjectId: number, topic: bigint, validFrom: number): Uint8Array;
  /** Number of indexes of a lane that are used or reserved. */
  count(lane: Uint8Array): number;
  /** Uses that this agent has neither given nor promised, smallest first. */
  free(budget: Budget): Generator<Use>;
  /** Reserves a use for a question. */
  reserve(questionId: number, lane: Uint8Array, use: Use): void;
  /** Index that is reserved for a question. */
  of(questionId: number): number | undefined;
  /**
   * Reserves the next free use in turn instead of that of a question, because a node refused its nullifier. The node
   * may be wrong, so the old one goes back.
   */
  rotate(questionId: number, budget: Budget): void;
  /** The chain has the nullifier of an index: it stays taken, by nobody's question. */
  spend(lane: Uint8Array, i: number): void;
  /** The same for the index of a question, which needs another one. */
  spendReserved(questionId: number): void;
  /** Gives back the index of a question whose nullifier nobody saw. */
  release(questionId: number): void;
};

/**
 * Uses of budgets in a state.
 *
 * @param state Database and vault.
 */
export function createUses({ db, vault }: Pick<State, "db" | "vault">): Uses {
  const indexes = db.prepare("SELECT i FROM use WHERE lane = ?");
  const count = db.prepare("SELECT count(*) AS n FROM use WHERE lane = ?");
  const insert = db.prepare("INSERT INTO use (lane, i, question_id, nullifier) VALUES (?, ?, ?, ?)");
  const insertSpent = db.prepare("INSERT INTO use (lane, i) VALUES (?, ?) ON CONFLICT DO NOTHING");
  const selectNullifier = db.prepare("SELECT 1 FROM use WHERE nullifier = ?");
  const selectIndex = db.prepare("SELECT i FROM use WHERE question_id = ?");
  const detach = db.prepare("UPDATE use SET question_id = NULL WHERE question_id = ?");
  const remove = db.prepare("DELETE FROM use WHERE question_id = ?");
  const getTag = (nullifier: bigint): Uint8Array => vault.tag("nullifier", nullifier.toString());
  const uses: Uses = {
    getLane: (subjectId, topic, validFrom) => vault.tag("lane", `${subjectId}/${topic}/${validFrom}`),
    count: (lane) => count.get(lane)?.n as number,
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
