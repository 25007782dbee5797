import { drawRegistryAbi } from "@quorate/abi";
import { quorumRead } from "@quorate/chain/internal";
import type { BeaconName, DrawId, FixedDraw } from "@quorate/programs/internal";
import { type Address, type Hex, keccak256, type PublicClient, stringToHex } from "viem";
import { read } from "../reading/read.ts";
import { getNameKey } from "./draw-name.ts";

/**
 * The address of `DrawRegistry` on every chain. It's never taken from a certificate: each copy of the contract would be
 * another try.
 */
export const DRAW_REGISTRY: Address = "0x7a40666f6556736fcF73Df29A9Fb0b1640BDb95E";

/** What an account committed to. Times are unix seconds. */
export type Commitment = {
  readonly digest: Hex;
  readonly committedAt: number;
  /** The first round or block at or after it decides. */
  readonly seedTime: number;
  /** All draws of the account, this one included. */
  readonly drawCount: number;
};

/** Hashes everything that the winners depend on, other than the seed. The order of the settings doesn't matter. */
export function getDrawDigest({ list, program, settings }: FixedDraw, source: BeaconName | "block"): Hex {
  return keccak256(stringToHex(JSON.stringify(["Quorate draw", 1, list, program, [...settings].sort(), source])));
}

/**
 * Reads a commitment from storage.
 *
 * @param agreement Endpoints that have to give the same answer.
 * @returns Undefined if there's none, or no registry yet.
 */
export async function readCommitment(
  client: PublicClient,
  account: Address,
  id: DrawId,
  agreement: number = 2,
): Promise<Commitment | undefined> {
  const registry = { address: DRAW_REGISTRY, abi: drawRegistryAbi } as const;
  const ask = async (reader: PublicClient): Promise<Commitment | undefined> => {
    if ((await reader.getCode({ address: DRAW_REGISTRY })) === undefined) return undefined;
    const [[digest, committedAt, seedTime, number], count] = await Promise.all([
      reader.readContract({ ...registry, functionName: "commitments", args: [account, getNameKey(id)] }),
      reader.readContract({ ...registry, functionName: "drawCount", args: [account] }),
    ]);
    if (number === 0n) return undefined;
    const drawCount = Math.max(Number(count), Number(number));
    return { digest, committedAt: Number(committedAt), seedTime: Number(seedTime), drawCount };
  };
  return (await read(quorumRead(client, ask, { agreement }))).value;
}

/** How many draws an account has locked. */
export async function readDrawCount(client: PublicClient, account: Address): Promise<number> {
  const ask = async (): Promise<bigint> => {
    if ((await client.getCode({ address: DRAW_REGISTRY })) === undefined) return 0n;
    return client.readContract({
      address: DRAW_REGISTRY,
      abi: drawRegistryAbi,
      functionName: "drawCount",
      args: [account],
    });
  };
  return Number(await read(ask()));
}
