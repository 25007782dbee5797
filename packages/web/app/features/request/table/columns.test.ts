import assert from "node:assert/strict";
import { it } from "node:test";
import { findProgram } from "@quorate/programs";
import { matchColumns, sentColumns, tableFor } from "@quorate/tables";
import { emptyDraft } from "../draft.ts";
import { ranksIn, withNextRank } from "./ballots.ts";
import { howRead } from "./howRead.ts";
import { filesForOwn } from "./prepare.ts";
import { readSheet } from "./sheet.ts";

// As a German Windows saves it.
const bytes = Buffer.from(
  "Straße;Zähler;Stand;Telefon\r\nAm Ufer 1;A, links;10,5;0151 2\r\nAm Ufer 2;B;;0151 3\r\n",
  "latin1",
);
const sheet = await readSheet({ name: "Zähler.csv", bytes });
const columnsOf = (name: string) => findProgram(name)?.columns ?? [];

it("a program finds its columns by their names, then by what stands in them, and gets no others", () => {
  const named = { ...sheet, columns: ["Straße", "METER ", "Stand", "Telefon"] };
  assert.deepEqual(matchColumns(columnsOf("settlement"), named), { meter: "METER ", reading: "Stand" });
  const choice = matchColumns(columnsOf("settlement"), sheet);
  assert.deepEqual(choice, { meter: "Straße", reading: "Stand" });
  const sent = sentColumns(sheet, { ...choice, meter: "Zähler" }, "price=2");
  assert.equal(tableFor(sheet, sent), 'meter,reading\n"A, links",10.5\nB,\n');
});

it("columns that a setting names, and numbered choices of a ballot, go along", () => {
  const bids = { ...sheet, columns: ["Bidder", "Cost", "Quality", "Phone"] };
  const sent = sentColumns(bids, matchColumns(columnsOf("tender"), bids), "weights=cost 60 lowest, quality 40 of 100");
  assert.deepEqual(
    sent.map(([name]) => name),
    ["bidder", "Cost", "Quality"],
  );
  const ballots = { ...sheet, columns: ["1", "2", "3", "Voter"] };
  assert.deepEqual(
    sentColumns(ballots, matchColumns(columnsOf("stv"), ballots), "seats=2").map(([name]) => name),
    ["1", "2", "3"],
  );
});

it("somebody's own program gets the whole table as CSV in UTF-8, under a name that a package can have", async () => {
  const files = { program: undefined, data: [{ name: "Zähler 1.xls.csv", bytes }] };
  const [file] = (await filesForOwn({ draft: emptyDraft, files }, false)).data;
  assert.equal(file?.name, "Zahler_1.xls.csv");
  const text = 'Straße,Zähler,Stand,Telefon\nAm Ufer 1,"A, links",10.5,0151 2\nAm Ufer 2,B,,0151 3\n';
  assert.equal(new TextDecoder().decode(file?.bytes), text);
});

it("how a table was read is said by an example, and only where it isn't as usual", async () => {
  assert.deepEqual(howRead(sheet), [
    "Text encoding: windows-1252.",
    "Columns: separated by semicolons.",
    "Decimal commas: 10,5 was read as 10.5.",
  ]);
  assert.deepEqual(howRead(await readSheet({ name: "a.csv", bytes: Buffer.from("name,n\nAda,1.5\n") })), []);
});

it("sales are added up by shop, not receipt numbers by day", async () => {
  const text =
    "Datum;Beleg;Kunde;Filiale;Menge;Umsatz\n13.05.2026;101;Ada;Köln;3;10,50\n14.05.2026;102;Ben;Köln;1;7,25\n";
  const sales = await readSheet({ name: "a.csv", bytes: Buffer.from(text) });
  assert.deepEqual(matchColumns(columnsOf("totals"), sales), { group: "Filiale", amount: "Umsatz" });
});

it("all choices of a ballot count, whatever their columns are called", () => {
  const columns = ["Voter", "1st choice", "2nd choice", "Wahl 3"];
  const ranks = ranksIn(columnsOf("stv"), columns);
  assert.deepEqual(ranks, { 1: "1st choice", 2: "2nd choice", 3: "Wahl 3" });
  assert.deepEqual(
    withNextRank(columnsOf("stv"), ranks).map(({ name }) => name),
    ["1", "2", "3", "4", "ballots"],
  );
  assert.deepEqual(ranksIn(columnsOf("totals"), columns), {});
});
