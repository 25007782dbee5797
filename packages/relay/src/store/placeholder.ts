// While a relay's data is in PostgreSQL, its file is an empty placeholder. That locks the folder, and keeps the relay
// from starting without any data if `database.json` goes missing.
import type { DatabaseSync } from "node:sqlite";
import { COPY_TABLE, inTransaction } from "@quorate/service/internal";
import { dropTables, FILE_VERSION } from "./sqlite.ts";

const has = (file: DatabaseSync, table: string): boolean =>
  file.prepare("SELECT 1 FROM sqlite_schema WHERE name = ?").get(table) !== undefined;

/** Whether the file has data that isn't in PostgreSQL. */
export function hasOwnData(file: DatabaseSync): boolean {
  return has(file, "messages") && !has(file, COPY_TABLE);
}

/** The last commit in a working copy of the table of text, or 0 for any other file. */
export function readCopyVersion(file: DatabaseSync): number {
  return has(file, COPY_TABLE) ? Number(file.prepare(`SELECT version FROM ${COPY_TABLE}`).get()?.version ?? 0) : 0;
}

/** Records that the file's data is in PostgreSQL. The caller holds a transaction. */
export function markAsCopy(file: DatabaseSync): void {
  file.exec(`CREATE TABLE IF NOT EXISTS ${COPY_TABLE} (version INTEGER, stamp TEXT);
    REPLACE INTO ${COPY_TABLE} (rowid, version, stamp) VALUES (1, 0, '');
    PRAGMA user_version = ${FILE_VERSION}`);
}

/** Deletes the file's data, and frees its space. */
export function makePlaceholder(file: DatabaseSync): void {
  if (has(file, COPY_TABLE) && !has(file, "messages")) return;
  inTransaction(file, () => {
    dropTables(file);
    markAsCopy(file);
  });
  file.exec("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)");
}
