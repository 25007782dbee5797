// Long runs of the invariants in test/contracts, followed by bugs planted in the job market that must each break one.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../lib/workspace.ts";
import { getPatchPath } from "./attacks.ts";
import { type Piece, runPart } from "./part.ts";
import { compileWeakened, JOB_MARKET, loadArtifacts, type Outcome, runTests } from "./solidity.ts";

/** Handlers never revert: one that does is broken. */
const LONG = { runs: 512, depth: 256, failOnRevert: true, shrinkRunLimit: 200 };
const SHORT = { runs: 16, depth: 64, failOnRevert: true, shrinkRunLimit: 0 };

const read = (file: string): string => readFileSync(join(root, file), "utf8");

/** The numbered invariants of a suite, by number. */
export function numberedInvariants(source: string): ReadonlyMap<number, string> {
  const found = source.matchAll(/\bfunction\s+invariant_(\d+)_(\w+)\s*\(/g);
  return new Map([...found].map(([, number, name]) => [Number(number), name as string]));
}

/** A piece for each test file with tests of the given kind. Reports failures. */
export function filesWith(
  kind: string,
  config: object,
  count: (outcomes: readonly Outcome[], file: string) => object,
): readonly Piece[] {
  const files = globSync("test/contracts/**/*.t.sol", { cwd: root }).sort();
  return files.flatMap((file) => {
    const run: Piece["run"] = async () => {
      const outcomes = await runTests(loadArtifacts(), (name) => name.startsWith(`${file}:`), `^${kind}`, config);
      if (outcomes.length === 0) throw new Error(`${file} has no ${kind}: build before`);
      const failed = outcomes.filter(({ failure }) => failure !== undefined);
      for (const { test, failure } of failed) console.error(`${file} ${test}: ${failure}`);
      return { ...count(outcomes, file), failed: failed.length };
    };
    return read(file).includes(`function ${kind}`) ? [{ name: file, sources: [file], run }] : [];
  });
}

/** A piece for each test file that has invariants. */
export function campaigns(): readonly Piece[] {
  return filesWith("invariant_All", { invariant: LONG }, ([campaign], file) => {
    return { count: numberedInvariants(read(file)).size, callsEach: campaign?.runs };
  });
}

/** The README's table of bugs, each with the invariant that it breaks. */
function plantedBugs(): readonly Piece[] {
  const rows = read("test/contracts/README.md").matchAll(/patches\/(\w+)\.patch\) \| (\d+), `(\w+)` \|/g);
  return [...rows].map(([, bug = "", number, name]) => {
    const run: Piece["run"] = async () => {
      const artifacts = new Map([...loadArtifacts(), ...compileWeakened(getPatchPath(bug), JOB_MARKET)]);
      const isSuite = (suite: string): boolean => suite.endsWith(":JobInvariantsTest");
      const [outcome] = await runTests(artifacts, isSuite, `^invariant_${number}_${name}\\(`, { invariant: SHORT });
      if (!outcome?.failure?.startsWith("Broken("))
        throw new Error(`${bug} does not break ${name}: ${outcome?.failure}`);
      return { bugs: 1, failed: 0 };
    };
    return { name: bug, sources: [getPatchPath(bug)], run };
  });
}

await runPart(import.meta.url, {
  about: `Plays one campaign of ${LONG.runs} runs of ${LONG.depth} calls for each file of invariants and checks all of them after each call. Then
plants the bugs that test/contracts/README.md lists, each of which has to break the invariant that is named there. Needs a current build.`,
  least: { count: 40, callsEach: LONG.runs * LONG.depth, bugs: 1 },
  pieces: () => [...campaigns(), ...plantedBugs()],
});
