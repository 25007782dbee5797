// Decides for `where`, and for a saved mapping without `public`. Announced hashes depend on it, so never change it.
import { normalizeName } from "@quorate/programs/internal";
import { classifyCell, isPersonHeading } from "../internal/cells/cell-shapes.ts";
import type { TableMapping } from "./types.ts";

const MAX_CATEGORIES = 12;
/** Whoever keeps more values is more likely to be leaving someone out than to be choosing a status. */
const MAX_KEPT = 3;
const FULL_NAME = /^\p{Lu}[\p{Ll}.].* \p{Lu}\p{Ll}/u;
const PERIOD = /^(?:19|20)\d\d[-/]\d\d$/;
/** Where no value stands out, each needs this many rows to be a category. */
const MIN_EVEN_ROWS = 10;

/** Whether the values of a column, or of its filter, could identify people. */
export function guessIsPrivate(cells: readonly string[], { unique, where }: TableMapping, column: string): boolean {
  const { keep = [], skip = [] } = where?.[column] ?? {};
  if (column === unique || isPersonHeading(column) || new Set(keep.map(normalizeName)).size > MAX_KEPT) return true;

  const filled = cells.filter((cell) => cell !== "");
  if (!isSpreadLikeCategories(filled)) return true;

  const values = [...new Set([...filled, ...keep, ...skip])].filter((value) => value !== "");
  const fullNames = values.filter((value) => classifyCell(value) === "name" && FULL_NAME.test(value));
  return 2 * fullNames.length > values.length || values.some(isIdentifier);
}

/** People have a few rows each, whereas one status usually has most of them. */
function isSpreadLikeCategories(cells: readonly string[]): boolean {
  const counts = new Map<string, number>();
  for (const cell of cells) {
    const value = normalizeName(cell);
    counts.set(value, (counts.get(value) ?? 0) + 1);
    if (counts.size > MAX_CATEGORIES) return false;
  }

  const most = Math.max(0, ...counts.values());
  const isRepeated = cells.length !== 1 && 2 * counts.size <= cells.length + 1;
  return isRepeated && (most >= MIN_EVEN_ROWS || most >= 0.4 * cells.length);
}

function isIdentifier(value: string): boolean {
  return classifyCell(value) === "address" || (/(?:\d\D?){5}/.test(value) && !PERIOD.test(value));
}
