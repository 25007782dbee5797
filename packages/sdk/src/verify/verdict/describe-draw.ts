import { chainOf, getChainFacts, isLocalChain } from "@quorate/chain/internal";
import type { SeedSource } from "@quorate/programs/internal";
import type { Address } from "viem";
import type { Commitment } from "../../chain/draws/registry.ts";
import type { CertificateWording } from "./wording.ts";

/** The description of a verified draw. See `VerifiedDraw`. */
export type DrawFacts = {
  readonly words: string;
  readonly caveat?: string;
  readonly account: Address;
  readonly name?: string;
  readonly otherDraws?: number;
  readonly committedAt?: number;
};

/** A sentence that says who can choose the hash of a block on a chain. */
export function describeBlockMaker(chainId: number, { draw }: CertificateWording): string {
  const { blockMaker = "other" } = getChainFacts(chainId);
  if (isLocalChain(chainId)) return draw.makers.local;
  if (blockMaker === "sequencer") return draw.bySequencer(chainOf(chainId)?.title ?? "");
  return draw.makers[blockMaker];
}

/** Describes a draw whose commitment and seed were verified. */
export function describeCommitted(
  account: Address,
  source: SeedSource,
  { committedAt, drawCount }: Commitment,
  chainId: number,
  wording: CertificateWording,
): DrawFacts {
  const { draw, locale } = wording;
  const name = "name" in source.id ? source.id.name : undefined;
  const otherDraws = drawCount - 1;
  const others = draw.otherDraws(otherDraws);

  const times = new Intl.DateTimeFormat(locale, { dateStyle: "long", timeStyle: "short", timeZone: "UTC" });
  const time = times.format(committedAt * 1_000);

  const getTriesCaveat = (): string | undefined => {
    if (name === undefined) return draw.clauses.unnamed(others);
    return otherDraws > 0 ? draw.clauses.others(others) : undefined;
  };
  const [seed, seedCaveat] = describeSeed(source, chainId, wording);
  const triesCaveat = getTriesCaveat();
  const caveat = seedCaveat && triesCaveat ? wording.and(seedCaveat, triesCaveat) : (seedCaveat ?? triesCaveat);

  const words = [
    name === undefined ? draw.lockedUnnamed(account, time) : draw.lockedAs(account, name, time),
    seed,
    draw.lockedOthers(others),
    name === undefined ? draw.unnamed : draw.named(chainId),
  ].join(" ");

  return {
    words,
    account,
    otherDraws,
    committedAt,
    ...(name === undefined ? {} : { name }),
    ...(caveat ? { caveat } : {}),
  };
}

function describeSeed(
  source: SeedSource,
  chainId: number,
  wording: CertificateWording,
): readonly [words: string, caveat?: string] {
  const { draw } = wording;
  if ("block" in source) return [draw.byBlock(source.block, describeBlockMaker(chainId, wording)), draw.clauses.block];
  if (source.beacon === "drand quicknet") return [draw.byDrand(source.round)];
  return [draw.byTestBeacon(source.round), draw.clauses.testBeacon];
}
