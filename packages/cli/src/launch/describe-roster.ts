// What founders read before they vote.
import { isDeepStrictEqual } from "node:util";
import type { Address } from "@quorate/core/internal";
import type { FoundingProvider, NetworkFile } from "@quorate/sdk/internal";
import type { Listing, Proposal } from "@quorate/sdk/internal/directory";

type State = Pick<Proposal, "roster" | "network">;

export const KEY_SETTINGS: readonly (keyof NetworkFile)[] = ["verifiers", "verifierAddresses", "verificationKeys"];

export function countMajority({ voters }: Pick<Listing, "voters">): number {
  return Math.floor(voters.length / 2) + 1;
}

export function describeVoters(listing: Pick<Listing, "voters">): string {
  const { voters } = listing;
  const rule = `A change takes the votes of ${countMajority(listing)} of the ${voters.length} founding organizations`;
  if (voters.length >= 3) return `${rule}.`;

  const weak = voters.length === 1 ? `Only ${voters[0]} can change the market` : rule;
  return `${weak}, so one lost key would freeze its list. Admit founders until there are three or more.`;
}

/** Names every difference. Names come last in a line, since the proposer chose them. */
export function describeChanges(before: State, after: State): readonly string[] {
  const [old, next] = [before.roster, after.roster];
  const founder = ({ provider, name }: FoundingProvider): string => `${provider}  ${name}`;
  const isReordered = <T>(a: readonly T[], b: readonly T[]): boolean =>
    !isDeepStrictEqual([...subtract(a, subtract(a, b)), ...subtract(b, a)], b);

  // One file is enough for any change. Every member reads all of them, and a later version may understand more.
  const settings = listChangedSettings(before.network, after.network);
  const hasHiddenFiles =
    next.amendments.length > old.amendments.length + Math.min(settings.length, 1) ||
    old.amendments.some((id, index) => id !== next.amendments[index]);

  return [
    ...subtract(old.founders, next.founders).map((each) => `removes the founder ${founder(each)}`),
    ...subtract(next.founders, old.founders).map((each) => `adds the founder ${founder(each)}`),
    ...subtract(old.members, next.members).map(
      (each: Address) => `removes the member ${each}, and any server of theirs`,
    ),
    ...subtract(next.members, old.members).map(
      (each: Address) => `admits the member ${each}, and any server of theirs`,
    ),
    ...(isReordered(old.founders, next.founders) || isReordered(old.members, next.members)
      ? ["reorders the list, which decides whose servers come first, and which account of an organization votes"]
      : []),
    ...new Set(settings.map((name) => describeSetting(name, after.network))),
    ...(hasHiddenFiles ? ["adds or removes network files whose effect this version can't show"] : []),
  ];
}

export function listChangedSettings(before: NetworkFile, after: NetworkFile): readonly (keyof NetworkFile)[] {
  const names = Object.keys({ ...before, ...after }) as (keyof NetworkFile)[];
  return names.filter((name) => !isDeepStrictEqual(before[name], after[name]));
}

function describeSetting(name: keyof NetworkFile, network: NetworkFile): string {
  if (KEY_SETTINGS.includes(name)) return "replaces the query keys";
  return `sets ${name} to ${JSON.stringify(network[name] ?? null)}`;
}

function subtract<T>(list: readonly T[], others: readonly T[]): readonly T[] {
  return list.filter((item) => !others.some((other) => isDeepStrictEqual(other, item)));
}
