import { shellWord } from "@quorate/core";
import type { DatasetDefinition } from "@quorate/proofs";
import type { ColumnDoubt } from "./column-evidence.ts";
import { listMappedColumns } from "./columns.ts";
import type { MappedRow, RowProblem } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import { findMultiplierMismatches } from "./measures.ts";
import type { Row } from "./row.ts";
import { createDateEvidence } from "./unused-dates.ts";
import { createLabelEvidence } from "./unused-labels.ts";

export type { ColumnDoubt };

/** Finds the columns that a mapping leaves in doubt. `today` is the first second of the day. */
export function createColumnDoubts(
  mapping: ImportMapping,
  definition: DatasetDefinition,
  today: number,
): {
  seeTitles(texts: readonly string[]): void;
  see(row: Row, mapped: MappedRow): void;
  /** The doubts that stop the import, and warnings about the others. */
  end(): { readonly blocking: readonly ColumnDoubt[]; readonly warnings: readonly string[] };
} {
  const { needed, values } = listMappedColumns(mapping);
  const used = new Set([...needed, ...values, ...Object.keys(mapping.columns ?? {})]);
  const isUnused = (column: string): boolean => !used.has(column);
  const evidence = [
    createDateEvidence(mapping, isUnused, today),
    createLabelEvidence(mapping, definition, isUnused, today),
  ];
  let titles: readonly string[] = [];

  return {
    seeTitles(texts) {
      titles = texts;
    },
    see(row, { records, leftAt }) {
      // A row without a value leaves earlier records valid.
      const ends = records.length === 0 ? [leftAt ?? Number.POSITIVE_INFINITY] : records.map((one) => one.validUntil);
      for (const one of evidence) one.see(row, Math.max(...ends));
    },
    end() {
      const ofAmounts = findMultiplierMismatches(mapping, definition, titles).map(
        (found): ColumnDoubt => ({ kind: "amounts", line: 1, labels: [], ...found }),
      );
      const doubts = [...ofAmounts, ...evidence.flatMap((one) => one.doubts())];
      const blocking = doubts.filter(({ isCertain }) => mapping.columns !== undefined || isCertain === true);
      const others = doubts.filter((doubt) => !blocking.includes(doubt)).map(toProblem);
      return { blocking, warnings: others.map(({ line, message }) => `Check line ${line}. ${message}`) };
    },
  };
}

/** Describes a doubt with the options that settle it, and without values. */
export function toProblem({ kind, column, line, why }: ColumnDoubt): RowProblem {
  const name = shellWord(column);
  const label = shellWord(`${column}=VALUE`);
  const otherwise = `or --ignore-column ${name} if it's about something else`;
  const advice = {
    "last-day": `Add --last-day ${name} to end records on them, ${otherwise}`,
    "rehire-date": `Add --rehire-date ${name} if so, --last-day ${name} if they're last days, ${otherwise}`,
    status: `Add --current ${label} or --former ${label} for each value, ${otherwise}`,
    period: `Add a multiplier for each value, as in --times-for ${shellWord(`${column}=VALUE:12`)}, ${otherwise}`,
    amounts: `Change the column or --times, or add --confirm-amounts ${name} if both are right`,
  }[kind];
  const rule = kind === "period" || kind === "amounts" ? "UNIT_DIFFERS" : "COLUMN_UNCLEAR";
  return { line, rule, message: `The column "${column}" ${why}. ${advice} (in the mapping: "columns").` };
}
