import assert from "node:assert/strict";
import { it } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { unzipSync, zipSync } from "fflate";
import { writeWorkbook } from "../../../parts/workbook.ts";
import { converted, readableFile } from "./readable.ts";
import { openSheet, readSheet, sideBySide } from "./sheet.ts";

it("two files of different length are compared by the column they share", async () => {
  const joined = await sideBySide([
    { name: "invited.csv", bytes: utf8("seat;name\n1;Ada\n2;Jörg\n3;Emi\n") },
    { name: "came.csv", bytes: utf8("name,paid\nEmi,5\n") },
  ]);
  assert.ok("file" in joined);
  const opened = await openSheet(joined.file, { example: "compare", reading: { header: 1 } });
  const { sent } = opened.prepare(joined.columns, "", []);
  assert.equal(new TextDecoder().decode(sent?.data[0]?.bytes), "first,second\nAda,Emi\nJörg,\nEmi,\n");
});

it("two files are joined only once it's clear whether they have headings", async () => {
  const [invited, came] = ["name\nAda\nBen\n", "Ben\nEmi\n"].map((text, n) => ({
    name: `${n}.csv`,
    bytes: utf8(text),
  }));
  assert.ok(invited !== undefined && came !== undefined);
  const open = await sideBySide([invited, came]);
  assert.deepEqual("sheet" in open && [open.place, open.sheet.doubts[0]?.option], [1, "header"]);
  const joined = await sideBySide([invited, { ...came, reading: { header: 0 } }]);
  assert.match("file" in joined ? new TextDecoder().decode(joined.file.bytes) : "", /\nAda,Ben\nBen,Emi\n$/);
});

it("nobody on a list is taken for its heading without a question", async () => {
  const read = (text: string, reading = {}) => readSheet({ name: "list.csv", bytes: utf8(text) }, reading);
  assert.deepEqual((await read("name\nAda\nBen\n")).doubts, []);
  for (const [text, answer, people] of [
    ["Ada\nBen\n", { header: 0 }, ["Ada", "Ben"]],
    ["name\nSmith, Ada\nJones, Ben\n", { delimiter: ";" }, ["Smith, Ada", "Jones, Ben"]],
  ] as const) {
    assert.deepEqual(
      (await read(text)).doubts.map(({ option }) => option),
      Object.keys(answer),
    );
    const { rows, doubts } = await read(text, answer);
    assert.deepEqual([rows.flat(), doubts], [people, []]);
  }
});

it("a spreadsheet's subtotals aren't counted twice", async () => {
  const bytes = utf8("shop,sold\nN,1\nN,2\nN Total,3\nOil Total,5\nS,4\nS Ergebnis,4\nGesamtergebnis,12\n");
  assert.deepEqual((await readSheet({ name: "a.csv", bytes })).rows.map(String), ["N,1", "N,2", "Oil Total,5", "S,4"]);
});

it("a formula that was never calculated isn't read as an empty cell", async () => {
  const files = unzipSync(
    writeWorkbook([
      ["shop", "sold"],
      ["A", "1"],
      ["B", "2"],
      ["C", "3"],
    ]),
  );
  const xml = new TextDecoder()
    .decode(files["xl/sheet.xml"])
    .replace("<v>1</v>", "<f>0+1</f><v>1</v>")
    .replace("<v>2</v>", "<f>B2*2</f><v/>")
    .replace("<c><v>3</v>", '<c t="str"><f>""</f><v></v>');
  const { rows } = await readSheet(
    { name: "a.xlsx", bytes: zipSync({ ...files, "xl/sheet.xml": utf8(xml) }) },
    { keepLines: [4] },
  );
  assert.deepEqual(rows.map(String), ["A,1", "B,=B2*2", "C,"]);
});

it("converts other encodings for a custom program, and UTF-8 text only for the editor", async () => {
  const text = "Straße;Stand\r\nMühlweg;10,5\r\n";
  const gets = async (name: string, bytes: Uint8Array, isWritten: boolean): Promise<string> =>
    new TextDecoder().decode((await readableFile({ name, bytes }, { isWritten })).bytes);
  const csv = "Straße,Stand\nMühlweg,10.5\n";
  const older = { name: "a.csv", bytes: Buffer.from(text, "latin1") };
  assert.equal((await readableFile(older, { isWritten: false })).from?.isInDoubt, true);
  const { bytes } = await readableFile(older, { isWritten: false, reading: { encoding: "windows-1252" } });
  assert.equal(new TextDecoder().decode(bytes), csv);
  assert.equal(await gets("a.csv", utf8(text), true), csv);
  assert.equal(await gets("a.csv", utf8(text), false), text);
  assert.equal(await gets("a.txt", utf8(text), true), text);
  assert.equal(await gets("a.csv", utf8("Ada\r\nBen\r\n"), true), "Ada\r\nBen\r\n");
});

it("a custom program waits until the user has picked a workbook's sheet", async () => {
  const [may, june] = ["1", "2"].map((sold) =>
    unzipSync(
      writeWorkbook([
        ["shop", "sold"],
        ["A", sold],
      ]),
    ),
  );
  const changed = (name: string, change: (xml: string) => string) => ({
    [name]: utf8(change(new TextDecoder().decode(may?.[name]))),
  });
  const twice = (tag: RegExp) => (xml: string) =>
    xml.replace(tag, (one) => one + one.replace("Result", "June").replace("r1", "r2").replace("sheet.xml", "june.xml"));
  const bytes = zipSync({
    ...may,
    ...changed("xl/workbook.xml", twice(/<sheet [^>]*>/)),
    ...changed("xl/_rels/workbook.xml.rels", twice(/<Relationship [^>]*>/)),
    "xl/june.xml": june?.["xl/sheet.xml"] as Uint8Array,
  });
  const { name, from } = await readableFile({ name: "sales.xlsx", bytes }, { isWritten: false });
  assert.deepEqual([name, from?.isInDoubt], ["sales.csv", true]);
  const answered = await converted(from?.file ?? assert.fail(), { sheet: "June" });
  assert.deepEqual([new TextDecoder().decode(answered.bytes), answered.from?.isInDoubt], ["shop,sold\nA,2\n", false]);
});
