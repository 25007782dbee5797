import { quorumRead } from "@quorate/chain/internal";
import { FatalError } from "@quorate/core";
import type { FixedDraw, SeedSource } from "@quorate/programs/internal";
import type { Address, PublicClient } from "viem";
import { type Beacon, getBeacons, getRoundFrom, verifyRound } from "../../chain/draws/beacons.ts";
import { isDrawName } from "../../chain/draws/draw-name.ts";
import { type Commitment, getDrawDigest, readCommitment } from "../../chain/draws/registry.ts";
import { readHeader } from "../../chain/reading/header.ts";
import { read } from "../../chain/reading/read.ts";

/**
 * Runs the offline checks: the name is valid, and the seed is the randomness of a round that the beacon signed.
 *
 * @param seed In hex without `0x`.
 * @returns The beacon. Undefined where a block decides.
 * @throws FatalError `DRAW_REFUSED`
 */
export async function checkSignature(source: SeedSource, seed: string, chainId: number): Promise<Beacon | undefined> {
  if ("name" in source.id && !isDrawName(source.id.name))
    throw refused("The draw's name has hidden or unusual characters, so it could pass for another draw");
  if ("block" in source) return undefined;
  const beacon = getBeacons(chainId).find(({ name }) => name === source.beacon);
  if (beacon === undefined) throw refused("The seed is from a test beacon, which counts only on a local chain");
  if ((await verifyRound(beacon, source.round, source.signature)) !== seed)
    throw refused(`The seed isn't round ${source.round} of ${beacon.name}`);
  return beacon;
}

/**
 * Checks that the account committed to exactly this draw, and that the commitment leads to this round or block and no
 * other.
 *
 * @param parameters `beacon` is what {@link checkSignature} returned.
 * @throws FatalError `DRAW_REFUSED`; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function checkCommitment(
  client: PublicClient,
  parameters: {
    readonly account: Address;
    readonly draw: FixedDraw;
    readonly source: SeedSource;
    readonly seed: string;
    readonly beacon: Beacon | undefined;
  },
): Promise<Commitment> {
  const { account, draw, source, seed, beacon } = parameters;
  const commitment = await readCommitment(client, account, source.id);
  if (commitment === undefined) throw refused(`Account ${account} didn't lock this draw on chain`);
  const { digest, committedAt, seedTime } = commitment;
  if (digest !== getDrawDigest(draw, beacon?.name ?? "block"))
    throw refused("The list, the program, the settings or the seed's source aren't the ones that were locked");
  if (seedTime - committedAt < (beacon?.margin ?? 1))
    throw refused("The seed came so soon after the list was locked that it could have been known");
  const isLockedIn =
    "block" in source
      ? await isFirstBlock(client, source.block, seedTime, seed)
      : beacon !== undefined && source.round === getRoundFrom(beacon, seedTime);
  if (!isLockedIn) throw refused("The seed isn't from the round or block that was locked in");
  return commitment;
}

async function isFirstBlock(client: PublicClient, block: bigint, time: number, hash: string): Promise<boolean> {
  const { value } = await read(
    quorumRead(client, (reader) => Promise.all([readHeader(reader, block - 1n), readHeader(reader, block)])),
  );
  const [before, decides] = value;
  return before.timestamp < time && decides.timestamp >= time && decides.hash === `0x${hash}`;
}

function refused(why: string): FatalError {
  return new FatalError("DRAW_REFUSED", `${why}. The organizer could have chosen who wins.`);
}
