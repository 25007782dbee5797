import type { Values } from "../internal/program-values.ts";
import type { PreparedTable, PrepareOptions } from "../prepare-types.ts";
import type { Cells } from "../read-table.ts";
import { createReport, type TableReport } from "../report.ts";
import type { LeftOut } from "../types.ts";
import { listFilteredRows } from "./left-out-rows.ts";
import { listPrivateFilters } from "./private-filters.ts";
import { respell } from "./roles.ts";
import type { TableMapping } from "./types.ts";

/** @param unread The rows that pass the filters, but don't count. */
export function describeReading(
  table: Cells,
  { mapping, decimal }: PrepareOptions & { readonly mapping: TableMapping },
  { notation, stale, decimalExample }: Values,
  sources: TableReport["used"],
  unread: readonly LeftOut[],
): Pick<NonNullable<PreparedTable["input"]>, "report" | "mapping" | "stale" | "filtered" | "privateFilters"> {
  const { where } = respell(mapping, table.columns);
  const filtered = listFilteredRows(table, where);
  const dropped = [...filtered.flatMap(({ lines, why }) => lines.map((line) => ({ line, why }))), ...unread];

  const used = sources.map(({ column, as }) => ({ column, as }));
  const all = createReport(
    table,
    { decimal: notation.decimal.find(Boolean), dates: notation.dates.find(Boolean) },
    used,
  );
  const leftOut = [...all.leftOut, ...dropped].sort((a, b) => a.line - b.line);
  const unused = all.unused.filter((column) => filtered.length === 0 || where?.[column] === undefined);

  const report = { ...all, rows: all.rows - dropped.length, leftOut, unused };
  const answered = decimal && decimalExample ? { ...mapping, decimalExample } : mapping;
  return { report, mapping: answered, stale, filtered, privateFilters: listPrivateFilters(table, mapping) };
}
