import { chainOf, getChainFacts, isLocalChain } from "@quorate/chain/internal";
import type { Address } from "viem";
import type { ComparedDraw } from "../compare/draw.ts";
import { type CaveatData, type Failure, isFailure } from "../findings.ts";
import type { DrawClaim } from "../parse/draw-claim.ts";
import type { CertificateWording } from "../wording/wording.ts";
import { describeFailure } from "./describe-failure.ts";
import { formatTime } from "./format-time.ts";

/** What a check found out about a draw. */
export type VerifiedDraw = {
  /** `skipped`: the seed was typed, or no chain was asked. `unknown`: the chain didn't answer. */
  readonly state: "passed" | "refused" | "unknown" | "skipped";
  /** What it means, in full sentences. It can quote the organizer, so show it as text. */
  readonly words: string;
  /** The seed's claimed source. */
  readonly seed: "beacon" | "block" | "typed";
  /** What the reader has to know before relying on the draw: a clause in lowercase, without a period. */
  readonly caveat?: string;
  /** Account that committed to the draw. */
  readonly account?: Address;
  /** Name under which the draw was announced. */
  readonly name?: string;
  /** How many other draws the account has committed to on this chain, earlier or later. */
  readonly otherDraws?: number;
  /** When the registry recorded the commitment, in Unix seconds. */
  readonly committedAt?: number;
};

/** Words what a check found out about a draw. */
export function describeDraw(
  claim: DrawClaim,
  found: ComparedDraw | Failure,
  wording: CertificateWording,
): VerifiedDraw {
  const { source, requester: account } = claim;
  const seed = getSeedKind(source);
  if (isFailure(found)) {
    const words = describeFailure(found, wording);
    if (found.state !== "unknown") return { state: "refused", seed, words };
    return { state: "unknown", seed, words, caveat: describeDoubts({ doubts: ["unchecked"] }, wording) };
  }

  const { state, doubts, name, otherDraws, committedAt } = found;
  return {
    state,
    seed,
    words: describeSeed(claim, found, wording),
    ...(doubts.length > 0 && { caveat: describeDoubts(found, wording) }),
    ...(state === "passed" && { account }),
    ...(name !== undefined && { name }),
    ...(otherDraws !== undefined && committedAt !== undefined && { otherDraws, committedAt }),
  };
}

/** A draw's doubts as one clause. */
export function describeDoubts(
  { doubts, otherDraws = 0 }: CaveatData["draw"],
  { draw, and }: CertificateWording,
): string {
  return doubts
    .map((doubt) => draw.clauses[doubt])
    .map((clause) => (typeof clause === "string" ? clause : clause(draw.otherDraws(otherDraws))))
    .reduceRight((rest, clause) => and(clause, rest));
}

function describeSeed(
  { source, requester, chainId }: DrawClaim,
  { state, name, otherDraws = 0, committedAt = 0 }: ComparedDraw,
  wording: CertificateWording,
): string {
  const { draw } = wording;
  if (source === undefined) return draw.typed;
  if (state === "skipped")
    return "beacon" in source ? `${draw.signed(source.round, source.beacon)} ${draw.unchecked}` : draw.unchecked;

  const maker = describeBlockMaker(chainId, wording);
  if (!("id" in source)) return draw.lockedByNote(requester, source.block, maker);

  const time = formatTime(committedAt, wording);
  const byBeacon = "beacon" in source && source.beacon === "drand quicknet" ? draw.byDrand : draw.byTestBeacon;
  return [
    name === undefined ? draw.lockedUnnamed(requester, time) : draw.lockedAs(requester, name, time),
    "block" in source ? draw.byBlock(source.block, maker) : byBeacon(source.round),
    draw.lockedOthers(draw.otherDraws(otherDraws)),
    name === undefined ? draw.unnamed : draw.named(chainId),
  ].join(" ");
}

/** Who can choose the hash of a block on a chain. */
function describeBlockMaker(chainId: number, { draw }: CertificateWording): string {
  const { blockMaker = "other" } = getChainFacts(chainId);
  if (isLocalChain(chainId)) return draw.makers.local;
  if (blockMaker === "sequencer") return draw.bySequencer(chainOf(chainId)?.title ?? "");
  return draw.makers[blockMaker];
}

function getSeedKind(source: object | undefined): VerifiedDraw["seed"] {
  if (source === undefined) return "typed";
  return "beacon" in source ? "beacon" : "block";
}
