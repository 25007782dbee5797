import assert from "node:assert/strict";
import { test } from "node:test";
import { createScriptRunner } from "./testing/script-runner.ts";

const { output, failure } = createScriptRunner("report.sql");

const files = {
  "readings.csv":
    '\ufeffday;site;zip;kwh\r\n2024-01-30;"a, ""b""";007;10,5\r\n2024-01-31;c;100;9\r\n\r\n2024-02-01;c;200;\r\n',
};

test("SQL reads CSV files as tables with typed numbers, and outputs CSV", async () => {
  const script = `
-- Sites above a level
SELECT site, max(zip) AS zip, sum(kwh), count(kwh)
  FROM readings GROUP BY site HAVING max(kwh) > :level AND random() <> 0;
SELECT typeof(zip), typeof(kwh) FROM readings ORDER BY kwh;
`;
  assert.equal(
    await output(script, { args: ["level=9.5"], files }),
    `site,zip,sum(kwh),count(kwh)
"a, ""b""",007,10.5,1
typeof(zip),typeof(kwh)
text,null
text,real
text,real
`,
  );
});

test("an error in SQL names the line, in the script or in a table", async () => {
  assert.equal(
    await failure("SELECT count(*) FROM readings;\nSELECT site,\n  kw\nFROM readings;\n", { files }),
    `report.sql:3: no such column: kw
  SELECT site,   kw FROM readings;
                 ^--- error here
`,
  );
  assert.equal(
    await failure("SELECT 1;\n", { files: { "sites.csv": "site,place\na,Oslo\nb\n" } }),
    "sites.csv:3: This row has fewer fields than the first line has names.\n",
  );
});

/** A table `t`, whose column `x` has these cells. */
function withCells(cells: readonly string[], separator = ","): { readonly files: Record<string, string> } {
  const rows = cells.map((cell, row) => `p${row}${separator}${cell}\n`);
  return { files: { "t.csv": `who${separator}x\n${rows.join("")}` } };
}

/** Runs the queries as one script, and compares each one's values. */
async function assertValues(options: Parameters<typeof output>[1], cases: Record<string, string>): Promise<void> {
  const script = Object.keys(cases).map((query) => `${query};\n.print --\n`);
  const printed = await output(`.headers off\n${script.join("")}`, options);
  const values = printed.split("--\n").map((rows) => rows.trim().replaceAll(/\r?\n/g, " "));
  assert.deepEqual(values.slice(0, -1), Object.values(cases));
}

const WEI = ["9", "10000000000000000002", "10000000000000000001", "10"];

test("SQL reads decimals, and thousands separators where a column leaves no doubt", async () => {
  const tables = {
    "bill.csv": 'cost,people,pay,late\n10.00,4,"1,200.50","1,200"\n9,4,300,0.5\n',
    "de.csv": "pay;share;host\n1.200;1,200;192.168.100.200\n300,5;3;192.168.100.201\n",
  };
  await assertValues(
    { files: tables },
    {
      "SELECT cost / people FROM bill": "2.5 2.25",
      "SELECT sum(pay), sum(late) FROM bill": "1500.5,1200.5",
      "SELECT sum(pay), sum(share), min(host) FROM de": "1500.5,4.2,192.168.100.200",
    },
  );
});

test("text among numbers doesn't stop a query that leaves it out or passes it on", async () => {
  await assertValues(withCells(["10", "N/A", "9"]), {
    "SELECT * FROM t ORDER BY who DESC": "p2,9 p1,N/A p0,10",
    "SELECT who FROM t WHERE x <> 'N/A' ORDER BY x": "p2 p0",
    "SELECT who FROM t WHERE CAST(x AS REAL) > 9 AND x <> 'N/A'": "p0",
    "SELECT sum(nullif(x, 'N/A')) FROM t": "19",
    "SELECT count(*) FROM (SELECT x FROM t JOIN t AS u USING (x) GROUP BY x)": "3",
    "SELECT who FROM t WHERE x = 9": "p2",
  });
  await assertValues(withCells(["$5", "10%"]), { "SELECT sum(CAST(replace(x, '$', '') AS REAL)) FROM t": "15.0" });
});

test("codes and long numbers keep their digits, and are in order", async () => {
  await assertValues(withCells(["950", "012", "10400"]), { "SELECT x FROM t ORDER BY x": "012 950 10400" });
  await assertValues(withCells(WEI), {
    "SELECT who FROM t WHERE x > 9 ORDER BY x": "p3 p2 p1",
    "SELECT decimal_sum(x), sum(CAST(x AS REAL)) FROM t": "20000000000000000022,2.0e+19",
  });
});

