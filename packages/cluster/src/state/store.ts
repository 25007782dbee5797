// PostgreSQL's side of a working copy. Whoever reads rows or writes has begun a transaction.
import type { Session } from "./session.ts";
import type { Frame, Position, Row } from "./tables.ts";

/** A database file as PostgreSQL has it. */
export type Store = { readonly session: Session; readonly id: number; readonly leader: string | undefined };

/** Wait for what takes as long as the store is large. */
export const LONG_MS = 600_000;
/** Rows that travel together. */
const BATCH = { rows: 500, characters: 4_000_000 } as const;
/** Commits that are kept at least, and at most twice as many. */
const KEPT_COMMITS = 5_000;

/** The newest commit. With `FOR UPDATE`, nobody else writes until the transaction ends. */
export function readHead({ session, id }: Store, lock: "" | "FOR UPDATE" = ""): Position {
  const [head] = session.query<Position>(`SELECT version::float8, stamp FROM quorate.store WHERE id = $1 ${lock}`, [
    id,
  ]);
  if (head === undefined) throw session.abandon({ message: "the data was moved away" });
  return head;
}

/** What a copy at a position lacks: the rows that changed since, or all of them. */
export function readSince(
  store: Store,
  position: Position | undefined,
): { readonly frame: Frame; readonly isWhole: boolean; readonly rows: Iterable<Row> } {
  const [found] = store.session.query<Frame & { known: boolean }>(
    `SELECT layout, counters, EXISTS (SELECT FROM quorate.commit WHERE store = $1 AND version = $2 AND stamp = $3) AS known
     FROM quorate.store WHERE id = $1`,
    [store.id, position?.version, position?.stamp],
  );
  const { known, ...frame } = found as Frame & { known: boolean };
  return { frame, isWhole: !known, rows: readRows(store, known ? (position as Position).version : 0) };
}

function* readRows({ session, id }: Store, after: number): Iterable<Row> {
  session.query("DECLARE newer CURSOR FOR SELECT tbl, key, body FROM quorate.row WHERE store = $1 AND version > $2", [
    id,
    after,
  ]);
  for (;;) {
    const rows = session.query<Row>(`FETCH ${BATCH.rows} FROM newer`);
    yield* rows;
    if (rows.length < BATCH.rows) return;
  }
}

/**
 * Writes a commit, if the store is still where the writer thinks, and still led by it.
 *
 * @param rows Those that changed; all of them where `isWhole`.
 */
export function writeCommit(
  store: Store,
  from: Position,
  frame: Frame,
  rows: Iterable<Row>,
  isWhole: boolean,
): Position {
  const { session, id, leader } = store;
  const next = { version: from.version + 1, stamp: crypto.randomUUID() };
  const moved = session.query(
    `WITH moved AS (
       UPDATE quorate.store SET version = $2, stamp = $3, layout = coalesce($4, layout), counters = $5
       WHERE id = $1 AND stamp IS NOT DISTINCT FROM $6 AND ($7::uuid IS NULL OR leader = $7) RETURNING id, version, stamp
     ) INSERT INTO quorate.commit SELECT * FROM moved RETURNING pg_notify('quorate_store_' || store, '')`,
    [id, next.version, next.stamp, isWhole ? frame.layout : null, frame.counters, from.stamp, leader],
  );
  if (moved.length === 0) throw session.abandon({ message: "another process has taken over" });
  if (isWhole) forget(store, next.version, "true");
  else if (next.version % KEPT_COMMITS === 0) forget(store, next.version - KEPT_COMMITS, "body IS NULL");
  for (const batch of batchesOf(rows))
    session.query(
      `INSERT INTO quorate.row SELECT $1, tbl, key, $2, body FROM json_to_recordset($3) AS given (tbl text, key text, body text)
       ON CONFLICT (store, tbl, key) DO UPDATE SET version = excluded.version, body = excluded.body`,
      [id, next.version, JSON.stringify(batch)],
    );
  return next;
}

/** Removes the commits before a version, and rows that these wrote. */
export function forget({ session, id }: Store, before: number, rows: "true" | "body IS NULL"): void {
  session.query("DELETE FROM quorate.commit WHERE store = $1 AND version < $2", [id, before]);
  session.query(`DELETE FROM quorate.row WHERE store = $1 AND version < $2 AND ${rows}`, [id, before], LONG_MS);
}

function* batchesOf(rows: Iterable<Row>): Iterable<readonly Row[]> {
  let batch: Row[] = [];
  let characters = 0;
  for (const row of rows) {
    characters += row.body?.length ?? 0;
    if (batch.push(row) < BATCH.rows && characters < BATCH.characters) continue;
    yield batch;
    [batch, characters] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}
