import assert from "node:assert/strict";
import { test } from "node:test";
import { readCells } from "./read-table.ts";
import type { ReadOptions } from "./types.ts";

/** `/` stands for a line end. */
async function read(text: string, options: ReadOptions = {}) {
  const { source } = await readCells(Buffer.from(text.replaceAll("/", "\n")), options);
  return {
    leftOut: source.leftOut.map(({ line }) => line),
    guessed: source.tally.guessedLines ?? [],
    asked: source.rowDoubts.flatMap(({ lines = [] }) => lines),
  };
}

const MASKED = "Name,Email,Fund,Gift/Ada,a@a.org,Hall,130/Ben,b@b.org,Bell,40/***,,Hall,7000/Dev,d@d.org,Bell,90";

const cases: Record<string, [text: string, leftOut: number[], guessed: number[]]> = {
  "a masked name counts": [MASKED, [], []],
  "so does one in the last line": ["name,amount/Ada,30/Ben,45/***,900", [], []],
  "a masked name with data below it counts even if it's a sum": ["name,amount/Ada,20/Ben,30/***,50/Dev,15", [], [4]],
  "the total of one row, labeled in a later column, is a guess": [
    "fund,name,amount/P,Ada,40/P,Total,40/Q,Ben,7",
    [],
    [3],
  ],
  "a flagged row counts": ["Flag,Name,Seats/,Ada,2/*,Ben,6/,Dev,1", [], []],
  "a whole record whose amount is a sum counts, as a guess": [
    "name,to,amount/Ada,P,20/Ben,Q,20/***,P,40/Dev,Q,5",
    [],
    [4],
  ],
  "a starred sum without its texts is left out, as a guess": [
    "id,name,amount/a,Ada,20/b,Ben,31/*,,51/c,Dev,5",
    [4],
    [4],
  ],
  "SAP's totals are certain": ["|id|name|amount|/|a|Ada|20|/|b|Ben|31|/|*||51|/|c|Dev|5|/", [4], []],
  "a lone subtotal is a guess": ["name,amount/Mint,4/Mint Total,4/Soap,9", [3], [3]],
  "even above a grand total that includes it": ["name,amount/Mint,4/Mint Total,4/Soap,9/Grand total,17", [3, 5], [3]],
  "subtotals are certain if the last group has one": ["name,amount/N,1/N,2/N Total,3/S,4/S Total,4", [4, 6], []],
  "a final sum without a label is a guess": ["name,amount/Ada,10/Ben,25/,35", [4], [4]],
  "a final sum with a label is certain": ["name,amount/Ada,10/Ben,25/Total,35", [4], []],
};

for (const [title, [text, leftOut, guessed]] of Object.entries(cases)) {
  test(title, async () => {
    assert.deepEqual(await read(text, { expected: { columns: [], guessesTotals: true } }), {
      leftOut,
      guessed,
      asked: [],
    });
    assert.deepEqual((await read(text)).asked, guessed);

    const skipped = await read(text, { skipLines: guessed });
    assert.deepEqual(skipped, { leftOut: [...new Set([...leftOut, ...guessed])], guessed: [], asked: [] });

    const kept = await read(text, { keepLines: guessed });
    assert.deepEqual(kept, { leftOut: leftOut.filter((line) => !guessed.includes(line)), guessed: [], asked: [] });
  });
}

test("a starred line can still be skipped", async () => {
  assert.deepEqual((await read(MASKED, { skipLines: [4] })).leftOut, [4]);
});
