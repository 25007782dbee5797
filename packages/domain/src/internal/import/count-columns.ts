import {
  createRowFilter,
  createValueCounter,
  type LeftOut,
  type TableDoubt,
  type ValueCounts,
} from "@quorate/tables/internal";
import type { ImportMapping } from "./mapping.ts";
import type { Row } from "./row.ts";
import { type ImportSource, readRows, withSourceErrors } from "./rows.ts";
import { listColumnNames, MAX_COLUMNS } from "./selection.ts";
import { openFile, toNamedRow, withFormatHints } from "./table.ts";

/** What a source's columns hold. It contains personal data, so don't log it. */
export type ColumnCounts = {
  readonly columns: readonly (ValueCounts & { readonly name: string })[];
  readonly rows: number;
  /** The rows that pass the mapping's filters. */
  readonly counted: number;
  /** Titles, totals and other lines that aren't among the rows. */
  readonly leftOut?: readonly LeftOut[];
  /** The counts only hold once these are resolved. */
  readonly doubts: readonly TableDoubt[];
};

/**
 * Counts the values of all columns, for a person who confirms a mapping. The mapping needn't fit yet.
 *
 * @throws FatalError `SOURCE_UNREADABLE`
 */
export async function countColumns(
  given: ImportSource,
  mapping: ImportMapping,
  signal?: AbortSignal,
): Promise<ColumnCounts> {
  const source = withFormatHints(given, mapping);
  const filters = Object.entries(mapping.where ?? {}).map(([column, one]) => ({ column, judge: createRowFilter(one) }));
  const counters = new Map<string, ReturnType<typeof createValueCounter>>();
  const found = { rows: 0, counted: 0, leftOut: [] as readonly LeftOut[], doubts: [] as readonly TableDoubt[] };

  const see = (row: Row): void => {
    signal?.throwIfAborted();
    for (const name of listColumnNames(row)) {
      if (counters.has(name) || counters.size >= MAX_COLUMNS) continue;
      const counter = createValueCounter();
      if (found.rows > 0) counter.see("", found.rows);
      counters.set(name, counter);
    }

    for (const [name, counter] of counters) counter.see(row.values.get(name));
    found.rows += 1;
    if (filters.every(({ column, judge }) => judge(row.values.get(column)) === "keep")) found.counted += 1;
  };

  if (source.format === "csv") {
    found.doubts = await withSourceErrors(source, async () => {
      const table = await openFile(source);
      const named = { ...table, names: table.names.map((name, n) => name || `Column ${n + 1}`) };
      const notation = { decimal: new Map(), dates: new Map() };
      for await (const page of table.rows()) for (const row of page) see(toNamedRow(row, named, notation));
      found.leftOut = table.leftOut;
      return [...table.doubts, ...table.rowDoubts];
    }).finally(() => signal?.throwIfAborted());
  } else for await (const row of readRows(source)) see(row);

  return { ...found, columns: Array.from(counters, ([name, counter]) => ({ name, ...counter.end() })) };
}
