import { statSync } from "node:fs";
import { basename } from "node:path";
import { findProgram, settingsOf } from "@quorate/programs/internal";
import type { Context } from "../../framework/context.ts";
import { findAnyProgram } from "../../package/added-programs.ts";
import { findProject } from "../../package/project.ts";

/** The program that a series or batch runs. */
export type PinnedProgram = {
  /** What to load. */
  readonly program: string;
  /** To store: `draw@1.0`, or the name of a file or folder. */
  readonly programId: string;
};

/**
 * Resolves a program's bare name to the version that a series or batch started with, so that an upgrade doesn't change
 * its rules halfway.
 *
 * @param earlier - The stored state, if it has started. One without an ID has version 1.0 of every ready
 *   program.
 * @param set - The settings, which can choose a version.
 */
export async function pinProgram(
  { home, output }: Pick<Context, "home"> & { readonly output: Pick<Context["output"], "step"> },
  typed: string,
  earlier: { readonly programId?: string | undefined } | undefined,
  set: readonly string[] = [],
): Promise<PinnedProgram> {
  const own = { program: typed, programId: basename(typed) };
  if (statSync(typed, { throwIfNoEntry: false })?.isFile() === true || findProject(typed) !== undefined) return own;
  const newest = findProgram(typed, settingsOf(set));
  const stored = earlier === undefined ? undefined : (earlier.programId ?? (newest && `${newest.name}@1.0`));
  if (stored?.startsWith(`${typed}@`) === true) {
    if (newest !== undefined && stored !== `${newest.name}@${newest.version}`)
      output.step(`continuing with ${stored}, the version this began with. The newest is ${typed}@${newest.version}`);
    return { program: stored, programId: stored };
  }
  const found = newest ?? (await findAnyProgram(home, typed));
  if (found === undefined) return own;
  const programId = `${found.name}@${found.version}`;
  return { program: programId, programId };
}
