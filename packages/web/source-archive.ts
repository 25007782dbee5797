// The GPL lets every visitor have the app's source. Each build carries its own, so a changed app offers its changes.
import { globSync, readFileSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { zipSync } from "fflate";
import type { Plugin } from "vite";

const root = join(import.meta.dirname, "../..");

/** Only these, because a checkout may also hold its operator's keys and configuration. */
const SOURCES = [
  "{LICENSE,README.md,package.json,package-lock.json,hardhat.config.ts,tsconfig*.json,packages/tsconfig.json}",
  "{circuits,scripts,packages/*}/{LICENSE*,README.md,package.json,tsconfig.json,*.ts}",
  "packages/{abi,chain,core,programs,proofs,receipt-check,runtimes,sandbox,sdk,tables,web,wire}/{src,scripts}/**/*.ts",
  "packages/programs/programs/**/{*.js,SHA256SUMS}",
  "packages/sandbox/scripts/*.cpp",
  "packages/runtimes/{scripts/*.sh,runtimes/*/{LICENSE,runtime.json}}",
  "packages/runtimes/runtimes/*/build/**/*",
  "packages/web/{index.html,{app,languages,public}/**/*.*}",
  "circuits/{circuits.json,batch.sol,src/**/*.circom}",
  "contracts/**/*.{sol,py}",
  "scripts/**/{*.ts,*.mjs,package.json}",
];

const LEFT_OUT = [
  "**/node_modules",
  // Tests.
  "**/{*.test.ts,fixtures,testing}",
  "scripts/{test,verify}",
  // What the scripts generate, also while installing from git.
  "packages/{programs,sandbox}/src/generated",
  "packages/abi/src/*artifacts.ts",
];

/** The archive's files, relative to the repository's root. */
export function listSources(): readonly string[] {
  return globSync(SOURCES, { cwd: root, exclude: LEFT_OUT })
    .filter((path) => statSync(join(root, path)).isFile())
    .map((path) => path.replaceAll(sep, "/"))
    .sort();
}

/** Adds `source.zip` to the built site. */
export const sourceArchive: Plugin = {
  name: "source-archive",
  generateBundle() {
    const files = listSources().map((path) => [`quorate/${path}`, readFileSync(join(root, path))]);

    // A fixed date makes the build reproducible.
    const source = zipSync(Object.fromEntries(files), { mtime: new Date(2000, 0, 1) });
    this.emitFile({ type: "asset", fileName: "source.zip", source });
  },
};
