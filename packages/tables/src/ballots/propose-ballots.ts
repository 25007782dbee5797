// Proposals for a count that is told its candidates. It's announced before anybody votes, so headings have to do.
import { nameKey } from "@quorate/programs";
import type { ColumnChoice } from "../columns.ts";
import { isPlaceholder, parseRank } from "../internal/cells/cell-shapes.ts";
import { listGridColumns, splitQuestion } from "../internal/columns/ranking-grid.ts";
import { respell } from "../mapping/roles.ts";
import { listCells } from "../mapping/row-filter.ts";
import type { TableMapping } from "../mapping/types.ts";
import type { Cells } from "../read-table.ts";
import { findCandidate } from "./read-choices.ts";

const NO_CHOICE = /^(?:(?:under|over)vote|skipped|\(?blank\)?|\(othertext\)|abstain|abstention|enthaltung|ungültig)?$/;
/** More names than this aren't a list of candidates. */
const MAX_PROPOSED = 100;

/** Undefined unless the headings alone show which columns have the ballots. */
export function proposeByHeadings(
  { columns, rows }: Cells,
  candidates: readonly string[],
  given: ColumnChoice,
): Pick<TableMapping, "columns" | "ranking"> | undefined {
  if (Object.keys(given).some((own) => own !== "ballots")) return undefined;

  const isOwn = (name: string): boolean => /^(?:[1-9]\d{0,2}|ballots)$/i.test(name);
  const own = Object.fromEntries(columns.filter(isOwn).map((name) => [name.toLowerCase(), name]));
  if (columns.every(isOwn) && own["1"] !== undefined) return { columns: { ...own, ...given } };

  const weight = { ...(own.ballots !== undefined && { ballots: own.ballots }), ...given };
  const parts = columns.map((name) => ({ name, ...splitQuestion(name) }));
  const choices = parts.map(({ name, label }) => [String(parseRank(label)), name] as const);
  const ranked = Object.fromEntries(choices.filter(([rank]) => /^\d+$/.test(rank)));
  const hasRankHeadings = ranked["1"] !== undefined && choices.filter(([rank]) => rank === "1").length === 1;

  const isCandidate = ({ name, label }: (typeof parts)[number]): boolean =>
    candidates.length > 0 ? findCandidate(candidates, label, name) !== undefined : rows.length === 0 && label !== name;
  const grid = parts.filter(isCandidate);
  const [question, other] = new Set(grid.map((column) => column.question));

  if (hasRankHeadings && rows.length === 0) return { columns: { ...ranked, ...weight } };
  if (hasRankHeadings || grid.length < 2 || other !== undefined) return undefined;

  // The question's other columns belong to it too, so that a misspelled candidate is noticed.
  const names = (question === "" ? grid : parts.filter((one) => one.question === question)).map(({ name }) => name);
  return { columns: weight, ranking: { layout: "ranks", columns: names } };
}

/** Lists the candidates that a sample shows: a BLT file's, a grid's headings, or the names in its cells. */
export function proposeCandidates(table: Cells, given: TableMapping): readonly string[] {
  const { columns, ranking } = respell(given, table.columns);
  const clean = (name: string): string => name.replace(/[\s;]+/g, " ").trim();
  if (table.source.blt !== undefined) return table.source.blt.names;
  if (ranking !== undefined && ranking.layout !== "list")
    return listGridColumns(table, ranking.columns).map(({ label }) => clean(label));

  const ranks = Object.entries(columns).flatMap(([own, name]) => (/^\d+$/.test(own) ? name : []));
  const cells = new Set((ranking?.columns ?? ranks).flatMap((column) => listCells(table, column)));
  const texts = [...cells].flatMap((cell) => cell.split(";").map(clean));

  const names = new Map(texts.reverse().map((text) => [nameKey(text), text]));
  const found = [...names].flatMap(([key, name]) => (NO_CHOICE.test(key) || isPlaceholder(name) ? [] : name));
  return found.length > MAX_PROPOSED ? [] : found.sort();
}
