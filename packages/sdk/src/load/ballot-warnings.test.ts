import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { fromUtf8 } from "@quorate/core/internal";
import type { TableMapping } from "@quorate/tables/internal";
import { loadProgram } from "./load-program.ts";

const settings = { candidates: "Ada; Bela; Chidy", seats: "1" };

function load(text: string, mapping?: Partial<TableMapping>, more: Record<string, string> = {}) {
  const table = mapping && { mapping: { version: 1, columns: {}, ignore: [], ...mapping } as const };
  return loadProgram({
    program: "stv",
    settings: { ...settings, ...more },
    files: { "t.csv": text },
    ...(table && { table }),
  });
}

const warn = async (...given: Parameters<typeof load>): Promise<string> => (await load(...given)).notes?.join() ?? "";

const MISSPELLED = "1,2\nChidi,Ada\nchidi,CHIDI\nBela,Chidi\nMickey,Ada\n";

test("a candidate on no ballot is named with the commonest other text, which the job doesn't get", async () => {
  const { notes = [], manifest, files } = await load(MISSPELLED);

  assert.match(notes.join(), /no ballot names "Chidy", but 3 name "Chidi"/);
  assert.doesNotMatch(
    inspect([manifest, [...files.values()].map(fromUtf8)], { depth: null, maxStringLength: null }),
    /Chidi/i,
  );
});

test("so is one in a column of lists, with text that is short and safe in a terminal", async () => {
  const text = `\u202e${"x".repeat(200)}`;
  const warning = await warn(`Q\nAda;${text}\n${text};Bela\n`, { ranking: { layout: "list", columns: ["Q"] } });

  assert.match(warning, /but 2 name "\\u\{202e\}x{59}…"/);
});

test("a write-in, an unpopular candidate and a withdrawn one aren't taken for a misspelling", async () => {
  assert.doesNotMatch(await warn(`${MISSPELLED}Chidy,\n`), /no ballot names/);
  assert.doesNotMatch(await warn(`1,2\n${"Ada,Bela\n".repeat(20)}Mickey,\n`), /no ballot names/);
  assert.doesNotMatch(await warn(MISSPELLED, undefined, { withdrawn: "chidy" }), /no ballot names/);
});

test("second votes are said to count if a table has other columns, and none identifies the voter", async () => {
  const text = "Email,1\na,Ada\nb,Bela\n";

  assert.match(await warn(text, { columns: { 1: "1" }, ignore: ["Email"] }), /even a voter's second one/);
  assert.equal(await warn(text, { columns: { 1: "1" }, unique: "Email" }), "");
  assert.equal(await warn("1\nAda\nBela\n"), "");
});
