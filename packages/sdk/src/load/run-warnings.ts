import { type Package, programHashOf } from "@quorate/core";
import { programOfHash } from "@quorate/programs";
import type { RunResult } from "@quorate/sandbox";
import { importRuntimes } from "./package-files.ts";

const LOG_OMITTED =
  "Lines from console.log are left out of the result, because the script also prints, exports a result or writes a " +
  "file. To keep them, use print() or process.stdout.write(). For debug output, use console.error().";

/** Lists what a local run shows about a result that its author wouldn't expect. */
export async function findRunWarnings(pkg: Package, result: RunResult): Promise<readonly string[]> {
  if (result.kind !== "ok") return [];
  // Ready programs log a summary on purpose.
  if (result.wasLogOmitted) return programOfHash(programHashOf(pkg)) === undefined ? [LOG_OMITTED] : [];
  return (await importRuntimes())?.findOutputWarnings(pkg, result.output) ?? [];
}

/** A sentence that names the interpreter's versions, if they may be why a local run failed. */
export async function explainRunError(pkg: Package, diagnostics: string): Promise<string | undefined> {
  return (await importRuntimes())?.explainScriptError(pkg, diagnostics);
}
