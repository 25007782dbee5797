import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { inTransaction } from "@quorate/chain/internal/sqlite";
import { FatalError } from "@quorate/core";
import { explainSqliteError, lockWithSqlite } from "@quorate/core/internal/node";
import { checkpointWal } from "./checkpoint-wal.ts";

/** Settings of {@link openDatabase}. */
export type OpenDatabaseOptions = {
  /** SQL scripts, each run in a transaction. Script `i` moves `user_version` from i to i + 1. Append only. */
  readonly migrations?: readonly string[];
  /** Opens read-only and without the lock, which is safe next to a running process. */
  readonly readOnly?: boolean;
  /** Allows a working copy of data in PostgreSQL, which is otherwise refused. */
  readonly openCopy?: (lock: DatabaseSync) => StateDatabase;
};

/** The table that marks a file as a working copy, and holds its replication position. */
export const COPY_TABLE = "quorate_copy";

/** An open database that holds the lock of its file until it is closed. */
export class StateDatabase extends DatabaseSync {
  readonly path: string;
  readonly #lock: DatabaseSync | undefined;

  constructor(path: string, lock: DatabaseSync | undefined, readOnly: boolean) {
    super(path, { readOnly, timeout: 5000, enableForeignKeyConstraints: true });
    this.path = path;
    this.#lock = lock;
  }

  /** Closes the database and releases its lock. */
  override close(): void {
    if (this.isOpen) super.close();
    if (this.#lock?.isOpen === true) this.#lock.close();
  }
}

/**
 * Takes an exclusive OS lock on `<path>.lock`, a SQLite file. The kernel releases it however the process dies, so there
 * are no stale locks. Call `close()` to release it.
 *
 * @throws `ALREADY_RUNNING`, `STATE_NOT_WRITABLE`.
 */
export function lockState(path: string): DatabaseSync {
  return lockWithSqlite(DatabaseSync, path);
}

/**
 * Opens a state database for one process, with WAL and `synchronous=FULL`, so that commits survive a power failure.
 * Creates the directory if needed.
 *
 * @throws `ALREADY_RUNNING`, `STATE_NOT_WRITABLE`, `STATE_CORRUPT`, or `STATE_NEWER` if a newer version wrote it.
 */
export function openDatabase(path: string, options: OpenDatabaseOptions = {}): StateDatabase {
  if (options.readOnly === true) return new StateDatabase(path, undefined, true);
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const lock = lockState(path);
  let db: StateDatabase | undefined;
  try {
    db = options.openCopy?.(lock) ?? new StateDatabase(path, lock, false);
    if (options.openCopy === undefined) assertNotCopy(db);
    db.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA secure_delete = ON;");
    // A caller without migrations, such as a backup tool, accepts any schema version.
    if (options.migrations !== undefined) migrate(db, options.migrations);
    // A process that was killed may have deleted secrets just before.
    checkpointWal(db);
    return db;
  } catch (error) {
    db?.close();
    if (lock.isOpen) lock.close();
    throw explainSqliteError(path, error);
  }
}

function assertNotCopy(db: StateDatabase): void {
  if (db.prepare("SELECT 1 FROM sqlite_schema WHERE name = ?").get(COPY_TABLE) === undefined) return;
  throw new FatalError(
    "STATE_IS_A_COPY",
    `${db.path} is a copy of data in PostgreSQL, but the database.json beside it is gone. ` +
      "Copy that from another machine.",
    { docsPath: "operate/cluster.md" },
  );
}

function migrate(db: StateDatabase, migrations: readonly string[]): void {
  const version = (db.prepare("PRAGMA user_version").get()?.user_version ?? 0) as number;
  if (version > migrations.length)
    throw new FatalError(
      "STATE_NEWER",
      `${db.path} has schema ${version}, but this program only knows ${migrations.length}. ` +
        "Use the newer program, or another state directory.",
      { details: { version, known: migrations.length } },
    );
  for (const [index, script] of migrations.entries()) {
    if (index < version) continue;
    inTransaction(db, () => db.exec(`${script};\nPRAGMA user_version = ${index + 1};`));
  }
}
