import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { findProgram } from "@quorate/programs";
import type { IdentifiedProgram } from "@quorate/sdk/internal/certificates";
import { unzipSync } from "fflate";
import {
  classifyResult,
  describeDisplay,
  findNumberColumns,
  findTable,
  findValues,
  getCell,
  getExtension,
  guessDisplay,
  summarize,
  toCells,
  toCsv,
  toSingleRow,
} from "./result.ts";
import { writeWorkbook } from "./workbook.ts";

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

const findRows = (value: unknown) => findTable(JSON.stringify(value));
const readSheet = (workbook: Uint8Array): string => new TextDecoder().decode(unzipSync(workbook)["xl/sheet.xml"]);

describe("classifyResult", () => {
  it("recognizes an image by its first bytes, never by its name, and never SVG", () => {
    const png = Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0);
    assert.deepEqual(classifyResult(png), { kind: "image", type: "image/png" });
    assert.equal(classifyResult(utf8("<svg xmlns='http://www.w3.org/2000/svg'><script/></svg>")).kind, "text");
    assert.equal(classifyResult(utf8("BMW and others")).kind, "text");
  });

  it("leaves text alone that only resembles a table or an image", () => {
    for (const text of ["Alice: 1,234 votes\nBob: 2,100 votes", "Preis 1,5 kg\nRest 2,5 kg", "GIF89a is a format"])
      assert.deepEqual(classifyResult(utf8(text)), { kind: "text", text });
  });

  it("finds a table with 20,000 rows", () => {
    const groups = Array.from({ length: 20_000 }, (_, n) => ({ group: `person ${n}`, lines: 1, total: `${n}.5` }));
    const shown = classifyResult(utf8(JSON.stringify({ groups }, null, 2)));
    assert.equal(shown.kind === "json" && shown.table?.rows.length, 20_000);
    assert.equal(
      findValues(JSON.stringify(Object.fromEntries(groups.map(({ group, total }) => [group, total])))),
      undefined,
    );
  });

  it("tells JSON, text, binary and empty results apart", () => {
    assert.equal(classifyResult(utf8('{"a":1}')).kind, "json");
    assert.equal(classifyResult(utf8("{not json")).kind, "text");
    assert.equal(classifyResult(utf8("42\n")).kind, "text");
    assert.equal(classifyResult(Uint8Array.of(0xff, 0xfe, 0)).kind, "binary");
    assert.equal(classifyResult(Uint8Array.of(0x61, 0, 0x62)).kind, "binary");
    assert.equal(classifyResult(new Uint8Array()).kind, "empty");
  });

  it("keeps every digit of a number that is too long for JavaScript", () => {
    const text = `[{"wei": 12345678901234567891, "debt": -123456789012345678.91, "time": 1700000000.50,
      "small": 0.12345678901234567891, "note": "\\" 12345678901234567891"}]`;
    const shown = classifyResult(utf8(text));
    assert.ok(shown.kind === "json" && shown.table !== undefined);
    assert.equal(shown.text, text);
    const { rows, columns, formatCell } = guessDisplay(shown.table);
    assert.deepEqual(
      columns.map(({ field }) => formatCell(getCell(rows[0], field), field)),
      [
        "12345678901234567891",
        "-123456789012345678.91",
        "1700000000.50",
        "0.12345678901234567891",
        '" 12345678901234567891',
      ],
    );
    assert.equal(toCells(shown.table)[1]?.[0], "12345678901234567891");
  });

  it("leads to a matching file extension", () => {
    assert.equal(getExtension(classifyResult(utf8("[1]"))), "json");
    assert.equal(getExtension({ kind: "image", type: "image/jpeg" }), "jpg");
    assert.equal(getExtension({ kind: "binary" }), "bin");
  });
});

