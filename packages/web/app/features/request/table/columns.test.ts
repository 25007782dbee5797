import assert from "node:assert/strict";
import { it } from "node:test";
import { emptyDraft, type MappedTable } from "../draft.ts";
import { describeReport, howRead } from "./how-read.ts";
import { getCustomProgramFiles } from "./prepare.ts";
import { openSheet, type ReadyTable, readSheet } from "./sheet.ts";

// As a German Windows saves it.
const bytes = Buffer.from(
  "Straße;Zähler;Stand;Telefon\r\nAm Ufer 1;A, links;10,5;0151 2\r\nAm Ufer 2;B;;0151 3\r\n",
  "latin1",
);
const sheet = await readSheet({ name: "Zähler.csv", bytes }, { encoding: "windows-1252" });

async function prepare(
  example: string,
  text: string | Buffer,
  columns = {},
  args = "",
): Promise<ReadyTable & { text: string }> {
  const opened = await openSheet(
    { name: "a.csv", bytes: Buffer.from(text) },
    { example, reading: text === bytes ? { encoding: "windows-1252" } : {} },
  );
  const prepared = opened.prepare(columns, args, []);
  return { ...prepared, text: new TextDecoder().decode(prepared.sent?.data[0]?.bytes) };
}

it("nothing is sent while a column is in doubt, and then only the columns that the program uses", async () => {
  const open = await prepare("settlement", bytes);
  assert.deepEqual([open.sent, open.shown?.view.open.map(({ name }) => name)], [undefined, ["meter"]]);
  assert.equal((await prepare("settlement", bytes, { meter: "Zähler" })).text, 'meter,reading\n"A, links",10.5\nB,\n');
});

it("a tender gets the columns that its weights name, also after they change", async () => {
  const bids = "Bidder,Cost,Quality,Phone\nAda,5,70,123\n";
  const { text } = await prepare("tender", bids, { size: "Phone" }, "weights=cost 60 lowest, quality 40 of 100");
  assert.equal(text, "bidder,cost,quality\nAda,5,70\n");
});

it("the page accounts for lines and columns", async () => {
  const { sheet } = await prepare("totals", "Hours in May\n\ngroup,amount,note\nAda,10,\nBela,20,\nTotal,30,\n");
  assert.deepEqual(describeReport(sheet?.report ?? assert.fail()), [
    "4 rows: 2 counted, 2 left out.",
    "Not used: note.",
    "Left out as a title: line 1.",
    "Left out as a total: line 6.",
  ]);
});

it("a BLT file reaches stv as it is", async () => {
  const blt = '2 1\n3 1 2 0\n1 2 0\n0\n"Ada"\n"Bela"\n"Chair"\n';
  assert.equal((await prepare("stv@1.1", blt)).text, blt);
});

it("a custom program gets the whole table as CSV in UTF-8, under a name that a package can have", async () => {
  const files = { program: undefined, data: [{ name: "Zähler 1.xls.csv", bytes }] };
  const [file] = (await getCustomProgramFiles({ draft: emptyDraft, files }, false)).data;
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

it("all choices of a ballot count, whatever their columns are called", async () => {
  const { shown } = await prepare("stv@1.1", "Voter,1st choice,2nd choice,Wahl 3\nEmi,Ada,Bela,Chidi\n");
  assert.deepEqual(shown?.mapping.columns, { 1: "1st choice", 2: "2nd choice", 3: "Wahl 3" });
  assert.deepEqual(shown?.view.roles.slice(0, 5), ["1", "2", "3", "4", "ballots"]);
});

it("only a table with exactly the program's headings is settled without a click", async () => {
  const isSettled = async (text: string) => (await prepare("totals", text)).shown?.isSettled;
  assert.equal(await isSettled("Group,Amount\nA,5\n"), true);
  assert.equal(await isSettled("Shop,Amount\nA,5\n"), false);
  assert.equal(await isSettled("group,amount,Status\nA,5,Failed\n"), false);
});

it("accepting a mapping answers for its columns and scale, but not for its filters or its ballots", async () => {
  const text = "Ward,Rank [Ada],Rank [Bo]\nN,1,2\nN,top,1\nS,top,2\n";
  const opened = await openSheet({ name: "a.csv", bytes: Buffer.from(text) }, { example: "stv" });
  const show = (mapped?: MappedTable) => opened.prepare({}, "candidates=Ada; Bo", [], mapped).shown ?? assert.fail();
  const { key, mapping: proposal } = show();
  const mapping = { ...proposal, unique: undefined, ignore: ["Ward"] };
  const listOpen = (changes: Partial<MappedTable>): string => {
    const { open, isSettled } = show({ key, mapping, isAccepted: false, ...changes });
    return isSettled ? "settled" : open.map(({ kind }) => kind).join();
  };

  assert.equal(listOpen({}), "direction,unused,otherText");
  assert.equal(listOpen({ ignored: ["Ward"], hasDirection: true }), "otherText");
  assert.equal(listOpen({ isAccepted: true }), "otherText");

  const confirmed = { ...mapping, confirmed: ["top"] };
  assert.equal(listOpen({ isAccepted: true, mapping: confirmed }), "settled");
  const filtered = { ...confirmed, ignore: [], where: { Ward: { keep: ["N", "S"] } } };
  assert.equal(listOpen({ isAccepted: true, mapping: filtered }), "public");
});
