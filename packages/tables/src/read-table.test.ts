import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { assertCode } from "@quorate/testkit";
import { interpretCells, readCells, readTable } from "./read-table.ts";
import type { ReadOptions } from "./types.ts";

const latin1 = (text: string): Uint8Array => Buffer.from(text, "latin1");
const read = (text: string | Uint8Array, options?: ReadOptions): ReturnType<typeof readTable> =>
  readTable(typeof text === "string" ? Buffer.from(text) : text, options);

describe("a table", () => {
  it("from German payroll is read without its title and total", async () => {
    const text =
      "Lohnjournal;;;\nMandant 12345 Werke GmbH;;;\n;;;\nNr;Name;geboren;Brutto\n00017;M\xfcller, J\xfcrgen;03.02.1975;58.200,00\n00018;Wei\xdf;17.07.1969;41.250,75\nSumme;;;99.450,75\n";
    const { columns, rows, understood, leftOut, doubts } = await read(latin1(text), { encoding: "windows-1252" });
    assert.deepEqual(columns, ["Nr", "Name", "geboren", "Brutto"]);
    assert.deepEqual(rows, [
      ["00017", "Müller, Jürgen", "1975-02-03", "58200.00"],
      ["00018", "Weiß", "1969-07-17", "41250.75"],
    ]);
    const { encoding, delimiter, headerLine, decimal, dates } = understood;
    assert.deepEqual([encoding, delimiter, headerLine, decimal, dates], ["windows-1252", ";", 4, ",", "dmy"]);
    assert.deepEqual(
      leftOut.map(({ line }) => line),
      [1, 2, 7],
    );
    assert.deepEqual(doubts, []);
  });

  it("from US payroll has months first, dollars, and negatives in parentheses", async () => {
    const { rows } = await read(
      'ID,Born,Gross\n1,05/17/1990,"$104,500.50"\n2,03/04/1985,"($1,234.56)"\n3,03/04/1985,"$(1,234.56)"\n',
    );
    assert.deepEqual(rows, [
      ["1", "1990-05-17", "104500.50"],
      ["2", "1985-03-04", "-1234.56"],
      ["3", "1985-03-04", "-1234.56"],
    ]);
  });

  it("that is ambiguous raises a doubt, which an option resolves", async () => {
    const text = "id;income;from\n17;58.200;03/04/2026\n18;41.250;05/06/2026\n";
    const { rows, doubts } = await read(text);
    assert.deepEqual(rows[0], ["17", "58.200", "03/04/2026"]);
    assert.deepEqual(
      doubts.map(({ option, readings }) => [option, ...readings.map(({ meaning }) => meaning)]),
      [
        ["decimal", "58.200", "58200"],
        ["dates", "2026-04-03", "2026-03-04"],
      ],
    );
    const decided = await read(text, { decimal: ",", dates: "mdy" });
    assert.deepEqual([decided.rows[0], decided.doubts], [["17", "58200", "2026-03-04"], []]);
  });

  it("whose dates have dots begins with the day, unless one of them shows the month there", async () => {
    const datesOf = async (...dates: readonly string[]): Promise<readonly (string | undefined)[]> =>
      (await read(`id;from\n${dates.map((date) => `17;${date}\n`).join("")}`)).rows.map(([, date]) => date);
    assert.deepEqual(await datesOf("01.02.2026", "3. 4. 2026"), ["2026-02-01", "2026-04-03"]);
    assert.deepEqual(await datesOf("01.02.2026", "05.17.2026"), ["2026-01-02", "2026-05-17"]);
  });

  it("with one column of decimal commas asks for the delimiter", async () => {
    const text = "rate\n0,05\n1\n0,10\n";
    assert.deepEqual(
      (await read(text)).doubts.map(({ readings }) => readings.map(({ meaning }) => meaning)),
      [["0,05", "0 | 05"]],
    );
    assert.deepEqual((await read(text, { delimiter: ";" })).rows, [["0.05"], ["1"], ["0.10"]]);
  });

  it("of two columns asks about its subtotals, and keeps a company called Total", async () => {
    const text = "id;pay\nA;1\nSubtotal Sales;1\nTotal Energies;2\nSumme Einkauf;2\nB;3\n";
    await assert.rejects(read(text), /Is line 3 a total/);

    const { rows } = await read(text, { skipLines: [3, 5] });
    assert.deepEqual(
      rows.map(([id]) => id),
      ["A", "Total Energies", "B"],
    );
  });

  it("with semicolons and an open quote says so", async () => {
    const { message } = await assertCode(read('id;note\n1;"left\n'), "TABLE_UNREADABLE");
    assert.match(message, /opens in line 2 is not closed/);
  });

  it("is never read from an image", async () => {
    for (const start of ["\x89PNG\r\n\x1a\n", "\xff\xd8\xff\xe0", "GIF89a", "RIFF\n\x01\0\0WEBP", "\0\0\0\x18ftypheic"])
      assert.match((await assertCode(read(latin1(`${start}\na\nb\n`)), "TABLE_UNREADABLE")).message, /a picture/);
  });

  it("that can't be read names the line and cause, but no value", async () => {
    const error = await assertCode(read('id,name\n1,Ada "Addie" Low\n'), "TABLE_UNREADABLE");
    assert.match(error.message, /line 2 has a quote within a cell/);
    assert.doesNotMatch(error.message, /Ada/);
  });
});

it("a line in doubt is refused by readTable", async () => {
  const bytes = Buffer.from("name,amount\nAda,4\nBela,9\nTotal,20\n");
  const advice = /Is line 4 a total, or data\?.*`skipLines` or `keepLines`/;
  await assert.rejects(readTable(bytes), { code: "TABLE_UNREADABLE", message: advice });
  assert.equal((await readTable(bytes, { skipLines: [4] })).rows.length, 2);
  assert.equal((await readTable(bytes, { keepLines: [4] })).rows.length, 3);
  assert.equal(interpretCells(await readCells(bytes), {}).doubts[0]?.option, "lines");
});
