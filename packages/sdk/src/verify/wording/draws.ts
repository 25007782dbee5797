import type { DrawDoubt } from "../findings.ts";

/** What a check says of a draw's seed. `others` is a text of `otherDraws`, and times are in UTC. */
export type DrawWording = {
  readonly typedLabel: string;
  readonly unprovenLabel: string;
  readonly typed: string;
  readonly unchecked: string;
  signed(round: number, beacon: string): string;
  lockedAs(account: string, name: string, time: string): string;
  lockedUnnamed(account: string, time: string): string;
  lockedByNote(account: string, block: bigint, maker: string): string;
  byBlock(block: bigint, maker: string): string;
  byDrand(round: number): string;
  byTestBeacon(round: number): string;
  bySequencer(chain: string): string;
  readonly makers: Readonly<Record<"local" | "builder" | "other", string>>;
  otherDraws(count: number): string;
  lockedOthers(others: string): string;
  named(chainId: number): string;
  readonly unnamed: string;
  readonly clauses: Readonly<Record<DrawDoubt, string | ((others: string) => string)>>;
};

/** The English texts. */
export const drawWording: DrawWording = {
  typedLabel: "typed seed",
  unprovenLabel: "draw not proven fair",
  typed: "The organizer typed the seed, and nothing checked where it comes from. They could have chosen who wins.",
  unchecked: "The chain wasn't asked whether the list was locked before the seed was known.",
  signed: (round, beacon) => `The seed is round ${round} of ${beacon}, and its signature is valid.`,
  lockedAs: (account, name, time) => `Account ${account} locked the list and the settings as "${name}" on ${time} UTC.`,
  lockedUnnamed: (account, time) =>
    `Account ${account} locked the list and the settings without a name on ${time} UTC.`,
  lockedByNote: (account, block, maker) =>
    `Account ${account} locked the list before block ${block}, whose hash is the seed. ${maker} It was locked without an announced name, so other tries can't be ruled out.`,
  byBlock: (block, maker) => `The seed is the hash of block ${block}, which came later. ${maker}`,
  byDrand: (round) => `The seed is round ${round} of drand quicknet, which came later, and its signature is valid.`,
  byTestBeacon: (round) =>
    `The seed is round ${round} of the test beacon, which came later, and its signature is valid. Anybody can predict a test beacon.`,
  bySequencer: (chain) => `The sequencer of ${chain} could have chosen that hash.`,
  makers: {
    local: "Whoever runs this local chain could have chosen that hash.",
    builder:
      "The block's builder could have chosen that hash, and anybody can bid to be the builder, the organizer too.",
    other: "The validator or sequencer that made the block could have chosen that hash.",
  },
  otherDraws: (count) => (count === 0 ? "no other draws" : `${count} other ${count === 1 ? "draw" : "draws"}`),
  lockedOthers: (others) => `The account has locked ${others} on this chain.`,
  named: (chainId) => `It can use this name only once on chain ${chainId}.`,
  unnamed: "Without an announced name, other tries can't be ruled out.",
  clauses: {
    typed: "the organizer typed the seed and could have chosen who wins",
    unchecked: "the seed wasn't checked against the chain",
    date: "the list could have been locked before the draw was announced",
    block: "whoever made a block could have chosen the seed",
    note: "whoever made a block could have chosen the seed, and other tries can't be ruled out",
    testBeacon: "the seed is from a test beacon, which anybody can predict",
    unnamed: (others) =>
      `the draw has no announced name, so other tries can't be ruled out (the account locked ${others})`,
    others: (others) => `the account locked ${others}`,
  },
};
