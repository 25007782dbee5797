// Tables as people save them, and the errors for unusable ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findProgram, newestPrograms, programs } from "@quorate/programs";
import { exampleSettings, getResult, run } from "./run.ts";

const used = async (table: string): Promise<unknown> => {
  const text = await run("settlement", table, "price=1");
  assert.ok(text.startsWith("{"), text);
  return (JSON.parse(text) as { meters: readonly { meter: string; used: string }[] }).meters.map((row) => [
    row.meter,
    row.used,
  ]);
};

test("separators, quotes, line endings and spreadsheet markers make no difference", async () => {
  const expected = [
    ["Fläche 1", "10.5"],
    ['The "old", 千代', "1234.25"],
  ];
  const [one, other] = ["Fla\u0308che 1", '"The ""old"", 千代"'];
  const tables = [
    `meter,reading\n${one},0\n${one},10.5\n${other},0\n${other},1234.25\n`,
    `\ufeffReading;Note;METER\r\n0;"a;b";${one}\r\n10,5;;Fläche 1\r\n0;;${other}\r\n"1.234,25";x;${other}\r\n;;\r\n\r\n`,
    `\ufeffsep=;\r\nmeter;reading, kWh;reading\r\n${one};;0\r\n${one};;10,5\r\n${other};;0\r\n${other};;1234,25\r\n`,
    `\n"meter"\t"reading"\r${one}\t0\r${one}\t"10.50"\r${other}\t0\r${other} \t1,234.25`,
  ];
  for (const table of tables) assert.deepEqual(await used(table), expected);
});

