import { isQuorateError } from "@quorate/core";
import type { ProgramColumn } from "@quorate/programs/internal";
import { proposeList } from "../ballots/propose-ballots.ts";
import type { ColumnChoice } from "../columns.ts";
import { listRanks } from "../internal/columns/ranking-grid.ts";
import { TableProblem } from "../internal/formats/split-csv.ts";
import { LEFT_OUT_REASONS } from "../left-out.ts";
import { listCandidates, neededColumns, prepareTable, readFilters } from "../prepare-table.ts";
import type { BallotReport, PreparedTable, PrepareOptions, TableProgram } from "../prepare-types.ts";
import { readProgramRows } from "../program-table.ts";
import type { Cells } from "../read-table.ts";
import { createValueCounter, type ValueCounts } from "./count-values.ts";
import { setFilter, setPublic } from "./edit-filters.ts";
import { findFinalTotal, withoutStatedTotal } from "./final-total.ts";
import { groupByReason, type LeftOutRows, listFilteredRows } from "./left-out-rows.ts";
import { proposeMapping } from "./propose.ts";
import { listAssumptions, type Question } from "./questions.ts";
import { assignRole, ignoreRest, LAYOUTS, listRoles, respell } from "./roles.ts";
import { listCells, toRowFilter } from "./row-filter.ts";
import type { RowFilter, RowFilters, TableMapping } from "./types.ts";

const SHOWN_ROWS = 3;

/** A column on the screen that confirms a mapping. It holds the table's values, so don't log it. */
export type ReviewedColumn = ValueCounts & {
  readonly name: string;
  /** `ignore` if nothing reads it. It may still filter the rows. */
  readonly role: string;
  /** The values whose rows count, if it filters them. */
  readonly keep?: readonly string[] | undefined;
  /** Its whole filter, as the mapping has it. */
  readonly filter?: RowFilter | undefined;
};

/** What to show of a mapping before the user accepts it. */
export type MappingView = {
  readonly columns: readonly ReviewedColumn[];
  /** The roles that a column can get. */
  readonly roles: readonly string[];
  /** The program's columns that the mapping goes without. */
  readonly open: readonly ProgramColumn[];
  /** The file's lines, without the heading and blank ones. Each is counted or left out. */
  readonly rows: number;
  readonly counted: number;
  readonly leftOut: readonly LeftOutRows[];
  /** The last line, if it's left out as a total and adds up. A mapping can state that with `endsWithTotal`. */
  readonly totalLine?: number | undefined;
  /** It can't be accepted while one is open. A screen remembers the answers to `unused` and `direction`. */
  readonly questions: readonly Question[];
  /** The program's heading, and the first rows as it gets them. Empty if there is a problem, or a doubt. */
  readonly firstRows: readonly (readonly string[])[];
  readonly ballots?: BallotReport | undefined;
  /** Why the mapping can't be accepted. */
  readonly problem?: string | undefined;
};

/** Lets a front end show and edit the mapping of one table. */
export type MappingReview = {
  readonly headings: readonly string[];
  /** The mapping that was given, or else a guess. */
  readonly proposal: TableMapping;
  view(mapping: TableMapping): MappingView;
  /** @param role One of the view's `roles`. */
  setRole(mapping: TableMapping, column: string, role: string): TableMapping;
  /** @param keep The values whose rows count. Undefined removes the filter. */
  setFilter(mapping: TableMapping, column: string, keep: readonly string[] | undefined): TableMapping;
  /** Sets a filter that keeps all of a column's values but these. */
  exclude(mapping: TableMapping, column: string, values: readonly string[]): TableMapping;
  /** States whether a column's filter is public. */
  setPublic(mapping: TableMapping, column: string, isPublic: boolean): TableMapping;
};

/**
 * Proposes a mapping for a person to confirm. Unlike `prepareTable`, it never asks about a column: a role that it
 * can't guess stays open.
 *
 * @param cells From `readCells`, without doubts.
 * @throws FatalError `USAGE_PROGRAM` for a filter on a column that doesn't exist.
 */
