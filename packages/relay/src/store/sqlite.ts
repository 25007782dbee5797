import type { DatabaseSync, SQLInputValue } from "node:sqlite";
import { FatalError } from "@quorate/core";
import { inTransaction } from "@quorate/service/internal";
import type { Compilable, CompiledQuery } from "kysely";
import { Conflict, type Connection, createConnection, type Database } from "./database.ts";
import { migrate } from "./migrations.ts";
import { importVersion3File, setAsideVersion3Tables } from "./version-3-store.ts";

/** The `user_version` of files whose tables Kysely migrates. A relay refuses a higher one. */
export const FILE_VERSION = 4;

/** SQLite's codes for a violated foreign key, primary key and unique constraint. */
const CONFLICT_CODES: readonly unknown[] = [787, 1555, 2067];

function run(file: DatabaseSync, { sql, parameters }: CompiledQuery): unknown[] {
  const values = parameters.map((value) => (typeof value === "boolean" ? Number(value) : value));
  return file.prepare(sql).all(...(values as SQLInputValue[]));
}

export function connectFile(file: DatabaseSync): Connection {
  return createConnection("sqlite", async (query) => run(file, query));
}

/** Runs asynchronous work in one transaction. Nothing else may use the file meanwhile. */
export async function inFileTransaction<T>(file: DatabaseSync, work: () => Promise<T>): Promise<T> {
  file.exec("BEGIN IMMEDIATE");
  try {
    const result = await work();
    file.exec("COMMIT");
    return result;
  } finally {
    if (file.isTransaction) file.exec("ROLLBACK");
  }
}

/**
 * Brings a file of any version up to date, atomically.
 *
 * @throws FatalError `STATE_NEWER`
 */
export async function upgradeFile(file: DatabaseSync): Promise<void> {
  const version = file.prepare("PRAGMA user_version").get()?.user_version as number;
  if (version > FILE_VERSION)
    throw new FatalError("STATE_NEWER", `A newer version wrote ${file.location()}. Use that version.`);
  const isVersion3 = version > 0 && version < FILE_VERSION;
  const connection = connectFile(file);
  await inFileTransaction(file, async () => {
    if (isVersion3) setAsideVersion3Tables(file);
    await migrate(connection);
    if (isVersion3) await importVersion3File(file, connection);
    if (version < FILE_VERSION) file.exec(`PRAGMA user_version = ${FILE_VERSION}`);
  });
  if (isVersion3) file.exec("PRAGMA wal_checkpoint(TRUNCATE)");
}

/** Drops all tables. The caller holds a transaction. */
export function dropTables(file: DatabaseSync): void {
  // Newest first, so that no table is dropped before one that references it.
  const found = file.prepare(
    "SELECT type, name FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*' ORDER BY rowid DESC",
  );
  for (const { type, name } of found.all()) file.exec(`DROP ${type} "${name}"`);
}

/** Uses an upgraded file. It has one process, whose transactions never overlap, so locks are unnecessary. */
export function createSqliteDatabase(file: DatabaseSync): Database {
  const runAll = (queries: readonly Compilable[]) => queries.map((query) => run(file, query.compile()));
  return {
    ...connectFile(file),
    read: async (...queries) => runAll(queries) as never,
    async write({ unless = [], statements }) {
      try {
        return inTransaction(file, () => {
          if (runAll(unless).some((rows) => rows.length > 0)) throw new Conflict();
          return runAll(statements) as never;
        });
      } catch (cause) {
        throw CONFLICT_CODES.includes((cause as { errcode?: number }).errcode) ? new Conflict("", { cause }) : cause;
      }
    },
  };
}
