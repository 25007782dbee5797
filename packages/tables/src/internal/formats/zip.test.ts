import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { assertRefused, readCells, xlsxParts, zip } from "../../testing/sheets.ts";
import { TableProblem } from "./split-csv.ts";

const SHEET = "xl/worksheets/sheet1.xml";
const parts = xlsxParts("<row><c><v>1250</v></c></row><row><c><v>980</v></c></row>");
const expected = [["1250"], ["980"]];

/** An archive of `parts`, and where the sheet's entry in its directory starts. */
function withEntry(): { readonly bytes: Buffer; readonly entry: number } {
  const bytes = Buffer.from(zip(parts));
  return { bytes, entry: bytes.lastIndexOf(SHEET) - 46 };
}

describe("a workbook's archive", () => {
  it("is refused wherever it's cut off", async () => {
    const bytes = zip(parts);
    for (let length = 4; length < bytes.length; length += 7) await assertRefused(bytes.subarray(0, length), /cut off/);
  });

  it("gives the right cells or a refusal, whichever byte is changed", async () => {
    for (const level of [0, 1] as const) {
      const bytes = zip(parts, level);
      for (let at = 0; at < bytes.length; at += 1) {
        const cells = await readCells(bytes.with(at, (bytes[at] ?? 0) ^ (1 << (at % 8)))).catch((error: unknown) => {
          assert.ok(error instanceof TableProblem, `byte ${at}: ${error}`);
          return expected;
        });
        assert.deepEqual(cells, expected, `byte ${at}`);
      }
    }
  });

  it("is refused if a sheet's XML ends early", async () => {
    await assertRefused(zip({ ...parts, [SHEET]: "<worksheet><sheetData><row><c><v>1</v></c></row>" }), /cut off/);
  });

  it("may keep its sizes in ZIP64 fields", async () => {
    const { bytes, entry } = withEntry();
    const extra = Buffer.alloc(20);
    extra.writeUInt32LE(0x0010_0001);
    for (const [n, field] of [24, 20].entries()) {
      extra.writeUInt32LE(bytes.readUInt32LE(entry + field), 4 + n * 8);
      bytes.writeUInt32LE(0xffff_ffff, entry + field);
    }
    bytes.writeUInt16LE(extra.length, entry + 30);
    assert.deepEqual(await readCells(Buffer.concat([bytes.subarray(0, -22), extra, bytes.subarray(-22)])), expected);
  });

  it("is refused if a part unpacks to far more than it should", async () => {
    const { bytes, entry } = withEntry();
    bytes.writeUInt32LE(2 ** 31, entry + 24);
    await assertRefused(bytes, /too large: a part unpacks to 2048 MiB/);
    bytes.writeUInt32LE(10, entry + 24);
    await assertRefused(bytes, /larger than it claims/);
  });

  it("is refused if it has a sheet twice", () =>
    assertRefused(zip({ ...parts, [SHEET.toUpperCase()]: "<worksheet/>" }), /two parts of the same name/));

  it("never has its entities expanded, and can't nest without end", async () => {
    const entity =
      '<!DOCTYPE w [<!ENTITY a "1">]><worksheet><sheetData><row><c><v>&a;</v></c></row></sheetData></worksheet>';
    await assertRefused(zip({ ...parts, [SHEET]: entity }), /malformed/);
    await assertRefused(zip({ ...parts, [SHEET]: "<a>".repeat(2_000) }), /nested too deeply/);
  });

  it("that holds something else says what", async () => {
    const main = (target: string): string =>
      `<Relationships><Relationship Type="x/officeDocument" Target="${target}"/></Relationships>`;
    await assertRefused(
      zip({ "_rels/.rels": main("xl/workbook.bin"), "xl/workbook.bin": "\0" }),
      /\.xlsb.*save it as \.xlsx/,
    );
    await assertRefused(
      zip({ "_rels/.rels": main("word/d.xml"), "word/d.xml": "<document/>" }),
      /document without sheets/,
    );
    await assertRefused(zip({ "Index/Document.iwa": "\0" }), /Apple Numbers/);
    const { bytes, entry } = withEntry();
    bytes.writeUInt16LE(1, entry + 8);
    await assertRefused(bytes, /has a password/);
  });
});
