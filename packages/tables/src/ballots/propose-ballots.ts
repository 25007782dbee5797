// Proposals for a count that is told its candidates. Their names show the layout, whatever the headings' language.
import { createChoiceReader, nameKey } from "@quorate/programs/internal";
import type { ColumnChoice } from "../columns.ts";
import { isPlaceholder, parseRank } from "../internal/cells/cell-shapes.ts";
import { type Column, describeColumns } from "../internal/columns/describe-columns.ts";
import { TableProblem } from "../internal/formats/split-csv.ts";
import { askForHeading, MAX_TITLE_LINES } from "../internal/rows/ballot-rows.ts";
import { withSpelling } from "../mapping/questions.ts";
import { respell } from "../mapping/roles.ts";
import { listCells } from "../mapping/row-filter.ts";
import type { Ranking, TableMapping } from "../mapping/types.ts";
import type { Cells } from "../read-table.ts";
import type { Doubt } from "../types.ts";
import { createSimilarityFinder } from "./other-text.ts";
import { findCandidate, listLabels, splitHeading } from "./read-choices.ts";

/** The part of a mapping that says where the ballots are. */
export type ProposedBallots = Pick<TableMapping, "columns" | "ranking" | "spellings">;

const NO_CHOICE = /^(?:(?:under|over)vote|skipped|\(?blank\)?|\(othertext\)|abstain|abstention|enthaltung|ungültig)?$/;
/** More names than this aren't a list of candidates. */
const MAX_PROPOSED = 100;
/** Only for the proposal: someone confirms every scale. */
const HIGHEST_IS_BEST = /\b(?:[2-9]|\d\d) ?(?:=|is|being) ?(?:the )?(?:best|most|top)/i;
const SEPARATORS = [";", ">", "|", "\n", ",", "/"];

/** Asks for the heading if a title seems to have been taken for it. */
export function findHeadingDoubt({ columns, rows, source }: Cells, candidates: readonly string[]): Doubt | undefined {
  const split = (cells: readonly string[] = []): readonly string[] => cells.flatMap((cell) => cell.split(/[,;\t]/));
  const hasRank = (cells: readonly string[], rank: number): boolean => cells.some((cell) => parseRank(cell) === rank);
  const hasName = (cells: readonly string[]): boolean =>
    findCandidate(candidates, ...cells.flatMap(splitHeading)) !== undefined;
  if (hasRank(columns, 1) || hasName(columns)) return undefined;

  // Either a heading has the candidates, or the ballots below it do.
  const heading = rows.slice(0, MAX_TITLE_LINES).find(({ cells }, at) => {
    const [own, next] = [split(cells), split(rows[at + 1]?.cells)];
    const isWide = columns.length === 1 ? own.length > 1 && next.length > 1 : hasRank(own, 1) && hasRank(own, 2);
    return isWide && hasName(own) !== hasName(next);
  });
  return heading && askForHeading([heading, { line: source.known.headerLine, cells: columns }]);
}

/**
 * Undefined if the user has chosen ranks, or several sets of columns could have the ballots.
 *
 * @throws TableProblem if none has.
 */
export function proposeBallots(
  table: Cells,
  candidates: readonly string[],
  given: ColumnChoice,
): ProposedBallots | undefined {
  if (Object.keys(given).some((own) => own !== "ballots")) return undefined;

  const ballots = given.ballots ?? table.columns.find((name) => name.toLowerCase() === "ballots");
  const columns = describeColumns(table).filter(({ name }) => name !== ballots);
  const found =
    findRankColumns(columns, candidates) ??
    findGrid(table, columns, candidates) ??
    findByCells(table, columns, candidates);
  return found && { ...found, columns: { ...found.columns, ...(ballots !== undefined && { ballots }) } };
}

/** A grid's headings may have a rank's words too, as in `Choice 1 [Ada]`. Then its cells are no names. */
function findRankColumns(columns: readonly Column[], candidates: readonly string[]): ProposedBallots | undefined {
  const ranked = columns.flatMap((column) => {
    const rank = parseRank(splitHeading(column.name).at(-1) as string) ?? parseRank(column.name);
    return rank === undefined ? [] : { ...column, rank };
  });
  const byRank = Object.fromEntries(ranked.map(({ rank, name }) => [rank, name]));

  const isOwn = ranked.length === columns.length && ranked.every(({ rank, name }) => name === String(rank));
  const hasNames = ranked.every(({ cells }) => cells.length === 0) || ranked.some((one) => hasChoices(one, candidates));
  const isOneContest = byRank[1] !== undefined && Object.keys(byRank).length === ranked.length;
  return isOneContest && (isOwn || hasNames) ? { columns: byRank } : undefined;
}

function findGrid(
  table: Cells,
  columns: readonly Column[],
  candidates: readonly string[],
): ProposedBallots | undefined {
  const labeled = listLabels(table, table.columns).filter(({ name }) => columns.some((one) => one.name === name));

  const named = labeled.filter(({ heading, label }) =>
    candidates.length > 0
      ? findCandidate(candidates, ...splitHeading(heading)) !== undefined
      : table.rows.length === 0 && label !== heading,
  );
  const [question, otherQuestion] = new Set(named.map(getQuestion));
  if (otherQuestion !== undefined) return undefined;

  // A heading such as `Ada Lind (I)` is proposed for a candidate who would otherwise have no column.
  const absent = candidates.filter(
    (name) => !named.some(({ heading }) => findCandidate([name], ...splitHeading(heading))),
  );
  const findSimilar = createSimilarityFinder(absent);
  const others = labeled.filter((one) => !named.includes(one) && (!question || getQuestion(one) === question));
  const similar = absent.flatMap((candidate) => {
    const [column, rival] = others.filter(({ label }) => findSimilar(label) === candidate);
    return column === undefined || rival !== undefined ? [] : { ...column, candidate };
  });
  if (named.length + similar.length < 2) return undefined;

  // The question's other columns belong to it too, so that a misspelled candidate is noticed.
  const names = [...named, ...(question ? others : similar)].map(({ name }) => name);
  const layout = HIGHEST_IS_BEST.test(question ?? "") ? "reversed" : "ranks";
  const ranking: Ranking = { layout, columns: table.columns.filter((name) => names.includes(name)) };
  const { spellings } = similar.reduce<TableMapping>(
    (mapping, { label, candidate }) => withSpelling(mapping, label, candidate),
    { version: 1, columns: {}, ignore: [] },
  );
  return { columns: {}, ranking, ...(spellings && { spellings }) };
}

