// A ranking grid has a column per candidate, with ranks in its cells. `stv` reads a column per rank.
import type { ProgramColumn } from "@quorate/programs/internal";
import type { ColumnChoice } from "../../columns.ts";
import type { Ranking } from "../../mapping/types.ts";
import type { Cells } from "../../read-table.ts";
import { isChoiceWord, isPlaceholder, parseRank, splitWords } from "../cells/cell-shapes.ts";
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

/** @throws TableProblem if the table has several grids. */
export function findRankingGrid(table: Cells, chosen: ColumnChoice): Ranking | undefined {
  const columns = describeColumns(table).filter(({ name }) => name !== chosen.ballots);
  const grid = findGrid(columns.map(withoutPlaceholders));
  return grid && { layout: "ranks", columns: grid.map(({ name }) => name) };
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

/** Whether most cells are ranks, up to the number of candidates. */
function hasRanks(columns: readonly Column[], maxRank: number): boolean {
  const cells = columns.flatMap((column) => column.cells);
  return cells.filter((cell) => (parseRankCell(cell) ?? Number.NaN) <= maxRank).length > cells.length / 2;
}

/** Whether most cells are ranks in words, which candidates can't be. */
function hasWordedRanks(grid: readonly Column[]): boolean {
  const cells = grid.flatMap((column) => column.cells);
  const isWorded = (cell: string): boolean =>
    splitWords(cell).every((word) => isChoiceWord(word) || parseRankCell(word) !== undefined) && /\p{L}/u.test(cell);
  return cells.filter(isWorded).length > cells.length / 2;
}

function withoutPlaceholders(column: Column): Column {
  return { ...column, cells: column.cells.filter((cell) => !isPlaceholder(cell)) };
}

function toCandidate(column: Column): Candidate {
  return { ...column, ...splitQuestion(column.heading) };
}

/** Splits a form's heading. The question is empty if it has none. */
function splitQuestion(heading: string): Pick<Candidate, "question" | "label"> {
  const [, ...groups] = QUESTION_AND_LABEL.exec(heading) ?? [];
  const [question = "", label = heading] = groups.filter((group) => group !== undefined);
  return { question, label: label.trim() };
}

function findGrid(columns: readonly Column[]): readonly Candidate[] | undefined {
  const all = columns.filter(({ heading }) => heading !== "").map(toCandidate);
  const grid = findFormGrid(all) ?? findPlainGrid(all);
  if (grid === undefined) return undefined;

  const others = all.filter((column) => !grid.some(({ name }) => name === column.name));
  const hasOwnFirstChoices = others.some(({ heading }) => parseRank(heading) === 1);
  const hasRankHeadings = grid.every(isRankHeading) && !hasWordedRanks(grid);
  return hasOwnFirstChoices || hasRankHeadings ? undefined : grid;
}

/** Finds the columns of one question. */
function findFormGrid(all: readonly Candidate[]): readonly Candidate[] | undefined {
  const questions = new Set(all.map(({ question }) => question).filter(Boolean));
  const grids = [...questions]
    .map((question) => all.filter((column) => column.question === question))
    .filter((grid) => grid.length > 1 && hasRanks(grid, grid.length) && !grid.every(isRankLabel));
  const hasOwnFirstChoices = all.some((column) => parseRank(column.heading) === 1 && !hasRanks([column], all.length));
  if (grids.length < 2 || hasOwnFirstChoices) return grids[0];

  const names = grids.map(([column]) => `"${column?.question}"`).join(" and ");
  throw new TableProblem(`it has ranks for ${names}; keep the columns of one question, and delete the others`);
}

/** Finds columns whose headings are only the candidates' names. */
function findPlainGrid(all: readonly Candidate[]): readonly Candidate[] | undefined {
  // Whatever its heading, a column of ranks is no ID: ranks repeat, or are words, and stay small.
  const isRanked = (column: Column): boolean =>
    hasRanks([column], all.length) && (hasRepeats(column) || hasWordedRanks([column]));
  const isId = (column: Column): boolean => isKey(column) && !isRanked(column);
  const named = all.filter((column) => !isId(column) && !NOT_A_CANDIDATE.test(column.heading));
  // Most voters may have passed over a candidate.
  const isRank = (cell: string): boolean => (parseRankCell(cell) ?? Number.NaN) <= named.length;
  const grid = named.filter(({ cells, shape }) => shape !== "date" && cells.some(isRank));
  if (!hasRanks(grid, named.length)) return undefined;

  // Columns that share a question are its grid, or none at all.
  const questions = grid.map(({ question }) => question).filter(Boolean);
  if (grid.length < 2 || new Set(questions).size < questions.length) return undefined;
  return grid.map((column) => ({ ...column, question: "", label: column.heading }));
}

/** Whether a form's label is a rank, such as `1st choice`. A bare number may be a candidate. */
function isRankLabel({ label }: Candidate): boolean {
  return parseRank(label) !== undefined && /\D/.test(label);
}

/** Whether a heading's number is its rank, as in `Board choice 1` but not in `Rank design 1`. */
function isRankHeading({ question, label }: Candidate): boolean {
  if (question !== "" || parseRank(label) === undefined) return false;

  const words = label.toLowerCase().match(/\p{L}+|\d+(?:st|nd|rd|th)?/gu) ?? [];
  const at = words.findIndex((word) => /^\d+$/.test(word));
  return at < 1 || [words[at - 1], words[at + 1]].some((word = "") => isChoiceWord(word));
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
