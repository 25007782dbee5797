// Solidity test coverage, measured by Hardhat on an instrumented copy. Mutants cover branches by forcing each condition
// to true and to false.
import { spawnSync } from "node:child_process";
import { cpSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { root } from "../lib/workspace.ts";
import { type Figures, runPart } from "./part.ts";

const COPY = join(root, ".cache", "coverage");
/** Contracts that are written by hand; the verifiers of snarkjs are tested with proofs in test/circuits. */
const OWN = /^contracts\/(?!generated\/)/;
/**
 * Tests that cannot pass where code is instrumented: `open` writes its event beyond the free memory pointer, between
 * blocks of assembly that allocate nothing, and Hardhat puts calls between them that do. One measures gas, which those
 * calls cost too.
 */
const UNINSTRUMENTED = "^test_(OpenEscrowsLocksAndEmits|KeyWrapsOfAnyLengthAreLogged|WhoeverSettlesPaysForTheCallback)";

/** Parses Hardhat's table into each file's lowest percentage. Its machine-readable report lacks statement coverage. */
export function readTable(output: string): readonly { readonly file: string; readonly percents: readonly number[] }[] {
  const rows = output.matchAll(/^\W*?([\w./-]+\.sol)\W+?([\d.]+)\s+\W\s+([\d.]+)\s/gm);
  return [...rows].map(([, file = "", ...percents]) => ({ file, percents: percents.map(Number) }));
}

function measure(): Figures {
  rmSync(COPY, { recursive: true, force: true });
  for (const path of ["contracts", "test/contracts", "scripts/build", "hardhat.config.ts", "package.json"]) {
    cpSync(join(root, path), join(COPY, path), { recursive: true });
  }
  symlinkSync(join(root, "node_modules"), join(COPY, "node_modules"));
  const hardhat = join(root, "node_modules/hardhat/dist/src/cli.js");
  const args = ["test", "solidity", "--coverage", "--grep", "^test", "--grep-exclude", UNINSTRUMENTED];
  const env = { ...process.env, HARDHAT_DISABLE_TELEMETRY: "true", NO_COLOR: "1", FORCE_COLOR: "0" };
  const options = { cwd: COPY, env, encoding: "utf8", maxBuffer: 1 << 28 } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [hardhat, ...args], options);
  if (status !== 0) throw new Error(`the instrumented tests fail:\n${`${stdout}${stderr}`.slice(-4000)}`);
  const files = readTable(stdout).filter(({ file }) => OWN.test(file));
  for (const { file, percents } of files)
    if (Math.min(...percents) < 100) console.error(`${file}: ${percents.join(", ")} %`);
  const [lines = 0, statements = 0] = [0, 1].map((at) => Math.min(...files.map(({ percents }) => percents[at] ?? 0)));
  return { lines, statements, failed: files.length === 0 ? 1 : 0 };
}

await runPart(import.meta.url, {
  about: `Fails unless the Solidity tests reach every line and statement of contracts/, generated verifiers aside. Takes some minutes: an
instrumented compilation. Invariants do not run: what only they reach counts as missed.`,
  least: { lines: 100, statements: 100 },
  pieces: () => [{ name: "coverage", sources: ["test/contracts"], run: measure }],
});
