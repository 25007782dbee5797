import { parse } from "node:path";
import type { Package } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { adviseOption } from "../jobs/advise-option.ts";
import { importRuntimes } from "./import-runtimes.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { FileReport } from "./types.ts";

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

/** Says why a local run may have failed: it needs an option, or another version of its interpreter. */
export async function explainRunError(pkg: Package, diagnostics: string): Promise<string | undefined> {
  return (
    adviseOption(pkg, diagnostics, SOURCE_SPELLING.option) ??
    (await importRuntimes())?.explainScriptError(pkg, diagnostics)
  );
}
