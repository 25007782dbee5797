import { FatalError, RetryableError } from "@quorate/core";
import { type DrawSource, type FixedDraw, readDrawSource } from "@quorate/programs/internal";
import type { Address, PublicClient } from "viem";
import { isLockedByNote } from "../../verify/compare/draw.ts";
import { isFailure, refused } from "../../verify/findings.ts";
import { readNote } from "../../verify/read/read-draw.ts";
import { describeFailure } from "../../verify/verdict/describe-failure.ts";
import { certificateWording } from "../../verify/wording/wording.ts";

/** A draw whose seed is a block hash. */
export type DrawnByBlock = {
  readonly source: DrawSource;
  /** The argument that names the seed's source. */
  readonly from: string;
};

/**
 * Reads from a program's arguments whether its seed is a block hash.
 *
 * @returns Undefined if it isn't a draw, or its seed has another source.
 */
export function drawnByBlock(args: readonly string[]): DrawnByBlock | undefined {
  for (const from of args) {
    const source = readDrawSource(getValue(from));
    if (source !== undefined) return { source, from };
  }
  return undefined;
}

/** Parameters of {@link checkDraw}. */
export type CheckDrawParameters = {
  readonly drawn: DrawnByBlock;
  /** The list and the program. Its settings are all of the arguments, including the seed and its source. */
  readonly draw: FixedDraw;
  /** The account that requested the draw. */
  readonly requester: Address;
  readonly chainId: number;
};

/**
 * Verifies on chain that a draw's list, program and settings were locked before anyone could know its seed.
 *
 * @param publicClient With a `fallback` transport, its RPC endpoints must agree.
 * @throws FatalError `DRAW_REFUSED` if someone could have chosen the winners; RetryableError `NODE_UNREACHABLE`,
 *   `NODE_REFUSED`.
 */
export async function checkDraw(
  publicClient: PublicClient,
  { drawn: { source, from }, draw, requester, chainId }: CheckDrawParameters,
): Promise<void> {
  const reading = await readNote(publicClient, source);
  if (isFailure(reading)) throw new RetryableError("NODE_REFUSED", describeFailure(reading, certificateWording));

  const others = draw.settings.filter((arg) => arg !== from);
  // The program uses this argument as its seed, even if another one holds the block hash.
  const named = others.find((arg) => arg.startsWith("seed="));
  const seed = named ?? others.find((arg) => arg.endsWith(`=${reading.blockHash}`)) ?? "";

  const locked = { ...draw, settings: others.filter((arg) => arg !== seed) };
  const hasUniqueNames = new Set(draw.settings.map((arg) => arg.split("=")[0])).size === draw.settings.length;
  if (hasUniqueNames && isLockedByNote({ requester, chainId, locked, seed: getValue(seed) }, source, reading)) return;

  const failure = refused({ code: "otherNote", from: getValue(from) });
  throw new FatalError("DRAW_REFUSED", describeFailure(failure, certificateWording));
}

function getValue(arg: string): string {
  return arg.slice(arg.indexOf("=") + 1);
}
