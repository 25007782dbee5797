import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { findProgram } from "@quorate/programs";
import type { IdentifiedProgram } from "@quorate/sdk";
import { unzipSync } from "fflate";
import {
  cellsOf,
  cellText,
  classifyResult,
  csvOf,
  describeDisplay,
  endingOf,
  factsOf,
  fieldWords,
  guessDisplay,
  rowOf,
  summarize,
  tableOf,
} from "./result.ts";
import { workbookOf } from "./workbook.ts";

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

describe("a result is shown as what its bytes are", () => {
  it("an image by its first bytes, never by its name, and never SVG", () => {
    const png = Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0);
    assert.deepEqual(classifyResult(png), { kind: "image", type: "image/png" });
    assert.equal(classifyResult(utf8("<svg xmlns='http://www.w3.org/2000/svg'><script/></svg>")).kind, "text");
    assert.equal(classifyResult(utf8("BMW and others")).kind, "text");
  });

  it("a table also with 20,000 rows", () => {
    const groups = Array.from({ length: 20_000 }, (_, n) => ({ group: `person ${n}`, lines: 1, total: `${n}.5` }));
    const shown = classifyResult(utf8(JSON.stringify({ groups }, null, 2)));
    assert.equal(shown.kind === "json" && shown.table?.rows.length, 20_000);
    assert.equal(factsOf(Object.fromEntries(groups.map(({ group, total }) => [group, total]))), undefined);
  });

  it("JSON, text, bytes, nothing", () => {
    assert.equal(classifyResult(utf8('{"a":1}')).kind, "json");
    assert.equal(classifyResult(utf8("{not json")).kind, "text");
    assert.equal(classifyResult(utf8("42\n")).kind, "text");
    assert.equal(classifyResult(Uint8Array.of(0xff, 0xfe, 0)).kind, "binary");
    assert.equal(classifyResult(Uint8Array.of(0x61, 0, 0x62)).kind, "binary");
    assert.equal(classifyResult(new Uint8Array()).kind, "empty");
  });

  it("and is saved under an ending that fits", () => {
    assert.equal(endingOf(classifyResult(utf8("[1]"))), "json");
    assert.equal(endingOf({ kind: "image", type: "image/jpeg" }), "jpg");
    assert.equal(endingOf({ kind: "binary" }), "bin");
  });
});

describe("rows", () => {
  it("are found at the top and inside one object", () => {
    assert.deepEqual(tableOf([{ a: 1 }, { a: 2, b: "x" }])?.columns, ["a", "b"]);
    const inside = tableOf({ of: "MSFT", stocks: [{ symbol: "A", value: 1 }] });
    assert.equal(inside?.title, "stocks");
    assert.deepEqual(inside?.beside, [["of", "MSFT"]]);
  });

  it("are not made of what is no table", () => {
    assert.equal(tableOf([1, 2]), undefined);
    assert.equal(tableOf([]), undefined);
    assert.equal(tableOf({ a: [{ x: 1 }], b: [{ y: 1 }] }), undefined);
    assert.equal(tableOf("text"), undefined);
  });

  it("can be drawn when they have names and numbers", () => {
    const table = tableOf([
      { name: "a", value: 1, mixed: 1 },
      { name: "b", value: 2, mixed: "x" },
    ]);
    assert.ok(table !== undefined);
    assert.deepEqual(guessDisplay(table).chart, { x: "name", y: ["value"] });
    const single = tableOf([{ name: "a", value: 1 }]);
    assert.ok(single !== undefined);
    assert.equal(guessDisplay(single).chart, undefined);
  });
});

it("names of fields become words", () => {
  assert.equal(fieldWords("yearlyVolatility"), "yearly volatility");
  assert.equal(fieldWords("rain_days"), "rain days");
});

