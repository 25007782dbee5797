import type { DatabaseSync } from "node:sqlite";

/**
 * Checkpoints and truncates the write-ahead log. `secure_delete` only overwrites the main file, so deleted data can
 * linger in the log. Call this outside a transaction after deleting secrets.
 *
 * @returns False if a reader blocked it. It doesn't wait, so call it again later.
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
