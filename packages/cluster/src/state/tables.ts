// The SQLite side of a working copy: converts any database to a list of rows and back.
import type { DatabaseSync, SQLInputValue, StatementSync } from "node:sqlite";
import { COPY_TABLE, decodeState, encodeState } from "@quorate/service/internal";

/** A row of any table. `body` is null for one that was deleted. */
export type Row = { readonly tbl: string; readonly key: string; readonly body: string | null };

/** Identifies a commit. The session's stamp distinguishes it from a restored server's commit with the same number. */
export type Position = { readonly version: number; readonly stamp: string };

/** What a database holds besides its rows, as JSON: its `CREATE` statements, and its counters. */
export type Frame = { readonly layout: string; readonly counters: string };

type Definition = { readonly type: string; readonly name: string; readonly sql: string };
type Counters = { readonly userVersion: number; readonly sequences: readonly { name: string; seq: number }[] };
/** `keys` identify a row, and come first in `columns`. */
type Table = { readonly name: string; readonly keys: readonly string[]; readonly columns: readonly string[] };

const UNSENT = "quorate_unsent REFERENCES quorate_nothing DEFERRABLE INITIALLY DEFERRED";

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;
const each = (names: readonly string[], prefix = ""): string[] => names.map((name) => prefix + quoted(name));
const list = (names: readonly string[], prefix = ""): string => each(names, prefix).join(", ");
const getChangesTable = (table: string): string => quoted(`changed_${table}`);

/** Reads and writes a database with any schema. The caller must be in a transaction. */
export class Tables {
  readonly #db: Pick<DatabaseSync, "exec" | "prepare">;
  readonly #statements = new Map<string, StatementSync>();
  #watched: readonly Table[] = [];

  constructor(db: Pick<DatabaseSync, "exec" | "prepare">) {
    this.#db = db;
  }

