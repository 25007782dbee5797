import { type DrawSource, type SeedSource, settingsOf } from "@quorate/programs/internal";
import type { Address, PublicClient } from "viem";
import { type DrawFacts, describeBlockMaker, describeCommitted } from "../verdict/describe-draw.ts";
import type { CertificateWording } from "../verdict/wording.ts";
import { checkCommitment, checkSignature } from "./check-commitment.ts";
import { checkDraw } from "./check-draw.ts";

/** A draw whose settings are all known to its program, and each given once. Hashes are in hex without `0x`. */
type Draw = {
  readonly program: string;
  readonly listHash: string;
  readonly args: readonly string[];
  /** The settings that hold the seed and its source. */
  readonly seedName: string;
  readonly fromName: string;
  readonly requester: Address;
  readonly chainId: number;
  readonly client: PublicClient | undefined;
  readonly wording: CertificateWording;
};

/**
 * Verifies a draw with a commitment in the registry.
 *
 * @returns Undefined if no chain was asked.
 * @throws FatalError `DRAW_REFUSED`; chain read errors.
 */
export async function verifyCommitted(draw: Draw, source: SeedSource): Promise<DrawFacts | undefined> {
  const { program, args, seedName, fromName, listHash, requester, chainId, client, wording } = draw;
  const seed = (settingsOf(args)[seedName] ?? "").replace(/^0x/, "");
  const beacon = await checkSignature(source, seed, chainId);
  if (client === undefined) return undefined;
  const settings = args.filter((arg) => ![seedName, fromName].some((name) => arg.startsWith(`${name}=`)));
  const locked = { list: listHash, program, settings };
  const commitment = await checkCommitment(client, { account: requester, draw: locked, source, seed, beacon });
  return describeCommitted(requester, source, commitment, chainId, wording);
}

/** The same for a draw that was locked by a plain transaction. Nothing on chain counts those. */
export async function verifyNoted(draw: Draw, source: DrawSource): Promise<DrawFacts | undefined> {
  const { program, args, seedName, fromName, listHash, requester, chainId, client, wording } = draw;
  if (client === undefined) return undefined;
  await checkDraw(client, {
    drawn: { source, from: `${fromName}=${settingsOf(args)[fromName]}` },
    draw: { list: listHash, program, settings: args },
    requester,
    chainId,
    seedName,
  });
  return {
    account: requester,
    words: wording.draw.lockedByNote(requester, source.block, describeBlockMaker(chainId, wording)),
    caveat: wording.draw.clauses.note,
  };
}
