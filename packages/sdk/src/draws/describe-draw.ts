import { chainOf, isLocalChain } from "@quorate/chain";
import type { SeedSource } from "@quorate/programs";
import type { Address } from "viem";
import type { Commitment } from "./registry.ts";

/** The description of a verified draw. See `VerifiedDraw`. */
export type DrawFacts = {
  readonly words: string;
  readonly caveat?: string;
  readonly account: Address;
  readonly name?: string;
  readonly otherDraws?: number;
};

/** A sentence that says who can choose the hash of a block on a chain. */
export function describeBlockMaker(chainId: number): string {
  const { name = "", title } = chainOf(chainId) ?? {};
  if (isLocalChain(chainId)) return "Whoever runs this local chain could have chosen that hash.";
  if (/^(base|optimism|arbitrum)/.test(name)) return `The sequencer of ${title} could have chosen that hash.`;
  if (/^(ethereum|sepolia|hoodi)/.test(name))
    return "The block's builder could have chosen that hash, and anybody can bid to be the builder, the organizer too.";
  return "The validator or sequencer that made the block could have chosen that hash.";
}

/** Describes a draw whose commitment and seed were verified. */
export function describeCommitted(
  account: Address,
  source: SeedSource,
  { committedAt, drawCount }: Commitment,
  chainId: number,
): DrawFacts {
  const name = "name" in source.id ? source.id.name : undefined;
  const otherDraws = drawCount - 1;
  const others = `${otherDraws === 0 ? "no" : otherDraws} other ${otherDraws === 1 ? "draw" : "draws"}`;
  const time = new Intl.DateTimeFormat("en-GB", { dateStyle: "long", timeStyle: "short", timeZone: "UTC" });
  const [seed, seedCaveat] = describeSeed(source, chainId);
  const triesCaveat =
    name === undefined
      ? `the draw has no announced name, so other tries can't be ruled out (the account locked ${others})`
      : otherDraws > 0 && `the account locked ${others}`;
  const caveat = [seedCaveat, triesCaveat].filter(Boolean).join(", and ");
  const words = [
    `Account ${account} locked the list and the settings ${name === undefined ? "without a name" : `as "${name}"`} on ${time.format(committedAt * 1_000)} UTC.`,
    seed,
    `The account has locked ${others} on this chain.`,
    name === undefined
      ? "Without an announced name, other tries can't be ruled out."
      : `It can use this name only once on chain ${chainId}. ` +
        "Check that this chain, account and name were announced before the list was locked: with others, " +
        "the organizer could have tried again.",
  ].join(" ");
  return { words, account, otherDraws, ...(name === undefined ? {} : { name }), ...(caveat === "" ? {} : { caveat }) };
}

function describeSeed(source: SeedSource, chainId: number): readonly [words: string, caveat?: string] {
  if ("block" in source) {
    const words = `The seed is the hash of block ${source.block}, which came later. ${describeBlockMaker(chainId)}`;
    return [words, "whoever made a block could have chosen the seed"];
  }
  const words = `The seed is round ${source.round} of ${source.beacon}, which came later, and its signature is valid.`;
  if (source.beacon === "drand quicknet") return [words];
  return [`${words} Anybody can predict a test beacon.`, "the seed is from a test beacon, which anybody can predict"];
}
