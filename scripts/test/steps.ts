// The steps of `npm test`, as data: add a step by a line. `scripts/test.ts` runs them, this table says what they are.
import { globSync } from "node:fs";
import { join, sep } from "node:path";
import { TSC } from "../lib/compile.ts";
import { packageNames, root } from "../lib/workspace.ts";

/** One command of a step; counts as one test, passed when it exits with 0. */
export type Command = {
  /** Names it in reports, as a claim. */
  readonly name: string;
  /** Program and arguments, run in the repository's root; `node` is the running Node. */
  readonly argv: readonly string[];
};

/** What a step runs. */
export type Work =
  | { readonly kind: "commands"; readonly commands: readonly Command[] }
  /**
   * node:test over files, one after the other: each in a process of its own, or all in one, which loads what they share once. In one
   * process, hooks outside of any `describe` are those of all files.
   */
  | {
      readonly kind: "node-test";
      readonly files: readonly string[];
      readonly isolation: "process" | "none";
    }
  /** A test task of Hardhat, as `["test", "solidity"]`. */
  | { readonly kind: "hardhat"; readonly task: readonly string[] };

/** A step of `npm test`. */
export type Step = {
  readonly name: string;
  /** The part of a core that it keeps busy. What takes all of one, and has others waiting for blocks beside it, gets what they leave. */
  readonly load: number;
  /** Steps that must have passed before. */
  readonly after?: readonly string[];
  /** Part of `npm run check`. */
  readonly fast?: true;
  /** The step is ended and failed after this; 20 minutes unless told. */
  readonly timeoutMs?: number;
  readonly work: Work;
};

/** Limit of steps that start chains and processes, on a machine that is busy with others as well. */
const LONG_MS = 45 * 60_000;

/** Folders of tests that aren't like the others, the longest first. Files with hooks that others mustn't get have a process each. */
const FOLDERS: Readonly<Record<string, Partial<Step> & { readonly isolation?: "process" }>> = {
  "e2e web": { load: 0.9, after: ["compile", "sizes"] },
  "e2e start": { load: 0.5, after: ["packed"], isolation: "process" },
  "e2e cli": { load: 0.5 },
  "integration agent": { load: 0.4 },
  "e2e chaos": { load: 0.4 },
  "integration sdk": { load: 0.4 },
  "e2e queries": { load: 0.4 },
  "integration attacks": { load: 0.4, after: ["compile"] },
  "integration cluster": { load: 0.5 },
  "unit domain": { load: 0.4 },
  // Its programs have limits of time.
  "unit sandbox": { load: 0.9 },
  "integration pack": { after: ["packed"], isolation: "process" },
  "integration chain": { isolation: "process" },
  "integration contracts": { after: ["compile"] },
  "integration queries": { after: ["compile"] },
  "integration differential": { after: ["compile"] },
};

/** The steps of all folders below `test/e2e` and `test/integration`, in the order of the table, then the rest. */
function folders(): readonly Step[] {
  const files = globSync("test/{e2e,integration}/*/**/*.test.ts", { cwd: root });
  const found = new Set(files.map((file) => file.split(sep).slice(1, 3).join(" ")));
  const names = [...Object.keys(FOLDERS), ...[...found].sort()].filter((name) => found.has(name));
  return [...new Set(names)].map((name) => {
    const { isolation = "none", ...step } = FOLDERS[name] ?? {};
    const work = tests(`test/${name.replace(" ", "/")}/**/*.test.ts`, isolation);
    return { load: 1, timeoutMs: LONG_MS, ...step, name, work };
  });
}

/** Its cache takes a file with warnings for a good one, so it doesn't outlive a failure. */
const SOLHINT =
  "node_modules/.bin/solhint --disc --cache --max-warnings 0 '{contracts,test/contracts}/**/*.sol' || { rm -rf node_modules/.cache/solhint; exit 1; }";

/** A command of an installed tool; steps run in the root. */
const tool = (command: string): readonly string[] => `node_modules/.bin/${command}`.split(" ");
const tests = (pattern: string, isolation: "process" | "none" = "none"): Work => ({
  kind: "node-test",
  files: globSync(pattern, { cwd: root, exclude: (path) => path.includes("node_modules") }).sort(),
  isolation,
});

