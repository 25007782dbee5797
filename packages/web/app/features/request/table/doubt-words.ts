import type { TableDoubt } from "@quorate/tables/internal";
import { listLines } from "./how-read.ts";

/** Translates the table reader's questions. They avoid numbers such as "1.234", whose meaning depends on the locale. */
export function describeDoubt(doubt: TableDoubt): TableDoubt {
  const { option, column, line, lines = [], readings } = doubt;
  const worded = (question: string, meaningOf: (value: string | number, meaning: string) => string): TableDoubt => ({
    ...doubt,
    question,
    readings: readings.map(({ value, meaning }) => ({ value, meaning: meaningOf(value, meaning) })),
  });
  switch (option) {
    case "decimal":
      return worded(`What marks the decimals in “${column}”?`, (value) =>
        value === "." ? "A point: 1.5 is one and a half" : "A comma: 1,5 is one and a half",
      );
    case "dates":
      return { ...doubt, question: `Which day is this, in “${column}”?` };
    case "encoding":
      return { ...doubt, question: "Which spelling is right? If none is, save the file as “CSV UTF-8” or as .xlsx." };
    case "delimiter":
      return { ...doubt, question: "Which way are the columns divided?" };
    case "sheet":
      return worded("Which sheet do you mean?", (value, meaning) => `${value}: ${meaning}`);
    case "header":
      return worded(`Is line ${line} a heading?`, (value) => {
        if (value === 0) return "It's part of the list";
        if (value === line) return "It's a heading";
        return `The heading is in line ${value}`;
      });
    case "lines":
      return worded(`This may be a title, total or remark. Does it count? (${listLines(lines)})`, countWords);
    case "hiddenRows":
      return worded(`The workbook hides something. Does it count? (${listLines(lines)})`, countWords);
    case "column":
      // The mapping settles these.
      return doubt;
  }
}

function countWords(value: string | number): string {
  return value === "keep" ? "Count it" : "Leave it out";
}
