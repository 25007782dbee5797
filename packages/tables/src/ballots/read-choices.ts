// Turns each row into a choice per rank: a candidate, a mark, or "" for a skipped rank. No voter's own text remains.
import { BALLOT_MARKS, createChoiceReader, nameKey } from "@quorate/programs/internal";
import { isPlaceholder } from "../internal/cells/cell-shapes.ts";
import { listGridColumns, parseRankCell } from "../internal/columns/ranking-grid.ts";
import { type RawRow, TableProblem } from "../internal/formats/split-csv.ts";
import type { TableMapping } from "../mapping/types.ts";
import type { Cells } from "../read-table.ts";
import type { TableReport } from "../report.ts";

/** How a table's ballots are read. */
export type BallotReader = {
  readonly used: TableReport["used"];
  read(row: RawRow): readonly string[];
};

/**
 * @param ranks The program's columns for choices.
 * @throws TableProblem if the mapping or the headings don't fit. No row makes `read` throw.
 */
export function createBallotReader(
  table: Cells,
  { columns, ranking }: TableMapping,
  candidates: readonly string[],
  ranks: readonly string[],
): BallotReader {
  const odd = Object.entries(columns).find(
    ([own, name]) => name !== "" && own !== "ballots" && (ranking !== undefined || !ranks.includes(own)),
  );
  if (odd !== undefined)
    throw new TableProblem(`the program can't read "${odd[1]}" as "${odd[0]}"; choose another role`);

  if (ranking === undefined) return readByRank(table, columns, candidates, ranks);
  if (ranking.layout === "list") return readLists(table, ranking.columns, candidates, ranks.length);
  return readByCandidate(table, ranking.columns, ranking.layout === "reversed", candidates, ranks.length);
}

function readByRank(
  table: Cells,
  columns: TableMapping["columns"],
  candidates: readonly string[],
  ranks: readonly string[],
): BallotReader {
  if (!columns["1"]) throw new TableProblem('it has no column for "1"; choose one');

  const used = ranks.flatMap((as) => (columns[as] ? [{ column: columns[as], as }] : []));
  const readChoice = createChoiceReader(candidates);
  const named = used.find(({ column, as }) => column !== as && candidates.includes(readChoice(column)));
  if (named !== undefined)
    throw new TableProblem(
      `"${named.column}" is a candidate, but heads a column of choices; give it another role, or add a line of headings`,
    );

  const readers = used.map(({ column }) => createCellReader(table, column));
  return { used, read: (row) => readers.map((readCell) => readChoice(readCell(row))) };
}

function readLists(
  table: Cells,
  [column, other]: readonly string[],
  candidates: readonly string[],
  maxRank: number,
): BallotReader {
  if (column === undefined || other !== undefined) throw new TableProblem("a ranking of lists takes one column");

  const readCell = createCellReader(table, column);
  const readChoice = createChoiceReader(candidates);
  return {
    used: [{ column, as: "ranked candidates" }],
    read: (row) => [...new Set(readCell(row).split(";").map(readChoice))].filter(Boolean).slice(0, maxRank),
  };
}

function readByCandidate(
  table: Cells,
  columns: readonly string[],
  isReversed: boolean,
  candidates: readonly string[],
  maxRank: number,
): BallotReader {
  if (columns.length >= maxRank) throw new TableProblem(`a grid can have up to ${maxRank - 1} candidates`);

  const grid = listGridColumns(table, columns).map(({ name, label }) => ({
    name,
    label,
    candidate: findCandidate(candidates, label, name),
    readCell: createCellReader(table, name),
  }));
  // A form shows its table before the candidates are known.
  const stranger = grid.find(({ candidate }) => candidate === undefined && candidates.length > 0);
  if (stranger !== undefined)
    throw new TableProblem(
      `it has a column for "${stranger.label}", who isn't a candidate; add that name to the candidates, even if they withdrew`,
    );

  // A form can offer more ranks than candidates. One place is kept for other text.
  const lastRank = Math.min(2 * grid.length, maxRank - 1);

  const read = (row: RawRow): readonly string[] => {
    const byRank = new Map<number, string>();
    let hasOtherText = false;
    for (const { candidate = BALLOT_MARKS.other, readCell } of grid) {
      const cell = readCell(row);
      if (nameKey(cell) === "" || isPlaceholder(cell)) continue;

      const rank = parseRankCell(cell.normalize("NFKC"));
      if (rank === undefined || rank > lastRank) hasOtherText = true;
      else byRank.set(rank, byRank.has(rank) ? BALLOT_MARKS.equal : candidate);
    }

    const choices = Array.from({ length: Math.max(0, ...byRank.keys()) }, (_, n) => byRank.get(n + 1) ?? "");
    const ranked = isReversed ? withoutEmptyEnd(choices.reverse()) : choices;
    return hasOtherText ? [...ranked, BALLOT_MARKS.other] : ranked;
  };

  const used = grid.map(({ name, label }) => ({
    column: name,
    as: `${isReversed ? "reversed " : ""}ranks of ${label}`,
  }));
  return { used, read };
}

/** Finds the candidate whom one of these headings names. A setting's names can't have semicolons. */
export function findCandidate(candidates: readonly string[], ...headings: readonly string[]): string | undefined {
  const keys = headings.map((heading) => nameKey(heading.replaceAll(";", " ")));
  return candidates.find((name) => keys.includes(nameKey(name)));
}

/** Drops the skipped ranks after a ballot's last choice. */
export function withoutEmptyEnd(choices: readonly string[]): readonly string[] {
  return choices.slice(0, choices.findLastIndex((choice) => choice !== "") + 1);
}

/** A workbook's cell without a reliable value, such as a formula's error, is other text. */
function createCellReader({ columns }: Cells, column: string): (row: RawRow) => string {
  const place = columns.indexOf(column);
  return ({ cells, flaws }) =>
    flaws?.some((flaw) => flaw.column === place) ? BALLOT_MARKS.other : (cells[place]?.trim() ?? "");
}
