import type { ImportInspection, ImportMapping, ImportReport } from "@quorate/domain/internal";
import { listAnswerOptions } from "../input/table-options.ts";
import { describeDoubt } from "./column-roles.ts";
import { describeMultipliers } from "./confirm-import.ts";

/** Describes the changes to people, and which of them need review. */
export function describePeople({
  newPapers = [],
  toEnrol: toEnroll = [],
  heldBack = [],
  notes = [],
}: ImportReport): readonly string[] {
  const wordsOf = (part: string): string => part.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return [
    ...newPapers.map(({ reference, parts }) => `New ID details of ${reference}: ${parts.map(wordsOf).join(", ")}`),
    ...(toEnroll.length === 0
      ? []
      : [
          "Most of their ID details changed, so they have to enroll again. " +
            `Give each a code with quorate data-provider register: ${toEnroll.join(", ")}`,
        ]),
    ...heldBack.map(({ line, reference, message }) => `Held back: ${reference}, line ${line}. ${message}`),
    ...notes,
  ];
}

export function describeCounts(report: {
  readonly rows: number;
  readonly added: number;
  readonly corrected: number;
  readonly unchanged: number;
  readonly subjects: number;
}): string {
  return (
    `Rows: ${report.rows}. Records: ${report.added} added, ${report.unchanged} unchanged. ` +
    `Earlier records replaced: ${report.corrected}. New people: ${report.subjects}.`
  );
}

/** The parsed format and the first few records, for the operator's terminal only. */
export function describePreview(
  { table, doubts, columnDoubts = [], leftOut, rows, people, values }: ImportInspection,
  columns: ImportMapping["columns"],
): readonly string[] {
  const lines: string[] = [];
  if (table !== undefined) {
    const { known, evidence, decimal, dates } = table;
    const tell = (what: string, value: string | undefined, why: string | undefined): void => {
      if (value !== undefined && value !== "") lines.push(`${what}: ${value}${why === undefined ? "" : ` (${why})`}`);
    };
    tell("Encoding", known.encoding, evidence.encoding);
    tell("Delimiter", known.delimiter === "\t" ? "tabs" : known.delimiter, evidence.delimiter);
    tell("Sheet", known.sheet, evidence.sheet);
    tell("Column names", known.headerLine ? `line ${known.headerLine}` : undefined, undefined);
    tell("Decimal mark", decimal.join(" and "), evidence.decimal);
    tell(
      "Dates begin with",
      dates.map((order) => (order === "dmy" ? "the day" : "the month")).join(" and "),
      evidence.dates,
    );
  }
  for (const { line, why } of leftOut.slice(0, 10)) lines.push(`Line ${line} is left out: ${why}`);
  if (leftOut.length > 10) lines.push(`and ${leftOut.length - 10} more lines`);
  for (const person of people) {
    lines.push(
      Object.entries(person)
        .map(([column, text]) => `${column}: ${text === "" ? "–" : text}`)
        .join(" · "),
    );
  }
  if (doubts.length === 0) lines.push(`Rows: ${rows}`);
  for (const { column, times, attribute, count, invalid, smallest, largest, total } of values) {
    const byPeriod = describeMultipliers(columns);
    const fixed = times === undefined || times === 1 ? "" : `, ${times} times each,`;
    const counted = byPeriod === undefined ? fixed : `, times ${byPeriod},`;
    if (attribute !== undefined) {
      const { name, unit, description } = attribute;
      lines.push(
        `Column "${column}"${counted} becomes ${name}${unit === "" ? "" : ` in ${unit}`}` +
          `${description === "" ? "" : `: ${description}`}`,
      );
    }
    if (count > 0)
      lines.push(
        `${column}: ${count} ${count === 1 ? "value" : "values"} from ${smallest} to ${largest}, ${total} in all`,
      );
    if (invalid > 0)
      lines.push(`${column}: ${invalid} ${invalid === 1 ? "cell isn't" : "cells aren't"} clearly a number`);
  }
  for (const doubt of doubts)
    lines.push(
      `${doubt.question} ${doubt.option === "timeZone" ? "Name it with --time-zone." : listAnswerOptions(doubt)}`,
    );
  return [...lines, ...columnDoubts.map(describeDoubt)];
}
