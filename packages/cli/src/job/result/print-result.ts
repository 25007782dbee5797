import { oneLine, type Package, readProgramResult, readTaskResults } from "@quorate/core/internal";
import { type ResultSummary, summarizeResult } from "@quorate/programs";
import { type IdentifiedProgram, identifyProgram } from "@quorate/sdk/internal/certificates";
import type { Context } from "../../framework/context.ts";
import { formatTable } from "../../output/output.ts";

/** Fetches the package that a result came from, or undefined if it's unavailable. */
export type PackageSource = () => Promise<Package | undefined>;

/** Prints a result: the exact bytes to a pipe, or a summary in a terminal if the program is known. */
export async function print({ output }: Context, bytes: Uint8Array, getPackage: PackageSource): Promise<void> {
  const lines = output.isTerminal
    ? (describeTasks(bytes) ?? describeReadyResult(await getPackage(), bytes))
    : undefined;
  if (lines === undefined) output.raw(bytes);
  else output.result({}, lines);
}

/** Undefined unless the program is exactly a ready one. */
export function summarize(program: IdentifiedProgram | undefined, bytes: Uint8Array): ResultSummary | undefined {
  return program?.kind === "ready" ? summarizeResult(program.sha256, bytes, { args: program.args }) : undefined;
}

/** The headline and table of a result, if its package is exactly a ready program. */
export function describeReadyResult(pkg: Package | undefined, bytes: Uint8Array): readonly string[] | undefined {
  const summary = summarize(pkg && identifyProgram(pkg), bytes);
  if (summary === undefined) return undefined;
  const { headline, table } = summary;
  const rows = table === undefined || table.rows.length === 0 ? [] : formatTable([table.columns, ...table.rows]);
  return [oneLine(headline), ...rows.map((row) => `  ${row}`)];
}

/** Names a result's first files, with their sizes. */
export function describeFiles(files: ReadonlyMap<string, Uint8Array>): string {
  const list = [...files].slice(0, MAX_LISTED_FILES).map(([name, { length }]) => `${name} (${length} bytes)`);
  const more = files.size > MAX_LISTED_FILES ? ` and ${files.size - MAX_LISTED_FILES} more` : "";
  return `${files.size === 1 ? "the file" : `${files.size} files:`} ${list.join(", ")}${more}`;
}

/** One line per task if the result is from `job map`, whose archive is unreadable in a terminal. */
export function describeTasks(result: Uint8Array): readonly string[] | undefined {
  try {
    const lines = readTaskResults(result).map((task, index) => {
      const text = task.kind === "ok" ? new TextDecoder().decode(readProgramResult(task.output).output) : "(failed)";
      const line = oneLine(text.trimEnd());
      return `task ${index + 1}: ${line.slice(0, MAX_TASK_LENGTH)}${line.length > MAX_TASK_LENGTH ? "…" : ""}`;
    });
    return lines.length === 0 ? undefined : [...lines, "The whole table is results.csv, in the folder of job map."];
  } catch {
    return undefined;
  }
}

const MAX_TASK_LENGTH = 100;
const MAX_LISTED_FILES = 10;
