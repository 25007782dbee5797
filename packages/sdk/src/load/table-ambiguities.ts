import { type FatalError, isQuorateError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { type Answers, type AnyDoubt, type TableDoubt, withAnswer } from "@quorate/tables/internal";
import type { AskAboutTable, OptionSpelling } from "./types.ts";

/** Phrases an ambiguity in a table as a question, with the text that caused it. */
export function describeAmbiguity({ question, text, line }: AnyDoubt): string {
  const place = line === undefined ? "The file" : `Line ${line}`;
  return oneLine(text === undefined ? question : `${question} ${place} has "${text}".`);
}

/** How {@link resolveAmbiguities} asks its questions and reports errors. */
export type AmbiguityOptions = {
  readonly file: string;
  readonly answers: Answers;
  readonly ask: AskAboutTable | undefined;
  readonly spelling: OptionSpelling;
  readonly refuse: (
    message: string,
    options: { cause?: unknown; details?: Readonly<Record<string, string>> },
    doubt?: TableDoubt,
  ) => FatalError;
  /** Replaces the list of options, for a file that they don't apply to. */
  readonly advice?: string | undefined;
};

/**
 * Reads a table, and asks questions until nothing is ambiguous.
 *
 * @param read Reads it with the answers so far.
 * @throws The error from `refuse`, if the table is unreadable, or ambiguous with nobody to ask.
 */
export async function resolveAmbiguities<T extends { readonly doubts: readonly TableDoubt[] }>(
  { file, answers: given, ask, spelling, refuse, advice }: AmbiguityOptions,
  read: (answers: Answers) => Promise<T>,
): Promise<T> {
  for (let answers = given; ; ) {
    const seen = await read(answers).catch((error: unknown) => {
      throw isQuorateError(error, "TABLE_UNREADABLE") ? refuse(error.message, { cause: error }) : error;
    });
    const [doubt] = seen.doubts;
    if (doubt === undefined) return seen;
    if (ask === undefined) {
      // Later questions may depend on the first answer, unless it's about a single line.
      const doubts = doubt.option === "lines" ? seen.doubts.filter(({ option }) => option === "lines") : [doubt];
      const ways = (one: TableDoubt): string =>
        advice ??
        `Add one of these:${one.readings.map(({ value, meaning }) => `\n  ${oneLine(`${spelling.answer(one, value)}  ${meaning}`)}`).join("")}`;
      const message = doubts.map((one) => `${file}: ${describeAmbiguity(one)} ${ways(one)}`).join("\n");
      throw refuse(message, { details: { file, doubt: doubt.option } }, doubt);
    }
    answers = withAnswer(answers, doubt, await ask(file, doubt));
  }
}
