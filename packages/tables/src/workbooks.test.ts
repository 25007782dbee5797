import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { assertCode } from "@quorate/testkit";
import { strToU8, zipSync } from "fflate";
import { inspectTable } from "./open-table.ts";
import { readCells, readTable } from "./read-table.ts";

const zip = (parts: Record<string, string>): Uint8Array =>
  zipSync(Object.fromEntries(Object.entries(parts).map(([name, xml]) => [name, strToU8(xml)])));

/**
 * An Excel workbook with one sheet. Its styles format a number plainly, as a date, with leading zeros, in euros and as
 * a percentage.
 */
function xlsx(
  rows: string,
  { sheets = '<sheet name="Pay" r:id="r1"/>', texts = "", calc = "", cols = "" } = {},
): Uint8Array {
  const styles = [0, 14, 164, 165, 10].map((id) => `<xf numFmtId="${id}"/>`).join("");
  return zip({
    "xl/workbook.xml": `<workbook><sheets>${sheets}</sheets>${calc}</workbook>`,
    "xl/_rels/workbook.xml.rels": `<Relationships><Relationship Id="r1" Target="worksheets/sheet1.xml"/><Relationship Id="r2" Target="/xl/worksheets/sheet1.xml"/></Relationships>`,
    "xl/styles.xml": `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="00000"/><numFmt numFmtId="165" formatCode='#,##0.00\\ [$€-407];[Red]\\-#,##0.00'/></numFmts><cellStyleXfs><xf numFmtId="9"/></cellStyleXfs><cellXfs>${styles}</cellXfs></styleSheet>`,
    "xl/sharedStrings.xml": `<sst>${texts}</sst>`,
    "xl/worksheets/sheet1.xml": `<worksheet>${cols}<sheetData>${rows}</sheetData></worksheet>`,
  });
}

const header =
  "<row><c t='inlineStr'><is><t>nr</t></is></c><c t='inlineStr'><is><t>born</t></is></c><c t='str'><v>pay</v></c></row>";

