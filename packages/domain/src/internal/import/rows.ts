import { DatabaseSync } from "node:sqlite";
import { connectPostgres } from "@quorate/cluster/internal";
import { FatalError, isQuorateError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { TableProblem } from "@quorate/tables/internal";
import Cursor from "pg-cursor";
import { readJson } from "./json.ts";
import { type Row, SourceNumber, toRow } from "./row.ts";
import type { ImportSource, TableWatcher } from "./source.ts";
import { readTableRows } from "./table.ts";

export type { ImportSource, TableWatcher } from "./source.ts";

/** Rows fetched from PostgreSQL at a time. */
const FETCH_ROWS = 500;
/** PostgreSQL's numeric type OIDs: int8, int2, int4, float4, float8, numeric. */
const NUMBERS: ReadonlySet<number> = new Set([20, 21, 23, 700, 701, 1_700]);

/**
 * Streams a source's rows, so it may be larger than memory.
 *
 * @throws FatalError `SOURCE_UNREADABLE`, without values in the message.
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
    // 64-bit integers don't fit in a double.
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
    // Keep every value as the server's text.
    types: {
      getTypeParser: (type: number) => (text: string) => (NUMBERS.has(type) ? new SourceNumber(text) : text),
    },
  });
  try {
    // A consistent, read-only snapshot.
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
 * Runs a function that reads a source, and converts its errors into ones without row data.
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

/** Describes an error without any row data. */
function describeError(message: string): FatalError {
  return new FatalError("SOURCE_UNREADABLE", message);
}

function unreadable(source: ImportSource, error: unknown): FatalError {
  const where = source.format === "postgres" ? `the database at ${new URL(source.url).host}` : source.path;
  const { code, message } = error as { code?: string; message?: string };
  // A parser's message echoes its input, so only the kind and position are kept.
  let why: string;
  if (error instanceof FatalError || error instanceof TableProblem) why = error.message;
  else if (code === "ERR_ENCODING_INVALID_ENCODED_DATA") why = "it doesn't match the specified encoding";
  // Class 22 errors echo the value that couldn't be converted.
  else if (source.format === "postgres" && code?.startsWith("22") === true)
    why = `the query cannot convert a value (${code})`;
  else if (source.format === "postgres" || code?.startsWith("E") === true) why = message ?? String(code);
  else if (source.format === "sqlite") why = message ?? "SQLite cannot read it";
  else why = error instanceof RangeError ? "it is nested too deep" : "it is not well-formed";
  return new FatalError("SOURCE_UNREADABLE", oneLine(`Records cannot be read from ${where}: ${why}.`), {
    docsPath: "operate/import.md",
  });
}
