// A form can gain or lose a question after its link was made, and by then it's too late to announce again.
import { type Program, takesCandidates } from "@quorate/programs/internal";
import {
  type Cells,
  classifyColumn,
  findColumn,
  ignoreRest,
  matchHeading,
  neededColumns,
  type PrepareOptions,
  respell,
  type TableMapping,
} from "@quorate/tables/internal";
import type { NewColumn } from "./record.ts";
import { type PreparedFile, toChoices } from "./write-record.ts";

/** What a link says about its table. */
export type LinkedTable = { readonly mapping?: TableMapping | undefined };

/**
 * Fits a link's mapping to an export's unused columns. A link without one reads the program's own headings.
 *
 * @param options Its `mapping` is the organizer's. Default: the link's.
 * @returns The options for `prepareTable` and for the job's record.
 */
export function followLink(
  cells: Cells,
  program: Program,
  link: LinkedTable,
  options: PrepareOptions,
): PreparedFile["options"] {
  const given = options.mapping ?? link.mapping ?? mapOwnHeadings(cells, program, options);
  if (given === undefined) return options;

  const mapping = withUnusedColumns(given, cells.columns);
  const [announced = [], ignored = []] = [link, { mapping }].map(
    (one) => toChoices({ mapping: one.mapping }, []).ignore,
  );
  const added = listMissing(ignored, announced);
  if (added.length === 0 && listMissing(announced, ignored).length === 0) return { ...options, mapping };

  return { ...options, mapping, newColumns: added.map((column) => describeNewColumn(cells, program, column)) };
}

/** Says what a column that a link doesn't know could be. */
export function describeNewColumn(cells: Cells, program: Program, column: string): NewColumn {
  return { column, couldBe: classifyColumn(cells, matchHeading(column, cells.columns), takesCandidates(program)) };
}

/** Undefined unless the table has the headings that the program needs, and others, and no option chooses among them. */
function mapOwnHeadings(
  { columns: names }: Cells,
  program: Program,
  options: PrepareOptions,
): TableMapping | undefined {
  const needed = neededColumns(program, options.settings ?? {});
  const own = names.filter((name) => findColumn(needed, name.toLowerCase()) !== undefined);
  const columns = Object.fromEntries(own.map((name) => [name.toLowerCase(), name]));

  const hasNeeded = own.length > 0 && needed.every(({ name, isOptional }) => isOptional || columns[name]);
  const hasChoices = Object.keys({ ...options.columns, ...options.where }).length > 0;
  return hasNeeded && !hasChoices && own.length < names.length ? ignoreRest({ version: 1, columns }, names) : undefined;
}

/** The headings that stay keep the mapping's spelling and order, which a job's record repeats. */
function withUnusedColumns(mapping: TableMapping, names: readonly string[]): TableMapping {
  const spelled = respell(mapping, names);
  const kept = mapping.ignore.filter((name) => names.includes(matchHeading(name, names)));
  const added = ignoreRest(spelled, names).ignore.filter((name) => !spelled.ignore.includes(name));
  return { ...mapping, ignore: [...kept, ...added] };
}

function listMissing(names: readonly string[], others: readonly string[]): readonly string[] {
  return names.filter((name) => !others.includes(name));
}
