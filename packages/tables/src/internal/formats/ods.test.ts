import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { assertFlaws, assertRefused, readCells, readRows, zip } from "../../testing/sheets.ts";
import { openSheet } from "./sheet-source.ts";

const content = (body: string, styles = ""): string =>
  `<office:document-content><office:automatic-styles>${styles}</office:automatic-styles><office:body><office:spreadsheet>${body}</office:spreadsheet></office:body></office:document-content>`;
const table = (rows: string, attributes = 'table:name="Pay"'): string =>
  `<table:table ${attributes}>${rows}</table:table>`;
const ods = (rows: string): Uint8Array => zip({ "content.xml": content(table(rows)) });
const row = (cells: string, attributes = ""): string => `<table:table-row ${attributes}>${cells}</table:table-row>`;
const cell = (text: string, attributes = ""): string =>
  `<table:table-cell ${attributes}><text:p>${text}</text:p></table:table-cell>`;
const typed = (type: string, value: string, shown: string, more = ""): string => {
  const name = /date|time|boolean|string/.test(type) ? `${type}-value` : "value";
  return cell(shown, `office:value-type="${type}" office:${name}="${value}" ${more}`);
};

describe("an .ods file", () => {
  it("may use other prefixes", async () => {
    const xml = content(table(row(cell("Ada") + typed("float", "3", "3,00")))).replace(
      /\b(table|office|text):/g,
      "n$1:",
    );
    assert.deepEqual(await readCells(zip({ "content.xml": xml })), [["Ada", "3"]]);
  });

  it("gives a cell's spaces, tabs and lines, without the indentation of its XML", async () => {
    const first = 'a<text:s text:c="2"/>b<text:tab/><text:span>c</text:span><text:line-break/><text:a>d</text:a>';
    const xml = `<table:table-cell>\n  <text:p>${first}</text:p>\n  <text:p/><text:p>e</text:p>\n</table:table-cell>`;
    assert.deepEqual(await readCells(ods(row(xml))), [["a  b\tc\nd\n\ne"]]);
  });

  it("leaves out comments, drawings and pronunciation", async () => {
    const comment = "<office:annotation><dc:creator>Lou</dc:creator><text:p>check</text:p></office:annotation>";
    const drawing = "<draw:custom-shape><text:p>Draft</text:p></draw:custom-shape>";
    const ruby = "<text:ruby><text:ruby-base>山田</text:ruby-base><text:ruby-text>ヤマダ</text:ruby-text></text:ruby>";
    const cells = `<table:table-cell>${comment}</table:table-cell><table:table-cell>${comment}<text:p>Ada</text:p>${drawing}</table:table-cell>`;
    const shapes = `<table:shapes><draw:frame>${table(row(cell("chart")))}</draw:frame></table:shapes>`;
    assert.deepEqual(await readCells(ods(shapes + row(cells + cell(ruby)))), [["", "Ada", "山田"]]);
  });

  it("gives stored values, not their spelling in the author's language", async () => {
    const cases = [
      [typed("float", "2.345", "2"), "2.345"],
      [typed("float", "1234", "1 234"), "1234"],
      [typed("float", "16.6", "017"), "16.6"],
      [typed("float", "12345678", "012-34-5678"), "012-34-5678"],
      [typed("percentage", "0.285", "29 %"), "28.5 %"],
      [typed("date", "2026-03-01T00:00:00", "1.3.26"), "2026-03-01"],
      [typed("time", "PT36H00M00S", "12:00"), "36:00:00"],
      [typed("boolean", "true", "WAHR"), "true"],
      [typed("string", "Lund", "Ms. Lund"), "Lund"],
    ];
    assert.deepEqual(await readCells(ods(row(cases.map(([xml]) => xml).join("")))), [cases.map(([, value]) => value)]);
  });

  it("gives every one of many equal rows, with its line", async () => {
    const empty = '<table:table-row table:number-rows-repeated="3"/>';
    const group = `<table:table-row-group>${row(cell("Ada"), 'table:number-rows-repeated="12000"')}</table:table-row-group>`;
    const rows = await readRows(ods(empty + group + row(cell("Bela"))));
    assert.deepEqual([rows.length, rows[0]?.line, rows.at(-1)?.line], [12_001, 4, 12_004]);
  });

  it("is rejected if it repeats cells excessively", async () => {
    const wide = cell("x", 'table:number-columns-repeated="16000"');
    await assertRefused(ods(row(wide, 'table:number-rows-repeated="1000000"')), /too large/);
    await assertRefused(ods(row(cell("x", 'table:number-columns-repeated="1000000000"'))), /more than 16384 cells/);
    await assertRefused(ods(row(cell("x"), 'table:number-rows-repeated="-1"')), /whole number/);
    await assertRefused(ods(row(cell('<text:s text:c="2000000000"/>'))), /spaces/);
  });

  it("distinguishes hidden sheets", async () => {
    const styles = '<style:style style:name="ta2"><style:table-properties table:display="false"/></style:style>';
    const sheets = table(row(cell("old")), 'table:name="Old" table:style-name="ta2"') + table(row(cell("new")));
    const bytes = zip({ "content.xml": content(sheets, styles) });
    assert.deepEqual(openSheet(bytes, {}).known, {
      format: "ods",
      sheet: "Pay",
      sheets: ["Pay"],
      hiddenSheets: ["Old"],
    });
    assert.deepEqual([await readCells(bytes), await readCells(bytes, "Old")], [[["new"]], [["old"]]]);
  });

  it("marks errors, also those stored as 0, and formulas without a result", async () => {
    const formula = 'table:formula="of:=[.Z1]"';
    const cells = [
      typed("string", "", "#DIV/0!", `${formula} calcext:value-type="error"`),
      typed("float", "0", "Err:502", formula),
      `<table:table-cell ${formula}/>`,
      typed("date", "1899-12-30", "30.12.99", formula),
      typed("float", "1.23456789012346E+018", "1,23E+18"),
      cell("", formula),
      typed("string", "#A1", "#A1", formula),
    ];
    await assertFlaws(ods(row(cells.join(""))), [
      /A1 .* error/,
      /B1 .* error/,
      /C1 .* wasn't calculated/,
      /D1 .* date/,
      /E1 .* 15 digits/,
    ]);
  });

  it("marks cells that are merged with the one above, or covered with a value in them", async () => {
    const rows = [
      row(cell("Sales", 'table:number-rows-spanned="3"') + cell("1")),
      row(`<table:covered-table-cell/>${cell("2")}`, 'table:number-rows-repeated="2"'),
      row(
        `${cell("x", 'table:number-columns-spanned="2"')}<table:covered-table-cell><text:p>y</text:p></table:covered-table-cell>`,
      ),
    ];
    await assertFlaws(ods(rows.join("")), [/A2 is merged/, /A3 is merged/, /B4 has a value that a merged cell covers/]);
  });

  it("with a password says so", async () => {
    const manifest =
      "<manifest:manifest><manifest:file-entry><manifest:encryption-data/></manifest:file-entry></manifest:manifest>";
    for (const name of ["content.xml", "encrypted-package"])
      await assertRefused(
        zip({ "META-INF/manifest.xml": manifest, [name]: Uint8Array.of(200, 7, 99) }),
        /has a password/,
      );
  });
});
