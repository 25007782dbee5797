import type { ProgramColumn } from "@quorate/programs/internal";
import type { ColumnChoice } from "../../columns.ts";
import type { Cells } from "../../read-table.ts";
import type { TableDoubt } from "../../types.ts";
import { isChoiceWord, isSameColumn, parseRank, type Shape, splitWords } from "../cells/cell-shapes.ts";
import { TableProblem } from "../formats/split-csv.ts";
import {
  type Column,
  describeColumns,
  hasPeriods,
  hasRepeats,
  isKey,
  isNumeric,
  overlaps,
} from "./describe-columns.ts";
import { listRanks } from "./ranking-grid.ts";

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
 * Proposes a table's column for each of a program's, by name or because one is likeliest. A tie is a doubt.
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
  const matching: Matching = {
    columns: describeColumns(table),
    plain: needed.filter(({ seriesUpTo }) => seriesUpTo === undefined),
    ranks: listRanks(needed),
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
  requireBallotLines(matching);

  // Numbers and addresses first: they leave fewer columns for the names.
  const isName = (column: ProgramColumn): number => Number(wantedShape(column) === "name");
  for (const column of [...listOpen(matching)].sort((a, b) => isName(a) - isName(b))) {
    const outcome = column.isOptional ? matchOptional(matching, column) : matchRequired(matching, column);
    if (outcome === undefined) continue;
    if ("question" in outcome) return outcome;
    matching.choice.set(column.name, outcome.name);
  }
  return undefined;
}

/** @throws TableProblem if a table of ballots has no columns of candidates, or a line for each rank. */
function requireBallotLines(matching: Matching): void {
  const { ranks, choice, isHeadless } = matching;
  if (ranks.length === 0 || choice.has("1") || isHeadless) return;

  const count = (shape: Shape): number => listFree(matching).filter((column) => column.shape === shape).length;
  const hasLinePerRank = listFree(matching).some(
    ({ heading, shape }) => shape === "number" && isChoiceWord(heading.toLowerCase()),
  );
  if (hasLinePerRank || count("name") < (count("number") > 1 ? 2 : 1))
    throw new TableProblem(
      'it has no column "1" for the first choices; each line has to list the names of the candidates in order of choice, under the headings 1, 2, 3 and so on',
    );
}

/** Weights and accounts stay open, since an unused column of them is a question anyway. */
function matchOptional(matching: Matching, column: ProgramColumn): Outcome {
  const free = listFree(matching);
  const isSpare = free.length > listOpen(matching).filter((other) => !other.isOptional).length;
  if (!isSpare || wantedShape(column) !== "number") return undefined;
  if (column.name !== "amount")
    return column.name === "ballots" ? free.find(({ heading }) => /^count$/i.test(heading)) : undefined;

  const fitting = free.filter((one) => canHold(one, column) && !isKey(one));
  const [only, other] = fitting;
  return other === undefined ? only : columnDoubt(column.name, fitting, true);
}

function matchRequired(matching: Matching, column: ProgramColumn): Outcome {
  const { name, holds } = column;
  const free = listFree(matching);
  if (free.length === 0) throw missing(name, matching.columns);

  const fitting = narrow(free, (one) => canHold(one, column));
  const isNamed = (one: Column): boolean => splitWords(one.heading).includes(name);
  const hints = {
    number: [isNamed, (one: Column) => !isKey(one)],
    address: [isNamed],
    // Grouping by a column without repeats would add nothing up, and a list's names are no few categories.
    name: [
      (one: Column) => one.cells.length === Math.max(...fitting.map(({ cells }) => cells.length)),
      (one: Column) => name !== "name" || new Set(one.cells).size > (one.cells.length * 2) / 3,
      (one: Column) => hasPeriods(one) === (holds === "period"),
      (one: Column) => name !== "group" || hasRepeats(one),
      isNamed,
    ],
  }[wantedShape(column)];

  const [likeliest, rival] = hints.reduce(narrow, fitting);
  const isId =
    wantedShape(column) === "number" &&
    likeliest !== undefined &&
    isKey(likeliest) &&
    !isNamed(likeliest) &&
    matching.columns.length > 1;
  const isPlausible = likeliest !== undefined && (free.length === 1 || canHold(likeliest, column)) && !isId;
  return isPlausible && rival === undefined
    ? likeliest
    : columnDoubt(name, wantedShape(column) === "name" ? free : fitting, false);
}

/** Keeps the columns that pass a test, unless none does. */
function narrow(columns: readonly Column[], test: (column: Column) => boolean): readonly Column[] {
  return columns.some(test) ? columns.filter(test) : columns;
}

/** Whether a table's column has the kind of cells that a program's column takes. */
function canHold(own: Column, column: ProgramColumn): boolean {
  const shape = wantedShape(column);
  return shape === "address" ? own.shape === "address" : isNumeric(own) === (shape === "number");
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
    const likely = texts.filter((one) => overlaps(one, chosen));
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