describe("rows", () => {
  it("are found at the top and inside one object", () => {
    assert.deepEqual(findRows([{ a: 1 }, { a: 2, b: "x" }])?.columns, ["a", "b"]);
    const inside = findRows({ of: "MSFT", stocks: [{ symbol: "A", value: 1 }] });
    assert.equal(inside?.title, "stocks");
    assert.deepEqual(inside?.beside, [["of", "MSFT"]]);
  });

  it("aren't found in other values", () => {
    assert.equal(findRows([1, 2]), undefined);
    assert.equal(findRows([]), undefined);
    assert.equal(findRows({ a: [{ x: 1 }], b: [{ y: 1 }] }), undefined);
    assert.equal(findRows("text"), undefined);
  });

  it("can be charted when they have names and numbers", () => {
    const table = findRows([
      { name: "a", value: 1, mixed: 1 },
      { name: "b", value: 2, mixed: "x" },
    ]);
    assert.ok(table !== undefined);
    assert.deepEqual(guessDisplay(table).chart, { x: "name", y: ["value"] });
    const single = findRows([{ name: "a", value: 1 }]);
    assert.ok(single !== undefined);
    assert.equal(guessDisplay(single).chart, undefined);
  });
});

it("what a program wrote stays text in spreadsheets, and exact amounts are numbers", () => {
  const table = findRows([
    { name: "=1+1", paid: "-12.50" },
    { name: "@SUM(A1)", paid: "3", note: 'a "b"' },
  ]);
  assert.ok(table !== undefined);
  assert.deepEqual(guessDisplay(table).chart, { x: "name", y: ["paid"] });
  const rows = toCells(table);
  assert.equal(toCsv(rows), `\ufeffname,paid,note\r\n'=1+1,-12.50,\r\n'@SUM(A1),3,"a ""b"""\r\n`);
  assert.equal(
    toCsv(rows, [false, true, false], ","),
    `\ufeffname;paid;note\r\n'=1+1;"-12,50";\r\n'@SUM(A1);3;"a ""b"""\r\n`,
  );
  assert.deepEqual(toCells(toSingleRow('{"count":5,"sum":"1.5"}') ?? assert.fail()), [
    ["count", "sum"],
    ["5", "1.5"],
  ]);
  const sheet = readSheet(writeWorkbook(rows, [false, true, false]));
  assert.match(sheet, /<c t="inlineStr"><is><t xml:space="preserve">=1\+1<\/t><\/is><\/c><c><v>-12.50<\/v><\/c>/);
  assert.ok(!sheet.includes("<f>"));
  assert.deepEqual(findValues('{"count":2.0,"sum":"5"}'), [
    ["count", "2.0"],
    ["sum", "5"],
  ]);
  assert.equal(findValues('{"rows":[]}'), undefined);
});