it("what a program wrote stays text in spreadsheets, and exact amounts are numbers", () => {
  const table = tableOf([
    { name: "=1+1", paid: "-12.50" },
    { name: "@SUM(A1)", paid: "3", note: 'a "b"' },
  ]);
  assert.ok(table !== undefined);
  assert.deepEqual(guessDisplay(table).chart, { x: "name", y: ["paid"] });
  const rows = cellsOf(table);
  assert.equal(csvOf(rows), `\ufeffname,paid,note\r\n'=1+1,-12.50,\r\n'@SUM(A1),3,"a ""b"""\r\n`);
  assert.equal(csvOf(rows, ","), `\ufeffname;paid;note\r\n'=1+1;"-12,50";\r\n'@SUM(A1);3;"a ""b"""\r\n`);
  assert.deepEqual(cellsOf(rowOf({ count: 5, sum: "1.5" }) ?? assert.fail()), [
    ["count", "sum"],
    ["5", "1.5"],
  ]);
  const sheet = new TextDecoder().decode(unzipSync(workbookOf(rows))["xl/sheet.xml"]);
  assert.match(sheet, /<c t="inlineStr"><is><t xml:space="preserve">=1\+1<\/t><\/is><\/c><c><v>-12.50<\/v><\/c>/);
  assert.ok(!sheet.includes("<f>"));
  assert.deepEqual(factsOf({ count: 2, sum: "5" }), [
    ["count", 2],
    ["sum", "5"],
  ]);
  assert.equal(factsOf({ rows: [] }), undefined);
});

it("printed CSV is a table whose cells stay as they are, and prose isn't", () => {
  const shown = classifyResult(utf8('zip,name,total\n01067,"Ada, Ben",1.250\n'));
  assert.ok(shown.kind === "csv");
  assert.deepEqual(shown.table.rows, [{ zip: "01067", name: "Ada, Ben", total: "1.250" }]);
  assert.match(new TextDecoder().decode(unzipSync(workbookOf(cellsOf(shown.table)))["xl/sheet.xml"]), />01067<\/t>/);
  for (const text of [
    "Hello, Ada\nBye, Ben\n",
    "a,b\n",
    "a,b\n1\n",
    "1,2\n3,4\n",
    "a,a\n1,2\n",
    'a,b\n"1,2\n',
    "North: 1,200\nSouth: 3,400\n",
  ])
    assert.equal(classifyResult(utf8(text)).kind, "text", text);
});

it("years have no separator, and tiny numbers aren't 0", () => {
  assert.deepEqual(
    [2012, 12_345.678, 0.000_000_012_3].map((value) => cellText(value)),
    ["2012", "12,345.678", "0.0000000123"],
  );
});

describe("a ready program's result", () => {
  const identify = (name: string, kind = "ready") => ({ kind, sha256: findProgram(name)?.sha256 }) as IdentifiedProgram;
  const winners = ["Ada", "Fola"].map((name, index) => ({ place: index + 1, number: 3, of: 7 - index, name }));
  const drawn = utf8(JSON.stringify({ names: 7, seedFrom: "a die", winners }));

  it("has a sentence and readable columns, and a draw has no chart", () => {
    const summary = summarize(identify("draw"), drawn) ?? assert.fail();
    assert.equal(summary.lead?.answer, "Ada and Fola win.");
    const { columns, chart } = describeDisplay(summary) ?? assert.fail();
    assert.deepEqual([columns.map(({ title }) => title), chart], [["Place", "Name"], undefined]);
  });

  it("isn't presented as one unless the program was identified", () => {
    for (const kind of ["custom", "unidentified", "hidden"])
      assert.equal(summarize(identify("draw", kind), drawn), undefined, kind);
    assert.equal(summarize(undefined, drawn), undefined);
  });

  it("formats amounts but not names, under the user's own headings", () => {
    const groups = [
      { group: "2026", lines: 1, total: "2409.25" },
      { group: "2027", lines: 2, total: "7" },
    ];
    const summary = summarize(identify("totals"), utf8(JSON.stringify({ lines: 3, total: "2416.25", groups })));
    assert.equal(summary?.headline, "3 lines in 2 groups, with a total of 2,416.25.");
    const { columns, rows, formatCell, chart } = describeDisplay(summary, { group: "Year" }) ?? assert.fail();
    assert.deepEqual(
      [
        columns.map(({ title }) => title),
        ...rows.map((row) => columns.map(({ field }) => formatCell(row[field], field))),
      ],
      [
        ["Year", "Lines", "Total"],
        ["2026", "1", "2,409.25"],
        ["2027", "2", "7.00"],
      ],
    );
    assert.deepEqual(chart, { x: "group", y: ["total"] });
  });
});
