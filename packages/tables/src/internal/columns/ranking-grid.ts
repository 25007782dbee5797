// A ranking grid has a column per candidate, with ranks in its cells. `stv` reads a column per rank.
import type { ProgramColumn } from "@quorate/programs/internal";
import type { ColumnChoice } from "../../columns.ts";
import type { Ranking } from "../../mapping/types.ts";
import type { Cells } from "../../read-table.ts";
import { isCertainRank, isPlaceholder, parseRank } from "../cells/cell-shapes.ts";
import { TableProblem } from "../formats/split-csv.ts";
import { type Derived, replaceColumns } from "./derived-columns.ts";
import { type Column, describeColumns, hasRepeats, isKey } from "./describe-columns.ts";

type Candidate = Column & {
  /** The heading without the form's question. */
  readonly label: string;
  readonly question: string;
};

/** Forms export `Question [Ada]` or `Question - Ada`. */
const QUESTION_AND_LABEL = /^(.*?)\s*\[(.+)\]$|^(.+?) [-–] (.+)$/s;
const NOT_A_CANDIDATE = /^(?:ballots?|count|anzahl|voter)$/i;
const RANKED = /^ranked [1-9]\d*$/;

/** Whether a name is that of a column that is derived from a grid, such as `ranked 1`. */
export function isRankedColumn(name: string): boolean {
  return RANKED.test(name);
}

/** Lists the ranks of a program that reads ballots, from `1` on. */
export function listRanks(needed: readonly ProgramColumn[]): readonly string[] {
  const length = Math.max(0, ...needed.map(({ seriesUpTo = 0 }) => seriesUpTo));
  return Array.from({ length }, (_, n) => String(n + 1));
}

/**
 * Finds a grid by its cells, where the candidates aren't known.
 *
 * @throws TableProblem if the table has several.
 */
export function findRankingGrid(table: Cells, chosen: ColumnChoice): Ranking | undefined {
  const all = describeColumns(table).filter(({ name, heading }) => name !== chosen.ballots && heading !== "");
  if (all.map(toCandidate).some(({ label }) => isCertainRank(label, 1))) return undefined;

  // Whatever its heading, a column whose ranks repeat is no ID.
  const ranked = all.map(toCandidate).filter((column) => {
    const ranks = column.cells.filter((cell) => !isPlaceholder(cell)).map((cell) => parseRankCell(cell) ?? Number.NaN);
    const isOther = NOT_A_CANDIDATE.test(column.heading) || (isKey(column) && !hasRepeats(column));
    return !isOther && column.shape !== "date" && ranks.filter((rank) => rank <= all.length).length >= ranks.length / 2;
  });

  const isAsked = (question: string): boolean => ranked.filter((one) => one.question === question).length > 1;
  const [question, other] = [...new Set(ranked.map((one) => one.question))].filter((one) => one !== "" && isAsked(one));
  if (other !== undefined)
    throw new TableProblem(
      `it has ranks for "${question}" and "${other}"; keep the columns of one question, and delete the others`,
    );

  const grid = ranked.filter((one) => (question === undefined ? one.cells.length > 0 : one.question === question));
  return grid.length < 2 ? undefined : { layout: "ranks", columns: grid.map(({ name }) => name) };
}

/**
 * Replaces a ranking grid with a column for each rank.
 *
 * @throws TableProblem if a ballot has no clear order.
 */
export function readGrid(table: Cells, { layout, columns }: Ranking, maxRank: number, chosen: ColumnChoice): Derived {
  const grid = listGridColumns(table, columns);

  const isReversed = layout === "reversed";
  const sources = grid.map(({ name, label }) => ({
    column: name,
    as: `${isReversed ? "reversed " : ""}ranks of ${label}`,
  }));
  const toBallot: Ballots["toBallot"] = (cells, line) => {
    const ballot = sortByRank(grid, cells, line);
    return isReversed ? [...ballot].reverse() : ballot;
  };
  return toRankedColumns(table, { sources, candidates: grid.length, maxRank, chosen, toBallot });
}

/** Names the candidate of each of a grid's columns. */
function listGridColumns(table: Cells, columns: readonly string[]): readonly Candidate[] {
  const all = describeColumns(table)
    .filter(({ name }) => columns.includes(name))
    .map(toCandidate);
  // A question that only one column has is part of that candidate's name.
  const isOfForm = ({ question }: Candidate): boolean =>
    question !== "" && all.filter((other) => other.question === question).length > 1;
  return all.map((column) => (isOfForm(column) ? column : { ...column, label: column.heading || column.name }));
}

/** How to read ballots that don't have a column per rank. */
type Ballots = Pick<Derived, "sources" | "chosen"> & {
  readonly candidates: number;
  readonly maxRank: number;
  /** Lists a row's candidates in order, given its cells in the columns of `sources`. */
  readonly toBallot: (cells: readonly string[], line: number) => readonly string[];
};

/**
 * Replaces the ballots' columns with a column for each rank.
 *
 * @throws TableProblem if a ballot has more ranks than the program reads.
 */
export function toRankedColumns(table: Cells, { sources, candidates, maxRank, chosen, toBallot }: Ballots): Derived {
  const width = Math.min(candidates, maxRank);
  const ranked = Array.from({ length: width }, (_, n) => `ranked ${n + 1}`);
  const removed = sources.map(({ column }) => column);

  const cells = replaceColumns(table, removed, ranked, (texts, line) => {
    const ballot = toBallot(texts, line);
    if (ballot.length > width)
      throw new TableProblem(`line ${line} ranks more than ${width} candidates; clear the rest`);
    return ranked.map((_, n) => ballot[n] ?? "");
  });

  const ranks = Array.from({ length: maxRank }, (_, n) => [String(n + 1), ranked[n] ?? ""]);
  return { cells, chosen: { ...Object.fromEntries(ranks), ...chosen }, sources };
}

/** Reads `2`, `2nd`, `Second choice` or `2 (good)`. */
export function parseRankCell(cell: string): number | undefined {
  const [, leading] = /^([1-9]\d{0,2})(?:\.0|st|nd|rd|th|\.)?(?: |$)/i.exec(cell) ?? [];
  if (leading !== undefined) return Number(leading);
  return parseRank(/^\p{L}+$/u.test(cell) ? `${cell} choice` : cell);
}

/** Splits a form's heading. The question is empty if it has none. */
function toCandidate(column: Column): Candidate {
  const [, ...groups] = QUESTION_AND_LABEL.exec(column.heading) ?? [];
  const [question = "", label = column.heading] = groups.filter((group) => group !== undefined);
  return { ...column, question, label: label.trim() };
}

/** Lists a ballot's candidates in order. A rank that it skips is ignored, as an empty choice is. */
function sortByRank(grid: readonly Candidate[], cells: readonly string[], line: number): readonly string[] {
  const byRank = new Map<number, string>();
  for (const [n, { name, label }] of grid.entries()) {
    const cell = cells[n] ?? "";
    if (cell === "" || isPlaceholder(cell)) continue;

    const rank = parseRankCell(cell);
    if (rank === undefined || rank > grid.length * 2)
      throw new TableProblem(`line ${line} has no rank in the column "${name}"; correct the cell, or clear it`);
    if (byRank.has(rank))
      throw new TableProblem(`line ${line} gives rank ${rank} to two candidates; correct the line, or delete it`);
    byRank.set(rank, label);
  }

  return [...byRank].sort(([a], [b]) => a - b).map(([, label]) => label);
}
