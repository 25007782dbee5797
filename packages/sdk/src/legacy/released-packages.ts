import { FatalError } from "@quorate/core";
import { loadProgramAs } from "../load/load-source.ts";
import type { Prompts } from "../load/record-answers.ts";
import type { LoadedProgram, LoadOptions, ProgramSource, ReleasedLoader } from "../load/types.ts";
import { searchSpacedNames } from "./loader/search-names.ts";

const LOADERS: readonly ReleasedLoader[] = [
  { version: "0.3.0", hasBackports: false, keepSpaces: () => new Map() },
  { version: "0.4.0", hasBackports: true, keepSpaces: searchSpacedNames },
];

/**
 * Rebuilds the packages that 0.3.0 and 0.4.0 made for a call, apart from the data note and the engine's version. Their
 * runs are stored under those packages' hashes. It skips a release that refused the call, asks nothing and runs nothing.
 *
 * @param answered - Gives the answers that the user gave today. A release may have asked for them, or not.
 */
export async function loadReleasedPackages(
  source: ProgramSource,
  options: LoadOptions,
  answered?: Prompts,
): Promise<readonly LoadedProgram[]> {
  if (source.project) return [];

  const hasMapping = (source.table?.mapping ?? source.table?.where) !== undefined;
  const silent = { ask: undefined, confirmMapping: undefined };
  const packages: LoadedProgram[] = [];

  for (const released of LOADERS) {
    if (hasMapping && released.version === "0.3.0") continue;

    for (const prompts of answered === undefined ? [silent] : [answered, silent]) {
      const confirmMapping = released.version === "0.3.0" ? undefined : prompts.confirmMapping;
      try {
        packages.push(await loadProgramAs(source, { ...options, ...prompts, confirmMapping, released }));
      } catch (error) {
        if (!(error instanceof FatalError)) throw error;
      }
    }
  }
  return packages;
}
