import { TableProblem } from "../internal/formats/split-csv.ts";
import type { Cells } from "../read-table.ts";
import { requireValues } from "../select-columns.ts";
import { requireSameColumns } from "./roles.ts";
import { filterRows, requireUnique } from "./row-filter.ts";
import type { TableMapping } from "./types.ts";

/**
 * Returns the rows that count.
 *
 * @throws TableProblem if the table isn't what the mapping was made for.
 */
export function selectRows(original: Cells, mapping: TableMapping, file: string | undefined): Cells {
  const filtering = Object.keys(mapping.where ?? {});
  requireSameColumns(mapping, original.columns);
  requireValues(original, filtering, file);

  const counted = filterRows(original, mapping.where);
  if (counted.rows.length === 0) {
    const names = filtering.map((name) => `"${name}"`).join(", ");
    throw new TableProblem(`no row passes the filter on ${names}; check its values`);
  }

  if (mapping.unique !== undefined) requireUnique(counted, mapping.unique);
  return counted;
}
