#!/usr/bin/env node
// Starts the CLI. If a command needs another Node version or the local market, this downloads it and restarts the
// command. Plain JavaScript that Node 20 can run, because a checkout or an installed service may start it there.
import { existsSync } from "node:fs";
import module from "node:module";
import { LauncherError } from "./launcher-error.mjs";

const bundle = new URL("../dist/main.js", import.meta.url);
const source = new URL("../src/main.ts", import.meta.url);
/** In a checkout, npm links a development entry here, which starts faster than the sources. */
const developmentEntry = new URL("../../../node_modules/.bin/quorate-dev", import.meta.url);
const isNodeSupported = Number.parseInt(process.versions.node, 10) >= 26;

/** Whether this is the command line of a systemd unit: `--home FOLDER [--network NAME] SERVER start`. */
function isServiceStart() {
  const words = process.argv.slice(2);
  const [server = "", command] = words.slice(words[2] === "--network" ? 4 : 2);
  return words[0] === "--home" && /^(provider|data-provider|domain|relay|worker)$/.test(server) && command === "start";
}

/** A unit names the Node that it was installed with, and still does after an upgrade. */
async function runOnOldNode() {
  if (!isServiceStart()) {
    throw new LauncherError(
      "NODE_TOO_OLD",
      `Quorate needs Node 26 or newer, and this is ${process.versions.node}. Get it at https://nodejs.org`,
    );
  }
  const [{ provideServiceNode }, { restart }] = await Promise.all([import("./parts.mjs"), import("./restart.mjs")]);
  await restart({ node: provideServiceNode() });
}

async function runCheckout() {
  if (isNodeSupported) {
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
  if (!isNodeSupported) return runOnOldNode();

  const { missing } = await import(bundle.href);
  if (missing === undefined) return;
  const [{ provideParts }, { restart }] = await Promise.all([import("./parts.mjs"), import("./restart.mjs")]);
  await restart(provideParts(missing));
}

// Caching compiled code halves the startup time.
module.enableCompileCache?.();
try {
  await (existsSync(source) ? runCheckout() : runInstallation());
} catch (error) {
  if (!(error instanceof LauncherError)) throw error;
  const { code, message } = error;
  if (process.argv.includes("--json")) console.log(JSON.stringify({ error: { code, message } }));
  else console.error(`${code}: ${message}`);
  process.exitCode = 2;
}
