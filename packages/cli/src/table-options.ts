import { shellWord } from "@quorate/core";
import type { Doubt } from "@quorate/tables";
import type { Command } from "commander";
import { given } from "./given.ts";
import { parseWhole } from "./units.ts";

/** What a file leaves open, as typed. */
export type TableOptions = {
  readonly [O in "encoding" | "delimiter" | "sheet" | "header"]?: string | undefined;
};

/** Adds the options that say how a table is read. */
export function withTableOptions(command: Command): Command {
  return command
    .option("--encoding <name>", "text encoding, such as windows-1252, macintosh or cp850")
    .option("--delimiter <character>", "character between the columns of a CSV file")
    .option("--sheet <name>", "sheet to read from a workbook")
    .option("--header <line>", "line with the column names, or 0 for none (they're then Column 1, Column 2 …)");
}

/** What was typed, as the reader of tables takes it. */
export function readingOf({ encoding, delimiter, sheet, header }: TableOptions): {
  encoding?: string;
  delimiter?: string;
  sheet?: string;
  header?: number;
} {
  return given({
    encoding,
    delimiter: delimiter === "\\t" ? "\t" : delimiter,
    sheet,
    header: header === undefined ? undefined : parseWhole(header, "--header", 0, 10_000),
  });
}

/** The options that answer a doubt, each with its meaning. */
export function answersTo({ option, readings }: Pick<Doubt, "readings"> & { readonly option: string }): string {
  return readings
    .map(({ value, meaning }) => `--${option} ${shellWord(value === "\t" ? "\\t" : String(value))}: ${meaning}`)
    .join("; ");
}
