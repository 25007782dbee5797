// What a person has to decide before a table runs. These rules look at cells, so they hold in any language.
import { createChoiceReader, normalizeName, type ProgramColumn } from "@quorate/programs/internal";
import type { ColumnChoice } from "../columns.ts";
import { classifyCell, isCertainRank, isSameColumn, type Shape } from "../internal/cells/cell-shapes.ts";
import { wantedShape } from "../internal/columns/choose-columns.ts";
import { describeColumns, hasRepeats, isKey, isNumeric } from "../internal/columns/describe-columns.ts";
import type { Cells } from "../read-table.ts";
import { listCells } from "./row-filter.ts";
import type { TableMapping } from "./types.ts";

/** What an unused column could be: numbers that weigh its rows, categories that select them, or whose row it is. */
export type ColumnUse = "weight" | "filter" | "voter";

/** Something that could change the result. Any mapping that a person gives answers the first three kinds. */
export type Question =
  | { readonly kind: "guess"; readonly column: string; readonly as: string }
  | {
      readonly kind: "unused";
      readonly column: string;
      readonly couldBe: ColumnUse | "choice" | "account";
      /** The program's column for such numbers or accounts, if nothing has that role. */
      readonly role?: string | undefined;
      /** No other column could have that role. */
      readonly isLikely?: boolean;
    }
  /** Whether 1 is a grid's best rank, or else whether `column` has the first choices. */
  | { readonly kind: "direction"; readonly column?: string }
  /** A filter doesn't say whether it's public. */
  | { readonly kind: "public"; readonly column: string }
  /** A grid lacks these candidates, and doesn't use these headings. */
  | { readonly kind: "noColumn"; readonly candidates: readonly string[]; readonly headings: readonly string[] }
  | ({ readonly kind: "otherText" } & OtherText)
  | ({ readonly kind: "sharedId" } & SharedId)
  /** The column `text` voids ballots with times that can't be read, or lacks most of its IDs. */
  | { readonly kind: "times"; readonly text: string; readonly count: number }
  | { readonly kind: "noIds"; readonly text: string; readonly count: number };

/** Text on `count` ballots that is neither a choice nor a rank. `resembles` is a key for `spellings`. */
export type OtherText = { readonly text: string; readonly count: number; readonly resembles?: string | undefined };

/** The ID that `count` of all `rows` have. */
export type SharedId = { readonly text: string; readonly count: number; readonly rows: number };

const MAX_CATEGORIES = 12;
/** Up to so many short texts may be statuses, even if none repeats. */
const MAX_LONE_VALUES = 3;
/** Only spares a question where the cells can't tell. Any other heading gets it. */
const NOTE_HEADING = /\b(?:note|comment|remark|memo|bemerkung|kommentar|notiz)/i;

/**
 * Says from its cells what an unused column could be. Undefined if it can't matter, like a note. Jobs record that, and
 * a check refuses one that called a column harmless, so a stricter rule would refuse stored certificates.
 */
export function classifyColumn(table: Cells, column: string, isCount: boolean): ColumnUse | undefined {
  const all = listCells(table, column);
  const filled = all.filter((cell) => cell !== "");
  const values = [...new Set(filled)];
  if (values.length === 0) return undefined;

  const [sample] = describeColumns(table, [column]);
  if (sample === undefined) return undefined;
  if (isNumeric(sample)) return "weight";

  // A date that only some rows have, such as that of a refund, sets them apart.
  const hasBlanks = filled.length < all.length;
  if (sample.shape === "date" || sample.cells.every(isTimestamp)) return hasBlanks ? "filter" : undefined;

  const share = (shape: Shape): number =>
    sample.cells.filter((cell) => classifyCell(cell) === shape).length / sample.cells.length;
  if (share("address") >= 0.5) return isCount ? "voter" : undefined;
  if (values.length === 1 && !hasBlanks) return undefined;

  const areFew = (kinds: number): boolean =>
    kinds < filled.length && kinds <= Math.max(MAX_CATEGORIES, Math.sqrt(filled.length));
  if (areFew(values.length)) return "filter";
  if (NOTE_HEADING.test(column)) return undefined;

  // `Refunded on 5 May` is a status too.
  const stems = new Set(values.map((value) => value.replace(/\s\d.*/s, ""))).size;
  if (stems > 1 && areFew(stems)) return "filter";

  const areShort = sample.cells.every((cell) => cell.split(/\s+/).length <= 3);
  if (values.length <= MAX_LONE_VALUES && areShort) return "filter";

  // An ID such as `#1042` doesn't look like a name, but nearly every row has one.
  const hasIds = share("other") < 0.5 ? 2 * filled.length > all.length : filled.length > 0.9 * all.length && areShort;
  return isCount && hasIds ? "voter" : undefined;
}

