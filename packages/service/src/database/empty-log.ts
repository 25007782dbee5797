import type { DatabaseSync } from "node:sqlite";

/**
 * Writes what stands in the write-ahead log into the database and empties the log. `secure_delete` overwrites what is
 * deleted in the database only: its log goes on holding it for as long as nothing needs the room. Call it after secrets
 * were deleted, outside of a transaction.
 *
 * @param db Open database.
 * @returns False when somebody reads it just now and the log stays: call again later. It waits for nobody.
 */
export function checkpointWal(db: DatabaseSync): boolean {
  const { timeout } = db.prepare("PRAGMA busy_timeout").get() as { timeout: number };
  db.exec("PRAGMA busy_timeout = 0");
  try {
    return db.prepare("PRAGMA main.wal_checkpoint(TRUNCATE)").get()?.busy === 0;
  } finally {
    db.exec(`PRAGMA busy_timeout = ${timeout}`);
  }
}