/** A step of commands by what they claim; those that aren't lists are scripts, with their arguments. */
function step(name: string, claims: Readonly<Record<string, string | readonly string[]>>, rest: Partial<Step>): Step {
  const commands = Object.entries(claims).map(([claim, what]): Command => {
    const [file = "", ...args] = typeof what === "string" ? what.split(" ") : [];
    return { name: claim, argv: typeof what === "string" ? ["node", join(root, file), ...args] : what };
  });
  return { load: 1, ...rest, name, work: { kind: "commands", commands } };
}

/**
 * All steps in the order in which they are started.
 *
 * @returns the table, with a step for each package that has tests
 */
export function listSteps(): readonly Step[] {
  const tsc = ["node", ...TSC];
  const all = folders();
  return [
    // Others wait for these three.
    step(
      "compile",
      { "the contracts compile": tool("hardhat build --quiet") },
      { fast: true, load: 0.5, timeoutMs: LONG_MS },
    ),
    // Builds the web app, which others look at: two builds at a time would write over each other.
    step("sizes", { "no page of the web app is above its limit": "scripts/web.ts --sizes" }, { fast: true, load: 0.9 }),
    step(
      "packed",
      { "every package is packed, and npm installs from git": "test/integration/pack/packed.ts" },
      { after: ["sizes"], timeoutMs: LONG_MS },
    ),
    // What waits comes early, and the rest runs beside it.
    ...all.filter(({ name }) => name in FOLDERS),
    step(
      "keys",
      { "keys and verifiers of the circuits are current": "scripts/circuits.ts --check" },
      { timeoutMs: LONG_MS },
    ),
    { name: "circuits", load: 1, after: ["keys"], timeoutMs: LONG_MS, work: tests("test/circuits/**/*.test.ts") },
    step(
      "lint",
      {
        "Biome finds nothing": tool("biome ci --diagnostic-level=info --colors=off --max-diagnostics=100 ."),
        "solhint finds nothing": ["sh", "-c", SOLHINT],
        "Solidity is formatted": tool(
          "prettier --check --cache --cache-strategy=content --log-level=warn {contracts,test}/**/*.sol",
        ),
      },
      { fast: true },
    ),
    step(
      "types",
      {
        "TypeScript accepts the packages": [...tsc, root],
        "TypeScript accepts scripts and tests": [...tsc, join(root, "test")],
        "TypeScript accepts the set-up": [...tsc, join(root, "scripts")],
      },
      { fast: true, after: ["compile"] },
    ),
    step(
      "structure",
      {
        "the lockfile is whole": "scripts/lockfile.ts",
        "imports point one way": "scripts/check-imports.ts",
        "packages run on every Node of their engines": "scripts/check-engines.ts",
        "licences are those allowed": "scripts/check-licences.ts",
        "figures in the documentation are those on record": "scripts/check-figures.ts",
        "branch trees name the Solidity tests": "scripts/check-trees.ts",
        "every attack has its test, patch and row": "scripts/check-attacks.ts",
        "invariants and fuzz properties are those on record": "scripts/check-claims.ts",
      },
      { fast: true },
    ),
    { name: "surface", load: 1, fast: true, work: tests("scripts/surface.ts") },
    step(
      "generated",
      {
        "generated files are current": "scripts/generate.ts --check",
        "the metered engine is current": "packages/sandbox/scripts/generate.ts --check",
        "the bytecode is that on record": "scripts/verify-bytecode.ts",
        "the report on mutants is current": "scripts/verify/mutation.ts --check",
      },
      { after: ["compile"], timeoutMs: LONG_MS },
    ),
    { name: "house", load: 1, work: tests("scripts/**/*.test.ts", "process") },
    ...packageNames().flatMap((name): readonly Step[] => {
      const work = tests(`packages/${name}/**/*.test.ts`);
      return work.kind === "node-test" && work.files.length === 0
        ? []
        : [{ load: 1, ...FOLDERS[`unit ${name}`], name: `unit ${name}`, work }];
    }),
    { name: "solidity", load: 1, after: ["compile"], work: { kind: "hardhat", task: ["test", "solidity"] } },
    ...all.filter(({ name }) => !(name in FOLDERS)),
    step("gas", { "gas equals the snapshot": "bench/gas.ts --check" }, { after: ["compile"] }),
  ];
}
