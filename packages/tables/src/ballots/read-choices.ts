// Turns each row into a choice per rank: a candidate, a mark, or "" for a skipped rank. No voter's own text remains.
import { BALLOT_MARKS, createChoiceReader, nameKey } from "@quorate/programs/internal";
import { isPlaceholder } from "../internal/cells/cell-shapes.ts";
import { parseRankCell } from "../internal/columns/ranking-grid.ts";
import { type RawRow, TableProblem } from "../internal/formats/split-csv.ts";
import type { Ranking, TableMapping } from "../mapping/types.ts";
import type { Cells } from "../read-table.ts";
import type { TableReport } from "../report.ts";

/** A row's choices, and the texts that became the mark for other text. */
export type Choices = { readonly choices: readonly string[]; readonly otherTexts: readonly string[] };

/** How a table's ballots are read. */
export type BallotReader = {
  readonly used: TableReport["used"];
  /** Only for a grid: the candidates that have a column. */
  readonly listed?: readonly (string | undefined)[];
  read(row: RawRow): Choices;
};

/** What the readers of all layouts need. */
export type Reading = {
  readonly table: Cells;
  readonly candidates: readonly string[];
  /** The program's columns for choices. */
  readonly ranks: readonly string[];
  /** Applies the mapping's spellings. */
  readonly respell: (text: string) => string;
};

/** @throws TableProblem if the mapping or the headings don't fit. No row makes `read` throw. */
export function createBallotReader(reading: Reading, { columns, ranking }: TableMapping): BallotReader {
  const odd = Object.entries(columns).find(
    ([own, name]) => name !== "" && own !== "ballots" && (ranking !== undefined || !reading.ranks.includes(own)),
  );
  if (odd !== undefined)
    throw new TableProblem(`the program can't read "${odd[1]}" as "${odd[0]}"; choose another role`);

  if (ranking === undefined) return readByRank(reading, columns);
  return ranking.layout === "list" ? readLists(reading, ranking) : readByCandidate(reading, ranking);
}

function readByRank(reading: Reading, columns: TableMapping["columns"]): BallotReader {
  const { table, candidates, ranks } = reading;
  if (!columns["1"]) throw new TableProblem('it has no column for "1"; choose one');

  const used = ranks.flatMap((as) => (columns[as] ? [{ column: columns[as], as }] : []));
  const named = used.find(({ column, as }) => column !== as && findCandidate(candidates, column) !== undefined);
  if (named !== undefined)
    throw new TableProblem(
      `"${named.column}" is a candidate, but heads a column of choices; give it another role, or add a line of headings`,
    );

  const readers = used.map(({ column }) => createCellReader(table, column));
  const readTexts = createTextReader(reading);
  return { used, read: (row) => readTexts(readers.map((readCell) => readCell(row))) };
}

function readLists(reading: Reading, { columns: [column, other], separator = ";" }: Ranking): BallotReader {
  if (column === undefined || other !== undefined) throw new TableProblem("a ranking of lists takes one column");

  const readCell = createCellReader(reading.table, column);
  const readTexts = createTextReader(reading);
  return {
    used: [{ column, as: "ranked candidates" }],
    read(row) {
      const { choices, otherTexts } = readTexts(readCell(row).split(separator));
      return { choices: [...new Set(choices)].filter(Boolean).slice(0, reading.ranks.length), otherTexts };
    },
  };
}

function createTextReader({ candidates, respell }: Reading): (texts: readonly string[]) => Choices {
  const readChoice = createChoiceReader(candidates);
  return (texts) => {
    const choices = texts.map((text) => readChoice(respell(text)));
    const otherTexts = texts.filter((_, n) => choices[n] === BALLOT_MARKS.other).map((text) => text.trim());
    return { choices, otherTexts };
  };
}

function readByCandidate({ table, candidates, ranks, respell }: Reading, { layout, columns }: Ranking): BallotReader {
  if (columns.length >= ranks.length) throw new TableProblem(`a grid can have up to ${ranks.length - 1} candidates`);

  const isReversed = layout === "reversed";
  const grid = listLabels(table, columns).map(({ name, heading, label }) => ({
    name,
    label,
    candidate: findCandidate(candidates, ...splitHeading(heading).map(respell)),
    readCell: createCellReader(table, name),
  }));
  // A form shows its table before the candidates are known.
  const stranger = grid.find(({ candidate }) => candidate === undefined && candidates.length > 0);
  if (stranger !== undefined)
    throw new TableProblem(
      `it has a column for "${stranger.label}", who isn't a candidate; add that name to the candidates, even if they withdrew, or to a candidate's "spellings"`,
    );

  // A form can offer more ranks than candidates. One place is kept for other text.
  const lastRank = Math.min(2 * grid.length, ranks.length - 1);

  const read = (row: RawRow): Choices => {
    const byRank = new Map<number, string>();
    const otherTexts: string[] = [];
    for (const { candidate = BALLOT_MARKS.other, readCell } of grid) {
      const text = readCell(row);
      const cell = respell(text);
      if (nameKey(cell) === "" || isPlaceholder(cell) || (cell !== text && cell === BALLOT_MARKS.skipped)) continue;

      const rank = parseRankCell(cell.normalize("NFKC"));
      if (rank === undefined || rank > lastRank) otherTexts.push(text);
      else byRank.set(rank, byRank.has(rank) ? BALLOT_MARKS.equal : candidate);
    }

    const choices = Array.from({ length: Math.max(0, ...byRank.keys()) }, (_, n) => byRank.get(n + 1) ?? "");
    const ranked = isReversed ? withoutEmptyEnd(choices.reverse()) : choices;
    return { choices: otherTexts.length > 0 ? [...ranked, BALLOT_MARKS.other] : ranked, otherTexts };
  };

  const used = grid.map(({ name, label }) => ({
    column: name,
    as: `${isReversed ? "reversed " : ""}ranks of ${label}`,
  }));
  return { used, read, listed: grid.map(({ candidate }) => candidate) };
}

/** Lists a heading, and each of its ends that may be a name. A form's question can have ` - ` or brackets too. */
export function splitHeading(heading: string): readonly string[] {
  const ends = [...heading.matchAll(/ [-–] |\[(?=.+\]$)/gs)].map(({ 0: mark, index }) =>
    heading.slice(index + mark.length, mark === "[" ? -1 : undefined).trim(),
  );
  return [heading, ...ends];
}

/** Names each of a grid's columns without the question that it shares with another. */
export function listLabels(
  { columns, source }: Cells,
  names: readonly string[],
): readonly Readonly<Record<"name" | "heading" | "label", string>>[] {
  const grid = columns.flatMap((name, n) => (names.includes(name) ? { name, heading: source.names[n] || name } : []));
  return grid.map(({ name, heading }) => {
    const isAfterQuestion = (end: string): boolean =>
      grid.some((other) => other.name !== name && other.heading.startsWith(heading.slice(0, heading.lastIndexOf(end))));
    return { name, heading, label: splitHeading(heading).slice(1).findLast(isAfterQuestion) ?? heading };
  });
}

/** Finds the candidate whom the first fitting heading names. A setting's names can't have semicolons. */
export function findCandidate(candidates: readonly string[], ...headings: readonly string[]): string | undefined {
  const keys = headings.map((heading) => nameKey(heading.replaceAll(";", " ")));
  return keys.map((key) => candidates.find((name) => nameKey(name) === key)).find(Boolean);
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
