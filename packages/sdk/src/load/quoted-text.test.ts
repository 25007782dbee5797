import assert from "node:assert/strict";
import { test } from "node:test";
import { describeReport } from "@quorate/tables/internal";
import { loadProgram } from "./load-program.ts";
import { withFileLines } from "./run-warnings.ts";
import type { ProgramSource } from "./types.ts";

const BREAKS = ["\n", "\r", "\r\n", "\v", "\f", "\u0085", "\u2028", "\u2029"];
const OWN_LINE = /[\p{Cc}\p{Zl}\p{Zp}]forged/u;

/** `X` stands for a cell with a line break. */
const CASES: readonly (readonly [what: string, table: string, source: ProgramSource])[] = [
  ["a report", "name,X\nAda,a\nBo,b", { program: "draw" }],
  ["offered answers", "group,X,other\nAda,1,2\nAda,3,5\nBo,9,4", { program: "totals" }],
  ["a question", "name,X\nAda,7\nBo,3\nCy,12", { program: "draw" }],
  ["a missing column", "group,X\nAda,1", { program: "totals", table: { columns: { amount: "none" } } }],
  [
    "a mapping's error",
    "name,X\nAda,a",
    { program: "draw", table: { mapping: { version: 1, columns: { name: "name" }, ignore: [] } } },
  ],
  ["a ballot's text", "1,2\nAda,Bo\nX,\nX,", { program: "stv", settings: { candidates: "Ada; Bo", seats: "1" } }],
];

for (const [what, table, source] of CASES) {
  test(`a file's text can't start a line in ${what}`, async () => {
    for (const mark of BREAKS) {
      const files = { "t.csv": table.replaceAll("X", `"x${mark}forged"`) };
      const said = await loadProgram({ ...source, files }, { rehearse: true }).then(
        ({ notes = [], tables = [] }) => [...notes, ...tables.map(describeReport)].join(),
        (error: Error) => error.message,
      );

      assert.match(said, /forged/);
      assert.doesNotMatch(said, OWN_LINE);
    }
  });
}

test("nor in a ready program's error", async () => {
  const { tables } = await loadProgram({ program: "totals", files: { "t.csv": "group\nAda\n" } });
  const failed = { kind: "failed", diagnostics: 't.csv, line 2: "x\nforged" is there twice.\n' };

  assert.partialDeepStrictEqual(await withFileLines(failed as Parameters<typeof withFileLines>[0], tables), {
    diagnostics: 't.csv, line 2: "x\\nforged" is there twice.',
  });
});
