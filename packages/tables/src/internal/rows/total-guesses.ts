import type { RawRow } from "../formats/split-csv.ts";
import type { TotalSigns } from "./row-classifier.ts";

/**
 * Collects the rows that could be data or totals. A label and a sum can meet by chance, so they only prove a total if
 * the table also ends with one.
 */
export function createTotalGuesses(): {
  /** Call it for each row that is settled as data or a total, in order. */
  see(row: RawRow, role: "data" | "total", signs: TotalSigns | undefined): void;
  end(): readonly RawRow[];
} {
  const found: { readonly row: RawRow; readonly isSubtotal: boolean }[] = [];
  let endsWithSum = false;

  return {
    see(row, role, signs) {
      endsWithSum = role === "total" && signs?.isLabeledSum === true;
      const isGuess = role === "total" ? !signs?.isUnmistakable : signs?.isPlausible;
      if (isGuess) found.push({ row, isSubtotal: endsWithSum });
    },
    end: () => found.filter(({ isSubtotal }) => !(isSubtotal && endsWithSum)).map(({ row }) => row),
  };
}
