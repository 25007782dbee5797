import { parse } from "node:path";
import { type Package, programHashOf } from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import type { RunResult } from "@quorate/sandbox";
import { adviseProject } from "../legacy/loader/index.ts";
import { importRuntimes } from "./import-runtimes.ts";
import type { FileReport } from "./types.ts";

const LOG_OMITTED =
  "Lines from console.log are left out of the result, because the script also prints, exports a result or writes a " +
  "file. To keep them, use print() or process.stdout.write(). For debug output, use console.error().";

/** Lists what a local run shows about a result that its author wouldn't expect. */
export async function findRunWarnings(pkg: Package, result: RunResult): Promise<readonly string[]> {
  if (result.kind !== "ok") return [];
  // Ready programs log a summary on purpose.
  if (result.wasLogOmitted) return programOfHash(programHashOf(pkg)) === undefined ? [LOG_OMITTED] : [];

  return (await importRuntimes())?.findOutputWarnings(pkg, result.output, result.diagnostics) ?? [];
}

/** Gives a ready program's error the line numbers of the user's file, and not those of its copy. */
export async function withFileLines(result: RunResult, tables: readonly FileReport[] = []): Promise<RunResult> {
  if (result.kind !== "failed" || tables.length === 0) return result;

  const { toFileLines } = await import("@quorate/tables/internal");
  const isNamed = ({ file }: FileReport): boolean => result.diagnostics.includes(`${parse(file).name}.`);
  return {
    ...result,
    diagnostics: toFileLines(result.diagnostics, tables.length === 1 ? tables[0] : tables.find(isNamed)),
  };
}

/** Says why a local run may have failed: it needs its project, or another version of its interpreter. */
export async function explainRunError(pkg: Package, diagnostics: string): Promise<string | undefined> {
  return adviseProject(pkg, diagnostics) ?? (await importRuntimes())?.explainScriptError(pkg, diagnostics);
}
