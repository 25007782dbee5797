import type { ProgramColumn } from "@quorate/programs";
import type { ColumnChoice } from "@quorate/tables";

const hasRanks = (needed: readonly ProgramColumn[]): boolean => needed.some(({ name }) => name === "2");

/**
 * Finds the choices of a ballot under names such as "Choice 1" or "2nd choice".
 *
 * @param needed - Columns of the program. Nothing is found unless it reads numbered ones.
 * @param columns - Of the table.
 */
export function ranksIn(needed: readonly ProgramColumn[], columns: readonly string[]): ColumnChoice {
  const found: Record<string, string> = {};
  for (let rank = 1; hasRanks(needed); rank++) {
    const [only, other] = columns.filter((column) => Number(/\d+/.exec(column)?.[0]) === rank);
    if (only === undefined || other !== undefined) break;
    found[rank] = only;
  }
  return found;
}

/**
 * A program's columns, always with one more choice of a ballot than has a column yet.
 *
 * @param needed - Columns of the program.
 * @param chosen - So far.
 */
export function withNextRank(needed: readonly ProgramColumn[], chosen: ColumnChoice): readonly ProgramColumn[] {
  const last = Math.max(1, ...Object.keys(chosen).map((name) => Number(name) || 0));
  const more = Array.from({ length: last - 1 }, (_, n) => ({
    name: String(n + 3),
    about: "",
    isOptional: true as const,
  }));
  return needed.flatMap((column) => (column.name === "2" ? [column, ...more] : column));
}