describe("a workbook", () => {
  it("from Excel gives the displayed values: dates, IDs with leading zeros, exact decimals", async () => {
    const row =
      '<row r="4"><c r="A4" s="2"><v>17</v></c><c r="B4" s="1"><v>27428</v></c><c r="C4" s="3"><v>0.30000000000000004</v></c></row>';
    const { rows, understood } = await readTable(xlsx(header + row));
    assert.deepEqual(rows, [["00017", "1975-02-03", "0.3"]]);
    assert.deepEqual(
      [understood.format, understood.sheet, understood.kinds],
      ["xlsx", "Pay", [{ kind: "number" }, { kind: "date" }, { kind: "number", unit: "€" }]],
    );
  });

  it("keeps text as is, joining runs and dropping pronunciation", async () => {
    const texts = "<si><r><t>Ada </t></r><r><t xml:space='preserve'>&lt;Low&gt;</t></r><rPh><t>ADA</t></rPh></si><si/>";
    const row = '<row><c t="s"><v>0</v></c><c s="1"><v>1</v></c><c s="4"><v>0.07</v></c></row>';
    const { rows } = await readTable(xlsx(header + row, { texts }));
    assert.deepEqual(rows, [["Ada <Low>", "1900-01-01", "7"]]);
  });

  it("with several sheets asks which one is meant", async () => {
    const sheets =
      '<sheet name="Pay" r:id="r1"/><sheet name="Old" r:id="r2"/><sheet name="x" state="hidden" r:id="r2"/>';
    const bytes = xlsx(`${header}<row><c><v>1</v></c></row>`, { sheets });
    const { doubts, understood } = await readTable(bytes);
    assert.deepEqual(understood.hiddenSheets, ["x"]);
    assert.equal((await readTable(bytes, { sheet: "x" })).understood.sheet, "x");
    assert.deepEqual(
      doubts.map(({ option, readings }) => [option, readings.map(({ value }) => value)]),
      [["sheet", ["Pay", "Old"]]],
    );
    assert.deepEqual((await readTable(bytes, { sheet: "Old" })).doubts, []);
    assert.match(
      (await assertCode(readTable(bytes, { sheet: "New" }), "TABLE_UNREADABLE")).message,
      /there is "Pay", "Old"/,
    );
  });

  it("from LibreOffice is read the same way, including repeated cells and rows", async () => {
    const cell = (attributes: string, text: string): string =>
      `<table:table-cell ${attributes}><text:p>${text}</text:p></table:table-cell>`;
    const content = `<office:document-content><table:table table:name="Pay"><table:table-row>${["nr", "born", "pay", "rate"].map((name) => cell("", name)).join("")}</table:table-row>
      <table:table-row table:number-rows-repeated="2">${cell('office:value-type="float" office:value="17"', "00017")}
      ${cell('office:value-type="date" office:date-value="1975-02-03"', "3.2.75")}
      <table:table-cell office:value-type="currency" office:currency="EUR" office:value="58200.5" table:number-columns-repeated="2"><office:annotation><text:p>ask Lou</text:p></office:annotation><text:p>58.200,50 €</text:p></table:table-cell></table:table-row>
      <table:table-row table:number-rows-repeated="1048573"><table:table-cell table:number-columns-repeated="16384"/></table:table-row></table:table></office:document-content>`;
    const { rows, understood } = await readTable(zip({ "content.xml": content }));
    const row = ["00017", "1975-02-03", "58200.5", "58200.5"];
    assert.deepEqual([rows, understood.format], [[row, row], "ods"]);
  });

  it("from a program that can't calculate has formulas, not zeros", async () => {
    const rows = `${header}<row><c><v>0</v></c><c><f>1+1</f><v>2</v></c><c><f>12*8</f><v>0</v></c></row>`;
    assert.deepEqual((await readTable(xlsx(rows, { calc: '<calcPr fullCalcOnLoad="1"/>' }))).rows, [
      ["0", "2", "=12*8"],
    ]);
    assert.deepEqual((await readTable(xlsx(rows))).rows, [["0", "2", "0"]]);
  });

  it("reports hidden cells", async () => {
    const hiddenIn = async (bytes: Uint8Array): Promise<unknown> => {
      const found: unknown[] = [];
      for await (const rows of (await inspectTable(() => [bytes], {})).rows())
        found.push(...rows.map(({ hidden, isHidden }) => [hidden, isHidden]));
      return found;
    };
    const expected = [
      [[false, true, false], undefined],
      [[true, true, true], true],
    ];
    const cells = "<c><v>1</v></c>".repeat(3);
    const cols = '<cols><col min="1" max="1"/><col min="2" max="2" hidden="1"/></cols>';
    assert.deepEqual(
      await hiddenIn(xlsx(`${header}<row>${cells}</row><row hidden="1">${cells}</row>`, { cols })),
      expected,
    );
    const row = (text: string, attributes = ""): string =>
      `<table:table-row${attributes}><table:table-cell table:number-columns-repeated="3"><text:p>${text}</text:p></table:table-cell></table:table-row>`;
    const content = `<table:table table:name="Pay"><table:table-column/><table:table-column table:visibility="collapse"/>${row("pay")}${row("1")}${row("2", ' table:visibility="filter"')}</table:table>`;
    assert.deepEqual(await hiddenIn(zip({ "content.xml": content })), expected);
  });

  it("that is really something else says what it is", async () => {
    const why = async (bytes: Uint8Array): Promise<string> =>
      (await assertCode(readTable(bytes), "TABLE_UNREADABLE")).message;
    assert.match(await why(zip({ "word/document.xml": "<x/>" })), /document without sheets/);
    assert.match(await why(Uint8Array.from([0xd0, 0xcf, 0x11, 0xe0, 0])), /password, or of Excel before 2007/);
    assert.match(await why(strToU8("<html><table>")), /web page/);
    assert.match(await why(xlsx(header).subarray(0, 300)), /damaged|document without sheets/);
  });
});

it("a formula over other rows of its column puts a row in doubt, whatever its label", async () => {
  const row = (name: string, value: number, formula = ""): string =>
    `<row><c t="str"><v>${name}</v></c><c/><c>${formula && `<f>${formula}</f>`}<v>${value}</v></c></row>`;
  const linesWith = async (formula: string): Promise<unknown> => {
    const { source } = await readCells(
      xlsx(header + row("Ada", 4) + row("Bela", 9) + row("Dev", 2) + row("Club", 5, formula)),
    );
    return source.rowDoubts.flatMap(({ lines }) => lines);
  };
  for (const formula of [
    "SUM(C2:C3)",
    "ROUND(AVERAGE($C$2:$C$4),2)",
    "C2+C3+C4",
    "SUBTOTAL(109,Pay[pay])",
    "of:=SUM([.C2:.C4])",
  ])
    assert.deepEqual(await linesWith(formula), [5], formula);
  for (const formula of [
    "SUM(A5:B5)",
    "C4+B5",
    "C4+1",
    "SUM(B$2:B5)",
    "SUM(May!C2:C4)",
    "of:=SUM([$May.C2:.C4])",
    "SUM(Pay[@[a]:[b]])",
  ])
    assert.deepEqual(await linesWith(formula), [], formula);
});
