import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { it } from "node:test";
import { assertCode, startPostgres } from "@quorate/testkit";
import { Client } from "pg";
import type { Row } from "../../../packages/domain/src/internal/import/row.ts";
import { type ImportSource, readRows } from "../../../packages/domain/src/internal/import/rows.ts";

const read = (source: ImportSource): Promise<Row[]> => Readable.from(readRows(source)).toArray();
const plain = (rows: readonly Row[]): unknown => rows.map(({ line, values }) => [line, Object.fromEntries(values)]);

/** More digits than a double can hold. */
const many = "9007199254740993.10";

it("imports rows from PostgreSQL with their exact digits and dates, and can't change anything there", async () => {
  await using postgres = await startPostgres();
  const client = new Client({ connectionString: postgres.url });
  await client.connect();
  await client.query("CREATE TABLE t (id text, value numeric, day date, at timestamptz, note text)");
  await client.query(`INSERT INTO t VALUES ('E1', ${many}, '2026-03-01', '2026-03-01 12:00:00+02', NULL)`);
  await client.query("CREATE TABLE many AS SELECT n AS id FROM generate_series(1, 1203) AS n");
  const query = "SELECT * FROM t";
  assert.deepEqual(plain(await read({ format: "postgres", url: postgres.url, query })), [
    [1, { id: "E1", value: many, day: "2026-03-01", at: "2026-03-01 10:00:00+00" }],
  ]);
  const rows = await read({ format: "postgres", url: postgres.url, query: "SELECT id FROM many ORDER BY id" });
  assert.deepEqual(
    rows.map(({ line, values }) => [line, values.get("id")]),
    Array.from({ length: 1203 }, (_, n) => [n + 1, String(n + 1)]),
  );
  const secured = (mode: string): string => `${postgres.url}${postgres.url.includes("?") ? "&" : "?"}sslmode=${mode}`;
  assert.equal((await read({ format: "postgres", url: secured("prefer"), query })).length, 1);
  await assertCode(read({ format: "postgres", url: secured("require"), query }), "SOURCE_UNREADABLE");
  for (const wrong of ["DELETE FROM t RETURNING id", "SELECT * FROM nothing", "not SQL"])
    await assertCode(read({ format: "postgres", url: postgres.url, query: wrong }), "SOURCE_UNREADABLE");
  assert.equal((await client.query("SELECT count(*) AS n FROM t")).rows[0].n, "1");
  await client.end();
});
