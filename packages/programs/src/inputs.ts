import { part } from "./generated/is-blt.ts";
import type { ProgramDescription } from "./program.ts";

/**
 * Recognizes a file that a program reads in place of a table, by its name or content. Such a file has to reach the
 * program unchanged and under the same extension.
 *
 * @param program - That gets the file.
 * @param fileName - Only its extension counts.
 * @param bytes - The whole file.
 * @returns Undefined for a file that has to be read as a table.
 */
export function nativeFormat({ formats }: ProgramDescription, fileName: string, bytes: Uint8Array): "blt" | undefined {
  return formats?.includes("blt") && part.isBlt(fileName, new TextDecoder().decode(bytes)) ? "blt" : undefined;
}

/**
 * The files that settings name beside the main table, such as `previous=may.csv`. The package has to hold each under
 * that name.
 *
 * @param program - That gets them.
 * @param settings - Values by the name of their option.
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
 * The settings that tell a program that a line that looks like a total is data. Without them, programs refuse such a
 * line from version 1.1 on.
 *
 * @param program - That gets the table.
 * @returns No settings for a program that counts every line anyway.
 */
export function totalLineAsData({ options }: ProgramDescription): Readonly<Record<string, string>> {
  return options.some(({ name }) => name === "total-line") ? { "total-line": "data" } : {};
}
