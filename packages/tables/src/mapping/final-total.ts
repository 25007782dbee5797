// A table's last line, if it's a total. A mapping that states one spares the table reader its guess.
import { type RawRow, TableProblem } from "../internal/formats/split-csv.ts";
import { createSums } from "../internal/rows/sums.ts";
import { LEFT_OUT_REASONS } from "../left-out.ts";
import type { Cells } from "../read-table.ts";
import { listRoles, respell } from "./roles.ts";
import type { TableMapping } from "./types.ts";

/** A last line that is left out as a total. */
export type FinalTotal = {
  readonly line: number;
  /** Its numbers are the sums of the rows above it, before any filter. */
  readonly isSum: boolean;
  /** The table reader takes it for a total without being told. */
  readonly isEvident: boolean;
};

/** Undefined if the last line counts, is something else, or is still in doubt. */
export function findFinalTotal(cells: Cells, mapping: TableMapping): FinalTotal | undefined {
  const { asides, leftOut, tally, getLastRow } = cells.source;
  const row = getLastRow?.();
  if (row === undefined || tally.keptLines.includes(row.line)) return undefined;

  const { line } = row;
  const isLeftOut = asides.some((aside) => aside.line === line && aside.isTotal);
  if (!isLeftOut && !mapping.endsWithTotal) return undefined;

  const isSum = addsUp(cells, row, mapping);
  const isEvident = isLeftOut && leftOut.at(-1)?.why === LEFT_OUT_REASONS.total && !tally.guessedLines?.includes(line);
  return isLeftOut || isSum ? { line, isSum, isEvident } : undefined;
}

/** A total may have an average or a year in a column that nothing reads. */
function addsUp({ columns, rows }: Cells, total: RawRow, mapping: TableMapping): boolean {
  const sums = createSums(columns.length);
  for (const row of rows) if (row.line < total.line) sums.add(row);

  const places = listRoles(respell(mapping, columns), columns).map(({ column }) => columns.indexOf(column));
  const used = { ...total, cells: total.cells.map((cell, place) => (places.includes(place) ? cell : "")) };
  return [used, total].map(sums.compare).some(({ addends, isExact }) => addends > 0 && isExact);
}

/** Leaves out the total that a mapping states, if it adds up. That also answers a question about its line. */
export function withoutStatedTotal(cells: Cells, mapping: TableMapping | undefined): Cells {
  const total = mapping?.endsWithTotal ? findFinalTotal(cells, mapping) : undefined;
  if (!total?.isSum) return cells;

  const { source, rows } = cells;
  const { guessedLines = [], ...tally } = source.tally;
  const isOther = ({ line }: { readonly line?: number }): boolean => line !== total.line;
  const guessed = guessedLines.filter((line) => line !== total.line);

  return {
    ...cells,
    rows: rows.filter(isOther),
    source: {
      ...source,
      leftOut: [...source.leftOut.filter(isOther), { line: total.line, why: LEFT_OUT_REASONS.total }],
      rowDoubts: source.rowDoubts.filter(isOther),
      tally: guessed.length === 0 ? tally : { ...tally, guessedLines: guessed },
    },
  };
}

/** @throws TableProblem unless a table ends as its mapping says. */
export function requireStatedEnd({ endsWithTotal }: TableMapping, total: FinalTotal | undefined): void {
  if (endsWithTotal === true && total === undefined)
    throw new TableProblem(
      "the mapping says that it ends in a total, but its last line counts as data; add the sum of its rows, or change the mapping",
    );

  if (endsWithTotal === false && total !== undefined)
    throw new TableProblem(
      `line ${total.line} is a total, but the mapping says that there is none; delete that line, or change the mapping`,
    );
}
