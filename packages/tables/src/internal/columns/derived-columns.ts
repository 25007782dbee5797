import type { ColumnChoice } from "../../columns.ts";
import type { Cells } from "../../read-table.ts";
import type { TableReport } from "../../report.ts";
import type { RawRow } from "../formats/split-csv.ts";

/** A table in which some columns were replaced with ones that a program can read. */
export type Derived = {
  readonly cells: Cells;
  /** The user's choices, and the derived columns. */
  readonly chosen: ColumnChoice;
  /** The file's columns that were replaced, and how they're read. */
  readonly sources: TableReport["used"];
};

/**
 * Replaces columns with others.
 *
 * @param derive Gets a row's trimmed cells in the removed columns, and returns those of the added ones.
 */
export function replaceColumns(
  table: Cells,
  removed: readonly string[],
  added: readonly string[],
  derive: (cells: readonly string[], line: number) => readonly string[],
): Cells {
  const { columns, rows, source } = table;
  const places = removed.map((name) => columns.indexOf(name));
  const kept = [...columns.keys()].filter((n) => !places.includes(n));

  const deriveRow = ({ line, cells, typed }: RawRow): RawRow => {
    const inputs = places.map((n) => cells[n]?.trim() ?? "");
    const row = { line, cells: [...kept.map((n) => cells[n] ?? ""), ...derive(inputs, line)] };
    return typed === undefined ? row : { ...row, typed: kept.map((n) => typed[n] === true) };
  };
  const replace = (names: readonly string[]): readonly string[] => [...kept.map((n) => names[n] ?? ""), ...added];

  return {
    ...table,
    columns: replace(columns),
    rows: rows.map(deriveRow),
    source: { ...source, names: replace(source.names) },
  };
}
