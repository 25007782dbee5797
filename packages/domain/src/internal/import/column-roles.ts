import { parseMoment, readDateText, readText } from "./cells.ts";
import type { ColumnRole, ImportMapping } from "./mapping.ts";
import { isLastDay } from "./presets.ts";
import type { Row } from "./row.ts";

/** Headings for the end of a value rather than of employment. A rehire doesn't bring an old salary back. */
const VALUE_END = /effective|valid|period|gültig|endda/i;

/** What the columns with a role say about a row. Times are Unix seconds. */
export type RowFacts = {
  /** The row without any last day that a rehire has superseded. */
  readonly row: Row;
  readonly rehiredAt?: number | undefined;
  /** The end of the person's last day. */
  readonly leftAt?: number | undefined;
  /** Only a status says that they left, so `leftAt` is the latest that it can have been. */
  readonly isUndated?: boolean;
  /** Replaces the mapping's multiplier. */
  readonly times?: number | undefined;
};

/** Normalizes a status or pay period for comparison. */
export function toLabel(text = ""): string {
  return text.trim().normalize("NFC").toLowerCase();
}

/** The labels that a role accounts for. */
export function listLabels({ current = [], former = [], times = {} }: Exclude<ColumnRole, string>): readonly string[] {
  return [...current, ...former, ...Object.keys(times)].map((text) => toLabel(text));
}

/** The columns that have a role. */
export function listColumnsAs({ columns = {} }: ImportMapping, role: ColumnRole & string): readonly string[] {
  return Object.keys(columns).filter((column) => columns[column] === role);
}

/** The columns that say when people left, rather than when a value changed. */
export function listLastDays(mapping: ImportMapping): readonly string[] {
  return [...listColumnsAs(mapping, "last-day"), ...listEnds(mapping).filter(isLastDay)];
}

function listEnds({ records }: ImportMapping): readonly string[] {
  return records.flatMap(({ validUntil }) => (typeof validUntil === "string" ? [] : validUntil.column));
}

/** The multiplier for a row's pay period, if the mapping has one. */
export function findMultiplier({ columns = {} }: ImportMapping, row: Row): number | undefined {
  for (const [column, role] of Object.entries(columns)) {
    if (typeof role === "string" || role.times === undefined) continue;
    const label = toLabel(row.values.get(column));
    return Object.entries(role.times).findLast(([period]) => toLabel(period) === label)?.[1];
  }
  return undefined;
}

/** Applies a mapping's `columns` to rows. `today` is the first second of the day. */
export function createRoleReader(mapping: ImportMapping, today: number): (row: Row) => RowFacts {
  if (mapping.columns === undefined) return (row) => ({ row });

  const ends = listEnds(mapping).filter((column) => !VALUE_END.test(column));
  const lastDays = listLastDays(mapping);
  const rehires = listColumnsAs(mapping, "rehire-date");
  const labeled = Object.entries(mapping.columns).flatMap(([column, role]) =>
    typeof role === "string" ? [] : { column, former: role.former ?? [] },
  );

  const readMoments = (row: Row, columns: readonly string[], isEnd: boolean): readonly number[] =>
    columns.flatMap((column) => {
      const text = readDateText(row, column);
      const order = row.notation?.dates.get(column) ?? mapping.dates;
      return text === undefined ? [] : parseMoment(text, `column "${column}"`, isEnd, order, mapping);
    });

  return (source) => {
    const starts = readMoments(source, rehires, false);
    const rehiredAt = starts.length === 0 ? undefined : Math.max(...starts);
    const superseded = [...lastDays, ...ends].filter(
      (column) => rehiredAt !== undefined && readMoments(source, [column], true).some((end) => end < rehiredAt),
    );
    const row = superseded.length === 0 ? source : withoutCells(source, superseded);

    const has = (column: string, label: string): boolean => toLabel(readText(row, column)) === toLabel(label);
    const isFormer = labeled.some(({ column, former }) => former.some((label) => has(column, label)));
    const times = findMultiplier(mapping, row);

    const leftAt = Math.min(...readMoments(row, lastDays, true));
    if (isFormer && leftAt >= today) return { row, rehiredAt, times, leftAt: today - 1, isUndated: true };
    return { row, rehiredAt, times, leftAt: Number.isFinite(leftAt) ? leftAt : undefined };
  };
}

function withoutCells(row: Row, columns: readonly string[]): Row {
  return { ...row, values: new Map([...row.values].filter(([column]) => !columns.includes(column))) };
}
