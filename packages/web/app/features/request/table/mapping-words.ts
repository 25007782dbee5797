import type { ReviewedColumn } from "@quorate/tables/internal";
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