it("printed CSV is a table whose cells stay as they are, and prose isn't", () => {
  const shown = classifyResult(utf8('zip,name,total\n01067,"Ada, Ben",1.250\n'));
  assert.ok(shown.kind === "csv");
  assert.deepEqual(shown.table.rows, [{ zip: "01067", name: "Ada, Ben", total: "1.250" }]);
  assert.match(new TextDecoder().decode(unzipSync(writeWorkbook(toCells(shown.table)))["xl/sheet.xml"]), />01067<\/t>/);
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

describe("a custom program's result stays as printed", () => {
  const cells = [
    ["version", "mW", "-5%", "rain_days"],
    ["3.1", "12345.6789012", "-5%", "null"],
    ["3.10", "3", "1e-7", "[1.0]"],
  ];
  const csv = cells.map((row) => `${row.join(",")}\r\n`).join("");
  const json = `[{"version":3.1,"mW":12345.6789012,"-5%":"-5%","rain_days":null},
    {"version":3.10,"mW":3,"-5%":1e-7,"rain_days":[1.0]}]`;

  it("on screen and in a CSV file, in every language", () => {
    for (const printed of [csv, json]) {
      const shown = classifyResult(utf8(printed));
      assert.ok("table" in shown && shown.table !== undefined);
      const { columns, rows, formatCell } = guessDisplay(shown.table);
      const body = rows.map((row) => columns.map(({ field }) => formatCell(getCell(row, field), field)));

      assert.deepEqual([columns.map(({ title }) => title), ...body], cells);
      assert.equal(shown.text, printed);
      assert.equal(toCsv(toCells(shown.table), undefined, ","), `\ufeff${csv}`);
    }
  });

  it("in a workbook, where a column has numbers only if none changes", () => {
    assert.deepEqual(readSheet(writeWorkbook(cells)).match(/(?<=<v>)[^<]+/g), ["12345.6789012", "3"]);
    assert.match(readSheet(writeWorkbook([["_x0041_\r"]])), />_x005f_x0041__x000d_</);
  });

  it("with numeric, inherited or repeated names", () => {
    const table = findTable('[{"10":1,"9":2,"constructor":3,"__proto__":4},{"9":5}]') ?? assert.fail();
    assert.deepEqual(toCells(table).map(String), ["10,9,constructor,__proto__", "1,2,3,4", ",5,,"]);
    assert.deepEqual([findTable('[{"a":1,"a":2}]'), findValues('{"a":1,"a":2}')], [undefined, undefined]);
  });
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

  it("quotes names that could be read as several", () => {
    const getAnswer = (...names: string[]): string | undefined => {
      const result = { names: 7, seedFrom: "a die", winners: names.map((name) => ({ name })) };
      return summarize(identify("draw"), utf8(JSON.stringify(result)))?.lead?.answer;
    };
    assert.equal(getAnswer("Lovelace, Ada", "Fola"), "“Lovelace, Ada” and “Fola” win.");
    assert.equal(getAnswer("Ada and Ben", "Fola"), "“Ada and Ben” and “Fola” win.");
    assert.equal(getAnswer("Sandra", "Fola"), "Sandra and Fola win.");
  });

  it("of a count that elects nobody has a sentence, and no chart", () => {
    const kinds = { blank: 2, invalid: 0, otherText: 0, equalRanks: 0, skippedRanks: 0, repeatedCandidate: 0 };
    const printed = JSON.stringify({ ballots: 2, validBallots: 0, kinds, seats: 1, elected: [], rounds: [] });
    const summary = summarize(identify("stv@1.2"), utf8(printed)) ?? assert.fail();

    assert.match(summary.headline, /^Nobody is elected/);
    assert.equal(describeDisplay(summary), undefined);
  });

  it("isn't presented as one unless the program was identified", () => {
    for (const kind of ["custom", "unidentified", "hidden"])
      assert.equal(summarize(identify("draw", kind), drawn), undefined, kind);
    assert.equal(summarize(undefined, drawn), undefined);
  });

  it("exports amounts as numbers, and labels as text", () => {
    const printed = '{"lines":1,"total":"7.50","groups":[{"group":"3.10","lines":1,"total":"7.50"}]}';
    const table = findTable(printed) ?? assert.fail();
    const numbers = findNumberColumns(table.columns, summarize(identify("totals"), utf8(printed)) ?? assert.fail());

    assert.equal(toCsv(toCells(table), numbers, ","), '\ufeffgroup;lines;total\r\n3.10;1;"7,50"\r\n');
    assert.deepEqual(readSheet(writeWorkbook(toCells(table), numbers)).match(/(?<=<v>)[^<]+/g), ["1", "7.50"]);
  });

  it("formats amounts but not names, under the user's own headings", () => {
    const groups = [
      { group: "2026", lines: 1, total: "2409.25" },
      { group: "2027", lines: 2, total: "7" },
    ];
    const summary = summarize(identify("totals"), utf8(JSON.stringify({ lines: 3, total: "2416.25", groups })));
    assert.equal(summary?.headline, "2026 has the most, with 2,409.25. 3 lines in 2 groups, with a total of 2,416.25.");
    const { columns, rows, formatCell, chart } = describeDisplay(summary, { group: "Year" }) ?? assert.fail();
    assert.deepEqual(
      [
        columns.map(({ title }) => title),
        ...rows.map((row) => columns.map(({ field }) => formatCell(getCell(row, field), field))),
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
