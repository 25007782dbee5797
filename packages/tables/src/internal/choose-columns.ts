import type { ProgramColumn } from "@quorate/programs";
import type { ColumnChoice } from "../columns.ts";
import type { Cells } from "../read-table.ts";
import type { TableDoubt } from "../types.ts";
import { classifyCell, isSameColumn, isValue, parseRank, type Shape } from "./cell-shapes.ts";
import { TableProblem } from "./split-csv.ts";

/** A column of the file. */
type Column = {
  readonly name: string;
  /** As written in the file, so it may not be unique. */
  readonly heading: string;
  /** The first cells that aren't empty. */
  readonly cells: readonly string[];
  /** The most common shape. `name` means any text. */
  readonly shape: Shape;
};

/** Cells to sample per column. */
const SAMPLE = 500;
/** Headings of numeric columns that aren't meant to be summed. */
const LABEL =
  /(?:^|[^\p{L}])(?:id|nr|no|year|jahr|zip|plz|phone|telefon|age|alter|row|index)(?:$|[^\p{L}])|nummer$|number$|^#$/iu;

const LATER_CHOICE = /second|third|fourth|fifth|choice|pref|rank|wahl|backup|reserve|alternat/i;
const COUNT = /ticket|entries|chances?|weight|count|quantity|qty|shares|\blose\b|anzahl|gewicht/i;
const PAYEE = /benefici|begünstig|payee|pay ?(?:to|out)|recipient|empfänger/i;
const RANK = /^(?:rank|ranking|preference|choice|rang|präferenz)$/i;
/** A number with words around it, or a duration: `100 kg`, `ca. 20`, `7:30`. Not a date or a phone number. */
const QUANTITY = /^(?:ca\. ?|[~\p{Sc}-])?\d[\d.,]*(?::\d\d){0,2}(?: ?\p{L}[\p{L} ./]*)?$/u;

/**
 * Matches a program's columns to a table's, by name or because only one fits. Anything else is a doubt.
 *
 * @param said The user's choices. An empty string means none.
 * @returns The settled matches in the program's order, and the next doubt.
 * @throws TableProblem if the table lacks a column.
 */
export function chooseColumns(
  needed: readonly ProgramColumn[],
  table: Cells,
  said: ColumnChoice,
): { readonly choice: ColumnChoice; readonly doubt?: TableDoubt } {
  const columns = describe(table);
  const choice = new Map(Object.entries(said));
  const free = (): readonly Column[] => {
    const taken = new Set(choice.values());
    return columns.filter(({ name, shape }) => !taken.has(name) && shape !== "empty");
  };
  const maxRank = Math.max(0, ...needed.map(({ seriesUpTo = 0 }) => seriesUpTo));
  const ranks = Array.from({ length: maxRank }, (_, n) => String(n + 1));
  const plain = needed.filter(({ seriesUpTo }) => seriesUpTo === undefined);
  const result = (doubt?: TableDoubt): ReturnType<typeof chooseColumns> => ({
    choice: Object.fromEntries(
      [...ranks, ...plain.map(({ name }) => name)].flatMap((name) => {
        const column = choice.get(name);
        return column ? [[name, column]] : [];
      }),
    ),
    ...(doubt === undefined ? {} : { doubt }),
  });

  let twice: TableDoubt | undefined;
  for (const name of [...plain.map((column) => column.name), ...ranks]) {
    if (choice.has(name)) continue;
    const taken = new Set(choice.values());
    const unused = columns.filter((column) => !taken.has(column.name));
    const exact = unused.filter(({ heading }) => heading.toLowerCase() === name);
    const [same, ...others] =
      exact.length > 0
        ? exact
        : unused.filter(({ heading }) =>
            ranks.includes(name) ? parseRank(heading) === Number(name) : isSameColumn(heading, name),
          );
    if (same !== undefined && others.length === 0) choice.set(name, same.name);
    else if (same !== undefined) twice ??= columnDoubt(name, [same, ...others], false);
  }
  if (twice !== undefined) return result(twice);

  const isHeadless = table.source.known.headerLine === 0;
  // A grid with a column of ranks for each candidate.
  const count = (shape: Shape): number => free().filter((column) => column.shape === shape).length;
  const isGrid =
    count("name") < (count("number") > 1 ? 2 : 1) ||
    free().filter(({ shape, cells }) => shape === "name" && cells.every((cell) => parseRank(cell) !== undefined))
      .length > 1;
  // A line for each rank, not for each ballot.
  const isByRank = free().some(({ heading, shape }) => shape === "number" && RANK.test(heading));
  if (maxRank > 0 && !choice.has("1") && !isHeadless && (isGrid || isByRank))
    throw new TableProblem(
      'it has no column "1" for the first choices; each line has to list the names of the candidates in order of choice, under the headings 1, 2, 3 and so on',
    );

  const open = (): readonly ProgramColumn[] => plain.filter(({ name }) => !choice.has(name));
  const isForeign = plain.some(({ name, isOptional }) => !isOptional && !isSameColumn(name, choice.get(name) ?? ""));
  // One column of names, and no numbers to compute with.
  const isList = plain.filter(({ isOptional, holds }) => !isOptional || holds !== "integer").length === 1;
  // Numbers and addresses first: they leave fewer columns for the names.
  const byKind = [...open()].sort((a, b) => Number(wantedShape(a) === "name") - Number(wantedShape(b) === "name"));
  for (const column of byKind) {
    const { name, isOptional = false } = column;
    const shape = wantedShape(column);
    const fitting = free().filter((one) => one.shape === shape);
    const isContested = open().some((other) => other !== column && !other.isOptional && wantedShape(other) === shape);
    const [only] = fitting.length === 1 && !isContested ? fitting : [];
    if (isOptional) {
      // Numbers next to a list of names usually aren't weights, unless their heading suggests it.
      const isWeight = isList && maxRank === 0;
      const isCandidate = ({ heading }: Column): boolean =>
        isWeight ? heading === "" || COUNT.test(heading) : !LABEL.test(heading);
      const isSpare = free().length > open().filter((other) => !other.isOptional).length;
      if (!isSpare || shape === "name") continue;
      if (shape === "address") {
        if (fitting.some(({ heading }) => PAYEE.test(heading))) return result(columnDoubt(name, fitting, true));
        continue;
      }
      if (!fitting.some(isCandidate)) {
        // Continuing without them would count lines instead of adding amounts.
        const untidy = maxRank > 0 ? [] : free().filter((one) => isCandidate(one) && hasQuantities(one));
        if (untidy.length > 0) return result(columnDoubt(name, untidy, true));
        continue;
      }
      // A table with the program's own headings may mean to go without amounts.
      if (only === undefined || !isForeign || name !== "amount") return result(columnDoubt(name, fitting, true));
      choice.set(name, only.name);
    } else if (free().length === 0) throw missing(name, columns);
    else if (shape !== "name" && only !== undefined && !LABEL.test(only.heading)) choice.set(name, only.name);
    else if (shape === "name" && free().length === 1 && !isContested) choice.set(name, free()[0]?.name as string);
    else if (
      shape === "name" &&
      only !== undefined &&
      isList &&
      free().every((one) => one === only || one.shape === "number")
    )
      choice.set(name, only.name);
    else return result(columnDoubt(name, shape !== "name" && fitting.length > 0 ? fitting : free(), false));
  }
  if (maxRank === 0) return result();

  // Ranks without descriptive names: each column of a ballot has the same candidates as the others.
  for (const rank of ranks) {
    if (choice.get(rank) === "") break;
    if (choice.has(rank)) continue;
    const chosen = columns.filter(({ name }) => ranks.some((other) => choice.get(other) === name));
    const texts = free().filter(({ shape }) => shape === "name" || chosen.some((one) => one.shape === shape));
    const [next] = free();
    const pool =
      rank === "1"
        ? texts.length === 0
          ? free()
          : texts
        : texts.filter((one) => overlaps(one, chosen) || LATER_CHOICE.test(one.heading));
    const isInOrder =
      isHeadless && free().every((one) => one.shape === "name" && (columns.length === 1 || overlaps(one, columns)));
    if (isInOrder && next !== undefined) choice.set(rank, next.name);
    else if (pool.length > 0 || (isHeadless && texts.length > 0) || isGuessing(chosen, texts))
      return result(columnDoubt(rank, pool.length > 0 && !isGuessing(chosen, texts) ? pool : texts, rank !== "1"));
    else break;
  }
  return result();
}

