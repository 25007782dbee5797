#!/usr/bin/env node
// Behind `npm start`, `npm test` and the other commands of package.json: makes the checkout runnable, then runs the
// command with the pinned Node. Plain JavaScript without dependencies, for Node 20: nothing is installed yet when it
// starts.
//
// Standard output belongs to the command (`npm start -- --once --json` is read by programs); set-up speaks on standard
// error.
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { ensureInstalled } from "./setup/install.mjs";
import { isInstalled } from "./setup/installed.mjs";
import { acquireLock } from "./setup/lock.mjs";
import { checkPlatform, findRuntime, SetupError } from "./setup/platform.mjs";
import { quietEnvironment, runCommand } from "./setup/run.mjs";

const root = dirname(dirname(fileURLToPath(import.meta.url)));

const artifacts = ["scripts/unpack-keys.ts"];

/**
 * What each command runs; `needs` is run before it, and speaks on standard error alone. Without a `scope`, it needs
 * the test tools too.
 * @type {Record<string, { entry: string, args?: string[], needs?: string[][], scope?: "product", about: string }>}
 */
const commands = {
  start: {
    entry: "packages/cli/bin/quorate.mjs",
    args: ["devnet", "start"],
    needs: [artifacts],
    scope: "product",
    about: "bring up a local market and run the demo",
  },
  test: { entry: "scripts/test.ts", needs: [artifacts], about: "the quick tests, which need only Node and npm" },
  "test:full": {
    entry: "scripts/test.ts",
    args: ["--tier", "full"],
    needs: [artifacts],
    about: "everything that npm test leaves out; --shard K/N for a part",
  },
  "test:web": {
    entry: "scripts/test-web.ts",
    needs: [artifacts],
    about: "the web app in a browser; --screenshots for pictures of every page",
  },
  check: {
    entry: "scripts/test.ts",
    args: ["--tier", "check"],
    about: "types, lint, format, imports: the static checks",
  },
  format: { entry: "scripts/format.ts", about: "format and sort imports" },
  build: { entry: "scripts/pack.ts", scope: "product", about: "pack every package that users install" },
  docs: { entry: "scripts/docs.ts", about: "build the documentation site; --write regenerates the references" },
  bench: { entry: "scripts/bench.ts", needs: [artifacts], about: "measure; the first argument names what, else all" },
  "verify:contracts": {
    entry: "scripts/verify-contracts.ts",
    about: "everything that is held against the contracts: hours",
  },
  "verify:guards": { entry: "scripts/verify-guards.ts", about: "mutation tests of the guards in TypeScript" },
  hardhat: { entry: "node_modules/hardhat/dist/src/cli.js", about: "run Hardhat, as `npx hardhat` does" },
  chaos: { entry: "bench/chaos/main.ts", about: "inject faults into a running market; --full for the long version" },
};

const usage = `usage: node scripts/setup.mjs <command> [arguments]

Installs what is missing (once per lockfile), then runs the command with the Node version that the lockfile pins.

${Object.entries(commands)
  .map(([name, { about }]) => `  ${name.padEnd(18)}${about}`)
  .join("\n")}`;

async function main() {
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  if (major < 20 || (major === 20 && minor < 11)) {
    throw new SetupError(
      `Node ${process.versions.node} is too old to set this up: 20.11 or newer is needed.\n` +
        "On Debian 12 or newer: apt-get install -y nodejs npm libatomic1 (or https://nodejs.org). Node 26 itself then comes with the install.",
    );
  }
  const [name, ...args] = process.argv.slice(2);
  if (name === undefined || name === "--help" || name === "-h") {
    process.stdout.write(`${usage}\n`);
    return name === undefined ? 64 : 0;
  }
  const command = commands[name];
  if (command === undefined) throw new SetupError(`Unknown command "${name}".\n\n${usage}`, 64);
  const { scope = "all" } = command;
  const wantsHelp = args.includes("--help") || args.includes("-h");
  if (wantsHelp && !isInstalled(root, scope)) {
    process.stdout.write(
      `${name}: ${command.about}.\n\nWhat it needs isn't installed yet. The first run without --help does that; then --help lists the options.\n`,
    );
    return 0;
  }
  const say = (/** @type {string} */ line) => process.stderr.write(`${line}\n`);
  const label = { start: "npm start", test: "npm test", hardhat: "npx hardhat" }[name] ?? `npm run ${name}`;

  checkPlatform();
  const release = await acquireLock(root, label, say);
  try {
    await ensureInstalled(root, scope, say);
  } finally {
    release();
  }
  const runtime = findRuntime(root);
  const env = quietEnvironment(process.env, [join(root, "node_modules", ".bin"), dirname(runtime)]);
  const needs = wantsHelp ? [] : (command.needs ?? []);
  for (const [script = "", ...options] of [...needs, [command.entry, ...(command.args ?? []), ...args]]) {
    const code = await runCommand({ file: runtime, args: [join(root, script), ...options], env, say });
    if (code !== 0) return code;
  }
  return 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = error.exitCode;
}
