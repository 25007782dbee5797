#!/usr/bin/env node
// Starts the CLI. If a command needs another Node version or the local market, this downloads it and restarts the
// command. Plain JavaScript, so that it runs on Node 20.
import { existsSync } from "node:fs";
import module from "node:module";
import { LauncherError } from "./launcher-error.mjs";

const bundle = new URL("../dist/main.js", import.meta.url);
const source = new URL("../src/main.ts", import.meta.url);
/** In a checkout, npm links a development entry here, which starts faster than the sources. */
const developmentEntry = new URL("../../../node_modules/.bin/quorate-dev", import.meta.url);
const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);

/** Node 22 warns that SQLite is experimental when it first loads it, even for commands that open no database. */
function loadSqliteQuietly() {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  process.getBuiltinModule("node:sqlite");
  process.emitWarning = emitWarning;
}

async function runCheckout() {
  const runsTypeScript = major >= 24 || (major === 22 && minor >= 18);
  if (runsTypeScript) {
    await import((existsSync(developmentEntry) ? developmentEntry : source).href);
    return;
  }
  const [{ findCheckoutNode }, { restart }] = await Promise.all([import("./parts.mjs"), import("./restart.mjs")]);
  await restart({ node: findCheckoutNode() });
}

async function runInstallation() {
  if (!existsSync(bundle)) {
    throw new LauncherError(
      "NOT_BUILT",
      "npm didn't build quorate, since it may run no scripts here. Install it with --ignore-scripts=false.",
    );
  }
  const { missing } = await import(bundle.href);
  if (missing === undefined) return;
  const [{ provideParts }, { restart }] = await Promise.all([import("./parts.mjs"), import("./restart.mjs")]);
  await restart(provideParts(missing));
}

// Caching compiled code halves the startup time.
module.enableCompileCache?.();
if (major === 22 || major === 23) loadSqliteQuietly();
try {
  await (existsSync(source) ? runCheckout() : runInstallation());
} catch (error) {
  if (!(error instanceof LauncherError)) throw error;
  const { code, message } = error;
  if (process.argv.includes("--json")) console.log(JSON.stringify({ error: { code, message } }));
  else console.error(`${code}: ${message}`);
  process.exitCode = 2;
}
