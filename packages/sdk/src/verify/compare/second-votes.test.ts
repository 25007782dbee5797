// What a count's certificate says about the ballots that were left out.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, readDataNote, utf8, withDataNote } from "@quorate/core/internal";
import type { TableMapping } from "@quorate/tables/internal";
import { loadProgram } from "../../load/load-program.ts";
import { identifyProgram } from "../../programs/identify/identify-program.ts";
import type { IdentifiedJob } from "../../programs/rules/coverage.ts";
import { readChoices } from "../../programs/rules/table-rules.ts";
import { isFailure } from "../findings.ts";
import { listTableFacts } from "../verdict/describe-tables.ts";
import { tableWording } from "../wording/tables.ts";
import { compareTables } from "./tables.ts";

const VOTES = "At,Email,1\n1,a,Ada\n2,a,Bo\n3,b,Ada\n3,b,Bo\n4,c,Ada\n";
const VOTERS = { unique: "Email", time: "At" };

function loadCount(text: string, changes: Partial<TableMapping>): Promise<Package> {
  const mapping = { version: 1, columns: { 1: "1" }, ignore: [], ...changes } as const;
  const settings = { candidates: "Ada; Bo", winners: "1" };
  return loadProgram({ program: "stv", settings, files: { "t.csv": text }, table: { mapping } });
}

/** Checks a job for a reader who requires its own rules, and may have a table. */
async function check(pkg: Package, table?: string) {
  const job = { ...pkg, program: identifyProgram(pkg) } as IdentifiedJob;
  const coverage = { announced: readChoices(job).choices, isComplete: true };
  const found = await compareTables({
    job,
    published: table === undefined ? undefined : utf8(table),
    coverage,
  });
  if (isFailure(found)) return { refusal: found.code };

  const facts = Object.fromEntries(
    found.tables.flatMap((one) => listTableFacts(one, tableWording)).map(({ id, text }) => [id, text]),
  );
  return { facts, caveats: found.doubts };
}

test("second votes are the organizer's claim, until the original table bears it out", async () => {
  const pkg = await loadCount(VOTES, VOTERS);
  const [stated, checked] = [await check(pkg), await check(pkg, VOTES)];

  assert.match(stated.facts?.tableSecondVotes ?? "", /^1 replaced and 2 void, says the organizer\./);
  assert.equal(checked.facts?.tableSecondVotes, "1 replaced and 2 void, as in your table.");
  assert.doesNotMatch(checked.facts?.tableRows ?? "undefined", /undefined/);
});

test("a count can't misstate how many ballots were void or counted", async () => {
  const pkg = await loadCount(VOTES, VOTERS);
  const alter = (from: string, to: string) => withDataNote(pkg, readDataNote(pkg)?.replaceAll(from, to));

  assert.match((await check(alter('"voided":2', '"voided":0'), VOTES)).refusal ?? "", /otherSecondVotes/);
  assert.deepEqual(
    [(await check(pkg)).caveats, (await check(alter('"rows":2', '"rows":3'))).caveats],
    [[], ["tableUnsafe"]],
  );
});

test("only a count that identifies its voters speaks of second votes", async () => {
  const mapping = { version: 1, columns: { group: "Shop", amount: "Net" }, unique: "Shop", ignore: [] } as const;
  const sums = await loadProgram({ program: "totals", files: { "t.csv": "Shop,Net\nA,1\n" }, table: { mapping } });

  for (const pkg of [sums, await loadCount(VOTES, { ignore: ["At", "Email"] })])
    assert.ok(!("tableSecondVotes" in ((await check(pkg)).facts ?? assert.fail())));
});

test("a value that a voter made up for a filtered column is no caveat", async () => {
  const text = "Member,1\nYes,Ada\nMaybe,Bo\n";
  const pkg = await loadCount(text, { where: { Member: { keep: ["Yes"], skip: ["No"], public: true } } });
  assert.deepEqual((await check(pkg, text)).caveats, []);
});

test("a ballot above the heading gets a caveat", async () => {
  const listCaveats = async (title: string) => {
    const text = `${title}\n1\nBo\nBoard\n`;
    return (await check(await loadCount(text, { header: 2, confirmed: ["Board"] }), text)).caveats;
  };
  assert.deepEqual([await listCaveats("Board"), await listCaveats("Ada")], [[], ["tableRows"]]);
});
