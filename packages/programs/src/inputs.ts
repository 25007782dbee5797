import { part as blt } from "./generated/blt.ts";
import { part } from "./generated/is-blt.ts";
import type { ProgramDescription } from "./program.ts";

/**
 * Recognizes a non-table format that a program reads, by extension or content. Such a file must reach the program
 * unchanged and with the same extension.
 *
 * @returns Undefined for a file that must be read as a table.
 */
export function nativeFormat({ formats }: ProgramDescription, fileName: string, bytes: Uint8Array): "blt" | undefined {
  return formats?.includes("blt") && part.isBlt(fileName, new TextDecoder().decode(bytes)) ? "blt" : undefined;
}

/**
 * Reads the candidates' names from the lines below a BLT file's ballots, as `stv` 1.1 does.
 *
 * @param isNumbered They're written as in mggg/scot-elex: `"Candidate 1","Ada","Party"`.
 */
export function readBltNames(lines: readonly string[], candidates: number, isNumbered: boolean): readonly string[] {
  return isNumbered
    ? blt.numberedNames(lines, /^"?Candidate (\d+)"?,("(?:[^"]|"")*"|[^,]*)/)
    : blt.bltNames(lines, candidates);
}

/**
 * Lists the files that settings name besides the main table, such as `previous=may.csv`. The package must contain each
 * under that name.
 */
export function extraFiles(
  { options }: ProgramDescription,
  settings: Readonly<Record<string, string>>,
): readonly { readonly option: string; readonly file: string }[] {
  return options.flatMap(({ name, holds }) => {
    const file = holds === "file" ? settings[name]?.trim() : undefined;
    return file ? [{ option: name, file }] : [];
  });
}

/**
 * Returns the settings that make a program treat a line that looks like a total as data. From version 1.1 on, programs
 * otherwise reject such a line. Empty for a program that counts every line anyway.
 */
export function totalLineAsData({ options }: ProgramDescription): Readonly<Record<string, string>> {
  return options.some(({ name }) => name === "total-line") ? { "total-line": "data" } : {};
}
