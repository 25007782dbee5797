import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { checkOutRelease } from "../../../scripts/lib/releases.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import type { Call } from "./compare/call.ts";
import { compareCalls, type Difference, formatDifference, listCalls, SEED } from "./compare/compare.ts";
import { CORRECTIONS } from "./compare/corrections.ts";

const calls = listCalls();

const listFaults = (differences: readonly Difference[]): readonly string[] =>
  differences.filter(({ correction }) => correction === undefined).map(formatDifference);

test("every call keeps its result, its rules hash and its run, except for the corrected results", {
  timeout: 1_800_000,
}, async (t) => {
  t.diagnostic(`SEED=${SEED}: ${calls.size} calls`);
  const differences = await compareCalls(root, calls);
  assert.deepEqual(listFaults(differences), []);

  const unused = CORRECTIONS.filter((each) => !differences.some(({ correction }) => correction === each));
  assert.deepEqual(unused, [], "every correction is needed");
});

test("the upgrade page shows every corrected result", () => {
  const page = readFileSync(join(root, "docs/upgrading.md"), "utf8");
  for (const { row } of CORRECTIONS) assert.ok(page.includes(row), row);
});

test("the calls include scripts and tables of the docs, the examples and the tests", () => {
  const found = [...calls.values()].map(({ origin, source }) => `${origin} ${source.program}`).join("\n");
  for (const place of [/^docs\/.* totals\.py$/m, /^docs\/.* totals$/m, /quorate\.json/, /\.csv stv$/m, /\.xlsx /])
    assert.match(found, place);
  for (const ending of ["js", "py", "rb", "lua", "sql"]) assert.ok(found.includes(`.test.ts main.${ending}\n`), ending);
});

for (const [mistake, text, change] of [
  ["a comment that renames a file", "// Adds up the exports", /"ok 350\\n" became "ok 100\\n"/],
  ["a total of years", "District,Year built\nNorth,1898", /"ok \w+" became "ok \w+": totals/],
] as const)
  test(`0.4.0 in place of the checkout fails for ${mistake}`, async () => {
    const hasText = ({ source }: Call): boolean =>
      Object.values(source.files ?? {})
        .join()
        .startsWith(text);
    const chosen = new Map([...calls].filter(([, call]) => hasText(call)));
    const faults = listFaults(await compareCalls(checkOutRelease("0.4.0"), chosen)).join("\n");

    assert.match(faults, change);
    assert.match(faults, /since 0\.3\.0, its run isn't found/);
  });
