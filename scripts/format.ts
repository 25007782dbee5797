// `npm run format`: formats everything and sorts imports. With no argument the whole repository, else the given paths.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { readOptions } from "./lib/check.ts";
import { root } from "./lib/workspace.ts";

const USAGE = `usage: npm run format -- [path…]

Formats TypeScript, JavaScript and JSON with Biome, Solidity with Prettier.`;

const { positionals: paths } = readOptions(USAGE, {});
const solidity = (paths.length > 0 ? paths : ["contracts", "examples", "test"]).map((path) =>
  path.endsWith(".sol") ? path : `${path}/**/*.sol`,
);
for (const [program, ...args] of [
  ["biome", "check", "--write", "--no-errors-on-unmatched", ...(paths.length > 0 ? paths : ["."])],
  ["prettier", "--write", "--log-level=warn", "--no-error-on-unmatched-pattern", ...solidity],
]) {
  const { status } = spawnSync(join(root, "node_modules/.bin", program ?? ""), args, { cwd: root, stdio: "inherit" });
  if (status !== 0) process.exitCode = 1;
}
