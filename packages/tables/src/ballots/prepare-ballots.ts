// Makes the input of a count that is told its candidates. Only the organizer's mistakes are errors, and never a voter's.
import { utf8 } from "@quorate/core/internal";
import { BALLOT_MARKS, normalizeName, splitNames } from "@quorate/programs/internal";
import { listRanks, parseRankCell } from "../internal/columns/ranking-grid.ts";
import { TableProblem } from "../internal/formats/split-csv.ts";
import { readValues } from "../internal/program-values.ts";
import { listFilteredRows } from "../mapping/left-out-rows.ts";
import { listPrivateFilters } from "../mapping/private-filters.ts";
import { listRoles, requireDistinctFilters, requireSameColumns, respell } from "../mapping/roles.ts";
import { filterRows, listCells } from "../mapping/row-filter.ts";
import type { TableMapping } from "../mapping/types.ts";
import type { PreparedTable, PrepareOptions, TableProgram } from "../prepare-types.ts";
import type { Cells } from "../read-table.ts";
import { createReport } from "../report.ts";
import { requireValues } from "../select-columns.ts";
import { writeTable } from "../write-table.ts";
import { findMisspelling } from "./misspelled.ts";
import { createBallotReader, findCandidate, withoutEmptyEnd } from "./read-choices.ts";
import { settleSecondVotes } from "./second-votes.ts";

/**
 * Writes the ballots sorted, without IDs, and with nothing but candidates' names and marks.
 *
 * @throws TableProblem if the table isn't what the mapping and the settings were made for.
 */
export function prepareBallots(
  original: Cells,
  program: TableProgram,
  given: TableMapping,
  options: PrepareOptions,
): PreparedTable {
  const { settings = {} } = options;
  const candidates = splitNames(settings.candidates);
  const mapping = respell(given, original.columns);
  requireDistinctFilters(given, original.columns);
  requireSameColumns(mapping, original.columns);
  requireAnnouncedBlt(original, settings);

  // A voter can enter a value that no filter foresaw. Only those that it keeps count.
  const kept = Object.entries(mapping.where ?? {}).map(([column, { keep }]) => [column, { keep }]);
  const table = filterRows(original, Object.fromEntries(kept));
  const reader = createBallotReader(table, mapping, candidates, listRanks(program.columns));
  const choice = Object.fromEntries(Object.entries(mapping.columns).filter(([, column]) => column !== ""));

  const weighing = choice.ballots === undefined ? [] : [{ column: choice.ballots, as: "ballots", isNumber: true }];
  requireValues(table, choice.ballots === undefined ? [] : [choice.ballots], options.name);
  const { notation, columns, stale, decimalExample } = readValues(table, program, weighing, options, mapping);
  if (notation.doubts.length > 0) return { choice, doubts: notation.doubts };

  const all = table.rows.map((row, at) => ({
    line: row.line,
    weight: writeWeight(columns[0]?.[at] ?? "1", row.line),
    choices: withoutEmptyEnd(reader.read(row)),
  }));
  const secondVotes = findSecondVotes(table, all, mapping, options);
  const ballots = all.filter((_, at) => !secondVotes.has(at));

  const filtered = listFilteredRows(original, mapping.where);
  const dropped = [
    ...filtered.flatMap(({ lines, why }) => lines.map((line) => ({ line, why }))),
    ...all.flatMap(({ line }, at) => (secondVotes.has(at) ? [{ line, why: secondVotes.get(at) as string }] : [])),
  ];

  const voterRoles = listRoles(mapping, original.columns).filter(({ role }) => role === "unique" || role === "time");
  const used = [
    ...reader.used,
    ...weighing.map(({ column, as }) => ({ column, as })),
    ...voterRoles.map(({ column, role }) => ({ column, as: role })),
  ];
  const report = createReport(original, { decimal: notation.decimal.find(Boolean) }, used);
  const isWeighted = ballots.some(({ weight }) => weight !== "1");

  return {
    choice,
    doubts: [],
    input: {
      bytes: writeBallots(ballots, isWeighted),
      isCopy: true,
      isReadable: false,
      settings: {},
      report: {
        ...report,
        rows: ballots.length,
        leftOut: [...report.leftOut, ...dropped].sort((a, b) => a.line - b.line),
        unused: report.unused.filter((column) => filtered.length === 0 || mapping.where?.[column] === undefined),
      },
      mapping: options.decimal && decimalExample ? { ...given, decimalExample } : given,
      stale,
      filtered,
      privateFilters: listPrivateFilters(original, given),
      ballots: {
        otherLines: ballots.filter(({ choices }) => choices.includes(BALLOT_MARKS.other)).map(({ line }) => line),
        anonymousLines: listAnonymousLines(table, mapping.unique),
        misspelling: findMisspelling(table, mapping, settings, ballots),
        isWeighted,
        hasBallotInTitle: hasBallotInTitle(original, mapping, candidates),
      },
    },
  };
}

