import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, utf8 } from "@quorate/core/internal";
import { findScriptWarnings } from "../internal.ts";
import { createScriptRunner } from "../testing/script-runner.ts";
import { readSqlColumns } from "./columns.ts";

function warn(query: string, cells: readonly string[]): string {
  const table = `who,cost,n\n${cells.map((cell, n) => `p${n},${cell},4\n`).join("")}`;
  const files = new Map(Object.entries({ "q.sql": utf8(query), "t.csv": utf8(table) }));
  const manifest = { engine: { name: "wasi" }, program: "q.sql", args: [], env: {} };
  return findScriptWarnings({ manifest, files } as unknown as Package).join("\n");
}

const SORT = "SELECT who FROM t ORDER BY cost";

test("names a column of numbers that one cell turns into text", () => {
  for (const odd of ["N/A", "-", " 12", "$12", ".5", "+3", "012", "12%", '"12,5"'])
    assert.match(warn(SORT, ["950", odd, "10400"]), /t\.csv: SQL reads "cost" as text, because row 3 .*CAST/, odd);

  assert.match(warn(SORT, ["n/a", "n/a", "9", "n/a", "10"]), /as text/);
  assert.match(warn("SELECT CAST(min(cost) AS REAL) FROM t", ["9", "?"]), /as text/);
  assert.match(warn("SELECT * FROM t ORDER BY 2", ["9", "?"]), /as text/);
  assert.match(warn(SORT, ["9", `${10n ** 19n}`]), /as text.*Python/);
  assert.match(warn(SORT, ["1.000000000000000001"]), /rounds "cost"/);
});

test("names a cell that a cast turns into another number", () => {
  const sum = "SELECT sum(CAST(cost AS REAL)) FROM t";
  assert.match(warn(`${sum} WHERE cost <> 'N/A'`, ["20", "N/A", "$50"]), /CAST reads "\$50" in "cost" as 0/);
  assert.match(warn(sum, ["20", "N/A"]), /CAST reads "N\/A"/);
});

test("names a column whose whole numbers are divided as integers", () => {
  for (const item of ["cost / n", "sum(cost) / count(*)", "round(cost / n * 100.0, 1)", "x / 4 FROM (SELECT cost AS x"])
    assert.match(warn(`SELECT ${item} FROM t`, ["10.00", "10.50"]), /^[^\n]*"cost" for integers[^\n]*$/, item);
  for (const item of ["t1.cost / t1.n", "cost / n AS total", "CAST(cost / n AS REAL)"])
    assert.match(warn(`SELECT ${item} FROM t t1`, ["10.00"]), /"cost" for integers/, item);
  assert.match(warn("SELECT cost / n FROM t", ["10", "11"]), /"cost" for integers/);
});

test("says nothing where the type does no harm", () => {
  const cases: [string, string[]][] = [
    ["SELECT who FROM t -- without cost", ["9", "N/A"]],
    ["SELECT who FROM t WHERE cost <> 'N/A' ORDER BY CAST(cost AS REAL)", ["9", "N/A"]],
    [SORT, ["9", "", "10.5", "0.30000000000000004"]],
    [SORT, ["01067", "80331"]],
    [SORT, ["low", "high", "free", "7"]],
    ["SELECT 1.0 * cost / n, cost / 4.0, avg(cost) / 2, 'a/b' FROM t", ["10.00"]],
    ["SELECT cost / n FROM t", ["10.5"]],
    ["SELECT CAST(sum(cost) AS REAL) / n, cost / CAST(n AS REAL) FROM t", ["10.00"]],
    [`.import t.csv t\n${SORT}`, ["9", "N/A"]],
  ];
  for (const [query, cells] of cases) assert.equal(warn(query, cells), "", query);
});

test("types each column as the interpreter does", async () => {
  const cells = [
    "1",
    "-1.50",
    "10.00",
    "1e3",
    "01",
    ".5",
    "5.",
    " 5",
    '"7"',
    '"1,5"',
    '"a""\nb"',
    "9".repeat(18),
    "9".repeat(19),
  ];
  const names = cells.map((_, n) => `c${n}`);
  const { output } = createScriptRunner("q.sql");

  for (const delimiter of [",", ";"]) {
    const text = `${names.join(delimiter)}\r\n${cells.join(delimiter)}\r\n`;
    const printed = await output(`SELECT ${names.map((name) => `typeof(${name})`)} FROM t;`, {
      files: { "t.csv": text },
    });
    const types = readSqlColumns(text).map(
      ({ odd, hasIntegers }) => (odd && "text") || (hasIntegers && "integer") || "real",
    );
    assert.equal(types.join(), printed.split("\n")[1]);
  }
});
