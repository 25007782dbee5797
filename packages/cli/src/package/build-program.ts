import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { buildScript } from "@quorate/sdk/internal/node";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";
import { FLAG_SPELLING } from "./package-options.ts";
import { PROJECT_FILE, type Project, resolveInside } from "./project.ts";

/**
 * Writes a JavaScript or TypeScript program and its imports into one file.
 *
 * @param folder - Where the program starts. Default: the working directory.
 * @throws FatalError `BUILD_FAILED`, `PROGRAM_UNUSABLE`
 */
export async function bundleProgram(source: string, target: string, folder?: string): Promise<void> {
  safeWriteFile(target, await buildScript(source, FLAG_SPELLING, folder), SHARED);
}

/**
 * Builds a project's program, and returns its path.
 *
 * @throws FatalError `BUILD_FAILED`, `USAGE_PROJECT`
 */
export async function buildProject(folder: string, { source, build, program }: Project): Promise<string> {
  const target = resolveInside(folder, program, true);
  if (source !== undefined) await bundleProgram(resolveInside(folder, source), target, folder);
  else if (build !== undefined) run(build, folder);
  if (existsSync(target)) return target;
  throw new FatalError(
    "BUILD_FAILED",
    `There is no ${target}. Say in ${join(folder, PROJECT_FILE)} how it's made, with "build" or "source".`,
  );
}

/** Runs a shell command, with its output on stderr. */
function run(command: string, cwd: string): void {
  // Under npx, npm 11.19 copies this from .npmrc to the environment, where `npm install` refuses it.
  const env = { ...process.env, npm_config_allow_scripts: undefined };
  const { status, error } = spawnSync(command, { cwd, env, shell: true, stdio: ["ignore", 2, 2] });
  if (status === 0) return;

  const why = error === undefined ? "What it said is above" : error.message;
  throw new FatalError("BUILD_FAILED", `"${command}" failed. ${why}. Nothing was changed.`);
}
