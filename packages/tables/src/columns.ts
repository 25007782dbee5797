import type { ProgramColumn } from "@quorate/programs/internal";
import { splitWords } from "./internal/cells/cell-shapes.ts";
import type { Table } from "./types.ts";

/** Maps each of a program's columns to a column of the table. */
export type ColumnChoice = Readonly<Record<string, string>>;

/**
 * Lists the columns to send: chosen ones, numbered ones, and those that a setting names. The rest stay on this machine.
 *
 * @returns Pairs of the program's name and the table's.
 */
export function sentColumns(
  { columns }: Pick<Table, "columns">,
  choice: ColumnChoice,
  settings: string,
): readonly (readonly [name: string, column: string])[] {
  const chosen = Object.entries(choice).filter(([, column]) => columns.includes(column));
  const typed = words(settings);
  const others = columns.filter((column) => {
    const name = column.trim().toLowerCase();
    const isTaken = chosen.some(([own, of]) => of === column || own === name);
    return !isTaken && name !== "" && (/^\d+$/.test(name) || typed.includes(words(name)));
  });
  return [...chosen, ...others.map((column) => [column, column] as const)];
}

/** Only the words, each surrounded by spaces. */
function words(text: string): string {
  return ` ${splitWords(text).join(" ")} `;
}

/** The column that a program reads under a heading in lowercase, which may be one of a numbered series. */
export function findColumn(columns: readonly ProgramColumn[], name: string): ProgramColumn | undefined {
  const rank = /^[1-9]\d*$/.test(name) ? Number(name) : Number.NaN;
  return columns.find((column) => column.name === name) ?? columns.findLast(({ seriesUpTo = 0 }) => rank <= seriesUpTo);
}
