import { utf8 } from "@quorate/core";
import { type DecidingOption, type Doubt, readOfficeTable, readTable, type Table, writeTable } from "@quorate/tables";
import type { DraftFile } from "../draft.ts";

/** A table as it was understood. */
export type Sheet = Table;

/** What somebody said about a table that can be read in several ways. */
export type Reading = Readonly<Partial<Record<DecidingOption, string | number>>>;

/**
 * Reads a table as offices save it.
 *
 * @param file - Dropped or chosen.
 * @param reading - Answers to its doubts.
 * @throws FatalError `TABLE_UNREADABLE`.
 */
export async function readSheet({ name, bytes }: DraftFile, reading: Reading = {}): Promise<Sheet> {
  const table = await readTable(bytes, { name, ...reading } as Parameters<typeof readTable>[1]);
  return reading.header === undefined ? { ...table, doubts: [...table.doubts, ...listDoubts(table, reading)] } : table;
}

const HEADING = /name\b|\b(names|namen|e-?mail|first|group|choice|wahl|person|participants?|teilnehmer)\b/i;

/** In a list of names alone, nothing tells a heading from the first person. A wrong guess would leave that person out. */
function listDoubts(
  { columns, understood: { kinds, headerLine, delimiter } }: Table,
  reading: Reading,
): readonly Doubt[] {
  const hasHeading = columns.some((column) => HEADING.test(column) && !column.includes("@"));
  if (headerLine === 0 || hasHeading || kinds.some(({ kind }) => kind === "number" || kind === "date")) return [];
  const text = columns.join(", ");
  if (headerLine === 2 && delimiter === "," && columns.length === 2 && reading.delimiter === undefined) {
    const readings = [
      { value: ";", meaning: "One column" },
      { value: ",", meaning: "Two columns" },
    ];
    return [{ option: "delimiter", question: "Is this one column or two?", text, readings }];
  }
  const readings = [
    { value: headerLine, meaning: "It's a heading" },
    { value: 0, meaning: "It's part of the list" },
  ];
  return [{ option: "header", question: "Is the first line a heading?", text, readings }];
}

/**
 * Puts two tables side by side, for a program that compares a column of each.
 *
 * @param files - Both of them.
 * @returns One table, and a column of each to start with: one they have in common, or else their first.
 * @throws FatalError `TABLE_UNREADABLE`.
 */
export async function sideBySide(
  files: readonly DraftFile[],
): Promise<{ readonly file: DraftFile; readonly columns: Readonly<Record<string, string>> }> {
  const tables = await Promise.all(files.map(({ name, bytes }) => readOfficeTable(name, bytes)));
  const titleOf = (column: string | undefined, n: number): string => `${column} (${n + 1}: ${files[n]?.name})`;
  const names = tables.flatMap(({ columns }, n) => columns.map((column) => titleOf(column, n)));
  const lines = Array.from({ length: Math.max(...tables.map(({ rows }) => rows.length)) }, (_, line) =>
    tables.flatMap(({ columns, rows }) => rows[line] ?? columns.map(() => "")),
  );
  const common = tables[0]?.columns.find((column) => tables[1]?.columns.includes(column));
  const [first = "", second = ""] = tables.map(({ columns }, n) => titleOf(common ?? columns[0], n));
  return { file: { name: "lists.csv", bytes: utf8(writeTable([names, ...lines])) }, columns: { first, second } };
}
