// Makes the input of a count that is told its candidates. Only the organizer's mistakes are errors, and never a voter's.
import { utf8 } from "@quorate/core/internal";
import { BALLOT_MARKS, nameKey, splitNames } from "@quorate/programs/internal";
import { listRanks, parseRankCell } from "../internal/columns/ranking-grid.ts";
import { TableProblem } from "../internal/formats/split-csv.ts";
import { readValues } from "../internal/program-values.ts";
import { describeReading } from "../mapping/describe-reading.ts";
import { listRoles, requireDistinctFilters, requireSameColumns, respell } from "../mapping/roles.ts";
import { filterRows } from "../mapping/row-filter.ts";
import type { TableMapping } from "../mapping/types.ts";
import type { PreparedTable, PrepareOptions, TableProgram } from "../prepare-types.ts";
import type { Cells } from "../read-table.ts";
import { requireValues } from "../select-columns.ts";
import { writeTable } from "../write-table.ts";
import { type Choices, createBallotReader, findCandidate, withoutEmptyEnd } from "./read-choices.ts";
import { reviewChoices } from "./review-choices.ts";
import { createSpeller } from "./spellings.ts";
import { readVoters } from "./voters.ts";

const SHOWN_BALLOTS = 3;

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
  const { respell: readSpelling, listIdle } = createSpeller(mapping, candidates);
  const ranks = listRanks(program.columns);
  const reader = createBallotReader({ table, candidates, ranks, respell: readSpelling }, mapping);
  const choice = Object.fromEntries(Object.entries(mapping.columns).filter(([, column]) => column !== ""));

  const weighing = choice.ballots === undefined ? [] : [{ column: choice.ballots, as: "ballots", isNumber: true }];
  requireValues(table, choice.ballots === undefined ? [] : [choice.ballots], options.name);
  const values = readValues(table, program, weighing, options, mapping);
  if (values.notation.doubts.length > 0) return { choice, doubts: values.notation.doubts };

  const all = table.rows.map((row, at): Ballot => {
    const { choices, otherTexts } = reader.read(row);
    const weight = writeWeight(values.columns[0]?.[at] ?? "1", row.line);
    return { line: row.line, weight, choices: withoutEmptyEnd(choices), otherTexts };
  });
  const texts = () => all.map(({ weight, choices }) => [weight, ...choices].join(";"));
  const { secondVotes, idleIds, questions: aboutVoters, ...voters } = readVoters(table, texts, mapping, options.dates);
  const ballots = all.filter((_, at) => !secondVotes.has(at));

  const dropped = Array.from(secondVotes, ([at, why]) => ({ line: all[at]?.line as number, why }));

  const voterRoles = listRoles(mapping, original.columns).filter(({ role }) => role === "unique" || role === "time");
  const used = [...reader.used, ...weighing, ...voterRoles.map(({ column, role }) => ({ column, as: role }))];
  const isWeighted = ballots.some(({ weight }) => weight !== "1");

  const { questions, ...choices } = reviewChoices(ballots, mapping, settings, reader.listed);
  const confirmed = new Set(mapping.confirmed?.map(nameKey));

  return {
    choice,
    doubts: [],
    input: {
      bytes: writeBallots(ballots, isWeighted),
      questions: [...aboutVoters, ...questions].filter(
        (doubt) => !("text" in doubt && confirmed.has(nameKey(doubt.text))),
      ),
      isCopy: true,
      isReadable: false,
      settings: {},
      ...describeReading(original, { ...options, mapping: given }, values, used, dropped),
      ballots: {
        otherLines: ballots.filter(({ choices }) => choices.includes(BALLOT_MARKS.other)).map(({ line }) => line),
        ...voters,
        ...choices,
        firstRows: listRows(ballots.slice(0, SHOWN_BALLOTS), isWeighted),
        idleRules: [...listIdle(), ...idleIds],
        isWeighted,
        hasBallotInTitle: hasBallotInTitle(original, mapping, candidates),
      },
    },
  };
}

type Ballot = Choices & { readonly line: number; readonly weight: string };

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

/** The heading, and a row for each ballot. */
function listRows(ballots: readonly Ballot[], isWeighted: boolean): readonly (readonly string[])[] {
  const width = ballots.reduce((most, { choices }) => Math.max(most, choices.length), 1);
  const ranks = Array.from({ length: width }, (_, n) => String(n + 1));

  const rows = ballots.map(({ weight, choices }) => {
    // An empty line wouldn't be counted as a ballot.
    const cells = ranks.map((_, n) => choices[n] ?? (n === 0 ? BALLOT_MARKS.blank : ""));
    return isWeighted ? [...cells, weight] : cells;
  });
  return [isWeighted ? [...ranks, "ballots"] : ranks, ...rows];
}

function writeBallots(ballots: readonly Ballot[], isWeighted: boolean): Uint8Array {
  const [heading, ...lines] = listRows(ballots, isWeighted).map((cells) => writeTable([cells]).slice(0, -1));
  return utf8(`${[heading, ...lines.sort()].join("\n")}\n`);
}

function hasBallotInTitle({ source }: Cells, { ranking }: TableMapping, candidates: readonly string[]): boolean {
  const isGrid = ranking !== undefined && ranking.layout !== "list";
  const titles = source.titles.filter((title) => !source.names.includes(title.trim()));
  return titles.some((title) =>
    isGrid
      ? parseRankCell(title.trim()) !== undefined
      : findCandidate(candidates, ...title.split(ranking?.separator ?? ";")) !== undefined,
  );
}
