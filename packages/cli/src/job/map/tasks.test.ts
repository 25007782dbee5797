import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { findFiles, readTasks, type TaskOptions } from "./tasks.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-tasks-"));
const file = (name: string, text: string): string => {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
};

test("each table row is a task, which gets its cells by name or through placeholders", async () => {
  const each = file("params.csv", '\ufeffrate;name;\r\n0,5;"Ada; B";\r\n;;\r\n1;\'=Bela;\r\n\r\n');
  const plain = await readTasks({ each, arg: ["--fast"] });
  assert.deepEqual(
    plain.tasks.map(({ args }) => args),
    [
      ["rate=0.5", "name=Ada; B"],
      ["rate=1", "name==Bela"],
    ],
  );
  assert.deepEqual(plain.args, ["--fast"]);
  const placed = await readTasks({ each, arg: ["--rate", "{rate}", '{"a":1}'] });
  assert.deepEqual(placed.tasks[1]?.args, ["--rate", "1", '{"a":1}']);
  assert.deepEqual(placed.args, []);
});

test("each file is a task, which sees the file under its own name", async () => {
  mkdirSync(join(folder, "b"));
  const eachFile = [file("my a.txt", "1"), file("x.txt", "2"), file("b/x.txt", "3")];
  const { tasks } = await readTasks({ eachFile });
  assert.deepEqual(
    tasks.map(({ args, files = {} }) => [
      args,
      ...Object.entries(files).flatMap(([name, text]) => [name, String(text)]),
    ]),
    [
      [["my_a.txt"], "my_a.txt", "1"],
      [["2-x.txt"], "2-x.txt", "2"],
      [["3-x.txt"], "3-x.txt", "3"],
    ],
  );
});

test("rejects an ambiguous table, and says why", async () => {
  const cases: readonly [string, RegExp, (readonly string[])?][] = [
    ["rate\n", /has only one line/],
    ["id,b\n1\n", /line 2 has 1 cell, line 1 names 2 columns/],
    ["Ada,1\nLou,2\n", /Does line 1 hold the names of the columns/],
    ['a,b\n1,"2\n', /quote/],
    ["id\n1\n", /no such column. The columns are: id/, ["{idd}"]],
  ];
  for (const [text, message, arg = []] of cases) {
    const error = await assertCode(() => readTasks({ each: file("table.csv", text), arg }), "USAGE_TASKS");
    assert.match(error.message, message, text);
  }
  await assertCode(() => readTasks({}), "USAGE_TASKS");
});

test("expands a quoted glob, and accepts a table with any name", async () => {
  mkdirSync(join(folder, "scans"));
  const names = ["scans/b.txt", "scans/a.txt", "scans/.hidden.txt", "scans/atxt"].map((name) => file(name, name));
  assert.deepEqual(findFiles<TaskOptions>({ each: join(folder, "scans/*.txt") }).eachFile, [names[1], names[0]]);
  assert.equal(findFiles<TaskOptions>({ each: join(folder, "scans") }).eachFile?.length, 3);
  for (const pattern of ["sc*/a.txt", "**/a.txt", "scans/**/a.tx?"])
    assert.deepEqual(findFiles({ eachFile: [join(folder, pattern)] }).eachFile, [names[1]], pattern);
  const table = { each: file("what?.csv", "a\n1\n") };
  assert.equal(findFiles(table), table);
  assert.throws(() => findFiles({ each: join(folder, "scans/*.csv") }), { code: "USAGE_TASKS" });
});

test("warns when a list or percentage becomes a number, unless an apostrophe escapes it", async () => {
  const each = file("shapes.csv", "shape;rate;pay;kept\n64,128,256;5%;1,250.50;'64,128,256\n32,128,512;7%;2.5;'5%\n");
  const warnings: string[] = [];
  const { rows } = await readTasks({ each }, (text) => warnings.push(text));
  assert.deepEqual(
    rows.map(({ kept }) => kept),
    ["64,128,256", "5%"],
  );
  assert.deepEqual(
    warnings.map((text) => /gets (.*?)\. /.exec(text)?.[1]),
    ["64,128,256 as 64128256", "5% as 5"],
  );
});

test("a list without a header loses no task: a terminal prompts, and a script is told the option", async () => {
  const each = file("words.txt", "alpha\nbeta\ngamma\n");
  assert.match((await assertCode(readTasks({ each }), "USAGE_TASKS")).message, /--header 0 .*--header 1 /s);
  assert.equal((await readTasks({ each, header: "0" })).tasks.length, 3);
  const asked = await readTasks({ each }, undefined, async (_, { readings }) => readings[0]?.value ?? assert.fail());
  assert.deepEqual([asked.tasks.length, asked.tables?.[0]?.headerLine], [3, 0]);
  assert.equal((await readTasks({ each, arg: ["{alpha}"] })).tasks.length, 2);
});

test("an ambiguous number only matters in a column that the tasks use", async () => {
  const each = file("pay.csv", "name;pay\nAda;1.250\n");
  assert.match((await assertCode(readTasks({ each }), "USAGE_TASKS")).message, /--decimal/);
  assert.deepEqual((await readTasks({ each, decimal: "," })).rows, [{ name: "Ada", pay: "1250" }]);
  assert.deepEqual((await readTasks({ each, arg: ["{name}"] })).rows, [{ name: "Ada", pay: "1.250" }]);
});

test("a folder's secrets become no tasks, and each gets a note", () => {
  mkdirSync(join(folder, "mixed"));
  const [list, secret] = [file("mixed/list.txt", "1"), file("mixed/passphrase", "2")];
  const notes: string[] = [];

  assert.deepEqual(findFiles({ eachFile: [join(folder, "mixed")] }, (note) => notes.push(note)).eachFile, [list]);
  assert.match(notes.join(), /^\S*passphrase isn't sent/);
  assert.deepEqual(findFiles({ eachFile: [join(folder, "mixed/*"), secret] }, assert.fail).eachFile, [list, secret]);
});
