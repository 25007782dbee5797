// A table's last line, if it's a total. A mapping that states one spares the table reader its guess.
import { isNumberCell } from "../internal/cells/cell-shapes.ts";
import { type RawRow, TableProblem } from "../internal/formats/split-csv.ts";
import { createSums, withSeconds } from "../internal/rows/sums.ts";
import { LEFT_OUT_REASONS } from "../left-out.ts";
import type { Cells } from "../read-table.ts";
import { listRoles, respell } from "./roles.ts";
import type { TableMapping } from "./types.ts";

/** A last line that is left out as a total. */
export type FinalTotal = {
  readonly line: number;
  /** Its numbers are the sums of the rows above it, before any filter. */
  readonly isSum: boolean;
  /** The table reader takes it for a total without being told, and several of the numbers that count add up to it. */
  readonly isEvident: boolean;
  /** Without the mapping, it would count, or be asked about. */
  readonly isAssumed: boolean;
};

/** Undefined if the last line counts, is something else, or is still in doubt. */
export function findFinalTotal(cells: Cells, mapping: TableMapping): FinalTotal | undefined {
  const { asides, leftOut, rowDoubts, tally, getLastRow } = cells.source;
  const row = getLastRow?.();
  if (row === undefined) return undefined;

  // Small numbers add up by chance. So a mapping only settles a doubt, and never drops what looks like any other row.
  const { line } = row;
  const isLeftOut = asides.some((aside) => aside.line === line && aside.isTotal);
  const isAsked = rowDoubts.some(({ option, lines }) => option === "lines" && lines?.includes(line));
  const isInDoubt = isAsked || tally.guessedLines?.includes(line) === true;
  if (!isLeftOut && !(isInDoubt && mapping.endsWithTotal)) return undefined;

  const isDetected = isLeftOut && leftOut.at(-1)?.why === LEFT_OUT_REASONS.total;
  const used = withSeconds(pickUsedCells(row, cells.columns, mapping));
  const addends = countAddends(cells, used);

  // A count or a draw uses no numbers, so its total is in another column.
  const isElsewhere = isDetected && !used.cells.some((cell) => isNumberCell(cell.trim()));
  const isSum = (isElsewhere ? countAddends(cells, row) : addends) > 0;
  if (!isLeftOut && !isSum) return undefined;

  return { line, isSum, isEvident: isDetected && !isInDoubt && addends > 1, isAssumed: !isLeftOut };
}

/** A total may have an average or a year in a column that nothing reads. */
function pickUsedCells(row: RawRow, columns: readonly string[], mapping: TableMapping): RawRow {
  const places = listRoles(respell(mapping, columns), columns).map(({ column }) => columns.indexOf(column));
  return { ...row, cells: row.cells.map((cell, place) => (places.includes(place) ? cell : "")) };
}

/** How many rows add up to a total's numbers. 0 unless all of them are sums. */
function countAddends({ columns, rows }: Cells, total: RawRow): number {
  const sums = createSums(columns.length);
  for (const row of rows) if (row.line < total.line) sums.add(withSeconds(row));

  const { addends, isExact } = sums.compare(total);
  return isExact ? addends : 0;
}

/** Leaves out the total that a mapping states, if it adds up. That also answers a question about its line. */
export function withoutStatedTotal(cells: Cells, mapping: TableMapping | undefined): Cells {
  const total = mapping?.endsWithTotal ? findFinalTotal(cells, mapping) : undefined;
  if (!total?.isSum) return cells;

  const { source, rows } = cells;
  const isOther = ({ line }: { readonly line?: number }): boolean => line !== total.line;

  return {
    ...cells,
    rows: rows.filter(isOther),
    source: {
      ...source,
      leftOut: [...source.leftOut.filter(isOther), { line: total.line, why: LEFT_OUT_REASONS.total }],
      rowDoubts: source.rowDoubts.filter(isOther),
    },
  };
}

/** @throws TableProblem unless a table ends as its mapping says. */
export function requireStatedEnd({ endsWithTotal }: TableMapping, total: FinalTotal | undefined): void {
  if (endsWithTotal === true && total === undefined)
    throw new TableProblem(
      'the mapping says that it ends in a total, but its last line counts as data; end it with the sum of its rows, labeled "Total", or change the mapping',
    );

  if (endsWithTotal === false && total !== undefined)
    throw new TableProblem(
      `line ${total.line} is a total, but the mapping says that there is none; delete that line, or change the mapping`,
    );
}
