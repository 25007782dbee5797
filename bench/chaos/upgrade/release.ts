// Takes the last release from the git history. Only the upgrade tests run an earlier version.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { root } from "../../../scripts/lib/workspace.ts";
import { buildOnce } from "../../../test/integration/pack/packed.ts";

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

/**
 * Returns a folder in `.cache` with the release's sources, and the dependencies of its own lockfile.
 *
 * @throws Error if the git history lacks the release.
 */
export async function checkOutRelease(): Promise<string> {
  const checkOut = async (folder: string): Promise<void> => {
    mkdirSync(folder, { recursive: true });
    extractRelease(folder);

    const setup = pathToFileURL(join(folder, "scripts/setup/install.mjs")).href;
    const { ensureInstalled } = await import(setup);
    await ensureInstalled(folder, "product", console.error);
  };
  return await buildOnce("release", checkOut, LAST_RELEASE.commit);
}
