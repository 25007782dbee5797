import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { root } from "../../../scripts/lib/workspace.ts";
import type { Call } from "./compare/call.ts";
import { compareCalls, type Difference, formatDifference, listCalls, SEED } from "./compare/compare.ts";
import { CORRECTIONS } from "./compare/corrections.ts";
import { type PaidRuns, startPaidRuns } from "./compare/runs.ts";
import { TABLE_JOBS } from "./compare/table-jobs.ts";
import { VERDICT_CORRECTIONS } from "./compare/verdict-corrections.ts";
import { type Check, compareVerdicts, getVerdict } from "./compare/verdicts.ts";

const calls = listCalls();

let paid: PaidRuns;
before(async () => {
  paid = await startPaidRuns();
});
after(() => paid.stop());

const listFaults = (differences: readonly Difference[]): readonly string[] =>
  differences.filter(({ correction }) => correction === undefined).map(formatDifference);

function assertCorrected(differences: readonly Difference[], corrections: readonly Difference["correction"][]): void {
  assert.deepEqual(listFaults(differences), []);

  const unused = corrections.filter((each) => !differences.some(({ correction }) => correction === each));
  assert.deepEqual(unused, [], "every correction is needed");
}

test("every call keeps its result, its rules hash and its run, except for the corrected results", {
  timeout: 1_800_000,
}, async (t) => {
  t.diagnostic(`SEED=${SEED}: ${calls.size} calls`);
  assertCorrected(await compareCalls("checkout", calls, paid), CORRECTIONS);
});

test("no honest job's verdict falls and no dishonest one's rises, except for the corrected verdicts", async () => {
  assertCorrected(await compareVerdicts("checkout"), VERDICT_CORRECTIONS);
});

const TODAY = {
  hash: "a hash",
  view: "the original",
  announcer: "checkout",
  maker: "checkout",
  checker: "checkout",
} as const;

test("0.4.0 certifies every job, so that each has a verdict to compare with", async () => {
  for (const job of Object.keys(TABLE_JOBS))
    assert.notEqual(await getVerdict({ ...TODAY, job, announcer: "0.4.0", maker: "0.4.0" }), "stopped", job);
});

test("no dishonest job is green for a reader who has the original", async () => {
  for (const [job] of Object.entries(TABLE_JOBS).filter(([, { cheat }]) => cheat !== undefined))
    for (const maker of ["0.4.0", "0.5.0", "checkout"] as const)
      assert.match(await getVerdict({ ...TODAY, job, maker }), /refused|amber/, `${job}, made by ${maker}`);
});

// Without a hash, with it, and with the original too.
for (const [job, expected] of Object.entries({
  "a public filter": { "0.4.0": "amber refused refused", "0.5.0": "amber green green", checkout: "amber green green" },
  "a private filter": {
    "0.4.0": "refused refused refused",
    "0.5.0": "amber amber amber",
    checkout: "amber amber amber",
  },
  "a final total": {
    "0.4.0": "amber refused refused",
    "0.5.0": "amber refused refused",
    checkout: "amber green green",
  },
  "no final total": {
    "0.4.0": "amber refused refused",
    "0.5.0": "amber refused refused",
    checkout: "amber green green",
  },
}))
  test(`released checkers refuse only what is new to them if a mapping states ${job}`, async () => {
    const demands: Partial<Check>[] = [{ hash: "no hash", view: "the data" }, { view: "the data" }, {}];
    const found: Record<string, string> = {};

    for (const checker of ["0.4.0", "0.5.0", "checkout"] as const) {
      const verdicts = await Promise.all(demands.map((demand) => getVerdict({ ...TODAY, ...demand, job, checker })));
      found[checker] = verdicts.join(" ");
    }
    assert.deepEqual(found, expected);
  });

test("the upgrade page shows every corrected result and verdict", () => {
  const page = readFileSync(join(root, "docs/upgrading.md"), "utf8");
  for (const { row } of [...CORRECTIONS, ...VERDICT_CORRECTIONS]) assert.ok(page.includes(row), row);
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
    const faults = listFaults(await compareCalls("0.4.0", chosen, paid)).join("\n");

    assert.match(faults, change);
    assert.match(faults, /since 0\.3\.0, its run isn't found/);
  });

test("0.5.0 in place of the checkout fails for paying twice through sdk/jobs", async () => {
  const chosen = new Map([...calls].filter(([, { origin }]) => origin === "variation: an unused column"));
  const faults = listFaults(await compareCalls("0.5.0", chosen, paid)).join("\n");
  assert.match(faults, /since 0\.4\.0, its run isn't found by sdk\/jobs, sdk\/jobs with an id:/);
});

for (const job of ["another column, behind a filter on names", "other rows, behind a filter on names"])
  test(`0.5.0 in place of the checkout fails for ${job}`, async () => {
    const faults = listFaults(await compareVerdicts("0.5.0", [job])).join("\n");
    assert.match(faults, /since 0\.4\.0, refused became amber: .* with the original/);
  });
