import type { ProgramColumn } from "@quorate/programs";
import type { ColumnChoice } from "@quorate/tables";

/** A program's columns, always with one more choice of a ballot than has a column yet. */
export function withNextRank(needed: readonly ProgramColumn[], chosen: ColumnChoice): readonly ProgramColumn[] {
  const last = Math.max(1, ...Object.keys(chosen).map((name) => Number(name) || 0));
  const more = Array.from({ length: last - 1 }, (_, n) => ({
    name: String(n + 3),
    about: "",
    isOptional: true as const,
  }));
  return needed.flatMap((column) => (column.name === "2" ? [column, ...more] : column));
}
