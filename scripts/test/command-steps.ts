// The steps that build something or check the sources.
import { join } from "node:path";
import { TSC } from "../lib/compile.ts";
import { root } from "../lib/workspace.ts";
import { type Command, commands, type Step, script, tool } from "./step.ts";

const SOLIDITY = ["contracts/", "test/contracts/"];

const typeCheck = (name: string, folder: string): Command => ({ name, argv: ["node", ...TSC, join(root, folder)] });

export const BUILD_STEPS: readonly Step[] = [
  { name: "compile", tier: "quick", work: commands(tool("the contracts compile", "hardhat build --quiet")) },
  {
    name: "web build",
    tier: "quick",
    work: commands(script("no page of the web app is above its size limit", "scripts/web.ts --sizes")),
  },
  {
    name: "packed",
    tier: "core",
    after: ["web build"],
    work: commands(script("every package is packed", "test/integration/pack/packed.ts")),
  },
  {
    name: "git install",
    tier: "extended",
    work: commands(script("npm installs from git", "test/integration/pack/packed.ts --git")),
  },
  {
    name: "site",
    tier: "extended",
    work: commands(script("the documentation site builds without dead links", "scripts/docs.ts")),
  },
  {
    name: "keys",
    tier: "extended",
    work: commands(script("proving keys and verifiers match the circuits", "scripts/circuits.ts --check")),
  },
];

export const CHECK_STEPS: readonly Step[] = [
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
      typeCheck("TypeScript accepts the packages", "packages"),
      typeCheck("TypeScript accepts scripts, tests, benchmarks and examples", "."),
    ),
  },
  {
    name: "structure",
    tier: "check",
    work: commands(
      script("the lockfile is complete", "scripts/lockfile.ts"),
      script("imports point one way", "scripts/check-imports.ts", ["packages/"]),
      script("every TypeScript file is in its nearest tsconfig.json", "scripts/check-tsconfigs.ts"),
      tool("every file and export is used", "knip --no-progress --no-config-hints"),
      script("nothing fetches Quorate from a registry", "scripts/check-installs.ts"),
      script("licenses are those allowed", "scripts/check-licenses.ts"),
      script("figures in the documentation are those on record", "scripts/check-figures.ts"),
      script("branch trees name the Solidity tests", "scripts/check-trees.ts"),
      script("every attack has its test and patch", "scripts/check-attacks.ts"),
      script("invariants and fuzz properties are those on record", "scripts/check-claims.ts"),
      script("every test has a tier, and the tiers fit their budgets", "scripts/check-tiers.ts"),
    ),
  },
  { name: "surface", tier: "check", work: { kind: "node-test", files: ["scripts/surface.ts"], isolation: "none" } },
  {
    name: "generated",
    tier: "core",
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
];
