import { DatabaseSync } from "node:sqlite";
import { connectPostgres } from "@quorate/cluster";
import { FatalError, isQuorateError } from "@quorate/core";
import { TableProblem } from "@quorate/tables";
import Cursor from "pg-cursor";
import { readJson } from "./json.ts";
import { type Row, SourceNumber, toRow } from "./row.ts";
import type { ImportSource, TableWatcher } from "./source.ts";
import { readTableRows } from "./table.ts";

export type { ImportSource, TableWatcher } from "./source.ts";

/** Rows of Postgres that are fetched at once. */
const FETCH_ROWS = 500;
/** Types of Postgres that are numbers: int8, int2, int4, float4, float8, numeric. */
const NUMBERS: ReadonlySet<number> = new Set([20, 21, 23, 700, 701, 1_700]);

/**
 * Reads rows one after the other; a source may be larger than memory.
 *
 * @param source Where from.
 * @param watcher Told of tables.
 * @throws FatalError `SOURCE_UNREADABLE`; the message never holds a value.
 */
export async function* readRows(source: ImportSource, watcher: TableWatcher = {}): AsyncGenerator<Row, void> {
  const rows = readers[source.format](source as never, watcher);
  try {
    for (;;) {
      const next = await withSourceErrors(source, () => rows.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    await rows.return();
  }
}

type Reader<F> = (source: Extract<ImportSource, { format: F }>, watcher: TableWatcher) => AsyncGenerator<Row, void>;
const readers: { readonly [F in ImportSource["format"]]: Reader<F> } = {
  csv: readTableRows,
  json: readJson,
  sqlite: readSqlite,
  postgres: readPostgres,
};

async function* readSqlite({ path, query }: Extract<ImportSource, { format: "sqlite" }>): AsyncGenerator<Row, void> {
  const db = new DatabaseSync(path, { readOnly: true });
  try {
    const statement = db.prepare(query);
    // Integers of 64 bits do not fit a double.
    statement.setReadBigInts(true);
    const columns = statement.columns().map(({ name }) => name);
    let line = 0;
    for (const row of statement.iterate()) {
      line += 1;
      if (Object.values(row).some((value) => value instanceof Uint8Array))
        throw describeError(`row ${line} has bytes where a text or number is expected`);
      yield toRow(line, row, columns);
    }
  } finally {
    db.close();
  }
}

async function* readPostgres({ url, query }: Extract<ImportSource, { format: "postgres" }>): AsyncGenerator<Row, void> {
  const client = await connectPostgres(url, {
    application_name: "quorate-import",
    // Every value as the text that the server wrote.
    types: {
      getTypeParser: (type: number) => (text: string) => (NUMBERS.has(type) ? new SourceNumber(text) : text),
    },
  });
  try {
    // One state of the data from the first row to the last, and no way to change any of it.
    await client.query("BEGIN TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY");
    await client.query("SET LOCAL datestyle = 'ISO'; SET LOCAL timezone = 'UTC'");
    const cursor = client.query(new Cursor<Record<string, unknown>>(query));
    let columns: readonly string[] | undefined;
    let line = 0;
    for (;;) {
      const rows = await new Promise<Record<string, unknown>[]>((resolve, reject) => {
        cursor.read(FETCH_ROWS, (error, batch, result) => {
          if (error) return reject(error);
          columns ??= result?.fields.map(({ name }) => name);
          resolve(batch);
        });
      });
      if (rows.length === 0) return;
      for (const row of rows) {
        line += 1;
        yield toRow(line, row, columns);
      }
    }
  } finally {
    await client.end().catch(() => {});
  }
}

/**
 * Does something with a source, and says in words that hold nothing of a row why it can't be read.
 *
 * @throws FatalError `SOURCE_UNREADABLE`
 */
export async function withSourceErrors<T>(source: ImportSource, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw isQuorateError(error, "MAPPING_INVALID") ? error : unreadable(source, error);
  }
}

/** What is wrong, in words that hold no value of a row. */
function describeError(message: string): FatalError {
  return new FatalError("SOURCE_UNREADABLE", message);
}

function unreadable(source: ImportSource, error: unknown): FatalError {
  const where = source.format === "postgres" ? `the database at ${new URL(source.url).host}` : source.path;
  const { code, message } = error as { code?: string; message?: string };
  // A parser's message repeats the text that it could not read; only its kind and place go on.
  let why: string;
  if (error instanceof FatalError || error instanceof TableProblem) why = error.message;
  else if (code === "ERR_ENCODING_INVALID_ENCODED_DATA") why = "its letters aren't in the encoding that was named";
  // Of the class 22 are values that a query cannot convert: the server repeats them.
  else if (source.format === "postgres" && code?.startsWith("22") === true)
    why = `the query cannot convert a value (${code})`;
  else if (source.format === "postgres" || code?.startsWith("E") === true) why = message ?? String(code);
  else if (source.format === "sqlite") why = message ?? "SQLite cannot read it";
  else why = error instanceof RangeError ? "it is nested too deep" : "it is not well-formed";
  return new FatalError("SOURCE_UNREADABLE", `Records cannot be read from ${where}: ${why}.`, {
    docsPath: "operate/data-provider.md#import",
  });
}
