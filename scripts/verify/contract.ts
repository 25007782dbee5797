// The checks that apply to one contract beside the markets. Coverage isn't measured: a statement that no test runs
// leaves a mutant alive.
import { existsSync, globSync } from "node:fs";
import { basename, join } from "node:path";
import { root } from "../lib/workspace.ts";
import { fuzzPieces } from "./fuzz.ts";
import { campaigns } from "./invariants.ts";
import { findMutants } from "./mutants.ts";
import { countKills, plantAndJudge } from "./mutation.ts";
import { type Figures, type Piece, runPart } from "./part.ts";
import * as solidity from "./solidity.ts";

/** Mutants that no test can notice, by the reason why they behave like the original. */
const EQUIVALENT: Readonly<Record<string, readonly string[]>> = {
  "Equal amounts have returned one line earlier.": ["RewardDistributor._send: sent < amount → sent <= amount"],
  "The call returns at most one byte, into scratch space that nothing reads.": [
    "ConsumerCalls._call: 0x00 → 0x1 in call(callbackGas, consumer, 0, add(data, 0x20), mload(data), 0x00, 0x00)",
  ],
  "After the first bid, the order stays possible. The condition only saves gas.": [
    "BatchAuction.bid: bids.length == 0 && !_canOrder() → !_canOrder()",
  ],
  "A value at the limit is the limit.": [
    "OrderConsumer._clamp: value < minimum → value <= minimum",
    "OrderConsumer._clamp: value > maximum → value >= maximum",
  ],
  "The market reports an outcome only for an accepted job.": [
    "ResultPayout.onJobSettled: status == JobStatus.Accepted && outcome == OUTCOME_OK → outcome == OUTCOME_OK",
  ],
};

const getTestFile = (name: string): string => `test/contracts/${name}.t.sol`;

/** What is checked for a contract. */
type Scope = {
  /** Fully qualified name of what its tests deploy. */
  readonly deployed: string;
  /** Where mutants are planted. */
  readonly files: readonly string[];
  readonly tests: readonly string[];
};

/** Contracts that are more than one deployable file with one test file. */
const SCOPES: Readonly<Record<string, Partial<Scope>>> = {
  JobOrders: {
    // The interfaces have no mutants, but planting makes `pure` functions `view`.
    files: globSync("contracts/{JobOrders,orders/*,types/OrderTermsLib,interfaces/IJobOrders*}.sol", {
      cwd: root,
    }).sort(),
    tests: ["JobOrders", "attacks/Orders", "invariants/OrderInvariants"].map(getTestFile),
  },
  OrderConsumer: { deployed: "test/contracts/support/TestConsumer.sol:TestConsumer" },
};

/** Source files by contract name, for every contract that has its own test file and isn't part of a market. */
export function listContracts(): ReadonlyMap<string, string> {
  const markets = solidity.readSources([solidity.JOB_MARKET, solidity.QUERY_MARKET].map(solidity.getFile));
  const files = globSync("contracts/**/*.sol", { cwd: root }).sort();
  const named = files.filter((file) => !markets.has(file)).map((file) => [basename(file, ".sol"), file] as const);
  return new Map(named.filter(([name]) => existsSync(join(root, getTestFile(name)))));
}

/** The build without the tests of other contracts. */
function loadWithTests({ tests }: Scope): solidity.Artifacts {
  const isNeeded = (artifact: string): boolean =>
    !artifact.includes(".t.sol:") || tests.includes(solidity.getFile(artifact));
  return new Map([...solidity.loadArtifacts()].filter(([artifact]) => isNeeded(artifact)));
}

async function runUnitTests(name: string, scope: Scope): Promise<Figures> {
  const outcomes = await solidity.runTests(loadWithTests(scope), () => true, "^test_");
  if (outcomes.length === 0) throw new Error(`${getTestFile(name)} has no compiled tests: build first`);
  const failed = outcomes.filter(({ failure }) => failure !== undefined);
  for (const { test, failure } of failed) console.error(`${getTestFile(name)} ${test}: ${failure}`);
  return { tests: outcomes.length, failed: failed.length };
}

async function runMutants(name: string, scope: Scope): Promise<Figures> {
  if (
    solidity
      .readSources([getTestFile(name)])
      .get(getTestFile(name))
      ?.includes(`new ${name}(`)
  )
    throw new Error(`${getTestFile(name)} compiles ${name} into itself, so it sees no mutant: deploy with vm.getCode`);
  const { deployed, files } = scope;
  const sources = solidity.readSources([solidity.getFile(deployed)]);
  const found = findMutants(sources, files);
  const [contracts, artifacts] = [[deployed], loadWithTests(scope)];
  const judged = await plantAndJudge({ contracts, sources, files, found, drawn: found, artifacts });
  if (judged.length === 0) throw new Error(`${name} has no mutants`);
  return countKills(judged, EQUIVALENT);
}

function listPieces([name, file]: readonly [string, string]): readonly Piece[] {
  const scope = { deployed: `${file}:${name}`, files: [file], tests: [getTestFile(name)], ...SCOPES[name] };
  const sources = scope.tests;
  const pick = (kind: string, pieces: readonly Piece[]): readonly Piece[] =>
    pieces.filter((piece) => sources.includes(piece.name)).map((piece) => ({ ...piece, name: `${name}/${kind}` }));
  const mutator = ["scripts/verify/mutants.ts", "scripts/verify/mutation.ts"];
  return [
    { name: `${name}/tests`, sources, run: () => runUnitTests(name, scope) },
    { name: `${name}/mutants`, sources: [...sources, ...mutator], run: () => runMutants(name, scope) },
    ...pick("fuzz", fuzzPieces()),
    ...pick("invariants", campaigns()),
  ];
}

await runPart(import.meta.url, {
  about: `For each contract beside the markets, runs test/contracts/<Name>.t.sol: its tests, then the same against every mutant of the contract,
then its properties and invariants at length. A mutant that no test notices fails, unless EQUIVALENT says why. Pieces are called
<Name>/tests, <Name>/mutants, <Name>/fuzz and <Name>/invariants. Needs a current build.`,
  least: { tests: 1, mutants: 1 },
  pieces: () => [...listContracts()].flatMap(listPieces),
});