/** Whether a column of text may be numbers that were typed with units or remarks. */
function hasQuantities({ shape, cells }: Column): boolean {
  return shape === "name" && cells.filter((cell) => QUANTITY.test(cell)).length >= cells.length / 4;
}

/** Whether the ranks were named by hand, so any other text column may be the next one. */
function isGuessing(chosen: readonly Column[], texts: readonly Column[]): boolean {
  return texts.length > 0 && chosen.some(({ heading }) => parseRank(heading) === undefined);
}

/** Whether most of a column's cells also appear in other columns. */
function overlaps(column: Column, others: readonly Column[]): boolean {
  const known = new Set(others.flatMap((other) => (other === column ? [] : other.cells)));
  return column.cells.filter((cell) => known.has(cell)).length > column.cells.length / 2;
}

/** The shape of a program's column. Published programs may not say it. */
export function wantedShape({ name, holds }: ProgramColumn): "number" | "address" | "name" {
  if (holds === undefined) return /^(amount|value|reading|price|quantity)$/.test(name) ? "number" : "name";
  if (holds === "number" || holds === "integer") return "number";
  return holds === "address" ? "address" : "name";
}

function describe({ columns, rows, source }: Cells): readonly Column[] {
  return columns.map((name, n) => {
    const cells: string[] = [];
    for (const row of rows) {
      const cell = row.cells[n]?.trim() ?? "";
      if (cell !== "" && cells.push(cell) === SAMPLE) break;
    }
    // An email address is a name to a program.
    const shapes = cells.map((cell) =>
      /^0x/i.test(cell) || classifyCell(cell) !== "address" ? classifyCell(cell) : "name",
    );
    const most = [...new Set(shapes)].find(
      (shape) => isValue(shape) && shapes.filter((other) => other === shape).length >= shapes.length / 2,
    );
    return { name, heading: source.names[n] ?? "", cells, shape: cells.length === 0 ? "empty" : (most ?? "name") };
  });
}

function missing(name: string, columns: readonly Column[]): TableProblem {
  const names = columns.map((column) => `"${column.name}"`).join(", ");
  return new TableProblem(`it has no column for "${name}", only ${names}; add one`);
}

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