/** A day with a time, in a notation that may be unknown. */
export function isTimestamp(cell: string): boolean {
  return cell.length <= 60 && /\d[-./]\d+[-./]\d.*\d:\d\d/.test(cell);
}

/** Whether two rows have the same ID in a column. */
export function hasRepeatedIds(table: Cells, column: string): boolean {
  const ids = listCells(table, column).map(normalizeName).filter(Boolean);
  return new Set(ids).size < ids.length;
}

/**
 * Lists what a mapping passes over in silence: the direction of a scale, and unused columns that could matter.
 *
 * @param candidates Only for a count that is told them.
 * @param isSaved Whether later files get this mapping. A status that has one value today may have others then.
 */
export function listAssumptions(
  table: Cells,
  { columns, ranking, unique, ignore }: TableMapping,
  needed: readonly ProgramColumn[],
  candidates: readonly string[] | undefined,
  isSaved = false,
): readonly Question[] {
  const isCount = needed.some(({ seriesUpTo }) => seriesUpTo !== undefined);
  const readChoice = createChoiceReader(candidates ?? []);
  const isChoice = (cell: string): boolean => candidates?.includes(readChoice(cell)) === true;

  const getUse = (column: string): ColumnUse | "choice" | undefined => {
    // A count is announced before there are cells to go by.
    if (table.rows.length === 0) return isCount && unique === undefined ? "voter" : undefined;

    const use = classifyColumn(table, column, isCount);
    const cells = listCells(table, column).filter(Boolean);
    if (isCount && cells.length > 0 && cells.filter(isChoice).length >= cells.length / 2) return "choice";
    const isStatus = cells.length > 1 && /^\p{L}[\p{L} ]{0,24}$/u.test(cells[0] ?? "") && new Set(cells).size === 1;
    if (isSaved && isStatus) return "filter";
    return use !== "voter" || (unique === undefined && hasRepeatedIds(table, column)) ? use : undefined;
  };

  const uses = describeColumns(table, ignore).map((column) => ({ column, couldBe: getUse(column.name) }));
  const weights = uses.filter(({ couldBe }) => couldBe === "weight");
  const findOpenRole = (shape: string): string | undefined =>
    needed.find((one) => columns[one.name] === undefined && wantedShape(one) === shape)?.name;

  const unused = uses.flatMap(({ column, couldBe }): readonly Question[] => {
    const question = { kind: "unused", column: column.name } as const;
    const payee = column.shape === "address" ? findOpenRole("address") : undefined;
    if (payee !== undefined) return [{ ...question, couldBe: "account", role: payee }];
    if (couldBe !== "weight") return couldBe === undefined ? [] : [{ ...question, couldBe }];

    // In a longer table, weights repeat and IDs don't.
    const mayWeigh = !isKey(column) && (hasRepeats(column) || column.cells.length <= MAX_CATEGORIES);
    return [{ ...question, couldBe, role: findOpenRole("number"), isLikely: weights.length === 1 && mayWeigh }];
  });

  const { 1: first, 2: second } = columns;
  if (!ranking && first && second && !isCertainRank(first, 1)) return [{ kind: "direction", column: first }, ...unused];
  return ranking === undefined || ranking.layout === "list" ? unused : [{ kind: "direction" }, ...unused];
}

