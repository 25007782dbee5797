// File locking through SQLite, and lock errors. A runtime may lack `node:sqlite`, so nothing here imports it.
import { dirname } from "node:path";
import { FatalError, QuorateError } from "../errors.ts";

/** What a lock needs of `DatabaseSync`. */
export type SqliteConnection = { exec(sql: string): void; close(): void };
/** The class `DatabaseSync`. */
export type SqliteClass<Connection = SqliteConnection> = new (path: string, options: { timeout: number }) => Connection;

/**
 * Takes SQLite's exclusive lock of `<path>.lock`. Closing the connection releases it.
 *
 * @throws `ALREADY_RUNNING`, `STATE_NOT_WRITABLE`.
 */
export function lockWithSqlite<Connection extends SqliteConnection>(
  Database: SqliteClass<Connection>,
  path: string,
): Connection {
  let lock: Connection | undefined;
  try {
    lock = new Database(`${path}.lock`, { timeout: 0 });
    // Exclusive mode keeps the file lock after the transaction; a rollback journal, since WAL would let readers in.
    lock.exec("PRAGMA journal_mode = DELETE; PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT;");
  } catch (cause) {
    lock?.close();
    throw /locked|busy/i.test((cause as Error).message) ? alreadyRunning(path, cause) : explainSqliteError(path, cause);
  }
  return lock;
}

/** Returns `DatabaseSync`, unless it's switched off, as by `--no-experimental-sqlite`. */
export function findSqlite(): SqliteClass | undefined {
  return (process.getBuiltinModule("node:sqlite") as { DatabaseSync: SqliteClass } | undefined)?.DatabaseSync;
}

/** Another process holds the state. */
export function alreadyRunning(path: string, cause?: unknown): FatalError {
  return new FatalError(
    "ALREADY_RUNNING",
    `Another process is using ${path}. Stop it first. Two processes with the same state could vote or pay twice.`,
    { cause, details: { path } },
  );
}

/** Turns a SQLite error about a file into a readable one. */
export function explainSqliteError(path: string, cause: unknown): unknown {
  if (cause instanceof QuorateError) return cause;
  const { message } = cause as Error;
  const options = { cause, details: { path } };
  if (/malformed|not a database/i.test(message)) {
    return new FatalError(
      "STATE_CORRUPT",
      `${path} is damaged. Restore it from a backup. Don't start without it.`,
      options,
    );
  }
  return /unable to open|readonly/i.test(message) ? notWritable(path, cause) : cause;
}

/** The folder of `path` can't be written. */
export function notWritable(path: string, cause: unknown): FatalError {
  return new FatalError(
    "STATE_NOT_WRITABLE",
    `Nothing can be written in ${dirname(path)}. ` +
      "Check that the disk is not read-only and that the folder belongs to this user, or choose another folder.",
    { cause, details: { path } },
  );
}