/** Without a heading to go by, columns of candidates are ranks in their order. */
function findByCells(
  table: Cells,
  columns: readonly Column[],
  candidates: readonly string[],
): ProposedBallots | undefined {
  if (columns.some(({ name }) => parseRank(name) === 1)) return undefined;

  const [list, otherList] = columns.filter(({ name, cells }) => {
    const { separator = ";" } = proposeList(table, name);
    const lists = cells.map((cell) => cell.split(separator)).filter(({ length }) => length > 1);
    return lists.length > 0 && lists.length >= cells.length / 3 && hasChoices({ cells: lists.flat() }, candidates);
  });
  if (list !== undefined) return otherList ? undefined : { columns: {}, ranking: proposeList(table, list.name) };

  const ranks = columns.filter((column) => hasChoices(column, candidates));
  if (ranks.length === 0 && candidates.length > 0 && table.rows.length > 0)
    throw new TableProblem(
      "no column has the candidates in its cells, and none is headed by one; check their names, or give each rank or each candidate one column",
    );

  const numbering = ranks.length === 1 ? columns.find(countsUpAgain) : undefined;
  if (numbering !== undefined)
    throw new TableProblem(
      `"${numbering.name}" seems to give each rank its own line; pivot the table, so that each ballot has one line, and each rank a column`,
    );

  const office = findOffice(table, ranks, candidates);
  return office && { columns: Object.fromEntries(office.map(({ name }, n) => [n + 1, name])) };
}

/** A form may ask about several offices, for which the same people stand. It's the one with the most of the candidates. */
function findOffice(table: Cells, ranks: readonly Column[], candidates: readonly string[]): Column[] | undefined {
  const names = ranks.map(({ name }) => name);
  const questions = listLabels(table, names).map(getQuestion);
  const readChoice = createChoiceReader(candidates);

  const offices = Array.from(new Set(questions), (question) => {
    const columns = ranks.filter((_, n) => questions[n] === question);
    const named = new Set(columns.flatMap(({ cells }) => cells.map(readChoice)));
    return { columns, count: candidates.filter((name) => named.has(name)).length };
  });
  const [first, second] = offices.sort((a, b) => b.count - a.count);
  return first?.count === second?.count ? undefined : first?.columns;
}

/** Whether a column goes like 1, 2, 1, 2, 3. */
function countsUpAgain({ cells }: Column): boolean {
  const steps = cells.filter((cell, n) => Number(cell) === Number(cells[n - 1]) + 1).length;
  const starts = cells.filter((cell) => cell === "1").length;
  return starts > 1 && steps > cells.length / 3 && starts + steps > cells.length * 0.9;
}

function getQuestion({ heading, label }: Readonly<Record<"heading" | "label", string>>): string {
  return heading.slice(0, heading.lastIndexOf(label));
}

function hasChoices({ cells }: Pick<Column, "cells">, candidates: readonly string[]): boolean {
  const readChoice = createChoiceReader(candidates);
  return cells.filter((cell) => candidates.includes(readChoice(cell))).length > cells.length / 4;
}

/** Reads a column as whole ballots. Its separator is the one that leaves the fewest different names. */
export function proposeList(table: Cells, column: string): Ranking {
  const { cells = [] } = describeColumns(table, [column])[0] ?? {};
  const countNames = (separator: string): number =>
    new Set(cells.flatMap((cell) => cell.split(separator).map((part) => part.trim()))).size;

  const [separator = ";"] = SEPARATORS.filter(
    (mark) => cells.length > 0 && cells.filter((cell) => cell.includes(mark)).length >= cells.length / 3,
  ).sort((a, b) => countNames(a) - countNames(b));
  return { layout: "list", columns: [column], ...(separator !== ";" && { separator }) };
}

/** Lists the candidates that a sample shows: a BLT file's, a grid's headings, or the names in its cells. */
export function proposeCandidates(table: Cells, given: TableMapping): readonly string[] {
  const { columns, ranking } = respell(given, table.columns);
  const clean = (name: string): string => name.replace(/[\s;]+/g, " ").trim();
  if (table.source.blt !== undefined) return table.source.blt.names;
  if (ranking !== undefined && ranking.layout !== "list")
    return listLabels(table, ranking.columns).map(({ label }) => clean(label));

  const ranks = Object.entries(columns).flatMap(([own, name]) => (/^\d+$/.test(own) ? name : []));
  const cells = new Set((ranking?.columns ?? ranks).flatMap((column) => listCells(table, column)));
  const texts = [...cells].flatMap((cell) => cell.split(ranking?.separator ?? ";").map(clean));

  const names = new Map(texts.reverse().map((text) => [nameKey(text), text]));
  const found = [...names].flatMap(([key, name]) => (NO_CHOICE.test(key) || isPlaceholder(name) ? [] : name));
  return found.length > MAX_PROPOSED ? [] : found.sort();
}
