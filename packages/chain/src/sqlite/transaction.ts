import type { DatabaseSync } from "node:sqlite";
import { FatalError } from "@quorate/core";

type Frame = { readonly undo: (() => void)[]; readonly done: (() => void)[] };
const frames = new WeakMap<DatabaseSync, Frame[]>();

/**
 * Runs a function in a `BEGIN IMMEDIATE` transaction, or in a savepoint if nested. Its writes are committed together
 * when the outermost call returns.
 *
 * @param work Must be synchronous. Awaiting would let other writers into the transaction.
 * @throws Whatever `work` throws, after a rollback; `TRANSACTION_ASYNC` if it returns a promise.
 */
export function inTransaction<R>(db: DatabaseSync, work: () => R): R {
  const open = frames.get(db) ?? [];
  frames.set(db, open);
  const depth = open.length;
  const frame: Frame = { undo: [], done: [] };
  db.exec(depth === 0 ? "BEGIN IMMEDIATE" : `SAVEPOINT quorate_${depth}`);
  open.push(frame);
  let result: R;
  try {
    result = work();
    if (typeof (result as { then?: unknown } | null | undefined)?.then === "function")
      throw new FatalError(
        "TRANSACTION_ASYNC",
        "The work of a transaction returned a promise. Do asynchronous work before or after the transaction.",
      );
    db.exec(depth === 0 ? "COMMIT" : `RELEASE quorate_${depth}`);
  } catch (error) {
    open.pop();
    // SQLite may have rolled back by itself, for example when the disk is full.
    if (db.isOpen && db.isTransaction)
      db.exec(depth === 0 ? "ROLLBACK" : `ROLLBACK TO quorate_${depth}; RELEASE quorate_${depth}`);
    for (const undo of frame.undo.reverse()) undo();
    throw error;
  }
  open.pop();
  const outer = open.at(-1);
  if (outer === undefined) for (const done of frame.done) done();
  else {
    outer.undo.push(...frame.undo);
    outer.done.push(...frame.done);
  }
  return result;
}

/**
 * Registers a callback that restores in-memory state if the current transaction rolls back. Callbacks run in reverse
 * order. Does nothing outside a transaction.
 */
export function onRollback(db: DatabaseSync, undo: () => void): void {
  frames.get(db)?.at(-1)?.undo.push(undo);
}

/**
 * Registers a callback to run, in order, after the outermost transaction commits. Outside a transaction, it runs
 * immediately.
 */
export function afterCommit(db: DatabaseSync, done: () => void): void {
  const frame = frames.get(db)?.at(-1);
  if (frame === undefined) done();
  else frame.done.push(done);
}
