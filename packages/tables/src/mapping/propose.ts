import type { ProgramColumn } from "@quorate/programs/internal";
import { type ProposedBallots, proposeBallots } from "../ballots/propose-ballots.ts";
import { proposeVoters } from "../ballots/voters.ts";
import type { ColumnChoice } from "../columns.ts";
import { chooseColumns } from "../internal/columns/choose-columns.ts";
import { findFullName, parseJoined } from "../internal/columns/full-names.ts";
import { findRankedList } from "../internal/columns/ranked-lists.ts";
import { findRankingGrid, isRankedColumn, listRanks } from "../internal/columns/ranking-grid.ts";
import type { Cells } from "../read-table.ts";
import type { TableDoubt } from "../types.ts";
import { ignoreRest } from "./roles.ts";
import type { RowFilters, TableMapping } from "./types.ts";

/** A guess at a mapping. It's incomplete if there is a doubt. */
type Proposal = { readonly mapping: TableMapping; readonly doubt?: TableDoubt | undefined };

/**
 * Guesses the roles that the user left open.
 *
 * @param candidates Only for a count that is told them. Empty until they're known.
 * @throws TableProblem if the table doesn't seem to have what the program needs.
 */
export function proposeMapping(
  table: Cells,
  needed: readonly ProgramColumn[],
  given: ColumnChoice,
  where: RowFilters | undefined,
  candidates: readonly string[] | undefined,
): Proposal {
  const complete = (found: ProposedBallots): TableMapping => {
    const mapping = ignoreRest({ version: 1, ...found, where }, table.columns);
    return candidates ? ignoreRest({ ...mapping, ...proposeVoters(table, mapping.ignore) }, table.columns) : mapping;
  };

  const proposed = candidates && proposeBallots(table, candidates, given);
  if (proposed !== undefined) return { mapping: complete(proposed) };

  const ranks = listRanks(needed);
  const first = given["1"];
  const mayBeRanking =
    ranks.length > 0 && (first === undefined || (isRankedColumn(first) && !table.columns.includes(first)));
  const ranking = mayBeRanking ? (findRankedList(table) ?? findRankingGrid(table, given)) : undefined;

  if (ranking === undefined) {
    const chosen = { ...findFullName(table, needed, given), ...given };
    const joined = Object.values(chosen).flatMap((name) => parseJoined(table.columns, name) ?? []);
    const { choice, doubt } = chooseColumns(needed, table, chosen, joined);
    return { mapping: complete({ columns: choice }), doubt };
  }

  const withoutRanks = { ...given, ...Object.fromEntries(ranks.map((rank) => [rank, ""])) };
  const { choice, doubt } = chooseColumns(needed, table, withoutRanks, ranking.columns);
  const overrides = Object.entries(given).filter(([own, name]) => ranks.includes(own) && name !== `ranked ${own}`);
  const columns = { ...Object.fromEntries(overrides), ...choice };
  return { mapping: complete({ columns, ranking }), doubt };
}
