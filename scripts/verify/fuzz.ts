// Long runs of the fuzz properties in test/contracts.
import { filesWith } from "./invariants.ts";
import { type Piece, runPart } from "./part.ts";

const RUNS = 100_000;

/** A piece for each test file that has properties. */
export function fuzzPieces(): readonly Piece[] {
  return filesWith("testFuzz_", { fuzz: { runs: RUNS } }, (outcomes) => {
    return { properties: outcomes.length, runsEach: Math.min(...outcomes.map(({ runs }) => runs)) };
  });
}

await runPart(import.meta.url, {
  about: `Tries each property, \`testFuzz_…\`, with ${RUNS} inputs. Needs a current build.`,
  least: { properties: 1, runsEach: RUNS },
  pieces: fuzzPieces,
});
