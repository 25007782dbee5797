import type { Row } from "./row.ts";

/** A column that could make records wrong. An entry in the mapping's `columns` settles it. */
export type ColumnDoubt = {
  readonly kind: "last-day" | "rehire-date" | "first-day" | "status" | "period" | "currency" | "amounts";
  readonly column: string;
  /** A line that shows it. */
  readonly line: number;
  /** The rest of a sentence about the column, without values. */
  readonly why: string;
  /** The distinct cells to decide on. They're personal data, so don't log them. */
  readonly labels: readonly string[];
  /** It stops even a mapping without `columns`. */
  readonly isCertain?: boolean;
  /** Only the shape of its cells suggests it. */
  readonly isByShape?: boolean;
  /** Its words are about leaving, so it gets a warning even if it's ignored. */
  readonly isAboutLeaving?: boolean;
};

/** When a row's records begin and end, in Unix seconds. */
export type Validity = { readonly validFrom: number; readonly validUntil: number };

/** Collects one kind of evidence from rows. */
export type ColumnEvidence = {
  see(row: Row, validity: Validity): void;
  doubts(): readonly ColumnDoubt[];
  /** Findings that no option settles. They contain no values. */
  warnings?(): readonly string[];
};
