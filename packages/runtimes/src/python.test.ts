import assert from "node:assert/strict";
import { test } from "node:test";
import { createScriptRunner } from "./testing/script-runner.ts";

const { output, failure } = createScriptRunner("analysis.py", "python-3.11");

test("a script finds its data, modules and arguments in the usual places", async () => {
  const script = `
import csv, gzip, json, os, sqlite3, statistics, sys
from decimal import Decimal
from pathlib import Path
from helper import double

with open("readings.csv", newline="") as file:
    values = [float(row["value"]) for row in csv.DictReader(file)]
print(json.dumps({"mean": statistics.mean(values), "sd": round(statistics.stdev(values), 6)}))
with sqlite3.connect(":memory:") as database:
    database.execute("create table reading (value real)")
    database.executemany("insert into reading values (?)", [(value,) for value in values])
    print(database.execute("select count(*), sum(value) from reading").fetchone())
print(double(Decimal("0.1")), sys.argv, os.environ["PLACE"], Path("/data/readings.csv").stat().st_size)
print(gzip.decompress(gzip.compress(b"zlib")).decode(), __name__, sorted({"b", "a"}))
`;
  const files = { "readings.csv": "day,value\n1,1.5\n2,2.5\n3,4.25\n", "helper.py": "def double(x): return 2 * x\n" };
  assert.equal(
    await output(script, { args: ["--level", "3"], files }),
    `{"mean": 2.75, "sd": 1.391941}
(3, 8.25)
0.2 ['analysis.py', '--level', '3'] Łódź 29
zlib __main__ ['a', 'b']
`,
  );
});

test("files that a script leaves open are flushed through every layer", async () => {
  const script = `
import csv, gzip, sys
table = csv.writer(open("table.csv", "w", newline=""))
table.writerow(["left", "open"])
packed = gzip.open("packed.gz", "wt", compresslevel=0)
packed.write("packed too")
class Loud:
    def write(self, text): sys.__stdout__.write(text.upper())
sys.stdout = Loud()
print("printed")
`;
  const result = await output(script);
  for (const text of ["left,open\r\n", "packed too", "PRINTED\n"]) assert.ok(result.includes(text), text);
});

test("a traceback shows only the script's lines", async () => {
  assert.equal(
    await failure("import json\n\ndef read(text):\n    return json.loads(text)\n\nread('{')\n"),
    `Traceback (most recent call last):
  File "analysis.py", line 6, in <module>
    read('{')
  File "analysis.py", line 4, in read
    return json.loads(text)
           ^^^^^^^^^^^^^^^^
json.decoder.JSONDecodeError: Expecting property name enclosed in double quotes: line 1 column 2 (char 1)
`,
  );
  assert.equal(
    await failure("total = 1 +\n"),
    `  File "analysis.py", line 1
    total = 1 +
               ^
SyntaxError: invalid syntax
`,
  );
});

test("randomness and time are deterministic, and the seed depends on the data", async () => {
  const script = "import datetime, random, uuid\nprint(random.random(), uuid.uuid4(), datetime.date.today())\n";
  const [first, again, other] = [await output(script), await output(script), await output(`${script}\n`)];
  assert.equal(first, again);
  assert.notEqual(first.split(" ")[0], other.split(" ")[0]);
  assert.match(first, / 2000-01-01\n$/);
});

test("scripts that mention numpy or pandas get them, with the same results as native builds", async () => {
  const script = `
import sys
import numpy as np
import pandas as pd

readings = pd.read_csv("readings.csv", parse_dates=["day"])
sites = pd.DataFrame({"site": ["a", "b"], "place": ["Łódź", "Oslo"]})
months = readings.merge(sites).groupby(["place", readings.day.dt.month]).kwh.agg(["sum", "mean"])
months.to_csv(sys.stdout)
print(readings.pivot_table(index="site", columns="day", values="kwh").loc["a"].tolist())
print(np.linalg.solve([[3, 1], [1, 2]], [9, 8]), np.fft.rfft([1, 0, 0, 1]), np.bincount(readings.day.dt.month))
print(np.random.default_rng(42).normal(size=2), np.random.RandomState(1).randint(0, 100, 3))
print(pd.Timestamp("2024-03-31 00:30", tz="Europe/Zurich") + pd.Timedelta("2h"), pd.Series([3e9]).astype(int).sum())
`;
  const files = { "readings.csv": "day,site,kwh\n2024-01-30,a,1.5\n2024-01-31,a,2\n2024-02-01,b,4.25\n" };
  assert.equal(
    await output(script, { files }),
    `place,day,sum,mean
Oslo,2,4.25,4.25
Łódź,1,3.5,1.75
[1.5, 2.0, nan]
[2. 3.] [2.+0.j 1.+1.j 0.+0.j] [0 2 1]
[ 0.30471708 -1.03998411] [37 12 72]
2024-03-31 03:30:00+02:00 3000000000
`,
  );
  assert.equal(
    await failure("import pandas\n\ntable = pandas.DataFrame({'kwh': [1]})\nprint(table['kw'])\n"),
    `KeyError: 'kw'

The above exception was the direct cause of the following exception:

Traceback (most recent call last):
  File "analysis.py", line 4, in <module>
    print(table['kw'])
          ~~~~~^^^^^^
KeyError: 'kw'
`,
  );
});
