// The ways in which an earlier release read an original. A check only tries them if today's doesn't yield the job's data.
import { type Program, splitNames, takesCandidates } from "@quorate/programs";
import { type Cells, matchHeading } from "@quorate/tables/internal";
import type { TableChoices } from "./record.ts";
import { BYTEWISE, restoreNames } from "./restore-names.ts";

/** A table's cells as an earlier release had them. */
export type StoredCells = {
  readonly cells: Cells;
  /** Today's reading could give another green result. Nothing shows which release made a job, so that takes a caveat. */
  readonly isAmbiguous: boolean;
};

/** How a stored job's table may have been read differently from today. */
export type StoredReading = {
  readonly hasStarredTotals?: true;
  readonly encoding?: string;
  /** Undefined if that release refused the table. */
  readonly adjust?: (cells: Cells) => StoredCells | undefined;
};

/** @param isEncodingKnown Whether the original shows its encoding, or the reader states it. */
export function listStoredReadings(
  { program, settings }: { readonly program: Program; readonly settings: Readonly<Record<string, string>> },
  choices: TableChoices = {},
  isEncodingKnown: boolean,
): readonly StoredReading[] {
  // A stored job may lack every row with asterisks. Naming those rows tells the reader more than a refusal would.
  if (!takesCandidates(program)) return [{ hasStarredTotals: true }];

  const { encoding = BYTEWISE, time, spellings, exemptIds, ranking } = choices;
  const isNew = (spellings ?? exemptIds ?? ranking?.separator) !== undefined;
  if (isNew) return [];

  const restore = (cells: Cells): StoredCells | undefined => {
    const restored = restoreNames(cells, choices, splitNames(settings.candidates));
    return restored && { cells: restored.cells, isAmbiguous: restored.isMixed || choices.encoding !== undefined };
  };
  const mayBeByCell = !isEncodingKnown && (encoding === BYTEWISE || /^utf/i.test(encoding));
  const byCell: readonly StoredReading[] = mayBeByCell ? [{ encoding: BYTEWISE, adjust: restore }] : [];
  if (time === undefined) return byCell;

  const untimed = [{}, ...byCell].map(
    ({ adjust, ...reading }: StoredReading): StoredReading => ({
      ...reading,
      adjust(cells) {
        const named = adjust ? adjust(cells)?.cells : cells;
        return named && { cells: withoutSpacedTimes(named, time), isAmbiguous: true };
      },
    }),
  );
  return [...byCell, ...untimed];
}

/** A stored count couldn't read `3:04:05 p. m.`. */
function withoutSpacedTimes(table: Cells, column: string): Cells {
  const place = table.columns.indexOf(matchHeading(column, table.columns));
  const hide = (cell: string, at: number): string => (at === place && /[ap]\.?\s+m/i.test(cell) ? "?" : cell);
  return { ...table, rows: table.rows.map((row) => ({ ...row, cells: row.cells.map(hide) })) };
}
