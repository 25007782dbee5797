// The rule for names, in every program and every column that is a key.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findProgram, newestPrograms } from "@quorate/programs";
import { exampleSettings, getResult, run } from "./run.ts";

const draw = [`seed=${"1".repeat(64)}`, "from=a test"];

/** Tables in which X and Y stand for the same name. */
const keys: readonly (readonly [program: string, table: string, ...settings: readonly string[]])[] = [
  ["draw", "name\nX\nB\nY", ...draw],
  ["stv@1.1", "ballots,1,2\n4,A,\n3,X,A\n2,,Y", "seats=1"],
  ["quadratic-funding", "project,donor,amount\nX,A,5\nY,B,7\nP,A,1\nP,B,1", "pool=100"],
  ["quadratic-funding", "project,donor,amount\nO,X,500\nO,Y,500\nP,A,1\nP,B,1", "pool=100"],
  ["retro-funding", "voter,project,amount\nA,X,5\nB,Y,7\nA,P,1\nB,P,1", "total=100", "quorum=1"],
  ["retro-funding", "voter,project,amount\nX,P,5\nY,P,7", "total=100"],
  ["tender", "bidder,price\nX,5\nY,7", "weights=price 100 lowest"],
  ["settlement", "meter,reading\nF,1000\nX,500\nF,1100\nY,900", "total=1000"],
  ["price-index", "period,item,price\nX,A,1\nY,B,2\nQ,A,2\nQ,B,2"],
  ["price-index", "period,item,price\n1,X,1\n2,Y,2"],
  ["totals", "group,amount\nX,1\nY,2"],
  ["compare", "first,second\nX,Y"],
  ["chart", "name,amount\nX,1\nY,2"],
];

for (const [index, [program, table, ...settings]] of keys.entries()) {
  test(`${program}: spellings of a name count as one, and similar names are refused (${index + 1})`, async () => {
    const written = (second: string): Promise<string> =>
      run(program, table.replace("X", "Zoë Weiß").replace("Y", second), ...settings);
    const variant = "zoe\u0308\u200b\u00a0 WEIẞ\ufe0f";
    const alike = await written("Zoë Weiß");
    assert.match(alike, /^\{|is there twice|voted for P before/);
    assert.equal((await written(variant)).replace(variant.normalize("NFC"), "Zoë Weiß"), alike);
    assert.match(await written("Zoë Weiss"), /"Zoë Weiss" may be the same as "Zoë Weiß"/);
  });
}

test("the sandbox's engine folds the difficult letters too", async () => {
  const groups = (a: string, b: string): Promise<string> => run("totals", `group\n${a}\n${b}\n`);
  for (const [a, b] of [
    ["ΟΔΟΣ", "οδοσ"],
    ["O'Neil", "O’Neil"],
    ["Ada", "A\u00adda\u3164\u{e0100}"],
  ] as const) {
    assert.equal(JSON.parse(await groups(a, b)).groups.length, 1, a);
  }
  for (const [a, b] of [
    ["İpek", "ipek"],
    ["Sıla", "SILA"],
    ["Ada", "Ａｄａ"],
    ["Jo Ann", "Joann"],
  ] as const) {
    assert.match(await groups(a, b), /may be the same as/, a);
  }
  assert.equal(JSON.parse(await groups("Weiß", "Weiss 2")).groups.length, 2);
});

test("a name of only invisible characters counts as empty", async () => {
  assert.match(await run("draw", "name\nAda\n\u200b\u3164\n", ...draw), /line 3: "name" is empty or invisible/);
  const { elected } = await getResult("stv@1.1", "1,2\n\u200b,Ada\n\u200b,Ada\nBela,\n", "seats=1");
  assert.deepEqual(elected, ["Ada"]);
});

test("column names follow the rule, also those of optional columns", async () => {
  for (const program of newestPrograms.filter(({ name }) => name !== "draw")) {
    const { name, example } = program;
    const table = example.text.replace(/.*/, (head) => head.toUpperCase().replace(/[^,]+/g, "\u200b$& "));
    const settings = exampleSettings(program);
    assert.equal(await run(name, table, ...settings), await run(name, example.text, ...settings), name);
  }
  assert.equal((await getResult("draw", "name,Tickets\u200b\nAda,3\n", ...draw)).tickets, 3);
  assert.match(await run("totals", "group,amount,Amount\u2060\nA,1,2\n"), /two columns are called "amount"/);
});

test("every program that reads names has a case here", () => {
  const named = newestPrograms.filter(({ columns }) => columns.some(({ holds }) => holds === "name"));
  assert.deepEqual(new Set(keys.map(([name]) => findProgram(name)?.name)), new Set(named.map(({ name }) => name)));
});
