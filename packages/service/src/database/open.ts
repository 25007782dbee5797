import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { inTransaction } from "@quorate/chain/sqlite";
import { FatalError } from "@quorate/core";
import { explainSqliteError, lockWithSqlite } from "@quorate/core/node";
import { checkpointWal } from "./empty-log.ts";

/** Settings of {@link openDatabase}. */
export type OpenDatabaseOptions = {
  /**
   * SQL scripts; number `i` brings the schema from `user_version` i to i + 1, each in a transaction. Never changed,
   * only added to.
   */
  readonly migrations?: readonly string[];
  /** Opens for reading beside a running process; takes no lock and changes nothing. */
  readonly readOnly?: boolean;
  /** Opens a file that may be a working copy of data in PostgreSQL. Without it, such a file is refused. */
  readonly openCopy?: (lock: DatabaseSync) => StateDatabase;
};

/** The table that makes a file a working copy: it says how far the copy has come. */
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
 * Takes the exclusive lock of a file. It is a lock of the operating system on a SQLite file beside it, which the kernel
 * releases when the process dies in whatever way: there are no stale locks.
 *
 * @param path File or directory to lock; the lock is `<path>.lock`.
 * @returns The held lock; `close()` releases it.
 * @throws `ALREADY_RUNNING`, `STATE_NOT_WRITABLE`.
 */
export function lockState(path: string): DatabaseSync {
  return lockWithSqlite(DatabaseSync, path);
}

/**
 * Opens a state database: WAL, `synchronous=FULL` (a commit survives loss of power), one process at a time.
 *
 * @param path File; its directory is made if need be.
 * @param options Migrations; read-only.
 * @throws `ALREADY_RUNNING`; `STATE_NOT_WRITABLE`; `STATE_NEWER` when a newer version of the program wrote it;
 *   `STATE_CORRUPT`.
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
    // Who names no schema, like a tool that copies the file, has no opinion on its version.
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
    `${db.path} is a copy of data in PostgreSQL, but the database.json beside it is gone. Copy that from another machine.`,
    { docsPath: "operate/cluster.md" },
  );
}

function migrate(db: StateDatabase, migrations: readonly string[]): void {
  const version = (db.prepare("PRAGMA user_version").get()?.user_version ?? 0) as number;
  if (version > migrations.length)
    throw new FatalError(
      "STATE_NEWER",
      `${db.path} has schema ${version}, but this program only knows ${migrations.length}. Use the newer program, or another state directory.`,
      { details: { version, known: migrations.length } },
    );
  for (const [index, script] of migrations.entries()) {
    if (index < version) continue;
    inTransaction(db, () => db.exec(`${script};\nPRAGMA user_version = ${index + 1};`));
  }
}
