// The command and the SDK of the last release or of this checkout: from its sources, or installed as users have it.
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readManifest, root } from "../../../scripts/lib/workspace.ts";
import { packPackages } from "../../../scripts/pack.ts";
import { quorate } from "../../../test/e2e/cli/quorate.ts";
import { getOldestNode, installWithNpm, run } from "../../../test/integration/pack/install.ts";
import { buildOnce } from "../../../test/integration/pack/packed.ts";
import { checkOutRelease, extractRelease, LAST_RELEASE } from "./release.ts";
import type { Report, RequesterSettings } from "./requester-process.ts";

/** How to run a version. */
export type Version = {
  /** The path of its `quorate`. */
  readonly command: string;
  /** Starts `requester-process.ts` with its SDK. */
  readonly requester: readonly [node: string, ...args: string[]];
};

const REQUESTER = join(import.meta.dirname, "requester-process.ts");

/** Runs a version's sources, each with its own dependencies. Its SDK runs on this Node.js. */
export async function fromSources(version: "released" | "today"): Promise<Version> {
  const folder = version === "today" ? root : await checkOutRelease();
  return {
    command: join(folder, "scripts/quorate.ts"),
    requester: [
      process.execPath,
      REQUESTER,
      join(folder, "packages/sdk/src/node.ts"),
      join(folder, "packages/postgres/src/index.ts"),
    ],
  };
}

/** Runs `requester-process.ts` with a version's SDK. */
export async function runRequester(version: Version, settings: RequesterSettings, cwd?: string): Promise<Report> {
  const [program, ...args] = version.requester;
  const { code, stdout, stderr } = await quorate([...args, JSON.stringify(settings)], { program, ...(cwd && { cwd }) });
  assert.ok(code === (settings.crashes ? 137 : 0) && stdout.length > 0, `The requester ended with ${code}: ${stderr}`);
  return JSON.parse(stdout.toString());
}

/** Installs a version's tarball into a new project. Its SDK runs on the oldest supported Node.js. */
export async function installVersion(version: "released" | "today", project: string): Promise<Version> {
  mkdirSync(project);
  const tarball = version === "today" ? await packToday(project) : await packRelease();
  const viem = readManifest(join(root, "node_modules/viem")).version;
  writeFileSync(join(project, "package.json"), "{}");
  installWithNpm(10, [tarball, `viem@${viem}`], project);

  const script = join(project, "requester.mjs");
  writeFileSync(script, stripTypeScriptTypes(readFileSync(REQUESTER, "utf8")));
  return {
    command: join(project, "node_modules/.bin/quorate"),
    requester: [getOldestNode(), script, "quorate/sdk", "quorate/postgres"],
  };
}

async function packToday(folder: string): Promise<string> {
  await packPackages(folder, ["quorate"]);
  return join(folder, `quorate-${readManifest(root).version}.tgz`);
}

/** Builds the release's tarball as its workflow did, with its own lockfile. That takes minutes, so it's cached. */
async function packRelease(): Promise<string> {
  const { version, commit } = LAST_RELEASE;
  const name = `quorate-${version}.tgz`;

  const build = (target: string): void => {
    const sources = mkdtempSync(join(tmpdir(), "quorate-release-"));
    try {
      extractRelease(sources);
      run("npm", ["run", "build", "--", "quorate"], sources);
      mkdirSync(target, { recursive: true });
      copyFileSync(join(sources, "dist", name), join(target, name));
    } finally {
      rmSync(sources, { recursive: true, force: true });
    }
  };
  return join(await buildOnce("packed-release", build, commit), name);
}
