import type { ProgramColumn } from "@quorate/programs/internal";
import type { ColumnChoice } from "../../columns.ts";
import type { Cells } from "../../read-table.ts";
import type { TableDoubt } from "../../types.ts";
import { isSameColumn, parseRank, type Shape } from "../cells/cell-shapes.ts";
import { TableProblem } from "../formats/split-csv.ts";
import { type Column, describeColumns, hasQuantities, isIndex, isKey, isLabel, overlaps } from "./describe-columns.ts";
import { findEntrants, findNames, findNumbers, findPeriods, mayIdentifyRows } from "./plausible-column.ts";

const LATER_CHOICE = /second|third|fourth|fifth|choice|pref|rank|wahl|backup|reserve|alternat/i;
const COUNT = /ticket|entries|chances?|weight|count|quantity|qty|shares|\blose\b|anzahl|gewicht/i;
const BALLOT_COUNT = /^(?:count|anzahl)$/i;
const PAYEE = /benefici|begünstig|payee|pay ?(?:to|out)|recipient|empfänger/i;
const RANK = /^(?:rank|ranking|preference|choice|rang|präferenz)$/i;

/** The state of matching a program's columns to a table's. */
type Matching = {
  readonly columns: readonly Column[];
  /** The program's columns, without the ranks of a ballot. */
  readonly plain: readonly ProgramColumn[];
  readonly ranks: readonly string[];
  readonly isHeadless: boolean;
  readonly reserved: readonly string[];
  /** The table's column for each of the program's, so far. */
  readonly choice: Map<string, string>;
};

/** A match, a question for the user, or neither if the program goes without the column. */
type Outcome = Column | TableDoubt | undefined;

/**
 * Matches a program's columns to a table's, by name or because only one is plausible. Anything else is a doubt.
 *
 * @param chosen The user's choices. An empty string means none.
 * @param reserved Columns that are read in another way.
 * @returns The settled matches in the program's order, and the next doubt.
 * @throws TableProblem if the table lacks a column.
 */
export function chooseColumns(
  needed: readonly ProgramColumn[],
  table: Cells,
  chosen: ColumnChoice,
  reserved: readonly string[],
): { readonly choice: ColumnChoice; readonly doubt?: TableDoubt | undefined } {
  const maxRank = Math.max(0, ...needed.map(({ seriesUpTo = 0 }) => seriesUpTo));
  const matching: Matching = {
    columns: describeColumns(table),
    plain: needed.filter(({ seriesUpTo }) => seriesUpTo === undefined),
    ranks: Array.from({ length: maxRank }, (_, n) => String(n + 1)),
    isHeadless: table.source.known.headerLine === 0,
    reserved,
    choice: new Map(Object.entries(chosen)),
  };

  const doubt = matchByHeading(matching) ?? matchByCells(matching) ?? matchRanks(matching);

  const names = [...matching.ranks, ...matching.plain.map(({ name }) => name)];
  const pairs = names.map((name) => [name, matching.choice.get(name) ?? ""] as const);
  return { choice: Object.fromEntries(pairs.filter(([, column]) => column !== "")), doubt };
}

/** The table's columns that have cells, and aren't matched yet. */
function listFree({ columns, choice, reserved }: Matching): readonly Column[] {
  const taken = new Set([...choice.values(), ...reserved]);
  return columns.filter(({ name, shape }) => !taken.has(name) && shape !== "empty");
}

/** The program's columns that aren't matched yet. */
function listOpen({ plain, choice }: Matching): readonly ProgramColumn[] {
  return plain.filter(({ name }) => !choice.has(name));
}

/** Whether the program reads one column of names, and no numbers to compute with. */
function isList({ plain, ranks }: Matching): boolean {
  return ranks.length === 0 && plain.filter(({ isOptional, holds }) => !isOptional || holds !== "integer").length === 1;
}

/** Whether another required column of the program could take the same columns of the table. */
function isContested(matching: Matching, column: ProgramColumn): boolean {
  const others = listOpen(matching).filter((other) => other !== column && !other.isOptional);
  return others.some((other) => wantedShape(other) === wantedShape(column));
}

