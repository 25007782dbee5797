import assert from "node:assert/strict";
import { test } from "node:test";
import { findProgram } from "@quorate/programs";
import { expectTable, prepareTable } from "../prepare-table.ts";
import { readCells } from "../read-table.ts";

const program = findProgram("totals") ?? assert.fail();

/** The rows that count, or what stops the table. */
async function read(last: string, endsWithTotal: boolean | undefined, keepLines?: number[]): Promise<string> {
  const bytes = Buffer.from(`Shop,Net,Rate\nNorth,5,3\nSouth,5,4\n${last}\n\n`);
  const cells = await readCells(bytes, { keepLines, expected: expectTable(program) });
  const mapping = { version: 1, columns: { group: "Shop", amount: "Net" }, ignore: ["Rate"], endsWithTotal } as const;

  try {
    const { input } = prepareTable(cells, program, { mapping });
    return input === undefined ? "asks" : `${input.report.rows} rows`;
  } catch (error) {
    return (error as Error).message;
  }
}

const cases: Record<string, [Parameters<typeof read>, RegExp]> = {
  "a row that is a sum by chance isn't the stated total": [["West,10,7", true], /counts as data/],
  "a stated total may hold anything in its unused cells": [["Total,10,3.5", true], /^2 rows/],
  "a sum without a label is a question": [[",10,7", undefined], /^asks/],
  "a stated total answers it": [[",10,7", true], /^2 rows/],
  "a file that lacks its stated total loses no row": [["West,11,2", true], /last line counts as data/],
  "a sum in an unused column settles nothing": [["Total Energy,,7", true], /^asks/],
  "a row that only sounds like the stated total is still a question": [["Total Energy,11,2", true], /^asks/],
  "a stated total can't be counted": [["Total,10,7", true, [4]], /last line counts as data/],
  "a file without a total passes if none is stated": [["Both,10,3.5", false], /^3 rows/],
  "one with a total doesn't": [["Total,10,7", false], /line 4 is a total, but/],
};

for (const [title, [given, expected]] of Object.entries(cases))
  test(title, async () => assert.match(await read(...given), expected));
