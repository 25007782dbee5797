// The PostgreSQL side of a working copy. Callers that read rows must be in a transaction.
import { FatalError } from "@quorate/core";
import { docsPath } from "@quorate/postgres/internal/driver";
import type { Session } from "./session.ts";
import type { Frame, Position, Row } from "./tables.ts";

/** A database file's counterpart in PostgreSQL. */
export type Store = { readonly session: Session; readonly id: number };

/** The difference between two commits. */
export type Change = { readonly frame: Frame; readonly isWhole: boolean; readonly rows: Iterable<Row> };

/** Timeout for a migration's queries whose duration grows with the store. Servers only send queries of bounded size. */
export const BULK_TIMEOUT_MS = 600_000;
/** Rows per query. */
const BATCH_ROWS = { rows: 500, characters: 4_000_000 } as const;
/** Rows that one query examines for removal. */
const PRUNE_ROWS = 5_000;
/** Tombstones are kept for at least this many commits, and at most twice as many. */
const KEPT_COMMITS = 5_000;

/** Reads the newest commit. */
export function readHead({ session, id }: Store): Position {
  const [head] = session.query<Position>("SELECT version::float8, stamp FROM quorate.store WHERE id = $1", [id]);
  if (head === undefined) throw session.abandon({ message: "the data was moved away" });
  return head;
}

/** Whether a position is in the store's history. */
export function hasPassed({ session, id }: Store, { version, stamp }: Position): boolean {
  return (
    session.query("SELECT FROM quorate.writer WHERE store = $1 AND stamp = $2 AND version >= $3", [id, stamp, version])
      .length > 0
  );
}

/** Marks the store as stale, so that no process starts on it, even with an equally old copy. */
export function markBehind({ session, id }: Store): void {
  session.query(
    "UPDATE quorate.folder SET is_behind = true WHERE id = (SELECT folder FROM quorate.store WHERE id = $1)",
    [id],
  );
}

export function behindError(): FatalError {
  return new FatalError(
    "DATABASE_BEHIND",
    "PostgreSQL has lost changes that one of your machines has, so it may have come from a backup. " +
      "Stop all machines, then run quorate migrate --to sqlite --force on the one that worked last.",
    { docsPath: `${docsPath}#if-postgresql-is-lost` },
  );
}

/** Reads what a copy at this version lacks: the changed rows, or all of them. */
export function readSince(store: Store, version: number): Change {
  const [found] = store.session.query(
    'SELECT layout, counters, horizon > $2 AS "isWhole" FROM quorate.store WHERE id = $1',
    [store.id, version],
  );
  const { isWhole, ...frame } = found as Frame & { isWhole: boolean };
  return { frame, isWhole, rows: readRows(store, isWhole ? 0 : version) };
}

function* readRows({ session, id }: Store, after: number): Iterable<Row> {
  session.query("DECLARE newer CURSOR FOR SELECT tbl, key, body FROM quorate.row WHERE store = $1 AND version > $2", [
    id,
    after,
  ]);
  for (;;) {
    const rows = session.query<Row>(`FETCH ${BATCH_ROWS.rows} FROM newer`);
    yield* rows;
    if (rows.length < BATCH_ROWS.rows) return;
  }
}

/** Writes the rows in `$3`, as of version `$2`, to the stores that `moved` names. */
const PUT_ROWS = `INSERT INTO quorate.row
  SELECT moved.id, tbl, key, $2, body FROM moved, json_to_recordset($3) AS given (tbl text, key text, body text)
  ON CONFLICT (store, tbl, key) DO UPDATE SET version = excluded.version, body = excluded.body`;

/**
 * Writes a commit if the store is still at the expected position and has the same leader.
 *
 * @param change The changed rows, or all rows if `isWhole`.
 * @param begin Ensures that a transaction is open. Most commits are a single statement and need none.
 */
export function writeCommit(store: Store, from: Position, change: Change, begin: () => void): Position {
  const { session, id } = store;
  const { frame, isWhole } = change;
  const next = { version: from.version + 1, stamp: session.id };
  const batches = toBatches(change.rows);
  const first = batches.next().value ?? [];
  let further = batches.next().value;
  const isTidying = next.version % KEPT_COMMITS === 0;
  if (isWhole || isTidying || further !== undefined) begin();
  const moved = session.query(
    `WITH moved AS (
       UPDATE quorate.store SET version = $2, stamp = $4, layout = coalesce($5, layout), counters = $6
       WHERE id = $1 AND version = $2::bigint - 1 AND stamp IS NOT DISTINCT FROM $7 AND leader = $4
       RETURNING id, version, stamp
     ), put AS (${PUT_ROWS})
     INSERT INTO quorate.writer SELECT * FROM moved ON CONFLICT (store, stamp) DO UPDATE SET version = $2
     RETURNING store`,
    [id, next.version, JSON.stringify(first), next.stamp, isWhole ? frame.layout : null, frame.counters, from.stamp],
  );
  if (moved.length === 0) throw session.abandon({ message: "another process has taken over" });
  for (; further !== undefined; further = batches.next().value)
    session.query(`WITH moved AS (SELECT $1::integer AS id) ${PUT_ROWS}`, [id, next.version, JSON.stringify(further)]);
  if (isWhole) pruneRows(store, next.version, "true");
  else if (isTidying) pruneRows(store, next.version - KEPT_COMMITS, "body IS NULL");
  return next;
}

/** Removes rows that were written before a version. The caller must be in a transaction. */
export function pruneRows({ session, id }: Store, before: number, rows: "true" | "body IS NULL"): void {
  session.query("UPDATE quorate.store SET horizon = greatest(horizon, $2) WHERE id = $1", [id, before]);
  session.query(
    `DECLARE older CURSOR FOR SELECT ctid, ${rows} AS "isDue" FROM quorate.row WHERE store = $1 AND version < $2`,
    [id, before],
  );
  for (let count = PRUNE_ROWS; count === PRUNE_ROWS; ) {
    const page = session.query<{ ctid: string; isDue: boolean }>(`FETCH ${PRUNE_ROWS} FROM older`);
    const due = page.flatMap(({ ctid, isDue }) => (isDue ? [ctid] : []));
    if (due.length > 0) session.query("DELETE FROM quorate.row WHERE ctid = ANY ($1::tid[])", [due]);
    count = page.length;
  }
  session.query("CLOSE older");
}

function* toBatches(rows: Iterable<Row>): Generator<readonly Row[], undefined> {
  let batch: Row[] = [];
  let characters = 0;
  for (const row of rows) {
    characters += row.body?.length ?? 0;
    if (batch.push(row) < BATCH_ROWS.rows && characters < BATCH_ROWS.characters) continue;
    yield batch;
    [batch, characters] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}
