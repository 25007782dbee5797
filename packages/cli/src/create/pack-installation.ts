import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { FatalError } from "@quorate/core";

type CommandLine = { readonly file: string; readonly args: readonly string[] };

/**
 * Packs the package or checkout at `root` into `destination`, and returns the tarball's path.
 *
 * @throws FatalError `PACK_FAILED`
 */
export async function packInstallation(root: string, destination: string, signal: AbortSignal): Promise<string> {
  const { name, version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as Record<string, string>;
  if (name !== "quorate")
    throw new FatalError("PACK_FAILED", `${name} doesn't include the SDK. Install the package quorate instead.`);

  const { file, args } = await getPackCommand(root, destination);
  try {
    await promisify(execFile)(file, args, { cwd: destination, signal });
  } catch (cause) {
    const advice = "Quorate couldn't be packed for the project. Check that npm works, and that the disk has room.";
    throw new FatalError("PACK_FAILED", `${advice}\n${(cause as Error).message}`, { cause });
  }
  return join(destination, `quorate-${version}.tgz`);
}

async function getPackCommand(root: string, destination: string): Promise<CommandLine> {
  // A checkout has to be built first.
  const build = join(root, "scripts", "pack.ts");
  if (existsSync(build)) return { file: process.execPath, args: [build, "--out", destination, "quorate"] };

  const { findNpm } = await import(pathToFileURL(join(root, "packages", "cli", "bin", "download.mjs")).href);
  const { file, args }: CommandLine = findNpm();
  const options = ["--ignore-scripts", "--loglevel=error", "--pack-destination", destination];
  return { file, args: [...args, "pack", ...options, root] };
}
