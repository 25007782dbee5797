// Takes the last release from the git history. No other test runs an earlier version.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { packageNames, root } from "../../../scripts/lib/workspace.ts";

/** The release that users upgrade from, and the Node.js that its providers need. */
export const LAST_RELEASE = { version: "0.6.0", commit: "b11844bdd", node: "24.24.0" } as const;

/** Writes the release's files into an existing folder. */
export function extractRelease(folder: string): void {
  const { version, commit } = LAST_RELEASE;
  const isInHistory = spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root }).status === 0;
  if (!isInHistory)
    throw new Error(
      `Release ${version} (commit ${commit}) isn't in this checkout's git history. Use a full clone, or run: git fetch --unshallow`,
    );

  const archive = join(folder, "release.tar");
  execFileSync("git", ["archive", "--output", archive, commit], { cwd: root });
  execFileSync("tar", ["-xf", archive, "--no-same-owner", "-C", folder]);
  rmSync(archive);
}

/** Makes the release's packages import each other. Node finds the other dependencies further up, in the checkout. */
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
 * Returns a folder in `.cache` with the release's sources, which run with this checkout's dependencies.
 *
 * @throws Error if the git history lacks the release.
 */
export function checkOutRelease(): string {
  const releases = join(root, ".cache", "releases");
  const folder = join(releases, LAST_RELEASE.commit);
  if (existsSync(folder)) return folder;

  mkdirSync(releases, { recursive: true });
  const draft = mkdtempSync(`${folder}-`);
  try {
    extractRelease(draft);
    linkPackages(draft);
    renameSync(draft, folder);
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    // Another process may have been faster.
    if (!existsSync(folder)) throw error;
  }
  return folder;
}
