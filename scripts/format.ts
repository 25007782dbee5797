// `npm run format`: formats everything and sorts imports. With no argument the whole repository, else the given paths.
import { spawnSync } from "node:child_process";
import { extname, join } from "node:path";
import { readOptions } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";

const USAGE = `usage: npm run format -- [path…]

Formats TypeScript, JavaScript and JSON with Biome, Solidity with Prettier.`;

const { positionals: paths } = readOptions(USAGE, {});
const solidity = (paths.length > 0 ? paths : ["contracts", "examples", "test"]).flatMap((path) => {
  if (path.endsWith(".sol")) return path;
  return extname(path) === "" ? `${path}/**/*.sol` : [];
});

const biome = ["biome", "check", "--write", "--no-errors-on-unmatched", ...(paths.length > 0 ? paths : ["."])];
const prettier = ["prettier", "--write", "--log-level=warn", "--no-error-on-unmatched-pattern", ...solidity];
for (const [program, ...args] of solidity.length > 0 ? [biome, prettier] : [biome]) {
  const { status } = spawnSync(join(root, "node_modules/.bin", program ?? ""), args, { cwd: root, stdio: "inherit" });
  if (status !== 0) process.exitCode = 1;
}
