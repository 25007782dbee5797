import type { TableDoubt } from "../../types.ts";
import { nameLines } from "./line-numbers.ts";

/** A line that may be data, or else of this kind. */
export type DoubtfulLine = {
  readonly line: number;
  readonly text: string;
  readonly kind: "title" | "total" | "remark";
  /** It has a total's label, and isn't merely near one. */
  readonly isLabeled?: boolean;
};

/** The most lines to ask about individually. */
const MAX_QUESTIONS = 5;

/** Asks about each line, or about each kind if there are many. */
export function toLineDoubts(doubtful: readonly DoubtfulLine[]): readonly TableDoubt[] {
  const listAlike = (kind: DoubtfulLine["kind"]): readonly (readonly DoubtfulLine[])[] =>
    [true, false].map((has) =>
      doubtful.filter(({ isLabeled = false, ...one }) => one.kind === kind && isLabeled === has),
    );

  const groups =
    doubtful.length > MAX_QUESTIONS
      ? (["title", "total", "remark"] as const).flatMap(listAlike)
      : doubtful.map((one) => [one]);
  return groups.flatMap(([first, ...others]) =>
    first === undefined ? [] : lineDoubt(first, [first.line, ...others.map(({ line }) => line)]),
  );
}

/** Quotes a row in a question. */
export function showRow(cells: readonly string[]): string {
  return cells
    .filter((cell) => cell.trim() !== "")
    .join(", ")
    .slice(0, 200);
}

function lineDoubt({ line, text, kind }: DoubtfulLine, lines: readonly number[]): TableDoubt {
  const isOne = lines.length === 1;
  return {
    option: "lines",
    question: isOne ? `Is line ${line} a ${kind}, or data?` : `Are ${nameLines(lines)} ${kind}s, or data?`,
    line,
    lines,
    text,
    readings: [
      { value: "skip", meaning: isOne ? `It's a ${kind}, so leave it out.` : `They're ${kind}s, so leave them out.` },
      { value: "keep", meaning: isOne ? "It's data, so count it." : "They're data, so count them." },
    ],
  };
}

/** Asks whether hidden rows count. */
export function hiddenDoubt(lines: readonly number[]): TableDoubt {
  return {
    option: "hiddenRows",
    question: `The workbook hides ${nameLines(lines)}. Do hidden rows count?`,
    lines,
    readings: [
      { value: "keep", meaning: "Count them." },
      { value: "skip", meaning: "Leave them out." },
    ],
  };
}
