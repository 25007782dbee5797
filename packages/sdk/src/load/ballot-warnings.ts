// What an organizer has to know about a count before they announce or pay for it.
import type { Package } from "@quorate/core";
import { nativeFormat, type Program, takesCandidates } from "@quorate/programs/internal";
import { createRowFilter } from "@quorate/tables/internal";
import { describeQuestion } from "../programs/tables/open-questions.ts";
import { quote, quoteText } from "../programs/tables/quote.ts";
import { areBallotsSorted, canShowBallots } from "../programs/tables/sort-ballots.ts";
import type { PreparedFile } from "../programs/tables/write-record.ts";
import type { OptionSpelling } from "./types.ts";

const MAX_TEXTS = 3;

/** Warns about ballots that can identify voters. */
export function listCountWarnings(program: Program, pkg: Package, { option }: OptionSpelling): readonly string[] {
  if (program.name !== "stv") return [];

  const { manifest, files } = pkg;
  const data = [...files].filter(([name]) => name !== manifest.program);
  if (takesCandidates(program)) return data.length === 0 || canShowBallots(pkg) ? [] : [describeWeights(option)];

  return data
    .filter(([, bytes]) => !areBallotsSorted(bytes))
    .map(([name, bytes]) => {
      const extras = nativeFormat(program, name, bytes) ? "IDs and weights" : "weights";
      return (
        `Providers get the ballots in your file's order, with any ${extras}, which can reveal who voted how. ` +
        "For a new election, use stv without a version, which sorts them and sends no IDs."
      );
    });
}

function describeWeights(option: OptionSpelling["option"]): string {
  return (
    "The ballots have weights, which can identify voters. Providers see them, and so would readers of a certificate " +
    `that shows everything. If they're public anyway, announce ${option("settings", "weighted-ballots=public")}.`
  );
}

/** Warns about the ballots of a count with `candidates` that may point to a mistake of the organizer's. */
export function listBallotWarnings(file: string, { input }: PreparedFile): readonly string[] {
  const { ballots, mapping, filtered = [] } = input;
  if (ballots === undefined) return [];

  const describe = (lines: readonly number[], what: string): readonly string[] => {
    if (lines.length === 0) return [];
    const which =
      lines.length === 1 ? `line ${lines[0]} has` : `${lines.length} ballots, starting in line ${lines[0]}, have`;
    return [`${file}: ${which} ${what}`];
  };

  const isUnforeseen = ({ column = "", value }: (typeof filtered)[number]): boolean => {
    const filter = mapping.where?.[column];
    return filter !== undefined && createRowFilter(filter)(value) === "new";
  };
  const unforeseen = filtered.filter(isUnforeseen).flatMap(({ lines }) => lines);

  const { sharedId } = ballots;
  const countsSecondVotes = mapping.unique === undefined && mapping.ignore.length > 0;
  const hasNoValidBallot = ballots.firstChoices.every(({ count }) => count === 0);
  const texts = ballots.otherTexts.slice(0, MAX_TEXTS).map(({ text, count }) => `${quoteText(text)} (${count})`);
  const commonest = [...texts, ...(ballots.otherTexts.length > MAX_TEXTS ? ["…"] : [])].join(", ");

  return [
    ...(hasNoValidBallot ? [`${file}: no ballot counts for a candidate. ${explainInvalid(input)}`] : []),
    ...(countsSecondVotes
      ? [`${file}: every row counts, even a voter's second one, since no column is "unique".`]
      : []),
    ...(sharedId === undefined ? [] : [`${file}: ${describeQuestion({ kind: "sharedId", ...sharedId })}`]),
    ...describe(
      ballots.otherLines,
      `other text than a candidate or a rank: ${commonest}. The job only gets a mark in its place.`,
    ),
    ...describe(ballots.anonymousLines, `nothing under ${quote(mapping.unique ?? "")}. Each such ballot counts.`),
    ...describe(
      unforeseen.sort((a, b) => a - b),
      "a value that the filter doesn't list. Such a ballot is left out.",
    ),
  ];
}

function explainInvalid({ ballots, report }: PreparedFile["input"]): string {
  if (report.rows === 0) return report.leftOut.length === 0 ? "The file has none." : "All of its lines are left out.";
  if (ballots?.otherLines.length)
    return "They have other text, so check the candidates, the columns and the spellings.";
  return "Each is empty in the columns that are read, or gives several candidates the same rank.";
}
