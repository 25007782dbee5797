import { createRowFilter, describeColumnChanges } from "@quorate/tables/internal";
import { readText } from "./cells.ts";
import { listMappedColumns, mappingError } from "./columns.ts";
import type { ImportMapping } from "./mapping.ts";
import type { Row } from "./row.ts";
import type { ImportSource } from "./source.ts";

/** Each JSON object may add new columns. */
export const MAX_COLUMNS = 1_000;

/** Lists a row's columns. One without a heading is named by its place. */
export function listColumnNames({ columns, nested }: Row): readonly string[] {
  return columns.map((name, n) => name || `Column ${n + 1}`).filter((name) => nested?.has(name) !== true);
}

/** Applies a mapping's filters, and accounts for every column that it doesn't read. */
export function createSelection(
  mapping: ImportMapping,
  format: ImportSource["format"],
): {
  /** @throws FatalError `MAPPING_INVALID` for a new value in a filtered column. */
  counts(row: Row): boolean;
  /**
   * @returns A warning if columns are ignored that nobody confirmed.
   * @throws FatalError `MAPPING_INVALID` if a confirmed mapping has other columns, or no row passes the filters.
   */
  end(): readonly string[];
} {
  const { needed, values } = listMappedColumns(mapping);
  const named = new Set([...needed, ...values, ...Object.keys(mapping.columns ?? {})]);
  const filters = Object.entries(mapping.where ?? {}).map(([column, one]) => ({ column, judge: createRowFilter(one) }));
  const seen = new Set<string>();
  let hasCounted = false;

  return {
    counts(row) {
      const mayHaveMore = seen.size === 0 || (format === "json" && seen.size < MAX_COLUMNS);
      if (mayHaveMore) for (const name of listColumnNames(row)) seen.add(name);

      const verdicts = filters.map(({ column, judge }) => judge(readText(row, column)));
      const undecided = filters[verdicts.indexOf("new")];
      if (undecided !== undefined) throw mappingError(describeNewValue(row, undecided.column));

      const counts = !verdicts.includes("skip");
      hasCounted ||= counts;
      return counts;
    },
    end() {
      if (seen.size === 0) return [];
      if (!hasCounted) throw mappingError("no row passes its filter; check the values");

      const others = [...seen].filter((name) => !named.has(name));
      if (mapping.ignore === undefined) {
        const names = others.map((name) => `"${name}"`).join(", ");
        return others.length === 0 ? [] : [`Nobody confirmed that these columns can be ignored: ${names}.`];
      }

      // JSON objects may omit their empty members.
      const expected = mapping.ignore.filter((name) => !named.has(name) && (format !== "json" || seen.has(name)));
      const changes = describeColumnChanges(expected, others);
      if (changes !== undefined) throw mappingError(`${changes}; confirm it again in a terminal, or edit its "ignore"`);
      return [];
    },
  };
}

/** Errors end up in logs, so a value that could be an amount, a date or an address isn't quoted. */
function describeNewValue({ line, values }: Row, column: string): string {
  const text = values.get(column)?.trim() ?? "";
  const value = /^[\p{L} _-]{0,30}$/u.test(text) ? `the new value "${text}"` : "a new value";
  return `line ${line} has ${value} in the column "${column}"; say in the filter whether to keep or skip it`;
}
