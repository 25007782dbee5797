import type { Sheet } from "./sheet.ts";

const delimiterWords: Readonly<Record<string, string>> = { ";": "semicolons", "\t": "tabs", "|": "bars" };

/**
 * Says how a table was read where it could have been read in another way.
 *
 * @param sheet - The table.
 * @returns Sentences; none where everything is as usual.
 */
export function howRead({ rows, understood }: Sheet): readonly string[] {
  const { encoding, delimiter = ",", decimal, dates, headerLine, kinds, sheet, sheets = [] } = understood;
  // Below a thousand nothing else stands between the digits, so the cell can be written as it was.
  const small = /^-?\d{1,3}\.\d+$/;
  const number = rows.flatMap((row) => row.filter((cell, n) => kinds[n]?.kind === "number" && small.test(cell)))[0];
  const divided = delimiterWords[delimiter];
  return [
    ...(sheets.length > 1 ? [`Sheet: ${sheet}.`] : []),
    ...(encoding === undefined || encoding === "utf-8" ? [] : [`Text encoding: ${encoding}.`]),
    ...(divided === undefined ? [] : [`Columns: separated by ${divided}.`]),
    ...(headerLine === 1 ? [] : [`Names of the columns: ${headerLine === 0 ? "none" : `in line ${headerLine}`}.`]),
    ...(decimal !== ","
      ? []
      : [
          number === undefined
            ? "Decimal commas."
            : `Decimal commas: ${number.replace(".", ",")} was read as ${number}.`,
        ]),
    ...(dates === undefined ? [] : [`Dates: the ${dates === "dmy" ? "day" : "month"} comes first.`]),
  ];
}
