import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { fromUtf8 } from "@quorate/core/internal";
import type { TableMapping } from "@quorate/tables/internal";
import { loadProgram } from "./load-program.ts";

const settings = { candidates: "Ada; Bela; Chidy", seats: "1" };

function load(text: string, mapping?: Partial<TableMapping>) {
  const table = mapping && { mapping: { version: 1, columns: {}, ignore: [], ...mapping } as const };
  return loadProgram({
    program: "stv",
    settings,
    files: { "t.csv": text },
    ...(table && { table }),
  });
}

const warn = async (...given: Parameters<typeof load>): Promise<string> => (await load(...given)).notes?.join() ?? "";

test("other text is quoted for the organizer, and the job gets none of it, even once it's confirmed", async () => {
  const text = "1,2\nMickey,Ada\nmickey,Bela\nChidy,\n";
  const { notes = [], ...pkg } = await load(text, { columns: { 1: "1", 2: "2" }, confirmed: ["Mickey"] });

  assert.match(notes.join(), /2 ballots, starting in line 2, have other text .*: "Mickey" \(2\)/);
  assert.doesNotMatch(
    inspect([pkg.manifest, [...pkg.files.values()].map(fromUtf8)], { depth: null, maxStringLength: null }),
    /Mickey/i,
  );
});

test("a count without a valid ballot says why", async () => {
  const mapping = { columns: { 1: "1" }, ignore: ["Why"], confirmed: ["X"] };

  assert.match(await warn("1,Why\n", mapping), /no ballot counts for a candidate. The file has none/);
  assert.match(await warn("1,Why\nX,\nX,\n", mapping), /no ballot counts .* have other text.*"X" \(2\)/);
  assert.match(await warn("1,Why\n,a\novervote,b\n", mapping), /no ballot counts .* is empty .* the same rank/);
});

test("second votes are said to count if a table has other columns, and none identifies the voter", async () => {
  const text = "Email,1\na,Ada\nb,Bela\n";

  assert.match(await warn(text, { columns: { 1: "1" }, ignore: ["Email"] }), /even a voter's second one/);
  assert.equal(await warn(text, { columns: { 1: "1" }, unique: "Email" }), "");
  assert.equal(await warn("1\nAda\nBela\n"), "");
});

test("an ID that most rows share is named even once it's confirmed", async () => {
  const mapping = { columns: { 1: "1" }, unique: "ID", confirmed: ["desk"] };
  assert.match(await warn("ID,1\ndesk,Ada\ndesk,Ada\nb,Bela\n", mapping), /2 of 3 rows have the ID "desk"/);
});
