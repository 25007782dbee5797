// A count's result has the terms of its counting rule, in English. The web app's build translates this file, so each
// sentence is written whole.

/** A round as `stv` wrote it. */
export type Round = {
  readonly event: string;
  readonly votes: ReadonlyMap<string, unknown>;
  /** The candidates between whom the order for ties decided. Only version 1.2 lists them. */
  readonly tied: readonly string[];
};

type ListNames = (names: readonly string[]) => string;

const START = /^First preferences$/;
const SURPLUS = /^Surplus of (.+) transferred$/s;
const STEP = /^(.+) (?:(defeated)|(excluded)|elected|(elected to the last seats))$/s;

/** Says what happened in each round, and why. An event that can't be taken apart stays as it is. */
export function describeRounds(rounds: readonly Round[], list: ListNames): readonly string[] {
  const candidates = new Set(rounds[0]?.votes.keys());

  return rounds.map((round, index) => {
    const describeStep = (step: string): string | undefined => {
      if (START.test(step)) return "The first choices are counted.";

      const [, owner] = SURPLUS.exec(step) ?? [];
      if (owner !== undefined) return describeSurplus(owner, round.tied, list);

      const [, who = "", defeated, excluded, last] = STEP.exec(step) ?? [];
      const names = splitCandidates(who, candidates);
      if (names === undefined) return undefined;

      // Meek's rule shows the votes that a candidate leaves with. The Scottish rule shows them a round earlier.
      if (defeated) return describeExit(who, round.tied, [round], list);
      if (excluded) return describeExit(who, round.tied, rounds.slice(0, index), list);
      return describeWinners(list(names), names.length, last !== undefined);
    };

    const sentences = round.event.split("; ").map(describeStep);
    return sentences.includes(undefined) ? round.event : sentences.join(" ");
  });
}

function describeWinners(who: string, count: number, isLast: boolean): string {
  if (isLast) {
    return count === 1
      ? `${who} gets the last seat, since nobody else is left.`
      : `${who} get the last seats, since nobody else is left.`;
  }
  return count === 1 ? `${who} has enough votes and is elected.` : `${who} have enough votes and are elected.`;
}

function describeSurplus(name: string, tied: readonly string[], list: ListNames): string {
  const transfer = `The votes that ${name} doesn't need go to the next choices.`;
  if (tied.length === 0) return transfer;

  return [`${list(tied)} have equally many votes to spare, and the order for ties decides.`, transfer].join(" ");
}

/** @param deciding The rounds that can tell candidates apart. The last has the votes that this one leaves with. */
function describeExit(name: string, tied: readonly string[], deciding: readonly Round[], list: ListNames): string {
  const votes = deciding.at(-1)?.votes ?? new Map<string, unknown>();
  const lowest = [...votes.keys()].filter((other) => votes.get(other) === votes.get(name));
  const neverApart = lowest.filter((other) =>
    deciding.every((round) => round.votes.get(other) === round.votes.get(name)),
  );

  const drawn = tied.length > 0 ? tied : neverApart;
  if (drawn.length > 1)
    return `${list(drawn)} tie for the fewest votes. ${name} comes first in the order for ties, and is out.`;

  return lowest.length > 1
    ? `${list(lowest)} tie for the fewest votes. ${name} had fewer in an earlier round, and is out.`
    : `${name} has the fewest votes and is out.`;
}

/** Splits at commas, which names can have too. Undefined unless all are candidates. */
function splitCandidates(text: string, candidates: ReadonlySet<string>): readonly string[] | undefined {
  const pieces = text.split(", ");
  const names: string[] = [];
  while (pieces.length > 0) {
    const last = pieces.findLastIndex((_, end) => candidates.has(pieces.slice(0, end + 1).join(", ")));
    if (last < 0) return undefined;
    names.push(pieces.splice(0, last + 1).join(", "));
  }
  return names;
}
