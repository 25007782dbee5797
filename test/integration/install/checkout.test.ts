// Setup's `npm ci`, with real npm releases on Node 20. Other platforms are simulated: npm is told that it runs on them.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, it, type TestContext } from "node:test";
import type { Lockfile } from "../../../scripts/lib/lockfile.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { getInstallCommand } from "../../../scripts/setup/install.mjs";
import { listNeeded, type Scope } from "../../../scripts/setup/installed.mjs";
import { getPlatform, NODE_PACKAGES } from "../../../scripts/setup/platform.mjs";
import { getNode, installTool, NPM_VERSIONS, run } from "../pack/install.ts";

/** Setup installs the pinned Node, so a clone needs no newer one than this. */
const SETUP_NODE = "20.19.0";

function createFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-checkout-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** A folder with all that npm and setup read in a clone. */
function createClone(t: TestContext): string {
  const folder = createFolder(t);
  const manifests = globSync("{packages/*/,scripts/,}package.json", { cwd: root });
  const scripts = ["scripts/prepare.mjs", "scripts/setup.mjs", "scripts/setup"];
  for (const path of [...manifests, ...scripts, "package-lock.json", ".npmrc"])
    cpSync(join(root, path), join(folder, path), { recursive: true });
  return folder;
}

/** Installs an npm release, and returns its script. */
const installNpm = (version: string): string => join(installTool("npm", version), "bin", "npm-cli.js");

/** Runs setup's install command in a folder, and returns what npm prints. */
async function npmCi(
  version: string,
  cwd: string,
  flags: readonly string[],
  preload = "",
  scope: Scope = "all",
): Promise<string> {
  const { args, env } = getInstallCommand(cwd, scope, "ci");
  const npm = installNpm(version);
  const node = [`--import=data:text/javascript,${encodeURIComponent(preload)}`];
  const { HOME, PATH, NODE_OPTIONS } = env;
  const child = spawn(getNode(SETUP_NODE), [...node, npm, ...args.slice(args.indexOf("ci")), "--offline", ...flags], {
    cwd,
    env: { HOME, PATH, NODE_OPTIONS },
  });
  const [stdout, stderr, [status]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
  assert.equal(status, 0, stderr);
  return stdout;
}

/** The native builds that `npm start` and the tests load on a platform. */
function listNativeBuilds(platform: string): readonly string[] {
  const withLibc = platform.startsWith("linux") ? `${platform}-gnu` : platform;
  return [
    `${NODE_PACKAGES[platform]}`,
    `@biomejs/cli-${platform}`,
    `@esbuild/${platform}`,
    `@foundry-rs/anvil-${platform.replace("x64", "amd64")}`,
    `@nomicfoundation/edr-${withLibc}`,
    `@nomicfoundation/solidity-analyzer-${withLibc}`,
    `@rolldown/binding-${withLibc}`,
    `@typescript/typescript-${platform}`,
    `lightningcss-${withLibc}`,
  ];
}

for (const version of ["10.9.11", "11.19.1", "12.2.3"]) {
  describe(`setup with npm ${version} on Node 20`, () => {
    for (const platform of ["darwin-arm64", "darwin-x64", "linux-arm64", "linux-x64"]) {
      it(`would install the checkout with every native build on ${platform}`, async (t) => {
        const folder = createClone(t);
        const [os, cpu] = platform.split("-");
        const pretend = `Object.defineProperties(process, { platform: { value: "${os}" }, arch: { value: "${cpu}" } })`;
        const printed = await npmCi(version, folder, ["--dry-run"], pretend);
        const missing = listNativeBuilds(platform).filter((name) => !printed.includes(`add ${name} `));
        assert.deepEqual(missing, []);
      });
    }

    it("would install what setup expects for npm start, and no test tools", async (t) => {
      const folder = createClone(t);
      const printed = await npmCi(version, folder, ["--dry-run"], "", "product");
      const isAdded = (path: string): boolean => printed.includes(`add ${path.split("node_modules/").at(-1)} `);

      const needed = listNeeded(folder, "product").filter(([path, { os }]) => path.includes("node_modules/") && !os);
      assert.deepEqual(
        needed.filter(([path, { optional }]) => !optional && !isAdded(path)),
        [],
      );
      assert.deepEqual(["hardhat", "vite", "@playwright/test", "solc"].filter(isAdded), ["hardhat", "vite"]);
    });

    it("installs an optional package that needs a newer Node than npm's own", async (t) => {
      const folder = createFolder(t);
      const engine = { name: "engine", version: "1.0.0", engines: { node: ">= 22" } };
      mkdirSync(join(folder, "package"));
      writeFileSync(join(folder, "package", "package.json"), JSON.stringify(engine));
      run("tar", ["-czf", "engine.tgz", "package"], folder);
      const manifest = { name: "checkout", optionalDependencies: { engine: "file:engine.tgz" } };
      const packages = {
        "": manifest,
        "node_modules/engine": { ...engine, resolved: "file:engine.tgz", optional: true },
        // Only its version is read: the `os` keeps npm from downloading it.
        [`node_modules/${NODE_PACKAGES[getPlatform()]}`]: { version: "24.0.0", optional: true, os: ["none"] },
      };
      writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
      writeFileSync(join(folder, "package-lock.json"), JSON.stringify({ lockfileVersion: 3, packages }));
      // This checkout has no workspaces.
      await npmCi(version, folder, ["--workspaces=false"]);
      assert.ok(existsSync(join(folder, "node_modules", "engine", "package.json")));
    });
  });
}

it("npx hardhat reaches setup after a plain npm install, which keeps the locked versions", (t) => {
  const folder = createClone(t);
  const node = getNode(SETUP_NODE);
  const npm = (...args: string[]): string =>
    run(node, [installNpm(NPM_VERSIONS[10]), ...args], folder, [dirname(node)]);
  const listVersions = (at: string): readonly string[] => {
    const { packages }: Lockfile = JSON.parse(readFileSync(join(at, "package-lock.json"), "utf8"));
    return Object.entries(packages)
      .map(([path, { version }]) => `${path} ${version}`)
      .sort();
  };

  npm("install", "--prefer-offline");
  assert.match(npm("exec", "--no", "--", "hardhat", "--help"), /^hardhat: run Hardhat.*isn't installed yet/s);
  assert.deepEqual(listVersions(folder), listVersions(root));
});