test("an unusable table gets an error with the line and a fix", async () => {
  const refused: readonly (readonly [table: string, expectedError: RegExp])[] = [
    ["", /needs a line with the names/],
    ["meter,reading\n", /at least one line below/],
    ["meter,value\nA,1\n", /line 1: there is no column "reading", only meter, value/],
    ["A,0\nA,5\n", /line 1: there is no column "meter", only A, 0. The first line has to name the columns/],
    ["meter,reading,Reading\nA,1,2\n", /line 1: two columns are called "reading"/],
    ["meter,reading\nA,1\n\nB,\n", /line 4: "reading" is empty/],
    ["meter,reading\nA,1,5\n", /line 2: there are more cells than columns/],
    ['meter,reading\n"A\nx",1\nB,"2\n', /line 4: a quote has no end/],
    ["meter,reading\nA,1e3\n", /line 2: "1e3" isn't an amount/],
    ["meter,reading\nA,-5\n", /line 2: "-5" isn't an amount/],
    ["meter;reading\nA;1.250\n", /line 2: "1.250" can mean 1.25 or 1250. Say decimal=point or decimal=comma/],
    ["meter,reading\nA,5\nA,4\n", /line 3: A shows less than in table.csv, line 2/],
    ["meter,reading\nA,\uFFFD\n", /isn't text in UTF-8/],
  ];
  for (const [table, expectedError] of refused) assert.match(await run("settlement", table, "price=1"), expectedError);
  assert.match(await run("settlement", "meter;reading\nA;0\nA;1.250\n", "price=1", "decimal=comma"), /"used": "1250"/);
});

/** A count with candidates has its own reader, since no ballot may stop it. */
const tableReaders = newestPrograms.map((program) =>
  program.name === "stv" ? { ...(findProgram("stv@1.1") ?? assert.fail()), name: "stv@1.1" } : program,
);

test("each program runs on its example, and asks for each column that it needs", async () => {
  for (const { name, columns, example } of tableReaders) {
    const settings = Object.entries(example.options).map(([option, value]) => `${option}=${value}`);
    // A contract reads a root and a sum, everything else is for people.
    const expected = name.includes("reward") ? /^[\s\S]{32,64}$/ : /^\{/;
    assert.match(await run(name, example.text, ...settings), expected, name);
    const [needed] = columns;
    const without = example.text.replace(new RegExp(`\\b${needed?.name}\\b`), "else");
    assert.match(await run(name, without, ...settings), new RegExp(`no column "${needed?.name}"`), name);
  }
});

test("the newest version gives what 1.0 gave for each example", async () => {
  for (const first of programs.filter(({ version, name }) => version === "1.0" && name !== "draw")) {
    const given = [first.example.text, ...exampleSettings(first)] as const;
    const newest = first.name === "stv" ? "stv@1.1" : first.name;
    assert.equal(await run(newest, ...given), await run(`${first.name}@1.0`, ...given), first.name);
  }
});

test("every program rejects unknown or repeated settings, and repeated column names", async () => {
  for (const program of tableReaders) {
    const { name, example, options } = program;
    const settings = exampleSettings(program);
    const known = options.at(-1)?.name;
    assert.match(await run(name, example.text, ...settings, "Seats=2"), /^"Seats=2" isn't a setting/, name);
    assert.match(await run(name, example.text, ...settings, `${known}=`, `${known}=`), /is given twice/, name);
    assert.match(await run(name, example.text.repeat(2), ...settings), /repeats the column names/, name);
  }
  const numbered = await getResult("stv@1.1", "1,2\n1,2\n1,3\n2,1\n", "seats=1");
  assert.deepEqual([numbered.ballots, numbered.elected], [3, ["1"]]);
});

test("a quote inside a cell doesn't swallow the lines up to the next one", async () => {
  const { lines, total } = await getResult("totals", 'group,amount\n5" nails,1\nScrews,20\n7" nails,300\n');
  assert.deepEqual([lines, total], [3, "321"]);
});

test("rejects an ambiguous number and suggests both readings", async () => {
  const unclear = [
    ["totals", "group;amount\nA;1.250\nB;980\n", "981.25", "2230"],
    ["totals", "group,amount\nA,1.250\nB,980\nC,2.415\n", "983.665", "4645"],
    ["totals", "group,amount\nA,1.250\nB,2.400\n", "3.65", "3650"],
    ["totals", 'group,amount\nA,"1,250"\nB,1\n', "1251", "2.25"],
    ["statistics", "value\n1.251\n980\n", "981.251", "2231"],
  ] as const;
  const sum = async (...given: Parameters<typeof run>): Promise<unknown> => {
    const result = await getResult(...given);
    return result.total ?? result.sum;
  };
  for (const [name, table, point, comma] of unclear) {
    assert.match(await run(name, table), /line 2: .* can mean .* Say decimal=point or decimal=comma/, table);
    assert.deepEqual(
      [await sum(name, table, "decimal=point"), await sum(name, table, "decimal=comma")],
      [point, comma],
    );
  }
  assert.match(await run("totals", 'group,amount\nA,1.251\nB,"2,5"\n'), /can mean 1.251 or 1251/);
  assert.equal(await sum("totals", "group,amount\nA,1.125\nB,980\n"), "981.125");
  assert.equal(await sum("totals", "group\tamount\nA\t1.125\nB\t2.5\n"), "3.625");
  assert.match(await run("totals", "group;amount\nA;1.250\nB;2.5\n"), /can mean 1.25 or 1250/);
  assert.equal(await sum("statistics", "value\n1.250\n0.5\n"), "1.75");
  assert.match(await run("totals", "group,amount\nA,1.5\n", "decimal=comma"), /Write it like 1250,50/);
  assert.match(await run("totals", "group,amount\nA,1\n", "decimal=dot"), /decimal: write point or comma/);
});

test("rejects an ambiguous setting and suggests both readings", async () => {
  const table = "meter,reading\nA,0\nA,1000\n";
  const total = async (...settings: readonly string[]): Promise<unknown> =>
    (await getResult("settlement", table, ...settings)).total;
  for (const settings of [["total=1.250"], ["total=1.250", "decimal=point"], ["total=1,250"], ["price=1.250"]]) {
    assert.match(await run("settlement", table, ...settings), /can mean .* Write 1.2500 or 1250\.$/, `${settings}`);
  }
  assert.deepEqual([await total("total=1.2500"), await total("total=1250")], ["1.25", "1250.00"]);
  assert.deepEqual([await total("price=1.125"), await total("total=12,5", "decimal=point")], ["1125.00", "12.50"]);
});

test("a line that looks like a total is refused until a setting says that it's data", async () => {
  const refused = [
    ["totals", "group,amount\nA,10\nB,20\nTotal,30\n", 4],
    ["totals", "group,amount\nA,10\nB,20\nGESAMT:,29\nC,1\n", 4],
    ["totals", "group,amount\nTotal sales,30\nA,10\nB,20\n", 2],
    ["totals", "group,amount\nA,10\nA,20\nA Total,30\nB,1\n", 4],
    ["totals", "group,amount\nA,10\nB,20\nAll shops,30\n", 4],
    ["totals", "day,group,amount\n1,A,10\n2,B,20\nSum,2,30\n", 4],
    ["chart", "name,amount\nA,101\nB,22\nC,4\nJumla,127\n", 5],
    ["statistics", "value\n10\n20\n5\n35\n", 5],
    ["statistics", "shop,value\nA,10\nB,20\nAverage,15\n", 4],
    ["compare", "first,second\nA,B\nTotal: 1,Total: 1\n", 3],
  ] as const;
  for (const [name, table, line] of refused) {
    assert.match(await run(name, table), new RegExp(`line ${line}: .* looks like a total.*total-line=data`), table);
    await getResult(name, table, "total-line=data");
  }
  assert.equal((await getResult("totals", "group,amount\nShell,10\nTotal,25\n", "total-line=data")).total, "35");
  for (const program of tableReaders.filter(
    ({ name }) => !["reward-root", "holder-rewards", "statistics"].includes(name),
  )) {
    const last = program.example.text.trimEnd().split("\n").at(-1) ?? "";
    const table = `${program.example.text}${last.replace(/[A-Z][^,]*/, "Total")}\n`;
    assert.match(await run(program.name, table, ...exampleSettings(program)), /looks like a total/, program.name);
  }
});

test("people and round numbers aren't taken for totals", async () => {
  const tables = [
    "A,10\nB,20\nC,30",
    "A,1\nB,1\nC,1\nD,3",
    "A,5\nSum Wai Chan,5",
    "Suma,4\nA,5",
    "A,50\nTotal Energies,7",
    "Good,3\nAverage,4",
  ];
  for (const table of tables) await getResult("totals", `group,amount\n${table}\n`);
  assert.equal((await getResult("statistics", "value\n1\n2\n3\n")).sum, "6");
});
