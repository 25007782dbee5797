import { shellWord } from "@quorate/core/internal";
import type { DatasetDefinition } from "@quorate/proofs/internal";
import type { ColumnDoubt } from "./column-evidence.ts";
import { listColumnsAs } from "./column-roles.ts";
import { listMappedColumns } from "./columns.ts";
import type { MappedRow, RowProblem } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import { findMultiplierMismatches } from "./measures.ts";
import type { Row } from "./row.ts";
import { createCurrencyEvidence } from "./unused-currencies.ts";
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
  // The rows that pass a filter may still have another currency or pay period in its column.
  const { needed, values } = listMappedColumns({ ...mapping, where: undefined });
  const used = new Set([...needed, ...values, ...Object.keys(mapping.columns ?? {})]);
  const ignored = new Set(listColumnsAs(mapping, "ignore"));
  // Next month's file may have leavers in a column that was harmless when it was ignored.
  const isUnused = (column: string): boolean => !used.has(column) || ignored.has(column);
  const evidence = [
    createCurrencyEvidence(mapping, definition, isUnused),
    createDateEvidence(mapping, isUnused, today),
    createLabelEvidence(mapping, definition, isUnused, today),
  ];
  // Accepting a whole mapping dismisses what only a column's shape suggests. Its words need a decision of their own.
  const isDismissed = (doubt: ColumnDoubt): boolean => {
    if (doubt.kind === "status" && !used.has(doubt.column) && mapping.where?.[doubt.column] !== undefined) return true;

    const isWeak = doubt.isByShape === true && doubt.isAboutLeaving !== true;
    return (
      doubt.kind !== "amounts" &&
      (ignored.has(doubt.column) || (isWeak && mapping.ignore?.includes(doubt.column) === true))
    );
  };
  let titles: readonly string[] = [];

  return {
    seeTitles(texts) {
      titles = texts;
    },
    see(row, { records, leftAt }) {
      // A row without a value leaves earlier records valid.
      const ends = records.length === 0 ? [leftAt ?? Number.POSITIVE_INFINITY] : records.map((one) => one.validUntil);
      const validFrom = Math.min(...records.map((one) => one.validFrom));
      for (const one of evidence) one.see(row, { validFrom, validUntil: Math.max(...ends) });
    },
    end() {
      const ofAmounts = findMultiplierMismatches(mapping, definition, titles).map(
        (found): ColumnDoubt => ({ kind: "amounts", line: 1, labels: [], ...found }),
      );
      const found = [...ofAmounts, ...evidence.flatMap((one) => one.doubts())];
      const doubts = keepOnePerColumn(found.filter((doubt) => !isDismissed(doubt)));
      const blocking = doubts.filter(({ isCertain }) => mapping.columns !== undefined || isCertain === true);
      const others = doubts.filter((doubt) => !blocking.includes(doubt)).map(toProblem);
      const overruled = keepOnePerColumn(found.filter((doubt) => doubt.isAboutLeaving && ignored.has(doubt.column)));
      const warnings = [
        ...others.map(({ line, message }) => `Check line ${line}. ${message}`),
        ...overruled.map(
          (doubt) => `Check line ${doubt.line}. The ignored column "${doubt.column}" ${doubt.why}. ${advise(doubt)}.`,
        ),
        ...evidence.flatMap((one) => one.warnings?.() ?? []),
      ];
      return { blocking, warnings };
    },
  };
}

/** The first doubt about a column is the most specific, unless a later one is certain. */
function keepOnePerColumn(doubts: readonly ColumnDoubt[]): readonly ColumnDoubt[] {
  const byColumn = new Map<string, ColumnDoubt>();
  for (const doubt of doubts) if (doubt.isCertain || !byColumn.has(doubt.column)) byColumn.set(doubt.column, doubt);
  return [...byColumn.values()];
}

/** Describes a doubt with the options that settle it, and without values. */
export function toProblem(doubt: ColumnDoubt): RowProblem {
  const { kind, column, line, why } = doubt;
  const otherwise = kind === "amounts" ? "" : `, or --ignore-column ${shellWord(column)} if it's about something else`;
  const rule = isAboutAmounts(doubt) ? "UNIT_DIFFERS" : "COLUMN_UNCLEAR";
  const place = kind === "currency" ? "" : ' (in the mapping: "columns")';
  return { line, rule, message: `The column "${column}" ${why}. ${advise(doubt)}${otherwise}${place}.` };
}

function isAboutAmounts({ kind }: ColumnDoubt): boolean {
  return kind === "period" || kind === "currency" || kind === "amounts";
}

function advise({ kind, column }: ColumnDoubt): string {
  const name = shellWord(column);
  const label = shellWord(`${column}=VALUE`);
  return {
    "last-day": `Add --last-day ${name} to end records on them`,
    "rehire-date": `Add --rehire-date ${name} if so, --last-day ${name} if they're last days`,
    "first-day": `Add --rehire-date ${name} to start records no earlier`,
    status: `Add --current ${label} or --former ${label} for each value`,
    period: `Add a multiplier for each value, as in --times-for ${shellWord(`${column}=VALUE:12`)}`,
    currency: `Convert or remove those rows. Otherwise, add "unit": { "column": "${column}" } to the mapping`,
    amounts: `Change the column or the multiplier, or add --confirm-amounts ${name} if both are right`,
  }[kind];
}