function matchByHeading({ columns, plain, ranks, choice, reserved }: Matching): TableDoubt | undefined {
  let doubt: TableDoubt | undefined;
  for (const name of [...plain.map((column) => column.name), ...ranks]) {
    if (choice.has(name)) continue;

    const taken = new Set([...choice.values(), ...reserved]);
    const unused = columns.filter((column) => !taken.has(column.name));
    const exact = unused.filter(({ heading }) => heading.toLowerCase() === name);
    const similar = unused.filter(({ heading }) =>
      ranks.includes(name) ? parseRank(heading) === Number(name) : isSameColumn(heading, name),
    );

    const found = exact.length > 0 ? exact : similar;
    if (found.length > 1) doubt ??= columnDoubt(name, found, false);
    else if (found[0] !== undefined) choice.set(name, found[0].name);
  }
  return doubt;
}

function matchByCells(matching: Matching): TableDoubt | undefined {
  const { plain, choice } = matching;
  requireBallotLines(matching);
  const isForeign = plain.some(({ name, isOptional }) => !isOptional && !isSameColumn(name, choice.get(name) ?? ""));

  // Numbers and addresses first: they leave fewer columns for the names.
  const isName = (column: ProgramColumn): number => Number(wantedShape(column) === "name");
  for (const column of [...listOpen(matching)].sort((a, b) => isName(a) - isName(b))) {
    const outcome = column.isOptional ? matchOptional(matching, column, isForeign) : matchRequired(matching, column);
    if (outcome === undefined) continue;
    if ("question" in outcome) return outcome;
    choice.set(column.name, outcome.name);
  }
  return undefined;
}

/** @throws TableProblem if a table of ballots has no columns of candidates, or a line for each rank. */
function requireBallotLines(matching: Matching): void {
  const { ranks, choice, isHeadless } = matching;
  if (ranks.length === 0 || choice.has("1") || isHeadless) return;

  const free = listFree(matching);
  const count = (shape: Shape): number => free.filter((column) => column.shape === shape).length;
  const lacksCandidates = count("name") < (count("number") > 1 ? 2 : 1);
  const isByRank = free.some(({ heading, shape }) => shape === "number" && RANK.test(heading));
  if (lacksCandidates || isByRank)
    throw new TableProblem(
      'it has no column "1" for the first choices; each line has to list the names of the candidates in order of choice, under the headings 1, 2, 3 and so on',
    );
}

/** @param isForeign Whether the table has other headings than the program. If not, it may mean to go without. */
function matchOptional(matching: Matching, column: ProgramColumn, isForeign: boolean): Outcome {
  const { name } = column;
  const shape = wantedShape(column);
  const free = listFree(matching);
  const fitting = free.filter((one) => one.shape === shape);
  const isBallots = matching.ranks.length > 0;

  const isSpare = free.length > listOpen(matching).filter((other) => !other.isOptional).length;
  if (!isSpare || shape === "name") return undefined;
  if (shape === "address")
    return fitting.some(({ heading }) => PAYEE.test(heading)) ? columnDoubt(name, fitting, true) : undefined;

  // Numbers next to a list of names usually aren't weights, unless their heading suggests it.
  const isCandidate = (one: Column): boolean =>
    !isIndex(one) && (isList(matching) ? one.heading === "" || COUNT.test(one.heading) : !isLabel(one));
  if (!fitting.some(isCandidate)) {
    // Continuing without them would count lines instead of adding amounts.
    const untidy = isBallots ? [] : free.filter((one) => isCandidate(one) && hasQuantities(one));
    return untidy.length > 0 ? columnDoubt(name, untidy, true) : undefined;
  }

  const [only, other] = fitting.filter((one) => !isKey(one));
  const hasRival = other !== undefined || (fitting.length > 1 && free.some(hasQuantities));
  if (only === undefined || hasRival || isContested(matching, column)) return columnDoubt(name, fitting, true);
  if (mayIdentifyRows(only, name, free)) return columnDoubt(name, listNumeric(free), true);

  const isMeant = isBallots ? BALLOT_COUNT.test(only.heading) : isForeign && name === "amount";
  return isMeant ? only : columnDoubt(name, fitting, true);
}

