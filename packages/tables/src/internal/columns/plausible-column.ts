import type { ProgramColumn } from "@quorate/programs/internal";
import { classifyCell } from "../cells/cell-shapes.ts";
import {
  type Column,
  hasCategories,
  hasIntegers,
  hasPeriods,
  hasQuantities,
  hasRepeats,
  hasRowNumbers,
  isKey,
  isLabel,
  mentions,
} from "./describe-columns.ts";

/** Fewer amounts may well be 1, 2, 3 by chance. */
const MIN_COUNTED_ROWS = 5;
/** Unix time from 2017 to 2033, in seconds or milliseconds. */
const TIMESTAMP = /^1[5-9]\d{8}(?:\d{3})?$/;

/** The one item of a list, if it has no other. */
function getOnly(columns: readonly Column[]): Column | undefined {
  return columns.length === 1 ? columns[0] : undefined;
}

/**
 * Finds the only column whose numbers a program could be meant to compute with.
 *
 * @param free The columns that aren't matched yet.
 * @param isOnlyInput Whether the program reads no other column. Such a program doesn't add or pay, so ages fit too.
 */
export function findNumbers(name: string, free: readonly Column[], isOnlyInput: boolean): Column | undefined {
  const numbers = free.filter(({ shape }) => shape === "number");
  const only = getOnly(numbers.filter((column) => !isKey(column) || mentions(column, name)));
  if (only === undefined || free.some(hasQuantities)) return undefined;

  return !isLabel(only) || mentions(only, name) || isOnlyInput ? only : undefined;
}

/**
 * Whether the only column of plain numbers may just identify its rows: it counts or dates them, or it stands before
 * numbers with units, as in `Runner,Bib,Time`.
 */
export function mayIdentifyRows(column: Column, name: string, free: readonly Column[]): boolean {
  if (mentions(column, name) || !hasIntegers(column)) return false;

  const hasTimestamps = column.cells.length > 1 && column.cells.every((cell) => TIMESTAMP.test(cell));
  if (hasTimestamps) return true;

  const later = free.slice(free.indexOf(column) + 1);
  return hasRowNumbers(column, MIN_COUNTED_ROWS) || later.some(hasQuantities);
}

/** Finds the only column of periods. */
export function findPeriods(free: readonly Column[]): Column | undefined {
  return getOnly(free.filter(hasPeriods));
}

/** Finds the only column that could name a program's groups, bars, meters or other things. */
export function findNames({ name }: ProgramColumn, free: readonly Column[]): Column | undefined {
  // Grouping by a column without repeats would add nothing up.
  if (name === "group") return getOnly(free.filter(({ shape }) => shape !== "number").filter(hasRepeats));

  // A chart's bars may be days, but a meter or a bidder can't be one.
  const only = name === "name" ? undefined : getOnly(free.filter((column) => !hasPeriods(column)));
  return only?.shape === "name" ? only : undefined;
}

/** Finds the only column that could list a draw's entrants, who each appear once. */
export function findEntrants({ name }: ProgramColumn, free: readonly Column[]): Column | undefined {
  const texts = free.filter((column) => column.shape !== "number" && !hasPeriods(column));
  const named = getOnly(texts.filter((column) => mentions(column, name)));
  const entrants = named ?? texts[0];
  if (entrants === undefined || hasRepeats(entrants) || isProse(entrants)) return undefined;

  // A second column of names may be their other half.
  const isDetail = (other: Column): boolean =>
    !mentions(other, name) && (hasCategories(other) || (named !== undefined && isContact(other)));
  return texts.every((column) => column === entrants || isDetail(column)) ? entrants : undefined;
}

function isProse({ cells }: Column): boolean {
  return cells.filter((cell) => classifyCell(cell) === "other").length > cells.length / 2;
}

function isContact({ cells }: Column): boolean {
  return cells.every((cell) => cell.includes("@"));
}
