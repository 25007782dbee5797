// `npm run verify:contracts`: every contract check at full length. The test tiers run short profiles of most of them.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { readOptions } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";
import { listContracts } from "./verify/contract.ts";

const USAGE = `usage: npm run verify:contracts -- [options]

Attacks against weakened contracts, invariants and fuzz at length, the contracts beside a model, proofs, Slither, coverage and mutants; two
parts at a time. Takes hours on two cores. What held is not run again until something changes that it depends on, so that a run that
was ended goes on where it was.

  --only <part>   one of attacks, invariants, fuzz, differential, formal, slither, coverage, mutation, orders, directory; may be repeated
  --contract <name>
                  only the checks of one contract beside the markets, such as RewardDistributor: its tests, its properties and
                  invariants at length, and every mutant of it. Takes minutes; may be repeated
  --again         run also what held before
  --at-once <n>   parts beside each other, a core and 1 GB of memory each (2)
  --json          one line of JSON last on standard output, everything else on standard error
  --help          print this

Each part is a script with its own --help: scripts/verify/<part>.ts, test/differential/differential.ts, or
scripts/verify/contract.ts for orders and directory.`;

/** In the order of the summary line. */
const PARTS = [
  "attacks",
  "invariants",
  "fuzz",
  "differential",
  "formal",
  "slither",
  "coverage",
  "mutation",
  "orders",
  "directory",
];
/** The slowest start first. */
const LONGEST = ["invariants", "fuzz", "differential", "attacks"];

/** The parts that run every mutant of some contracts. Their other checks belong to the other parts. */
const MUTANTS: Readonly<Record<string, string>> = {
  orders: "^(JobOrders|OrderConsumer)/(tests|mutants)$",
  directory: "^MarketDirectory/(tests|mutants)$",
};

const scriptFor = (part: string): string =>
  `${part === "differential" ? "test/differential" : "scripts/verify"}/${part}.ts`;

/** Runs a script in its own process, since each saturates a core. Returns its last line; the rest is for people. */
async function run(argv: readonly string[]): Promise<{ readonly held: boolean; readonly line: string }> {
  const child = spawn(process.execPath, argv, { cwd: root, stdio: ["ignore", "pipe", "inherit"] });
  const [[code], output] = await Promise.all([once(child, "close"), text(child.stdout)]);
  return { held: code === 0, line: output.trim().split("\n").at(-1) ?? "" };
}

const flag = { type: "boolean" } as const;
const { only, contract, again, json, ...options } = readOptions(USAGE, {
  only: { type: "string", multiple: true },
  contract: { type: "string", multiple: true },
  "at-once": { type: "string", default: "2" },
  again: flag,
  json: flag,
});
const unknown = only?.find((name) => !PARTS.includes(name));
const concurrency = Number(options["at-once"]);
if (unknown !== undefined) throw new Error(`there is no part ${unknown}: ${PARTS.join(", ")}`);
const missing = contract?.find((name) => !listContracts().has(name));
if (missing !== undefined)
  throw new Error(`--contract takes one of ${[...listContracts().keys()].join(", ")}, not ${missing}`);
if (contract !== undefined && only !== undefined) throw new Error("use either --contract or --only");
if (!Number.isSafeInteger(concurrency) || concurrency < 1) throw new Error("--at-once takes a whole number from 1 on");

const { held: isBuilt } = await run([join(root, "node_modules/hardhat/dist/src/cli.js"), "build", "--quiet"]);
if (!isBuilt) process.exit(1);
const wanted = [...new Set(contract ?? [...LONGEST, ...PARTS])].filter((name) => only?.includes(name) ?? true);
const figures: Record<string, unknown> = {};
const fallen: string[] = [];
const work = async (): Promise<void> => {
  for (let name = wanted.shift(); name !== undefined; name = wanted.shift()) {
    console.error(`${name}: begins`);
    const pieces = contract === undefined ? MUTANTS[name] : `^${name}/`;
    const script = pieces ? [scriptFor("contract"), pieces] : [scriptFor(name)];
    const { held, line } = await run([...script, ...(again ? ["--again"] : [])]);
    console.error(`${held ? "✔" : "✘"} ${name}: ${line || "did not come to its end"}`);
    figures[name] = line === "" ? null : JSON.parse(line);
    if (!held) fallen.push(name);
  }
};
await Promise.all(Array.from({ length: concurrency }, work));
// In the listed order, not the order of completion.
const shown = (contract ?? PARTS).filter((name) => name in figures).map((name) => [name, figures[name]]);
const verdict = fallen.length === 0 ? "all parts hold" : `not held: ${fallen.join(", ")}`;
console.log(json ? JSON.stringify(Object.fromEntries(shown)) : verdict);
process.exitCode = fallen.length === 0 ? 0 : 1;
