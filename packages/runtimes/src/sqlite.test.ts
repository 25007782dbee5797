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
text,integer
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
