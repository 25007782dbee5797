// The steps of each test tier. Packages with tests, and the folders in test/integration and test/e2e, are found
// automatically.
import { globSync } from "node:fs";
import { join } from "node:path";
import { TSC } from "../lib/compile.ts";
import { packageNames, root } from "../lib/workspace.ts";

/** `check` is `npm run check` and part of `npm test`, `quick` the rest of `npm test`, `full` is `npm run test:full`. */
export type Tier = "check" | "quick" | "full";

/** A command that counts as one test, and passes when it exits with 0. */
export type Command = {
  readonly name: string;
  /** Run in the repository's root; `node` is the running Node. */
  readonly argv: readonly string[];
  /**
   * Path prefixes of all it reads, besides scripts/ and the root's settings. It's rerun only when one of them changes.
   */
  readonly inputs?: readonly string[];
};

export type Work =
  | { readonly kind: "commands"; readonly commands: readonly Command[] }
  /** With isolation `none` the files share a process, and so their top-level hooks. */
  | { readonly kind: "node-test"; readonly files: readonly string[]; readonly isolation: "process" | "none" }
  | { readonly kind: "solidity" }
  | { readonly kind: "playwright"; readonly config: string; readonly shard: number; readonly shards: number };

/** What the runner starts as a unit, and reports on one line. */
export type Step = {
  readonly name: string;
  readonly tier: Tier;
  /** Steps that must pass first. */
  readonly after?: readonly string[];
  readonly work: Work;
};

type Folder = Partial<Pick<Step, "tier" | "after">> & { readonly isolation?: "process" };

/**
 * Test folders that need something special or take long. Long ones come first, so that they don't finish alone.
 * `folder/name` makes `name.test.ts` a separate step, which runs beside the rest of its folder.
 */
const FOLDERS: Readonly<Record<string, Folder>> = {
  // A check's link leads to the web app, which `npm start` builds too.
  "e2e smoke": { tier: "quick", after: ["web build"] },
  "e2e launch": { after: ["packed"] },
  "integration cluster": {},
  "integration agent/unfair-orders": {},
  "integration agent/orders": {},
  "integration sdk": {},
  "e2e cli/cli": {},
  // Presets and acceptance run dozens of processes at once, which would starve the browser tests on two cores.
  "e2e presets": { after: ["packed"] },
  "integration pack": { after: ["packed"], isolation: "process" },
  "e2e acceptance": { after: ["packed"] },
  "e2e start": { after: ["packed"], isolation: "process" },
  "e2e queries": { after: ["web build"] },
  "e2e cli": { after: ["compile"] },
  "integration agent/kill": {},
  "integration agent": {},
  "integration chain": { isolation: "process" },
  "integration workflows": {},
  // The money rules: confirmation, budgets, paying once, and wrong quorums.
  "integration sdk/run-job": { tier: "quick" },
  "integration sdk/run-batch": { tier: "quick" },
  "integration circuits": { after: ["keys"] },
  "e2e chaos": {},
  "integration contracts": { after: ["compile"] },
  "integration cli": {},
  "integration platforms": {},
  "integration abuse": {},
  "integration install": {},
  "integration attacks": { after: ["compile"] },
  "integration queries": { after: ["compile"] },
  "integration differential": { after: ["compile"] },
  "integration web": { after: ["web build"] },
};
/** The packages whose tests take longest. */
const SLOW_PACKAGES = ["cli", "domain", "sandbox", "runtimes"];
/** In one piece, the browser tests would outlast all other steps. */
const BROWSER_SHARDS = 2;
const SOLIDITY = ["contracts/", "test/contracts/"];

const findTests = (pattern: string): readonly string[] =>
  globSync(pattern, { cwd: root, exclude: (path) => path.includes("node_modules") }).sort();

function nodeTests(pattern: string, isolation: "process" | "none" = "none"): Work {
  return { kind: "node-test", files: findTests(pattern), isolation };
}

const commands = (...list: readonly Command[]): Work => ({ kind: "commands", commands: list });

function script(name: string, line: string, inputs?: readonly string[]): Command {
  return { name, argv: ["node", ...line.split(" ")], ...(inputs && { inputs }) };
}

function tool(name: string, line: string, inputs?: readonly string[]): Command {
  return { name, argv: `node_modules/.bin/${line}`.split(" "), ...(inputs && { inputs }) };
}

const typeCheck = (name: string, folder: string): Command => ({ name, argv: ["node", ...TSC, join(root, folder)] });

function getStepName(file: string): string {
  const [, kind, folder, ...path] = file.replace(/\.test\.ts$/, "").split("/");
  const separate = `${kind} ${folder}/${path.join("/")}`;
  return separate in FOLDERS ? separate : `${kind} ${folder}`;
}

