// What an organizer has to know about a count before they announce or pay for it.
import type { Package } from "@quorate/core";
import { nativeFormat, type Program, takesCandidates } from "@quorate/programs/internal";
import { createRowFilter } from "@quorate/tables/internal";
import { quote } from "../programs/tables/describe-choices.ts";
import { areBallotsSorted, canShowBallots } from "../programs/tables/sort-ballots.ts";
import type { PreparedFile } from "../programs/tables/write-record.ts";
import type { OptionSpelling } from "./types.ts";

type Misspelling = NonNullable<NonNullable<PreparedFile["input"]["ballots"]>["misspelling"]>;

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

function describeMisspelling({ unranked, text, count }: Misspelling): string {
  return (
    `no ballot names ${unranked.map(quote).join(" or ")}, but ${count === 1 ? "1 names" : `${count} name`} ${quote(text)}, who isn't a candidate. ` +
    "If a candidate is misspelled, their votes are lost, and the wrong person can win. Check the candidates before you pay."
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

  const countsSecondVotes = mapping.unique === undefined && mapping.ignore.length > 0;

  return [
    ...(ballots.misspelling === undefined ? [] : [`${file}: ${describeMisspelling(ballots.misspelling)}`]),
    ...(countsSecondVotes
      ? [`${file}: every row counts, even a voter's second one, since no column is "unique".`]
      : []),
    ...describe(ballots.otherLines, "other text than a candidate or a rank. The job only gets a mark in its place."),
    ...describe(ballots.anonymousLines, `nothing under ${quote(mapping.unique ?? "")}. Each such ballot counts.`),
    ...describe(
      unforeseen.sort((a, b) => a - b),
      "a value that the filter doesn't list. Such a ballot is left out.",
    ),
  ];
}