function matchRequired(matching: Matching, column: ProgramColumn): Outcome {
  const { name } = column;
  const shape = wantedShape(column);
  const free = listFree(matching);
  if (free.length === 0) throw missing(name, matching.columns);

  const periods = column.holds === "period" ? findPeriods(free) : undefined;
  const plausible = periods ?? (isContested(matching, column) ? undefined : findPlausible(matching, column));
  if (plausible !== undefined) return plausible;

  const fitting = shape === "number" ? listNumeric(free) : free.filter((one) => one.shape === shape);
  return columnDoubt(name, shape !== "name" && fitting.length > 0 ? fitting : free, false);
}

/** The columns of numbers, with or without units. */
function listNumeric(columns: readonly Column[]): readonly Column[] {
  return columns.filter((column) => column.shape === "number" || hasQuantities(column));
}

function findPlausible(matching: Matching, column: ProgramColumn): Column | undefined {
  const shape = wantedShape(column);
  const free = listFree(matching);
  const fitting = free.filter((one) => one.shape === shape);
  const [only] = fitting.length === 1 ? fitting : [];

  if (shape === "address") return only === undefined || isLabel(only) ? undefined : only;
  if (shape === "number") {
    if (only !== undefined && matching.columns.length > 1 && mayIdentifyRows(only, column.name, free)) return undefined;
    if (only !== undefined && !isLabel(only)) return only;
    return findNumbers(column.name, free, matching.plain.length === 1);
  }

  if (free.length === 1) return free[0];
  if (!isList(matching)) return column.holds === "name" ? findNames(column, free) : undefined;
  const isBesideNumbers = only !== undefined && free.every((one) => one === only || one.shape === "number");
  return isBesideNumbers ? only : findEntrants(column, free);
}

/** Matches ranks without descriptive headings: each column of a ballot has the same candidates as the others. */
function matchRanks(matching: Matching): TableDoubt | undefined {
  const { columns, ranks, choice, isHeadless } = matching;
  for (const rank of ranks) {
    if (choice.get(rank) === "") break;
    if (choice.has(rank)) continue;

    const free = listFree(matching);
    const isInOrder =
      isHeadless && free.every((one) => one.shape === "name" && (columns.length === 1 || overlaps(one, columns)));
    if (isInOrder && free[0] !== undefined) {
      choice.set(rank, free[0].name);
      continue;
    }

    const chosen = columns.filter(({ name }) => ranks.some((other) => choice.get(other) === name));
    const texts = free.filter(({ shape }) => shape === "name" || chosen.some((one) => one.shape === shape));
    if (rank === "1") return free.length === 0 ? undefined : columnDoubt(rank, texts.length > 0 ? texts : free, false);

    // If the ranks were named by hand, any other text column may be the next one.
    const isNamedByHand = chosen.some(({ heading }) => parseRank(heading) === undefined);
    const likely = texts.filter((one) => overlaps(one, chosen) || LATER_CHOICE.test(one.heading));
    if (likely.length > 0 && !isNamedByHand) return columnDoubt(rank, likely, true);
    return texts.length > 0 && (isHeadless || isNamedByHand) ? columnDoubt(rank, texts, true) : undefined;
  }
  return undefined;
}

/** The shape of a program's column. Published programs may not say it. */
export function wantedShape({ name, holds }: ProgramColumn): "number" | "address" | "name" {
  if (holds === undefined) return /^(amount|value|reading|price|quantity)$/.test(name) ? "number" : "name";
  if (holds === "number" || holds === "integer") return "number";
  return holds === "address" ? "address" : "name";
}

function missing(name: string, columns: readonly Column[]): TableProblem {
  const names = columns.map((column) => `"${column.name}"`).join(", ");
  return new TableProblem(`it has no column for "${name}", only ${names}; add one`);
}

/** Asks which of these columns is the program's. */
function columnDoubt(name: string, columns: readonly Column[], isOptional: boolean): TableDoubt {
  return {
    option: "column",
    question: /^\d+$/.test(name) ? `Which column is choice ${name}?` : `Which column is "${name}"?`,
    column: name,
    readings: [
      ...columns.map((column) => ({
        value: column.name,
        meaning: `${column.name} (${column.cells.slice(0, 2).join(", ").slice(0, 60)})`,
      })),
      ...(isOptional ? [{ value: "", meaning: "None of them" }] : []),
    ],
  };
}