type Ballot = { readonly line: number; readonly weight: string; readonly choices: readonly string[] };

/** @throws TableProblem if a BLT file has other rules than the settings, which are the ones that readers are told. */
function requireAnnouncedBlt({ source: { blt } }: Cells, settings: Readonly<Record<string, string>>): void {
  if (blt === undefined) return;

  if (settings.seats?.trim() && Number(settings.seats) !== blt.seats)
    throw new TableProblem(`its first line says that ${blt.seats} are elected; correct that line, or the setting`);

  const isListed = (setting: string, name: string): boolean =>
    findCandidate(splitNames(settings[setting]), name) !== undefined;
  const standing = blt.withdrawn.find((name) => isListed("candidates", name) && !isListed("withdrawn", name));
  if (standing !== undefined)
    throw new TableProblem(`it says that "${standing}" withdrew; remove that line, or list them as withdrawn`);
}

/** Gives a number one spelling, which can't be mistaken for one with a thousands separator. */
function writeWeight(value: string, line: number): string {
  const [, whole, fraction = ""] = /^0*(\d{1,15})(?:\.(\d*?)0*)?$/.exec(value) ?? [];
  if (whole === undefined) throw new TableProblem(`line ${line} needs a weight from 0 to 15 digits; correct the cell`);

  return fraction === "" ? whole : `${whole}.${fraction}${fraction.length === 3 ? "0" : ""}`;
}

function findSecondVotes(
  table: Cells,
  ballots: readonly Ballot[],
  { unique, time, dates }: TableMapping,
  options: PrepareOptions,
): ReadonlyMap<number, string> {
  if (unique === undefined) {
    if (time === undefined) return new Map();
    throw new TableProblem(`"${time}" only settles second votes; also choose the column that identifies voters`);
  }

  const texts = ballots.map(({ weight, choices }) => [weight, ...choices].join(";"));
  const times = time === undefined ? undefined : listCells(table, time);
  return settleSecondVotes(listCells(table, unique), texts, times, options.dates ?? dates);
}

function writeBallots(ballots: readonly Ballot[], isWeighted: boolean): Uint8Array {
  const width = ballots.reduce((most, { choices }) => Math.max(most, choices.length), 1);
  const ranks = Array.from({ length: width }, (_, n) => String(n + 1));

  const lines = ballots.map(({ weight, choices }) => {
    // An empty line wouldn't be counted as a ballot.
    const cells = ranks.map((_, n) => choices[n] ?? (n === 0 ? BALLOT_MARKS.blank : ""));
    return writeTable([isWeighted ? [...cells, weight] : cells]).slice(0, -1);
  });
  const heading = [...ranks, ...(isWeighted ? ["ballots"] : [])].join();
  return utf8(`${[heading, ...lines.sort()].join("\n")}\n`);
}

function listAnonymousLines(table: Cells, unique: string | undefined): readonly number[] {
  const ids = unique === undefined ? [] : listCells(table, unique);
  return table.rows.filter((_, at) => ids[at] !== undefined && normalizeName(ids[at]) === "").map(({ line }) => line);
}

function hasBallotInTitle({ source }: Cells, { ranking }: TableMapping, candidates: readonly string[]): boolean {
  const isGrid = ranking !== undefined && ranking.layout !== "list";
  const titles = source.titles.filter((title) => !source.names.includes(title.trim()));
  return titles.some((title) =>
    isGrid ? parseRankCell(title.trim()) !== undefined : findCandidate(candidates, ...title.split(";")) !== undefined,
  );
}