/** Lists the proposed roles that neither the user nor a heading gave, unless no other reading is possible. */
export function listGuesses(
  table: Cells,
  { columns, ranking, unique, time, spellings = {} }: TableMapping,
  needed: readonly ProgramColumn[],
  given: ColumnChoice,
): readonly Question[] {
  const isStated = ([own, column]: readonly [string, string]): boolean =>
    column === "" || given[own] === column || isSameColumn(own, column) || isCertainRank(column, Number(own));
  const stated = Object.entries(columns).flatMap((pair) => (isStated(pair) ? pair[1] : []));
  const free = describeColumns(table).filter(({ name, shape }) => shape !== "empty" && !stated.includes(name));

  // Days can be a chart's bars or groups, but no entrants.
  const isList = needed.every(({ isOptional, holds }) => (isOptional ? holds === "integer" : holds === "name"));
  const isForced = ([own, column]: readonly [string, string]): boolean => {
    const wanted = needed.find(({ name }) => name === own);
    if (wanted === undefined || wanted.isOptional || (own === "1" && columns["2"])) return false;

    // A table's only numbers or addresses may still be IDs, where the amounts or accounts are missing.
    const [only, other] = free.filter((one) => !isNumeric(one) && (one.shape !== "date" || !isList));
    return table.columns.length === 1 || (wantedShape(wanted) === "name" && only?.name === column && !other);
  };

  const isDeciding = unique !== undefined && hasRepeatedIds(table, unique);
  const roles = [
    ...Object.entries(columns).filter((pair) => !isStated(pair) && !isForced(pair)),
    ...(ranking?.layout === "list" ? [["list", ranking.columns[0]]] : []),
    ...Object.entries(spellings).map(([name, [heading]]) => [name, heading]),
    ...(isDeciding ? Object.entries({ unique, time }) : []),
  ];
  return roles.flatMap(([as = "", column]) => (column === undefined ? [] : { kind: "guess", column, as }));
}

/** Lists the filters that don't say whether they're public. */
export function listUnstatedFilters({ where = {} }: TableMapping): readonly Question[] {
  return Object.entries(where).flatMap(([column, filter]) =>
    filter.public === undefined ? { kind: "public", column } : [],
  );
}

/** Reads a text on ballots as a candidate, `overvote`, `undervote` or a rank. Undefined takes that back. */
export function withSpelling(mapping: TableMapping, text: string, meaning: string | undefined): TableMapping {
  const all = new Map(Object.entries(mapping.spellings ?? {}).map(([key, texts]) => [key, without(texts, text)]));
  if (meaning !== undefined) all.set(meaning, [...(all.get(meaning) ?? []), text]);

  const spellings = [...all].filter(([, texts]) => texts.length > 0);
  return { ...mapping, spellings: spellings.length === 0 ? undefined : Object.fromEntries(spellings) };
}

/** Answers the question about the direction. Ask it once, because columns of ranks are turned around. */
export function withDirection(mapping: TableMapping, isReversed: boolean): TableMapping {
  const { columns, ranking } = mapping;
  if (ranking !== undefined) return { ...mapping, ranking: { ...ranking, layout: isReversed ? "reversed" : "ranks" } };

  const ranks = Object.keys(columns).filter((own) => /^\d+$/.test(own) && columns[own] && isReversed);
  const turned = ranks.map((own, n) => [own, columns[ranks.at(-1 - n) as string]]);
  return { ...mapping, columns: { ...columns, ...Object.fromEntries(turned) } };
}

/** Lets every row with this ID count. */
export function withExemptId(mapping: TableMapping, id: string): TableMapping {
  return { ...mapping, exemptIds: [...without(mapping.exemptIds, id), id] };
}

/** Answers a question by leaving its `text` as it's read. */
export function withConfirmed(mapping: TableMapping, text: string): TableMapping {
  return { ...mapping, confirmed: [...without(mapping.confirmed, text), text] };
}

function without(texts: readonly string[] = [], text: string): readonly string[] {
  return texts.filter((other) => other !== text);
}
