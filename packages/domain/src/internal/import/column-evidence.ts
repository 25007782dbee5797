import type { Row } from "./row.ts";

/** A column that could make records wrong. An entry in the mapping's `columns` settles it. */
export type ColumnDoubt = {
  readonly kind: "last-day" | "rehire-date" | "status" | "period" | "amounts";
  readonly column: string;
  /** A line that shows it. */
  readonly line: number;
  /** The rest of a sentence about the column, without values. */
  readonly why: string;
  /** The distinct cells to decide on. They're personal data, so don't log them. */
  readonly labels: readonly string[];
  /** It stops even a mapping without `columns`. */
  readonly isCertain?: boolean;
};

/** Collects one kind of evidence from rows, given when their records end. */
export type ColumnEvidence = { see(row: Row, validUntil: number): void; doubts(): readonly ColumnDoubt[] };
