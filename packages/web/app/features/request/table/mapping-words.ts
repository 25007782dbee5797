import { oneLine } from "@quorate/core/internal";
import { BALLOT_MARKS } from "@quorate/programs/internal";
import type { ReviewedColumn, TableMapping } from "@quorate/tables/internal";
import type { ShownMapping } from "./sheet.ts";

const MAX_QUOTED = 80;

/** Quotes the start of a file's text. */
export function quote(text: string): string {
  return `“${oneLine(text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED).toWellFormed()}…` : text)}”`;
}

/** A cell's value, short enough for a label. */
export function nameValue(value: string): string {
  return value.length > 40 ? `${value.slice(0, 39)}…` : value || "Empty cell";
}

const ELECTION_ROLES: ReadonlyMap<string, string> = new Map([
  ["unique", "Voter, with one vote"],
  ["time", "Time of the vote"],
  ["ballots", "Weight of the ballot"],
]);

/**
 * What a column's role is called.
 *
 * @param isElection - The count is told its candidates, and settles second votes.
 */
export function nameRole(role: string, isElection = false): string {
  if (isElection && ELECTION_ROLES.has(role)) return ELECTION_ROLES.get(role) as string;
  if (/^\d+$/.test(role)) return `Choice ${role}`;
  if (role.startsWith("+")) return `Joined to ${role.slice(1)}`;

  const names = new Map([
    ["ignore", "Ignored"],
    ["unique", "No value twice"],
    ["ranks", "Candidate, 1 is best"],
    ["reversed", "Candidate, 1 is worst"],
    ["ballots", "Number of ballots"],
    ["list", "Whole ballot"],
  ]);
  return names.get(role) ?? role;
}

const MAX_NAMED_VALUES = 12;

/** The values that a column's filter reveals if it's public. */
export function listFilterValues({ filter }: ReviewedColumn): string {
  const values = [...(filter?.keep ?? []), ...(filter?.skip ?? [])];
  const named = values.slice(0, MAX_NAMED_VALUES).map((value) => `“${nameValue(value)}”`);
  return [...named, ...(values.length > named.length ? ["…"] : [])].join(", ");
}

/** Whether ballots have a column for each candidate. */
export function isGrid({ ranking }: TableMapping): boolean {
  return ranking !== undefined && ranking.layout !== "list";
}

/** A choice on a ballot: a candidate's name, or what one of the program's marks means. */
export function nameMark(choice: string): string {
  const names = new Map([
    [BALLOT_MARKS.equal, "Equal ranks (overvote)"],
    [BALLOT_MARKS.skipped, "Skipped rank"],
    [BALLOT_MARKS.blank, "Blank ballot"],
    [BALLOT_MARKS.other, "Other text"],
  ]);
  return names.get(choice) ?? choice;
}

/** What another spelling stands for. */
export function nameMeaning(meaning: string, { named }: ShownMapping): string {
  return /^\d+$/.test(meaning) && !named.includes(meaning) ? `Rank ${meaning}` : nameMark(meaning);
}

/** All that another spelling can stand for. */
export function listMeanings(shown: ShownMapping): readonly { readonly id: string; readonly label: string }[] {
  const { mapping, named } = shown;
  const others = isGrid(mapping) ? (mapping.ranking?.columns ?? []).map((_, n) => String(n + 1)) : [BALLOT_MARKS.equal];
  return [...new Set([...named, ...others, BALLOT_MARKS.skipped])].map((id) => ({ id, label: nameMeaning(id, shown) }));
}
