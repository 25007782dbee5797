// Proves the markets' accounting and verdicts with the compiler's SMTChecker (CHC engine, z3 solver).
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ensureDebianPackages, isCi } from "../test/debian.ts";
import { type Figures, runPart } from "./part.ts";
import { readSources, runCompiler, type Sources } from "./solidity.ts";

/** Solver timeout per assertion and strategy. */
const TIMEOUT_SECONDS = 60;
/** z3 strategies, tried in turn until one answers. None of them finds every proof. */
const WAYS: readonly (readonly string[])[] = [
  ["rewriter.pull_cheap_ite=true", "fp.spacer.mbqi=false"],
  ["rewriter.pull_cheap_ite=true", "fp.spacer.q3.use_qgen=true", "fp.spacer.mbqi=false", "fp.spacer.ground_pobs=false"],
  ["rewriter.pull_cheap_ite=true"],
  [],
];

const BOOKS = "contracts/base/Books.sol";
const AMOUNTS = "contracts/types/Amounts.sol";
const TALLY = "contracts/types/Tally.sol";
const FORMAL = "test/contracts/formal";
/** Contracts whose assertions are proved, each with a bug that must break the proof to show that it isn't vacuous. */
const PROOFS: readonly (readonly [contract: string, file: string, buggy: string, found: string, planted: string])[] = [
  ["AmountsProof", `${FORMAL}/AmountsProof.sol`, AMOUNTS, "- _raised(amount)", "- amount"],
  ["ConservationProof", `${FORMAL}/ConservationProof.sol`, AMOUNTS, "/ UPPER", "/ (UPPER / 2)"],
  ["VerdictProof", `${FORMAL}/VerdictProof.sol`, TALLY, "if (!agreed && atStake)", "if (!agreed)"],
  ["EnterProof", `${FORMAL}/BooksProof.sol`, BOOKS, "_totals[token].addLower(amount)", "_totals[token]"],
];
/** The compiler's messages about an assertion. */
const PROVED = "CHC: Assertion violation check is safe";
const REFUTED = "CHC: Assertion violation happens here";
const UNKNOWN = "CHC: Assertion violation might happen here";

/** The compiler's verdict on each assertion in a contract. `toFirst` stops at the first unproved one. */
export function prove(sources: Sources, file: string, contract: string, toFirst = false): readonly string[] {
  const scratch = mkdtempSync(join(tmpdir(), "quorate-formal-"));
  try {
    let done = false;
    const smtSolver = (query: string): { contents: string } => {
      const path = join(scratch, "query.smt2");
      writeFileSync(path, query);
      for (const way of done ? [] : WAYS) {
        const argv = ["-smt2", ...way, `-T:${TIMEOUT_SECONDS}`, path];
        const { stdout } = spawnSync("z3", argv, { encoding: "utf8", maxBuffer: 2 ** 30 });
        // For Horn clauses, `sat` means that the assertion holds.
        done = toFirst && stdout.startsWith("unsat");
        if (/^(sat|unsat)/.test(stdout)) return { contents: stdout };
      }
      done = toFirst;
      return { contents: "unknown\n" };
    };
    const modelChecker = {
      engine: "chc",
      solvers: ["smtlib2"],
      targets: ["assert"],
      timeout: 0,
      contracts: { [file]: [contract] },
      showProvedSafe: true,
      showUnproved: true,
    };
    const settings = { modelChecker, outputSelection: { "*": { "": ["ast"] } } };
    const { errors = [] } = runCompiler(sources, settings, { smtSolver });
    const broken = errors.find(({ severity }) => severity === "error");
    if (broken !== undefined) throw new Error(broken.formattedMessage);
    const outcomes = errors.flatMap(({ message, sourceLocation: at }) => {
      const outcome = [PROVED, REFUTED, UNKNOWN].find((start) => message.startsWith(start));
      return outcome === undefined || at?.file !== file ? [] : [[`${at.start}:${at.end}`, outcome] as const];
    });
    return [...new Map(outcomes).values()];
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function proveAndPlant([contract, file, buggy, found, planted]: (typeof PROOFS)[number]): Figures {
  const z3 = { name: "z3", program: "z3", why: "proofs about the contracts" };
  const missing = ensureDebianPackages([z3], isCi);
  if (missing !== undefined) throw new Error(missing);
  const sources = readSources([file]);
  const source = sources.get(buggy) ?? "";
  if (!source.includes(found)) throw new Error(`${contract}: ${buggy} has no "${found}"`);
  const outcomes = prove(sources, file, contract);
  const bugged = prove(new Map(sources).set(buggy, source.replaceAll(found, planted)), file, contract, true);
  if (!bugged.includes(REFUTED)) throw new Error(`${contract}: the solver found no counterexample for a planted bug`);
  const proved = outcomes.filter((outcome) => outcome === PROVED).length;
  const unknown = outcomes.filter((outcome) => outcome === UNKNOWN).length;
  return { proved, unknown, failed: outcomes.length - proved };
}

await runPart(import.meta.url, {
  about: `Proves every assert of ${FORMAL}, from any state and for every argument, then plants a bug for each contract in a copy of the
sources and sees that an assert is refuted. Needs z3.`,
  least: { proved: 32 },
  pieces: () => PROOFS.map((proof) => ({ name: proof[0], sources: [FORMAL], run: () => proveAndPlant(proof) })),
});
