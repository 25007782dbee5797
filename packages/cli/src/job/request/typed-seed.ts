import { programHashOf } from "@quorate/core/internal";
import { getUnverifiedSeedSource, programOfHash } from "@quorate/programs/internal";
import type { ReadyPackage } from "../../package/load-package.ts";

/** Warnings for a draw whose seed was typed in. */
export function typedSeedWarnings(pkg: ReadyPackage): readonly string[] {
  // Ready programs are JavaScript, and an interpreter is slow to hash.
  if (pkg.isRehearsal || pkg.manifest.engine.name !== "quickjs") return [];

  const program = programOfHash(programHashOf(pkg));
  if (program === undefined || getUnverifiedSeedSource(program, pkg.manifest.args) === undefined) return [];
  return [
    "You typed the seed, and nothing checks where it comes from. A certificate will say that you could have " +
      "chosen who wins. For a draw that others can verify, leave out seed and from.",
  ];
}