function listFolderSteps(): readonly Step[] {
  const found = Map.groupBy(findTests("test/{e2e,integration}/*/**/*.test.ts"), getStepName);
  return [...new Set([...Object.keys(FOLDERS), ...found.keys()])].map((name) => {
    const { isolation = "none", ...rest } = FOLDERS[name] ?? {};
    return { name, tier: "full", ...rest, work: { kind: "node-test", files: found.get(name) ?? [], isolation } };
  });
}

function listBrowserSteps(): readonly Step[] {
  return Array.from({ length: BROWSER_SHARDS }, (_, index) => ({
    name: `browser/${index + 1}`,
    tier: "full",
    after: ["web build", "compile"],
    work: { kind: "playwright", config: "test/e2e/web", shard: index + 1, shards: BROWSER_SHARDS },
  }));
}

function listPackageSteps(): readonly Step[] {
  return [...new Set([...SLOW_PACKAGES, ...packageNames()])]
    .map((name): Step => ({ name: `unit ${name}`, tier: "quick", work: nodeTests(`packages/${name}/**/*.test.ts`) }))
    .filter(({ work }) => work.kind === "node-test" && work.files.length > 0);
}

/** All steps, in the order in which they start. */
export function listSteps(): readonly Step[] {
  return [
    { name: "compile", tier: "check", work: commands(tool("the contracts compile", "hardhat build --quiet")) },
    {
      name: "web build",
      tier: "quick",
      work: commands(script("no page of the web app is above its size limit", "scripts/web.ts --sizes")),
    },
    ...listBrowserSteps(),
    {
      name: "packed",
      tier: "full",
      after: ["web build"],
      work: commands(script("every package is packed, and npm installs from git", "test/integration/pack/packed.ts")),
    },
    {
      name: "site",
      tier: "full",
      work: commands(script("the documentation site builds without dead links", "scripts/docs.ts")),
    },
    {
      name: "keys",
      tier: "full",
      work: commands(script("proving keys and verifiers match the circuits", "scripts/circuits.ts --check")),
    },
    { name: "circuits", tier: "quick", work: nodeTests("test/circuits/**/*.test.ts") },
    ...listFolderSteps(),
    ...listPackageSteps(),
    { name: "solidity", tier: "quick", after: ["compile"], work: { kind: "solidity" } },
    { name: "scripts", tier: "quick", work: nodeTests("scripts/**/*.test.ts", "process") },
    {
      name: "lint",
      tier: "check",
      work: commands(
        tool("Biome finds nothing", "biome ci --diagnostic-level=info --colors=off --max-diagnostics=100 ."),
        tool("solhint finds nothing", "solhint --disc --max-warnings 0 {contracts,examples,test/contracts}/**/*.sol", [
          ...SOLIDITY,
          "examples/",
        ]),
        tool(
          "Solidity is formatted",
          "prettier --check --cache --cache-strategy=content --log-level=warn {contracts,examples,test}/**/*.sol",
        ),
      ),
    },
    {
      name: "types",
      tier: "check",
      after: ["compile"],
      work: commands(
        typeCheck("TypeScript accepts the packages", "."),
        typeCheck("TypeScript accepts scripts, tests, benchmarks and examples", "test"),
        typeCheck("TypeScript accepts the setup", "scripts"),
      ),
    },
    {
      name: "structure",
      tier: "check",
      work: commands(
        script("the lockfile is complete", "scripts/lockfile.ts"),
        script("imports point one way", "scripts/check-imports.ts", ["packages/"]),
        tool("every file and export is used", "knip --no-progress --no-config-hints"),
        script("packages run on every Node of their engines", "scripts/check-engines.ts", ["packages/"]),
        script("licenses are those allowed", "scripts/check-licenses.ts"),
        script("figures in the documentation are those on record", "scripts/check-figures.ts"),
        script("branch trees name the Solidity tests", "scripts/check-trees.ts"),
        script("every attack has its test, patch and row", "scripts/check-attacks.ts"),
        script("invariants and fuzz properties are those on record", "scripts/check-claims.ts"),
      ),
    },
    { name: "surface", tier: "check", work: nodeTests("scripts/surface.ts") },
    {
      name: "generated",
      tier: "full",
      after: ["compile"],
      work: commands(
        script("ABIs and vectors are current", "scripts/generate.ts --check"),
        script("the metered engine is current", "packages/sandbox/scripts/generate.ts --check", ["packages/"]),
        script("the bytecode is that on record", "scripts/verify-bytecode.ts", [
          ...SOLIDITY,
          "packages/",
          "test/vectors/",
        ]),
        script("the report on mutants is current", "scripts/verify/mutation.ts --check"),
      ),
    },
    {
      name: "gas",
      tier: "full",
      after: ["compile"],
      work: commands(
        script("gas equals the snapshot", "bench/gas.ts --check", [...SOLIDITY, "packages/", "test/", "bench/"]),
      ),
    },
  ];
}
