import type { Cells } from "../read-table.ts";
import { ignoreRest, matchHeading, respell } from "./roles.ts";
import { listCells, toRowFilter } from "./row-filter.ts";
import type { TableMapping } from "./types.ts";

/**
 * Changes which of a column's values count. A private filter stays private.
 *
 * @param keep Undefined removes the filter.
 */
export function setFilter(
  cells: Cells,
  given: TableMapping,
  column: string,
  keep: readonly string[] | undefined,
): TableMapping {
  const names = cells.columns;
  const mapping = respell(given, names);

  const filters = Object.entries(mapping.where ?? {}).filter(([name]) => name !== column);
  if (keep !== undefined)
    filters.push([column, { ...mapping.where?.[column], ...toRowFilter(keep, listCells(cells, column)) }]);
  return ignoreRest({ ...mapping, where: filters.length === 0 ? undefined : Object.fromEntries(filters) }, names);
}

/** States whether a column's filter is public. Headings keep their spelling, because an announced hash depends on it. */
export function setPublic(cells: Cells, mapping: TableMapping, column: string, isPublic: boolean): TableMapping {
  const filters = Object.entries(mapping.where ?? {}).map(([name, filter]) => [
    name,
    matchHeading(name, cells.columns) === column ? { ...filter, public: isPublic } : filter,
  ]);
  return { ...mapping, where: Object.fromEntries(filters) };
}
