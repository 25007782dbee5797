import { shellWord } from "@quorate/core/internal";
import type { ColumnChoice } from "./columns.ts";
import { toRanges } from "./internal/rows/line-numbers.ts";
import type { ReadOptions, TableDoubt } from "./types.ts";

/** All of the user's answers about a table. */
export type Answers = Omit<ReadOptions, "name" | "expected"> & {
  /** The table's column for each of the program's. An empty string means none. */
  readonly columns?: ColumnChoice | undefined;
};

/** An ambiguity in a table, or one that a consumer adds with its own option. */
export type AnyDoubt = Omit<TableDoubt, "option"> & { readonly option: string };

/**
 * Adds the answer to a doubt. Read the table again with the result.
 *
 * @param value The value of one of the doubt's `readings`.
 */
export function withAnswer<T extends Answers>(answers: T, doubt: AnyDoubt, value: string | number): T {
  const { option, lines = [], column = "" } = doubt;
  if (option === "column") return { ...answers, columns: { ...answers.columns, [column]: value } };
  if (option !== "lines") return { ...answers, [option]: value };
  const name = value === "keep" ? "keepLines" : "skipLines";
  return { ...answers, [name]: [...(answers[name] ?? []), ...lines] };
}

/** Formats an answer as a command-line option, such as `--skip-lines 9`. */
export function toFlag({ option, lines = [], column }: AnyDoubt, value: string | number): string {
  if (option === "lines") return `--${value}-lines ${toRanges(lines).join(",")}`;
  if (option === "column") return `--column ${shellWord(`${column}=${value}`)}`;
  const name = option.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return `--${name} ${shellWord(value === "\t" ? "\\t" : String(value))}`;
}
