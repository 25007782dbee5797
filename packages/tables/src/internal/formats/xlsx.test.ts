import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { assertFlaws, assertRefused, readCells, readRows, xlsx, xlsxParts, zip } from "../../testing/sheets.ts";
import { openSheet } from "./sheet-source.ts";

const SHEET = "xl/worksheets/sheet1.xml";
const text = (value: string, place = ""): string =>
  `<c ${place && `r="${place}"`} t="inlineStr"><is><t>${value}</t></is></c>`;
const row = (...cells: readonly string[]): string => `<row>${cells.join("")}</row>`;

/** Asserts what each number becomes in its format. */
async function assertFormats(
  cases: readonly (readonly [format: number | string, stored: string, expected: string])[],
  book = "",
): Promise<void> {
  const cells = cases.map(([, stored], n) => `<c s="${n + 1}"><v>${stored}</v></c>`);
  const bytes = xlsx(row(...cells), { formats: cases.map(([format]) => format), book });
  assert.deepEqual(await readCells(bytes), [cases.map(([, , expected]) => expected)]);
  await assertFlaws(bytes, []);
}

describe("the text of an .xlsx cell", () => {
  it("is empty where a shared string has no index", async () => {
    const cells = ['<c t="s"><v></v></c>', '<c t="s"><v/></c>', '<c t="s"/>', '<c t="s"><v> </v></c>'];
    const bytes = xlsx(row(...cells, '<c t="s"><v>0</v></c>'), { strings: "<si><t>name</t></si>" });
    assert.deepEqual(await readCells(bytes), [["", "", "", "", "name"]]);
  });

  it("keeps its index after shared strings that are empty", async () => {
    const strings = "<si/><si><t/></si><si></si><si><t>Ada</t></si>";
    assert.deepEqual(await readCells(xlsx(row('<c t="s"><v>1</v></c><c t="s"><v>3</v></c>'), { strings })), [
      ["", "Ada"],
    ]);
  });

  it("is the inline string alone where there's a value too", async () => {
    const cells = '<c t="inlineStr"><v>1.0</v><is><t>1.</t></is></c><c t="inlineStr"><v>Ada</v></c>';
    assert.deepEqual(await readCells(xlsx(row(cells))), [["1.", "Ada"]]);
  });

  it("joins runs and leaves out pronunciation and indentation", async () => {
    const runs = "\n <r><rPr><b/></rPr><t>山</t></r>\n <r><t>田</t></r><rPh><t>ヤマダ</t></rPh><phoneticPr/>";
    const bytes = xlsx(row(`<c t="s"><v>0</v></c><c t="inlineStr"><is>${runs}</is></c>`), {
      strings: `<si>${runs}</si>`,
    });
    assert.deepEqual(await readCells(bytes), [["山田", "山田"]]);
  });

  it("has its escapes decoded once, and XML comments removed", async () => {
    const cells = [
      "a_x000D_b_x000a_c",
      "_x005F_x000D_",
      "&amp;lt; &#x1F600;",
      "A<!-- <t>x</t> -->da",
      "<![CDATA[</row>]]>",
    ];
    assert.deepEqual(await readCells(xlsx(row(...cells.map((cell) => text(cell))))), [
      ["a\rb\nc", "_x000D_", "&lt; 😀", "Ada", "</row>"],
    ]);
  });

  it("is read from a shared string table that spans many chunks", async () => {
    const texts = Array.from({ length: 200 }, (_, n) => `${n} ${"ü€ ".repeat(2_000)}`);
    const strings = texts.map((one) => `<si><t>${one}</t></si>`).join("");
    const rows = texts.map((_, n) => row(`<c t="s"><v>${n}</v></c>`)).join("");
    assert.deepEqual((await readCells(zip(xlsxParts(rows, { strings }), 0))).flat(), texts);
  });

  it("is refused if its shared string is missing", async () => {
    await assertRefused(xlsx(row('<c t="s"><v>1</v></c>'), { strings: "<si><t>a</t></si>" }), /text that's missing/);
  });
});

describe("an .xlsx package", () => {
  const parts = xlsxParts(row('<c t="s"><v>0</v></c><c s="1"><v>46082</v></c>'), {
    strings: "<si><t>Ada</t></si>",
    formats: [14],
  });
  const expected = [["Ada", "2026-03-01"]];

  it("may prefix every tag", async () => {
    const prefixed = Object.entries(parts).map(([name, xml]) => [name, xml.replace(/<(\/?)/g, "<$1x:")]);
    assert.deepEqual(await readCells(zip(Object.fromEntries(prefixed))), expected);
  });

  it("may be strict OOXML, and name its parts freely", async () => {
    const link = (id: string, type: string, target: string): string =>
      `<Relationship Id="${id}" Type="http://purl.oclc.org/ooxml/officeDocument/relationships/${type}" Target="${target}"/>`;
    const links =
      link("r1", "worksheet", "../data/My%20Sheet.xml") +
      link("r2", "sharedStrings", "/texts.xml") +
      link("r3", "styles", "./looks.xml");
    const bytes = zip({
      "_rels/.rels": `<Relationships>${link("r1", "officeDocument", "/book/main.xml")}</Relationships>`,
      "book/main.xml": parts["xl/workbook.xml"] ?? "",
      "book\\_rels\\main.xml.rels": `<Relationships>${links}</Relationships>`,
      "data/My Sheet.xml": parts[SHEET] ?? "",
      "Texts.XML": parts["xl/sharedStrings.xml"] ?? "",
      "book/looks.xml": parts["xl/styles.xml"] ?? "",
    });
    assert.deepEqual(await readCells(bytes), expected);
  });

  it("may be in UTF-16, or declare another encoding", async () => {
    const strings = "<sst><si><t>Zoë</t></si></sst>";
    const declared = `<?xml version="1.0" encoding="ISO-8859-1"?>${strings}`;
    for (const part of [Buffer.from(`\ufeff${strings}`, "utf16le"), Buffer.from(declared, "latin1")])
      assert.equal((await readCells(zip({ ...parts, "xl/sharedStrings.xml": part })))[0]?.[0], "Zoë");
    await assertRefused(zip({ ...parts, "xl/sharedStrings.xml": Buffer.from(strings, "latin1") }), /encoding/);
  });

  it("counts a style once that comes with an alternative", async () => {
    const both =
      "<mc:AlternateContent><mc:Choice><xf/></mc:Choice><mc:Fallback><xf/></mc:Fallback></mc:AlternateContent>";
    const styles = `<styleSheet><cellXfs>${both}<xf numFmtId="14"/></cellXfs></styleSheet>`;
    assert.deepEqual(await readCells(zip({ ...parts, "xl/styles.xml": styles })), expected);
  });

  it("is refused if one of its sheets is missing", async () => {
    const book = '<workbook><sheets><sheet name="Now" r:id="r2"/><sheet name="Old" r:id="r1"/></sheets></workbook>';
    await assertRefused(zip({ ...parts, "xl/workbook.xml": book }), /damaged: a sheet is missing/);
  });

  it("is refused if the styles that tell dates from numbers are missing", async () => {
    const { "xl/styles.xml": _, ...rest } = parts;
    await assertRefused(zip(rest), /styles are missing/);
    const plain = xlsxParts(row("<c><v>5</v></c>"))[SHEET] ?? "";
    assert.deepEqual(await readCells(zip({ ...rest, [SHEET]: plain })), [["5"]]);
  });

  it("names a hidden sheet if no other holds a table", async () => {
    const book = '<workbook><sheets><sheet name="Old" state="veryHidden" r:id="r1"/></sheets></workbook>';
    const bytes = zip({ ...parts, "xl/workbook.xml": book });
    await assertRefused(bytes, /only hidden sheets hold a table.*"Old" \(hidden\)/);
    assert.deepEqual(openSheet(bytes, { sheet: "Old" }).known.hiddenSheets, ["Old"]);
  });
});

describe("a number in an .xlsx cell", () => {
  it("is the stored one, however it's shown", () =>
    assertFormats([
      ["0", "2.345", "2.345"],
      ["#,##0,", "1234567", "1234567"],
      ["0.00E+00", "1.5E-7", "0.00000015"],
      ["0;(0)", "-5", "-5"],
      [0, "1.5E+18", "1500000000000000000"],
      [0, "999999999999999", "999999999999999"],
      ['0 "days"', "3", "3"],
      ["0.0 kms", "3", "3"],
    ]));

  it("has the unit that it's shown with, and no other", () =>
    assertFormats([
      [9, "0.07", "7 %"],
      ["0.0%", "0.285", "28.5 %"],
      ['0"%"', "7", "7"],
      ["#,##0\\ [$€-407]", "5", "5 €"],
      ['_("$"* #,##0_)', "5", "5 $"],
      ["[$-409]#,##0", "5", "5"],
      ["#,##0\\ _€", "5", "5"],
      ["000\\-00\\-0000", "12345678", "012-34-5678"],
    ]));

  it("is a date, a time or a duration by its format", () =>
    assertFormats([
      ["mmm\\-yy", "46082", "2026-03-01"],
      ["[$-F800]dddd\\,\\ mmmm\\ dd", "46082", "2026-03-01"],
      ['"due; "yyyy-mm-dd', "46082", "2026-03-01"],
      [22, "46082.999988425923", "2026-03-01T23:59:59"],
      [22, "46082.9999999653", "2026-03-01T23:59:59"],
      [14, "46082.9999999999", "2026-03-02"],
      [14, "59", "1900-02-28"],
      [14, "61", "1900-03-01"],
      [20, "0", "00:00:00"],
      ["mm:ss.0", "0.001", "00:01:26"],
      [20, "46082.5", "2026-03-01T12:00:00"],
      ["[h]:mm", "1.5", "36:00:00"],
      [46, "400", "9600:00:00"],
    ]));

  it("counts days from 1904 where the workbook says so", () =>
    assertFormats([[14, "44620", "2026-03-01"]], '<workbookPr date1904="true"/>'));

  it("may be a date in ISO 8601, or a boolean", async () => {
    const dates = [
      "2026-03-01T00:00:00",
      "2026-03-01T10:09:59.9999999",
      "2026-02-28T23:00:00.000Z",
      "08:30:00",
      "PT36H",
    ];
    const cells = [...dates.map((date) => `<c t="d"><v>${date}</v></c>`), '<c t="b"><v>true</v></c><c t="b"><v/></c>'];
    assert.deepEqual(await readCells(xlsx(row(...cells))), [
      ["2026-03-01", "2026-03-01T10:10:00", "2026-02-28T23:00:00.000Z", "08:30:00", "36:00:00", "true"],
    ]);
  });
});

describe("an .xlsx cell has a flaw", () => {
  it("if it holds an error", () =>
    assertFlaws(xlsx(row('<c t="e"><f>1/0</f><v>#DIV/0!</v></c>', text("#1"))), [/^cell A1 holds a formula's error/]));

  it("if its formula has no result, which an empty text is", async () => {
    const cells = [
      "<c><f>1+1</f><v/></c>",
      '<c><f t="shared" si="0"/></c>',
      '<c t="str"><f>A1</f></c>',
      '<c t="str"><f>""</f><v/></c>',
    ];
    await assertFlaws(xlsx(row(...cells)), [/A1 has a formula that wasn't calculated/, /B1/, /C1/]);
    const zero = row("<c><v>0</v></c><c><f>12*8</f><v>0</v></c>");
    await assertFlaws(xlsx(zero, { book: '<calcPr fullCalcOnLoad="1"/>' }), [
      /B1 has a formula that wasn't calculated/,
    ]);
    await assertFlaws(xlsx(zero), []);
  });

  it("if it's an ID that lost digits", async () => {
    const cells = ["4111111111111110", "1.23456789012346E+17", "123456789012345678"].map((id) => `<c><v>${id}</v></c>`);
    await assertFlaws(xlsx(row(...cells, text("123456789012345678"))), [/A1 .* more than 15 digits/, /B1/, /C1/]);
  });

  it("if it's a date outside the calendar", async () => {
    const cells = ["0", "-1", "60", "20260301"].map((days) => `<c s="1"><v>${days}</v></c>`);
    await assertFlaws(xlsx(row(...cells), { formats: [14] }), [/A1 is formatted as a date/, /B1/, /C1/, /D1/]);
  });

  it("if it's merged with the cell above, or covered with a value in it", async () => {
    const rows = [
      row(text("Title")),
      row(text("Sales"), text("1")),
      row(text("2", "B3")),
      row(text("x"), text("y")),
      row(text("z")),
    ];
    const merges = ["A4:B4", "A1:B1", "A2:A3", "A5:A6"].map((ref) => `<mergeCell ref="${ref}"/>`).join("");
    await assertFlaws(xlsx(rows.join(""), { after: `<mergeCells>${merges}</mergeCells>` }), [
      /A3 is merged with the cell above/,
      /B4 has a value that a merged cell covers/,
    ]);
  });
});

describe("the rows of an .xlsx sheet", () => {
  it("keep their lines and columns, with or without references", async () => {
    const rows = `<row r="2">${text("a", "C2")}${text("b")}</row><row/>${row(text("c"))}${row(text("d", "B9"))}`;
    assert.deepEqual(
      (await readRows(xlsx(rows))).map(({ line, cells }) => [line, cells.join()]),
      [
        [2, ",,a,b"],
        [4, "c"],
        [9, ",d"],
      ],
    );
  });

  it("are hidden by a filter or a height of zero", async () => {
    const rows = ['hidden="false"', 'hidden="1"', 'ht="0"'].map((how) => `<row ${how}>${text("a")}</row>`).join("");
    assert.deepEqual(
      (await readRows(xlsx(rows))).map(({ isHidden }) => isHidden),
      [undefined, true, true],
    );
  });

  it("are refused if two cells or rows claim one place", async () => {
    await assertRefused(xlsx(row(text("a", "A1"), text("b", "A1"))), /a cell has two values/);
    await assertRefused(xlsx(`<row r="2">${text("a")}</row>`.repeat(2)), /out of order/);
    await assertRefused(xlsx(row(text("a", "ZZZ1"))), /more than 16384 cells/);
  });
});
