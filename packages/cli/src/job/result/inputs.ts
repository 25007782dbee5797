// Keeps a job's output from replacing the files that the job was made of.
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { FatalError, type Hex } from "@quorate/core/internal";
import { toPackageName } from "@quorate/core/internal/node";
import { safeWriteFile } from "../../state/atomic-write.ts";

/** The real paths of the regular files among these. */
export function toInputs(paths: readonly (string | undefined)[]): readonly string[] {
  const files = paths.flatMap((path) => (path !== undefined && identify(path) !== undefined ? path : []));
  return [...new Set(files.map((path) => realpathSync.native(path)))];
}

/** @throws FatalError `FILE_EXISTS` if one of the outputs is an input, under any of its paths. */
export function requireNoInput(outputs: readonly string[], inputs: readonly string[] = [], option = "--out"): void {
  const taken = new Set(inputs.flatMap((path) => identify(path) ?? []));
  const clash = outputs.find((path) => taken.has(identify(path) ?? ""));
  if (clash === undefined) return;

  throw new FatalError(
    "FILE_EXISTS",
    `${clash} is an input of this job, and the output would replace it. Nothing was replaced. ` +
      `Choose another path with ${option}.`,
  );
}

/**
 * The same, for a folder whose files aren't all known yet.
 *
 * @param written.names - Files that are always written. They may be links.
 * @param written.pattern - Matches the paths in the folder of those that may be.
 */
export function requireNoInputIn(
  folder: string,
  written: { readonly names: readonly string[]; readonly pattern: RegExp },
  inputs: readonly string[],
  option?: string,
): void {
  if (!existsSync(folder)) return;

  const real = realpathSync.native(folder);
  const matches = inputs
    .map((path) => toPackageName(relative(real, path)))
    .filter((name) => written.pattern.test(name));
  const outputs = [...written.names, ...matches].map((name) => join(folder, name));
  requireNoInput(outputs, inputs, option);
}

/** Notes a job's inputs for the later commands that save its result. */
export function saveInputs(home: string, jobId: Hex, inputs: readonly string[] = []): void {
  if (inputs.length > 0) safeWriteFile(getNotePath(home, jobId), inputs.join("\0"));
}

/** Empty for a job that no command of this state folder requested. */
export function readInputs(home: string, jobId: Hex): readonly string[] {
  const path = getNotePath(home, jobId);
  return existsSync(path) ? readFileSync(path, "utf8").split("\0") : [];
}

function getNotePath(home: string, jobId: Hex): string {
  return join(home, "job-inputs", jobId.toLowerCase());
}

/** The same for every path of a regular file. Undefined for anything else, such as a terminal. */
function identify(path: string): string | undefined {
  try {
    const found = statSync(path, { bigint: true });
    if (!found.isFile()) return undefined;
    // Some network drives number no files.
    return found.ino === 0n ? realpathSync.native(path) : `${found.dev}:${found.ino}`;
  } catch {
    return undefined;
  }
}
