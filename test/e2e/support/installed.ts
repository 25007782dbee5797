// The installed CLI. The local market's on-demand dependencies come from this checkout instead of npm.
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../scripts/lib/workspace.ts";
import { copyGitInstallation, packOnce } from "../../integration/pack/packed.ts";

function lendModules(place: string): void {
  symlinkSync(join(root, "node_modules"), join(place, "packages", "cli", "dist", "node_modules"));
}

/**
 * Unpacks the packed file.
 *
 * @param folder - Outside of the checkout.
 * @returns Its program.
 */
export async function installCommand(folder: string): Promise<string> {
  const { quorate = "" } = await packOnce();
  const place = join(folder, "node_modules", "quorate");
  mkdirSync(place, { recursive: true });
  execFileSync("tar", ["-xzf", quorate, "--strip-components=1", "-C", place]);
  lendModules(place);
  return join(place, "packages", "cli", "bin", "quorate.mjs");
}

/**
 * Copies what npm installs from git.
 *
 * @param prefix - Outside of the checkout.
 * @returns Its program, by the name that people type.
 */
export async function installCommandFromGit(prefix: string): Promise<string> {
  await copyGitInstallation(prefix);
  lendModules(join(prefix, "lib", "node_modules", "quorate"));
  return join(prefix, "bin", "quorate");
}