export function reviewMapping(cells: Cells, program: TableProgram, options: PrepareOptions = {}): MappingReview {
  const names = cells.columns;
  const needed = neededColumns(program, options.settings ?? {});
  const candidates = listCandidates(program, options);
  const isElection = candidates !== undefined;
  const counts = names.map((name) => {
    const counter = createValueCounter();
    for (const cell of listCells(cells, name)) counter.see(cell);
    return { name, ...counter.end() };
  });

  const tryMapping = (mapping: TableMapping): Pick<PreparedTable, "input"> & Pick<MappingView, "problem"> => {
    try {
      return prepareTable(cells, program, { ...options, mapping, alwaysCopy: true });
    } catch (error) {
      if (!isQuorateError(error)) throw error;
      return { problem: error.message };
    }
  };

  const describeReading = (mapping: TableMapping): Omit<MappingView, "columns" | "roles" | "open"> => {
    const table = withoutStatedTotal(cells, mapping);
    const { input, problem } = tryMapping(mapping);
    const lines = input?.report.leftOut ?? table.source.leftOut;
    const unfiltered = lines.filter(({ why }) => why !== LEFT_OUT_REASONS.filtered);
    const leftOut = [...groupByReason(unfiltered), ...listFilteredRows(table, mapping.where)];

    const rows = cells.rows.length + cells.source.leftOut.length;
    const counted = leftOut.reduce((rest, { lines }) => rest - lines.length, rows);
    const questions = [...listAssumptions(table, mapping, needed, candidates, true), ...(input?.questions ?? [])];
    const firstRows = input?.ballots?.firstRows ?? (input ? readProgramRows(input.bytes, SHOWN_ROWS + 1) : []);
    return { rows, counted, leftOut, problem, questions, firstRows, ballots: input?.ballots };
  };

  return {
    headings: names,
    proposal:
      options.mapping ??
      proposeWithoutDoubts(cells, needed, options.columns ?? {}, readFilters(cells, options), candidates),
    view(given) {
      const mapping = respell(given, names);
      const roles = new Map(listRoles(mapping, names).map(({ column, role }) => [column, role]));
      const filters = new Map(Object.entries(mapping.where ?? {}));
      const isOpen = ({ name, seriesUpTo }: ProgramColumn): boolean =>
        !mapping.columns[name] && (seriesUpTo === undefined || mapping.ranking === undefined);
      const total = findFinalTotal(cells, mapping);

      return {
        columns: counts.map((column) => ({
          ...column,
          role: roles.get(column.name) ?? "ignore",
          keep: filters.get(column.name)?.keep,
          filter: filters.get(column.name),
        })),
        roles: listChoices(needed, mapping, isElection),
        open: needed.filter(isOpen),
        totalLine: total?.isSum ? total.line : undefined,
        ...describeReading(mapping),
      };
    },
    setRole(mapping, column, role) {
      const changed = assignRole(respell(mapping, names), names, column, role, isElection);
      return isElection && role === "list" ? { ...changed, ranking: proposeList(cells, column) } : changed;
    },
    setFilter: (mapping, column, keep) => setFilter(cells, mapping, column, keep),
    setPublic: (mapping, column, isPublic) => setPublic(cells, mapping, column, isPublic),
    exclude: (mapping, column, values) =>
      setFilter(cells, mapping, column, toRowFilter(values, listCells(cells, column)).skip),
  };
}

function proposeWithoutDoubts(
  cells: Cells,
  needed: readonly ProgramColumn[],
  given: ColumnChoice,
  where: RowFilters | undefined,
  candidates: readonly string[] | undefined,
): TableMapping {
  try {
    const { mapping, doubt } = proposeMapping(cells, needed, given, where, candidates);
    if (doubt?.column === undefined) return mapping;

    return proposeWithoutDoubts(cells, needed, { ...given, [doubt.column]: "" }, where, candidates);
  } catch (error) {
    if (!(error instanceof TableProblem)) throw error;
    return ignoreRest({ version: 1, columns: given, where }, cells.columns);
  }
}

function listChoices(
  needed: readonly ProgramColumn[],
  { columns }: TableMapping,
  isElection: boolean,
): readonly string[] {
  const ranks = listRanks(needed);
  const nextRank = ranks.findLastIndex((rank) => columns[rank]) + 2;
  const plain = needed.filter(({ seriesUpTo }) => seriesUpTo === undefined);
  const joinable = plain.filter(({ name, holds }) => holds === "name" && columns[name]);

  return [
    ...ranks.slice(0, nextRank),
    ...plain.map(({ name }) => name),
    ...joinable.map(({ name }) => `+${name}`),
    ...(ranks.length === 0 ? [] : LAYOUTS),
    "unique",
    ...(isElection ? ["time"] : []),
    "ignore",
  ];
}