test("a query that would get a cell wrong stops, and names it", async () => {
  const stray = ["9", "N/A", "10"];
  const cases: readonly (readonly [query: string, cells: readonly string[], separator?: string])[] = [
    ["SELECT sum(x) FROM t", stray],
    ["SELECT y + 1 FROM (SELECT x AS y FROM t)", stray],
    ["SELECT CAST(x AS REAL) FROM t", stray],
    ["SELECT CAST(x AS INTEGER) FROM t", stray],
    ["SELECT CAST(x AS NUMERIC) FROM t", stray],
    ["SELECT max(x) FROM t", stray],
    ["SELECT max(x, 0) FROM t", stray],
    ["SELECT * FROM t ORDER BY 2", stray],
    ["SELECT x FROM t GROUP BY x ORDER BY x DESC", stray],
    ["CREATE INDEX i ON t (x); SELECT who FROM t WHERE x > 9", stray],
    ["SELECT who FROM t ORDER BY x", ["$9", "$10"]],
    ["SELECT who FROM t WHERE x = 5", ["9", "$5"]],
    ["SELECT sum(x) FROM t", ["300", '"1,200"']],
    ["SELECT sum(x) FROM t", ["300", "1.200"], ";"],
    ["SELECT sum(x) FROM t", WEI],
    ["SELECT who FROM t ORDER BY coalesce(x, 0)", WEI],
    ["SELECT x * 2 FROM t", ["1", "1.000000000000000001"]],
  ];
  for (const [query, cells, separator] of cases) {
    const message = await failure(`${query};`, withCells(cells, separator));
    assert.match(message, /^t\.csv:3: The query .* "x", which has/, query);
    assert.ok(message.includes(`"${cells[1]?.replaceAll('"', "")}"`), message);
  }
});

test("the expression that an error advises gives the right sum", async () => {
  for (const [cells, sums, separator] of [
    [["$5.00", '"$1,200.50"'], ["1205.5"]],
    [["€5.00", "-€7.25", "1.5"], ["-0.75"]],
    [["$5", '"$1,200"'], ["1205.0"]],
    [["1'200.50 CHF", "£ 2"], ["1202.5"]],
    [
      ["€1", '"1,200"'],
      ["2.2", "1201.0"],
    ],
    [["1 €", "1.200 €"], ["2.2", "1201.0"], ";"],
    [["1", "1.200"], ["2.2", "1201.0"], ";"],
  ] as const) {
    const table = withCells(cells, separator);
    const advised = (await failure("SELECT sum(x) FROM t;", table)).match(/CAST\(.*? AS REAL\)/g) ?? [];
    const printed = await output(`.headers off\nSELECT ${advised.map((each) => `sum(${each})`)} FROM t;`, table);
    assert.equal(printed.trim(), sums.join());
  }
});

test("where no expression is right, the error says to correct the file", async () => {
  for (const cells of [
    ["$5", "(300)"],
    ['"1,500"', "(300)"],
    ["€5", '"€7,50"'],
    ["$5", "5-"],
    ["$5", "$6", "US$7"],
  ])
    assert.match(await failure("SELECT sum(x) FROM t;", withCells(cells)), /here\. [^(]*Correct the file[^(]*$/);
});

test("a query stops at a number that replace() has left unreadable", async () => {
  for (const value of ["CAST(replace(x, '$', '') AS REAL)", "replace(x, '$', '')"])
    assert.match(await failure(`SELECT sum(${value}) FROM t;`, withCells(["$5.00", '"$1,200.50"'])), /"1,200\.50"/);
});

test("an error names the cell in the column that the query reads", async () => {
  const tables = { files: { "a.csv": "x,y\n1,$5\n$5,2\n", "b.csv": "x\n1\n2\n$5\n" }, args: ["least=$5"] };
  assert.match(await failure("SELECT sum(x) FROM a;", tables), /^a\.csv:3: .* "x"/);
  assert.match(await failure("SELECT sum(y) FROM a;", tables), /^a\.csv:2: .* "y"/);
  assert.match(await failure("SELECT x FROM a; SELECT sum(x) FROM b;", tables), /^b\.csv:4: /);
  assert.match(await failure("SELECT :least + 1;", tables), /^The query calculates with :least/);
});

test("a script that would change a number by itself stops", async () => {
  const [imported, replaced] = [".import t.csv t\nSELECT sum(x) FROM t;", "SELECT replace(x, '.', '') FROM t;"];
  assert.match(await failure(imported, withCells(['"1,200.50"'])), /can't read "1,200.50"/);
  assert.match(await failure(replaced, withCells(["1.200,50"], ";")), /"x" has numbers already/);
  assert.match(await failure(`SELECT 1 FROM t WHERE x = ${WEI[1]};`, withCells(WEI)), /in single quotes/);
});

test("a parameter without a value stops the script, unless that has a default", async () => {
  assert.match(await failure("SELECT coalesce(:limit, 1) > :limit;"), /^:limit has no value.*limit=VALUE/);
  assert.match(await failure("SELECT 5 < :limit;", { args: ["limit=1,000"] }), /:limit, but 1,000 isn't a plain/);
  await assertValues({}, { "SELECT coalesce(:a, 5), ':b'": "5,:b", "SELECT :a IS NULL OR 1 > :a": "1" });
});

test("a table has its file's path, and its last name unless another file has that too", async () => {
  const nested = createScriptRunner("queries/my report.sql");
  const tables = { "data/my sales.csv": "n\n1\n", "a/r.csv": "n\n2\n", "b/r.csv": "n\n3\n" };

  const query = 'SELECT * FROM "my sales", "data/my sales", "a/r", "b/r";';
  assert.match(await nested.output(query, { files: tables }), /\n1,1,2,3\s*$/);
  assert.match(await nested.failure("SELECT * FROM r;", { files: tables }), /no such table: r\n.*"a\/r", "b\/r"/);
});
