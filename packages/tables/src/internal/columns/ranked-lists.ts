// Microsoft Forms exports a ranking as one cell, `Ada;Bela;Dev;`. `stv` reads a column per rank.

import type { ColumnChoice } from "../../columns.ts";
import { listCells } from "../../mapping/row-filter.ts";
import type { Ranking } from "../../mapping/types.ts";
import type { Cells } from "../../read-table.ts";
import { parseRank } from "../cells/cell-shapes.ts";
import { TableProblem } from "../formats/split-csv.ts";
import type { Derived } from "./derived-columns.ts";
import { type Column, describeColumns } from "./describe-columns.ts";
import { toRankedColumns } from "./ranking-grid.ts";

/**
 * Finds a column of ranked lists, unless the table has another one for the first choices.
 *
 * @throws TableProblem if it has several.
 */
export function findRankedList(table: Cells): Ranking | undefined {
  const columns = describeColumns(table);
  const [ranking, other] = columns.filter(hasRankings);
  if (ranking === undefined || columns.some(({ heading }) => parseRank(heading) === 1)) return undefined;
  if (other !== undefined) {
    const names = `"${ranking.name}" and "${other.name}"`;
    throw new TableProblem(`it has ranks for ${names}; keep the column of one question, and delete the others`);
  }

  return { layout: "list", columns: [ranking.name] };
}

/**
 * Replaces a column of ranked lists with a column for each rank.
 *
 * @throws TableProblem if a ballot lists other candidates than the rest.
 */
export function readRankedList(table: Cells, column: string, maxRank: number, chosen: ColumnChoice): Derived {
  const example = listCells(table, column).find(Boolean) ?? "";
  const toBallot = ([cell = ""]: readonly string[], line: number): readonly string[] => {
    if (cell === "" || hasSameCandidates(cell, example)) return splitList(cell);
    throw new TableProblem(`line ${line} has other candidates in the column "${column}"; correct the cell`);
  };

  const sources = [{ column, as: "ranked candidates" }];
  return toRankedColumns(table, { sources, candidates: splitList(example).length, maxRank, chosen, toBallot });
}

/** Whether every cell has the same candidates, in varying order. A question with checkboxes has only the ticked ones. */
function hasRankings({ cells }: Column): boolean {
  const [example = ""] = cells;
  const isList = (cell: string): boolean => cell.endsWith(";") && hasSameCandidates(cell, example);
  return cells.every(isList) && new Set(cells).size > 1;
}

function hasSameCandidates(a: string, b: string): boolean {
  return splitList(a).sort().join(";") === splitList(b).sort().join(";");
}

function splitList(cell: string): string[] {
  return cell
    .split(";")
    .map((name) => name.trim())
    .filter(Boolean);
}
