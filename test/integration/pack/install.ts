// Runs npm and Node outside the workspace, as a user would.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { minVersion } from "semver";
import { readManifest, root } from "../../../scripts/lib/workspace.ts";

/**
 * Runs a program in a clean environment, without the test run's npm settings or the workspace's tools. Returns its
 * output.
 */
export function run(
  program: string,
  args: readonly string[],
  cwd: string,
  firstOnPath: readonly string[] = [],
): string {
  const inherited = (process.env.PATH ?? "")
    .split(delimiter)
    .filter((folder) => !folder.startsWith(join(root, "node_modules")));
  const PATH = [...firstOnPath, ...inherited].join(delimiter);
  const { HOME, npm_config_cache, NODE_EXTRA_CA_CERTS } = process.env;
  const env = { HOME, PATH, CI: "true", npm_config_cache, NODE_EXTRA_CA_CERTS };
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    cwd,
    encoding: "utf8",
    env,
    maxBuffer: 64 << 20,
  });
  assert.equal(status, 0, `${program} ${args.join(" ")}: ${error?.message ?? ""}\n${stdout}${stderr}`);
  return stdout;
}

/** Installs what a folder's package.json or the arguments name, from npm's cache where it can. */
export function install(folder: string, ...packages: readonly string[]): void {
  const args = ["install", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline", "--fetch-timeout=30000"];
  run("npm", [...args, ...packages], folder);
}

/** The folder of a package from the registry, which is kept in `.cache`. Several test files may ask for it at once. */
export function installTool(name: string, version: string): string {
  const tools = join(root, ".cache", "tools");
  const place = join(tools, `${name.replace("/", "-")}-${version}`);
  if (!existsSync(place)) {
    mkdirSync(tools, { recursive: true });
    const draft = mkdtempSync(`${place}.`);
    writeFileSync(join(draft, "package.json"), "{}");
    install(draft, `${name}@${version}`);
    publish(draft, place);
  }
  return join(place, "node_modules", name);
}

/** Renames a finished folder, or drops it if another process was faster. */
export function publish(draft: string, folder: string): void {
  try {
    renameSync(draft, folder);
  } catch (error) {
    if (!existsSync(folder)) throw error;
    rmSync(draft, { recursive: true });
  }
}

/** One release of each npm that users have. */
export const NPM_VERSIONS = { 10: "10.9.11", 11: "11.19.1", 12: "12.2.3" } as const;

/** Installs one of those releases, and returns its folder. */
export function getNpm(major: keyof typeof NPM_VERSIONS): string {
  return installTool("npm", NPM_VERSIONS[major]);
}

/** Runs `npm install` with one of those releases, on the oldest Node that Quorate supports. */
export function installWithNpm(major: keyof typeof NPM_VERSIONS, args: readonly string[], cwd: string): void {
  const node = getOldestNode();
  const npm = join(getNpm(major), "bin", "npm-cli.js");
  run(node, [npm, "install", "--prefer-offline", "--no-audit", "--no-fund", ...args], cwd, [dirname(node)]);
}

/** Installs the oldest Node that `engines` allows, and returns the binary's path. */
export function getOldestNode(): string {
  return getNode(minVersion(readManifest(root).engines?.node ?? "")?.version ?? assert.fail("no engines"));
}

/** Installs a release of Node from npm, and returns the binary's path. */
export function getNode(version: string): string {
  const platform = `${process.platform}-${process.arch}`;
  return join(
    installTool(platform === "darwin-arm64" ? `node-bin-${platform}` : `node-${platform}`, version),
    "bin",
    "node",
  );
}
