import { FatalError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { type Answers, type AnyDoubt, toFlag } from "@quorate/tables/internal";
import type { Command } from "commander";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { parseInteger } from "./units.ts";

/** Options that resolve ambiguities in a table. */
export type TableOptions = {
  readonly [O in "encoding" | "delimiter" | "sheet" | "header" | "decimal" | "dates" | "hiddenRows"]?:
    | string
    | undefined;
} & { readonly [O in "keepLines" | "skipLines"]?: readonly string[] | undefined };

/** The maximum number of rows in a workbook. */
const MAX_RANGE = 1_048_576;

/** Adds the options that say how a table is read. */
export function withTableOptions(command: Command): Command {
  const collect = (text: string, earlier: readonly string[] = []): readonly string[] => [...earlier, text];
  return command
    .option("--encoding <name>", "text encoding, such as windows-1252, macintosh or cp850")
    .option("--delimiter <character>", "character between the columns of a CSV file")
    .option("--sheet <name>", "sheet to read from a workbook")
    .option("--header <line>", "line with the column names, or 0 for none (they're then Column 1, Column 2 …)")
    .option("--decimal <mark>", "decimal mark: . or ,")
    .option("--dates <order>", "date order: dmy for day first, mdy for month first")
    .option("--keep-lines <lines>", "lines that look like totals or remarks but are data, such as 4,7-9", collect)
    .option("--skip-lines <lines>", "ambiguous lines that are titles, totals or remarks", collect)
    .option("--hidden-rows <choice>", "keep or skip the rows that a workbook hides");
}

/**
 * Parses the options into the table reader's answers.
 *
 * @throws FatalError `USAGE_FORMAT`, `USAGE_NUMBER`
 */
export function parseTableOptions(options: TableOptions): Omit<Answers, "columns"> {
  const { encoding, delimiter, sheet, header, decimal, dates, hiddenRows, keepLines, skipLines } = options;
  if (decimal !== undefined && decimal !== "." && decimal !== ",")
    throw new FatalError("USAGE_FORMAT", `--decimal ${decimal} isn't valid. Use a point or a comma.`);
  if (dates !== undefined && dates !== "dmy" && dates !== "mdy")
    throw new FatalError("USAGE_FORMAT", `--dates ${dates} isn't valid. Use dmy if the day comes first, or mdy.`);
  if (hiddenRows !== undefined && hiddenRows !== "keep" && hiddenRows !== "skip")
    throw new FatalError("USAGE_FORMAT", `--hidden-rows ${hiddenRows} isn't valid. Use keep or skip.`);
  return omitUndefined({
    encoding,
    delimiter: delimiter === "\\t" ? "\t" : delimiter,
    sheet,
    header: header === undefined ? undefined : parseInteger(header, "--header", 0, 10_000),
    decimal,
    dates,
    hiddenRows,
    keepLines: keepLines && parseLines(keepLines, "--keep-lines"),
    skipLines: skipLines && parseLines(skipLines, "--skip-lines"),
  } as const);
}

/** The options of a command, without those that say how a table is read. */
export function withoutTableOptions<T extends TableOptions>(options: T): Omit<T, keyof TableOptions> {
  const { encoding, delimiter, sheet, header, decimal, dates, hiddenRows, keepLines, skipLines, ...others } = options;
  return others;
}

/**
 * Parses `--where` into the values that count, by column.
 *
 * @throws FatalError `USAGE_FORMAT`
 */
export function parseWhere(texts: readonly string[]): Readonly<Record<string, readonly string[]>> {
  const filters = new Map<string, readonly string[]>();
  for (const text of texts) {
    const [, column, value = ""] = /^(.+?)=(.*)$/s.exec(text) ?? [];
    if (column === undefined) throw new FatalError("USAGE_FORMAT", `--where ${text} isn't valid. Write COLUMN=VALUE.`);
    filters.set(column, [...(filters.get(column) ?? []), value]);
  }
  return Object.fromEntries(filters);
}

function parseLines(texts: readonly string[], flag: string): readonly number[] {
  return texts
    .flatMap((text) => text.split(","))
    .flatMap((range) => {
      const [, first, last = first] = /^\s*([1-9]\d{0,8})(?:-(\d{1,9}))?\s*$/.exec(range) ?? [];
      const length = Number(last) - Number(first) + 1;
      if (!(length >= 1 && length <= MAX_RANGE))
        throw new FatalError("USAGE_FORMAT", `${flag} ${range} isn't valid. Write line numbers, such as 4,7-9.`);
      return Array.from({ length }, (_, n) => Number(first) + n);
    });
}

/** The options that resolve an ambiguity, each with its meaning. */
export function listAnswerOptions(doubt: AnyDoubt): string {
  return doubt.readings.map(({ value, meaning }) => `${toFlag(doubt, value)}: ${oneLine(meaning)}`).join("; ");
}
