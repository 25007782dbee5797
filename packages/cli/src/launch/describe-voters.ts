// Who would decide after a proposal. The contract compares names byte by byte, so names alone don't show that.
import { type Address, nameKey } from "@quorate/core/internal";
import type { FoundingProvider } from "@quorate/sdk/internal";
import type { Base } from "./base.ts";
import { countMajority } from "./describe-roster.ts";

/** As in `MarketDirectory`. */
const HANDOVER_VOTERS = 3;

/** Says who gains or loses a vote with these founders, and the majority before and after. */
export function describeVoterChanges(
  { listing, isHandedOver }: Base,
  founders: readonly FoundingProvider[],
): readonly string[] {
  const isFirst = ({ provider, name }: FoundingProvider, index: number): boolean =>
    founders.findIndex((other) => other.provider === provider || other.name === name) === index;
  const voting = founders.filter(isFirst);
  const before = listing.voters;
  const after = isHandedOver || voting.length >= HANDOVER_VOTERS ? voting.map(({ provider }) => provider) : before;

  const gained = voting.filter(({ provider }) => after.includes(provider) && !before.includes(provider));
  const lost = before.filter((voter) => !after.includes(voter));
  const [from, to] = [before, after].map((voters) => `${countMajority({ voters })} of ${voters.length}`);

  const describeGain = ({ provider, name }: FoundingProvider): string => {
    const isLookalike = voting.some((other) => other.name !== name && toVisibleKey(other.name) === toVisibleKey(name));
    return `gives ${isLookalike ? "AN EXTRA vote, under a lookalike name," : "a vote"} to ${provider}  ${name}`;
  };
  const getName = (voter: Address): string =>
    listing.founders.find(({ provider }) => provider === voter)?.name ?? "the launcher";

  return [
    ...gained.map(describeGain),
    ...lost.map((voter) => `takes the vote from ${voter}  ${getName(voter)}`),
    from === to ? `keeps the majority at ${from}` : `changes the majority from ${from} to ${to}`,
  ];
}

function toVisibleKey(name: string): string {
  return nameKey(name.replace(/\p{Default_Ignorable_Code_Point}/gu, ""));
}
