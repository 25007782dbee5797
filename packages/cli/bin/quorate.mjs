#!/usr/bin/env node
// Plain JavaScript for Node 20: starts the command line, and once more with the Node that providers share for a command that needs it.
import { spawn, spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import module, { createRequire } from "node:module";
import { constants } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const here = dirname(fileURLToPath(import.meta.url));
const dist = join(here, "..", "dist");
const source = join(here, "..", "src", "main.ts");
const isCheckout = existsSync(source);
const platform = `${process.platform}-${process.arch}`;
const node = platform === "darwin-arm64" ? `node-bin-${platform}` : `node-${platform}`;

/** Node runs TypeScript without a build from 22.18 on; Node 23 ended before it had all of node:sqlite. */
function runsTypeScript() {
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  return major >= 24 || (major === 22 && minor >= 18);
}

/** A checkout bundles its sources when they have changed; where it may not write, they run as they are, which takes longer. */
async function bundled() {
  const { currentPrograms } = await import("../../../scripts/lib/programs.ts");
  try {
    return join(await currentPrograms(), "main.js");
  } catch (error) {
    if (error.syscall === undefined) throw error;
    return source;
  }
}

/** As the command line itself says it: one JSON line with --json, else words. */
function fail(code, message) {
  if (process.argv.includes("--json")) console.log(JSON.stringify({ error: { code, message } }));
  else console.error(`${code}: ${message}`);
  process.exitCode = 2;
}

/** What not everybody needs, as packages/cli/dist/package.json names it. `last` is the package by which commands tell that it's there. */
const parts = {
  node: { what: "the Node that runs programs, about 190 MB", listed: "optionalDependencies", last: node },
  market: { what: "the local market, about 250 MB", listed: "devDependencies", last: "hardhat" },
};
const modules = join(dist, "node_modules");
const withPath = (...folders) => ({ ...process.env, PATH: folders.filter(Boolean).join(delimiter) });

/** Has npm fill a folder of its own, and moves the packages into place only then: one that was stopped halfway would look whole. */
function fetchPart({ listed, last }, draft) {
  const manifest = JSON.parse(readFileSync(join(dist, "package.json"), "utf8"));
  writeFileSync(join(draft, "package.json"), JSON.stringify({ [listed]: manifest[listed] }));
  const scope = ["--prefix", draft, "--no-global", "--include=dev", "--include=optional", "--ignore-scripts"];
  const manners = ["--prefer-offline", "--fetch-timeout=60000", "--no-audit", "--no-fund", "--loglevel=error"];
  const { status, error } = spawnSync("npm", ["install", ...scope, "--no-package-lock", ...manners], {
    stdio: ["ignore", 2, 2],
    // npm leaves out parts that its own Node is too old for.
    env: withPath(dirname(process.execPath), process.env.PATH),
  });
  if (error?.code === "ENOENT") throw new Error("npm wasn't found");
  if (status !== 0) throw error ?? new Error("npm failed");
  const made = join(draft, "node_modules");
  // npm leaves out what isn't for this platform, and another command may have been faster.
  if (!existsSync(join(made, last)) || existsSync(join(modules, last))) return;
  mkdirSync(modules, { recursive: true });
  for (const name of [...readdirSync(made).filter((each) => each !== last && !each.startsWith(".")), last]) {
    rmSync(join(modules, name), { recursive: true, force: true });
    renameSync(join(made, name), join(modules, name));
  }
}

function remove(folder) {
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch {
    // Another npm still writes there. What it leaves only takes room.
  }
}

function install(name) {
  const part = parts[name];
  const isThere = () => existsSync(join(modules, part.last));
  if (isThere()) return true;
  console.error(`Installing ${part.what}. This happens once.`);
  const prefix = `installing-${name}-`;
  let draft;
  try {
    draft = mkdtempSync(join(dist, prefix));
    fetchPart(part, draft);
  } catch (error) {
    if (draft !== undefined) remove(draft);
    if (isThere()) return true;
    const scope = name === "market" ? "--include=dev" : "--omit=dev";
    const command = `npm install --prefix '${dist.replaceAll("'", "'\\''")}' ${scope} --include=optional --ignore-scripts --no-package-lock`;
    fail(
      "PARTS_MISSING",
      `This command needs ${part.what}, which couldn't be installed: ${error.message}. Try again, or run this yourself: ${command}`,
    );
    return false;
  }
  // Also what stopped commands left.
  for (const each of readdirSync(dist)) if (each.startsWith(prefix)) remove(join(dist, each));
  return true;
}

/** Runs this command line again with the pinned Node. */
function restart(from) {
  let binary = "";
  try {
    binary = join(dirname(createRequire(join(from, "_")).resolve(`${node}/package.json`)), "bin", "node");
  } catch {
    // npm leaves out what isn't for this platform.
  }
  if (!existsSync(binary)) {
    fail(
      "NODE_TOO_OLD",
      `This command needs Node 24, this is ${process.versions.node}, and there is none for ${process.platform}-${process.arch} to install. Install Node 24.`,
    );
    return;
  }
  // By the fourth, the command line notices when this process is gone, however it went.
  const stdio = ["inherit", "inherit", "inherit", "ipc"];
  // That Node has no npm beside it, as this one may.
  const env = withPath(process.env.PATH, dirname(process.execPath));
  const child = spawn(binary, [fileURLToPath(import.meta.url), ...process.argv.slice(2)], { stdio, env });
  // A terminal sends Ctrl-C to both, kill only to this one: everything is passed on, and the command line takes two that
  // come together for one.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
  child.on("error", (error) =>
    fail("NODE_NOT_STARTED", `${binary} could not be started: ${error.message}. Reinstall quorate, or use Node 24.`),
  );
  child.on("exit", (code, signal) => {
    process.exitCode = code ?? 128 + (constants.signals[signal] ?? 0);
  });
}

if (isCheckout && !runsTypeScript()) {
  restart(here);
} else if (!isCheckout && !existsSync(join(dist, "main.js"))) {
  fail(
    "NOT_BUILT",
    "npm didn't build quorate, since it may run no scripts here. Install it with --ignore-scripts=false.",
  );
} else {
  // Compiled code is kept between starts: that halves the time to the first word.
  module.enableCompileCache?.();
  const { missing } = await import(pathToFileURL(isCheckout ? await bundled() : join(dist, "main.js")).href);
  if (missing !== undefined && install(missing)) restart(dist);
}
