// Raises each platform's pinned Node, once the new versions have reproduced the sandbox's recorded results.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { download } from "../packages/cli/bin/download.mjs";
import { isNewerRelease } from "../packages/cli/bin/newer-node.mjs";
import { NODE_PINS } from "../packages/sandbox/src/generated/node-pins.ts";
import type { NodePin } from "../packages/sandbox/src/node/pinned-node.ts";
import { checkMain, keepFiles, prettyJson } from "./lib/check.ts";
import { readLockfile } from "./lib/lockfile.ts";
import { npmRegistry, type Registry } from "./lib/registry.ts";
import { readManifest, root } from "./lib/workspace.ts";
import { getPlatform, NODE_PACKAGES } from "./setup/platform.mjs";

type Pins = Readonly<Record<string, NodePin>>;

const AGENT = "packages/agent";

/** Returns the registry's newest release of a pin's major version, or the pin itself if none is newer. */
export function raisePin(pin: NodePin, registry: Registry): NodePin {
  const { name } = pin;
  const version = registry
    .listVersions(name)
    .reduce((newest, listed) => (isNewerRelease(listed, newest) ? listed : newest), pin.version);
  if (version === pin.version) return pin;

  const integrity = registry.findIntegrity(name, version);
  if (integrity === undefined) throw new Error(`The registry has no integrity hash for ${name}@${version}.`);
  return { name, version, integrity };
}

/** Runs the recorded packages on this platform's build of a version. Returns what's wrong. */
function checkVersion(version: string): readonly string[] {
  const name = NODE_PACKAGES[getPlatform()] ?? `node-${getPlatform()}`;
  const integrity = npmRegistry.findIntegrity(name, version);
  if (integrity === undefined) return [`The registry has no ${name}@${version} to check. Run this on Linux on x64.`];

  const folder = join(root, ".cache", "nodes", `candidate-${version}`);
  const getBinary = (place: string): string => join(place, "node_modules", name, "bin", "node");
  const isComplete = (place: string): boolean => existsSync(getBinary(place));
  const part = { dependencies: { [name]: version }, integrity: { [name]: integrity }, nodeVersion: version };
  if (!isComplete(folder)) download(folder, { ...part, isComplete });

  const check = ["packages/sandbox/src/testing/check-node.ts", "test/vectors"];
  const { status } = spawnSync(getBinary(folder), check, { cwd: root, stdio: "inherit" });
  return status === 0 ? [] : [`Node ${version} doesn't reproduce the recorded results, so no pin was changed.`];
}

/** The files that name the pins, by path. */
export function renderPins(pins: Pins): Readonly<Record<string, string>> {
  const installed = Object.values(pins);
  const optionalDependencies = Object.fromEntries(installed.map(({ name, version }) => [name, version]));

  const lockfile = readLockfile();
  const packages = { ...lockfile.packages };
  packages[AGENT] = { ...packages[AGENT], optionalDependencies };
  for (const { name, version, integrity } of installed) {
    const { version: _version, integrity: _integrity, ...rest } = packages[`node_modules/${name}`] ?? {};
    packages[`node_modules/${name}`] = { version, integrity, ...rest };
  }

  const type = 'Readonly<Record<string, Readonly<Record<"name" | "version" | "integrity", string>>>>';
  return {
    "package-lock.json": prettyJson({ ...lockfile, packages }),
    [`${AGENT}/package.json`]: prettyJson({ ...readManifest(join(root, AGENT)), optionalDependencies }),
    "packages/sandbox/src/generated/node-pins.ts":
      "// Written by scripts/raise-node.ts. Do not edit.\n\n/** Each platform's npm package of Node. */\n" +
      `export const NODE_PINS: ${type} = ${prettyJson(pins).trim()};\n`,
  };
}

function raiseNode(write: boolean): readonly string[] {
  const pins = Object.entries(NODE_PINS).map(([platform, pin]) => [platform, raisePin(pin, npmRegistry)] as const);
  const raised = pins.filter(([platform, pin]) => pin !== NODE_PINS[platform]);
  if (!write)
    return raised.map(([platform, { version }]) => `Node ${version} is out for ${platform}: run this with --write`);

  const problems = [...new Set(raised.map(([, { version }]) => version))].flatMap(checkVersion);
  return problems.length > 0 ? problems : keepFiles(renderPins(Object.fromEntries(pins)), true);
}

await checkMain(
  import.meta.url,
  "Looks for newer releases of the pinned Node. --write checks and pins them.",
  raiseNode,
);
