// Takes releases from the git history, so that tests can run them.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { packageNames, root } from "./workspace.ts";

/** The commit of each release that tests run, oldest first. */
export const RELEASE_COMMITS = { "0.3.0": "9c138307", "0.4.0": "f63ebccb", "0.5.0": "d86bb7be" } as const;

/** A version in {@link RELEASE_COMMITS}. */
export type Release = keyof typeof RELEASE_COMMITS;

/** Oldest first. */
export const RELEASE_VERSIONS = Object.keys(RELEASE_COMMITS) as readonly Release[];

/** The release that users upgrade from. */
export const LAST_RELEASE = RELEASE_VERSIONS.at(-1) as Release;

/** Writes a release's files into an existing folder. */
export function extractRelease(release: Release, folder: string): void {
  const commit = RELEASE_COMMITS[release];
  const isInHistory = spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root }).status === 0;
  if (!isInHistory)
    throw new Error(
      `Release ${release} (commit ${commit}) isn't in this checkout's git history. Use a full clone, or run: git fetch --unshallow`,
    );

  const archive = join(folder, "release.tar");
  execFileSync("git", ["archive", "--output", archive, commit], { cwd: root });
  execFileSync("tar", ["-xf", archive, "--no-same-owner", "-C", folder]);
  rmSync(archive);
}

/** Makes a release's packages import each other. Node finds the other dependencies further up, in the checkout. */
function linkPackages(folder: string): void {
  const scope = join(folder, "node_modules", "@quorate");
  mkdirSync(scope, { recursive: true });

  for (const name of packageNames(folder)) {
    const sources = join(folder, "packages", name);
    symlinkSync(relative(scope, sources), join(scope, name));

    const unhoisted = join(root, "packages", name, "node_modules");
    if (existsSync(unhoisted)) symlinkSync(relative(sources, unhoisted), join(sources, "node_modules"));
  }
}

/**
 * Returns a folder in `.cache` with a release's sources, which run with this checkout's dependencies.
 *
 * @throws Error if the git history lacks the release.
 */
export function checkOutRelease(release: Release): string {
  const releases = join(root, ".cache", "releases");
  const folder = join(releases, RELEASE_COMMITS[release]);
  if (existsSync(folder)) return folder;

  mkdirSync(releases, { recursive: true });
  const draft = mkdtempSync(`${folder}-`);
  try {
    extractRelease(release, draft);
    linkPackages(draft);
    renameSync(draft, folder);
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    // Another process may have been faster.
    if (!existsSync(folder)) throw error;
  }
  return folder;
}

/** Imports a release's module by its path in the repository, such as `packages/sdk/src/node.ts`. */
export function importReleased<Module>(release: Release, path: string): Promise<Module> {
  return import(pathToFileURL(join(checkOutRelease(release), path)).href);
}
