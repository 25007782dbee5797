import { type FatalError, isQuorateError } from "@quorate/core";
import {
  type Answers,
  type AnyDoubt,
  describeReport,
  type TableDoubt,
  type TableReport,
  toFlag,
  withAnswer,
} from "@quorate/tables";
import type { Context } from "./context.ts";
import type { Output } from "./output.ts";
import { askTerminal } from "./passphrase.ts";

/** Asks a person about a file, and returns the value of the reading that they chose. */
export type Ask = (file: string, doubt: AnyDoubt) => Promise<string | number>;

/** What was read of one file, as `--json` has it under `tables`. */
export type FileReport = TableReport & {
  readonly file: string;
  /** Whether the program gets a copy instead of the file's own bytes. */
  readonly isCopy: boolean;
};

/**
 * The way to ask the person at the terminal.
 *
 * @returns Undefined for a script, and with `--yes` or `--json`: then a doubt is refused.
 */
export function createAsk({ output, signal }: Pick<Context, "output" | "signal">, options: object): Ask | undefined {
  if (process.stdin.isTTY !== true || output.json || ("yes" in options && options.yes === true)) return undefined;
  return async (file, doubt) => {
    output.step(`${file}: ${questionOf(doubt)}`);
    doubt.readings.forEach(({ meaning, value }, n) => {
      output.step(`  ${n + 1}: ${meaning} (${toFlag(doubt, value)})`);
    });
    for (;;) {
      const typed = await askTerminal({ input: process.stdin, output: process.stderr }, "Number: ", signal);
      const chosen = doubt.readings[Number(typed) - 1];
      if (chosen !== undefined) return chosen.value;
    }
  };
}

function questionOf({ question, text, line }: AnyDoubt): string {
  return text === undefined
    ? question
    : `${question} ${line === undefined ? "The file" : `Line ${line}`} has "${text}".`;
}

/** How {@link settleDoubts} gets its answers, and how it refuses. */
export type Settling = {
  readonly file: string;
  readonly answers: Answers;
  readonly ask: Ask | undefined;
  readonly refuse: (
    message: string,
    options: { cause?: unknown; details?: Readonly<Record<string, string>> },
    doubt?: TableDoubt,
  ) => FatalError;
  /** Replaces the list of options, for a file that they don't apply to. */
  readonly advice?: string | undefined;
};

/**
 * Reads a table until nothing is in doubt.
 *
 * @param read - Reads it with the answers so far.
 * @throws What `refuse` makes of a table that can't be read, or of its doubts if nobody can be asked.
 */
export async function settleDoubts<T extends { readonly doubts: readonly TableDoubt[] }>(
  { file, answers: given, ask, refuse, advice }: Settling,
  read: (answers: Answers) => Promise<T>,
): Promise<T> {
  for (let answers = given; ; ) {
    const seen = await read(answers).catch((error: unknown) => {
      throw isQuorateError(error, "TABLE_UNREADABLE") ? refuse(error.message, { cause: error }) : error;
    });
    const [doubt] = seen.doubts;
    if (doubt === undefined) return seen;
    if (ask === undefined) {
      // Later doubts may depend on the first answer, but not if it's about a single line.
      const doubts = doubt.option === "lines" ? seen.doubts.filter(({ option }) => option === "lines") : [doubt];
      const ways = (one: TableDoubt): string =>
        advice ??
        `Add one of these:${one.readings.map(({ value, meaning }) => `\n  ${toFlag(one, value)}  ${meaning}`).join("")}`;
      const message = doubts.map((one) => `${file}: ${questionOf(one)} ${ways(one)}`).join("\n");
      throw refuse(message, { details: { file, doubt: doubt.option } }, doubt);
    }
    answers = withAnswer(answers, doubt, await ask(file, doubt));
  }
}

/** Says what was read of each table, and adds the same to the result of `--json`. */
export function tellTables(output: Output, tables: readonly FileReport[] = []): void {
  for (const table of tables) {
    output.step(`${table.file}: ${describeReport(table)}`);
    output.addToResult("tables", table);
  }
}