  frame(): Frame {
    const userVersion = this.#statement("PRAGMA user_version").get()?.user_version;
    const sequences = this.#has("sqlite_sequence") ? this.#all("SELECT name, seq FROM sqlite_sequence ORDER BY 1") : [];
    return { layout: JSON.stringify(this.#definitions()), counters: JSON.stringify({ userVersion, sequences }) };
  }

  isEmpty(): boolean {
    return this.#definitions().length === 0;
  }

  /** The last commit that this copy has; undefined for a database that isn't a copy. */
  position(): Position | undefined {
    return this.#has(COPY_TABLE) ? this.#all<Position>(`SELECT version, stamp FROM ${COPY_TABLE}`)[0] : undefined;
  }

  setPosition(position: Position | undefined): void {
    if (position === undefined) {
      this.#db.exec(`DROP TABLE IF EXISTS ${COPY_TABLE}`);
      return;
    }
    this.#db.exec(`CREATE TABLE IF NOT EXISTS ${COPY_TABLE} (version INTEGER, stamp TEXT)`);
    this.#statement(`REPLACE INTO ${COPY_TABLE} (rowid, version, stamp) VALUES (1, ?, ?)`).run(
      position.version,
      position.stamp,
    );
  }

  /**
   * Starts tracking changed rows, with temporary triggers on this connection. Each note violates a deferred foreign
   * key, so SQLite itself refuses any commit before {@link clearChanges}.
   */
  watch(): void {
    this.#unwatch();
    this.#watched = this.#tables();
    this.#db.exec("CREATE TEMP TABLE IF NOT EXISTS quorate_nothing (id INTEGER PRIMARY KEY)");
    for (const { name, keys } of this.#watched) {
      const note = (row: string): string =>
        `INSERT INTO ${getChangesTable(name)} VALUES (${list(keys, `${row}.`)}, 1);`;
      const on = (event: string, body: string): string =>
        `CREATE TEMP TRIGGER ${getChangesTable(`${name}_by_${event}`)} AFTER ${event} ON main.${quoted(name)} ` +
        `BEGIN ${body} END;`;
      this.#db.exec(`CREATE TEMP TABLE ${getChangesTable(name)} (${list(keys)}, ${UNSENT});
        ${on("INSERT", note("new"))} ${on("UPDATE", note("old") + note("new"))} ${on("DELETE", note("old"))}`);
    }
  }

  hasChanges(): boolean {
    return this.#changedTables().length > 0;
  }

  /** The current values of the rows that changed since {@link clearChanges}. */
  *changes(): Iterable<Row> {
    for (const { name, keys, columns } of this.#changedTables()) {
      const rows = this.#values(
        [...each(keys, "changed."), ...each(columns, "kept.")],
        `(SELECT DISTINCT * FROM ${getChangesTable(name)}) changed
         LEFT JOIN main.${quoted(name)} kept ON (${list(keys, "kept.")}) = (${list(keys, "changed.")})`,
      );
      for (const values of rows) {
        const [key, kept] = [values.slice(0, keys.length), values.slice(keys.length)];
        yield { tbl: name, key: encode(key), body: kept[0] === null ? null : encode(kept.slice(keys.length)) };
      }
    }
  }

  clearChanges(): void {
    for (const { name } of this.#changedTables()) this.#statement(`DELETE FROM ${getChangesTable(name)}`).run();
  }

  *rows(): Iterable<Row> {
    for (const { name, keys, columns } of this.#tables())
      for (const values of this.#values(each(columns), `main.${quoted(name)}`))
        yield { tbl: name, key: encode(values.slice(0, keys.length)), body: encode(values.slice(keys.length)) };
  }

  /** Replaces everything. Foreign keys must be off. */
  load({ layout, counters }: Frame, rows: Iterable<Row>): void {
    this.#unwatch();
    for (const definition of this.#definitions()) this.#drop(definition);
    const definitions = JSON.parse(layout) as readonly Definition[];
    for (const { type, sql } of definitions) if (type === "table") this.#db.exec(sql);
    this.#write(this.#tables(), rows, counters);
    for (const { type, sql } of definitions) if (type !== "table") this.#db.exec(sql);
    this.watch();
  }

  /** Applies another process's changes. Foreign keys must be off. */
  update({ counters }: Frame, rows: Iterable<Row>): void {
    // The rows already include the effects of the writer's triggers.
    const triggers = this.#definitions().filter(({ type }) => type === "trigger");
    for (const trigger of triggers) this.#drop(trigger);
    this.#write(this.#watched, rows, counters);
    for (const { sql } of triggers) this.#db.exec(sql);
    this.clearChanges();
  }

  #write(tables: readonly Table[], rows: Iterable<Row>, counters: string): void {
    const marks = (names: readonly string[]): string => names.map(() => "?").join(", ");
    const texts = new Map(
      tables.map(({ name, keys, columns }) => [
        name,
        {
          put: `REPLACE INTO main.${quoted(name)} (${list(columns)}) VALUES (${marks(columns)})`,
          remove: `DELETE FROM main.${quoted(name)} WHERE (${list(keys)}) = (${marks(keys)})`,
        },
      ]),
    );
    for (const { tbl, key, body } of rows) {
      const { put, remove } = texts.get(tbl) as { put: string; remove: string };
      this.#statement(body === null ? remove : put).run(...decode(key), ...decode(body ?? "[]"));
    }
    const { userVersion, sequences } = JSON.parse(counters) as Counters;
    this.#db.exec(`PRAGMA user_version = ${Number(userVersion)}`);
    if (this.#has("sqlite_sequence")) this.#db.exec("DELETE FROM sqlite_sequence");
    for (const { name, seq } of sequences)
      this.#statement("INSERT INTO sqlite_sequence VALUES (?, ?)").run(name, BigInt(seq));
  }

  #unwatch(): void {
    const own = this.#all<Definition>("SELECT type, name FROM temp.sqlite_schema WHERE name GLOB 'changed_*'");
    for (const definition of own) this.#drop(definition);
    this.#watched = [];
  }

  #drop({ type, name }: Omit<Definition, "sql">): void {
    this.#db.exec(`DROP ${type} IF EXISTS ${quoted(name)}`);
  }

  #changedTables(): readonly Table[] {
    return this.#watched.filter(({ name }) => this.#all(`SELECT 1 FROM ${getChangesTable(name)} LIMIT 1`).length > 0);
  }

  #definitions(): readonly Definition[] {
    return this.#all(
      `SELECT type, name, sql FROM main.sqlite_schema WHERE name NOT GLOB 'sqlite_*' AND name != '${COPY_TABLE}'
       ORDER BY type = 'trigger', name`,
    );
  }

  #tables(): readonly Table[] {
    const tables = this.#definitions().filter(({ type }) => type === "table");
    return tables.map(({ name }) => {
      const all = this.#all<{ name: string; pk: number }>("SELECT name, pk FROM pragma_table_info(?)", name);
      const hasRowid = this.#all("SELECT 1 FROM pragma_table_list(?) WHERE wr", name).length === 0;
      // Preserve rowids, since some queries are ordered by them.
      const keys = hasRowid ? ["_rowid_"] : all.filter(({ pk }) => pk > 0).map((column) => column.name);
      return { name, keys, columns: [...new Set([...keys, ...all.map((column) => column.name)])] };
    });
  }

  #has(table: string): boolean {
    return this.#all("SELECT 1 FROM main.sqlite_schema WHERE name = ?", table).length > 0;
  }

  #all<T>(sql: string, ...values: readonly SQLInputValue[]): readonly T[] {
    return this.#statement(sql).all(...values) as T[];
  }

  /** The values of each row, in the order of the columns. */
  *#values(columns: readonly string[], from: string): Iterable<readonly SQLInputValue[]> {
    const named = columns.map((column, index) => `${column} AS c${index}`);
    const statement = this.#statement(`SELECT ${named.join(", ")} FROM ${from}`);
    statement.setReadBigInts(true);
    for (const row of statement.iterate()) yield Object.values(row);
  }

  #statement(sql: string): StatementSync {
    const statement = this.#statements.get(sql) ?? this.#db.prepare(sql);
    this.#statements.set(sql, statement);
    return statement;
  }
}

const encode = (values: readonly SQLInputValue[]): string => encodeState(values);
const decode = (text: string): readonly SQLInputValue[] => decodeState(text) as readonly SQLInputValue[];
