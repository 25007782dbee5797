import { findQuorateError } from "@quorate/chain/internal";
import { type Hex, numberToHex, type PublicClient } from "viem";

/** The fields of a block header that checks rely on. */
export type Header = {
  readonly hash: Hex;
  readonly receiptsRoot?: Hex;
  /** Unix seconds. */
  readonly timestamp: number;
};

type RawHeader = Omit<Header, "timestamp"> & { readonly timestamp: Hex | bigint };

/**
 * Reads the header of a block of any age. A node that has dropped a block's transactions refuses the block, but still
 * serves its header.
 *
 * @throws The error for the block, if its header can't be read either.
 */
export async function readHeader(client: PublicClient, blockNumber: bigint): Promise<Header> {
  const header = await client.getBlock({ blockNumber }).catch(async (refusal: unknown) => {
    const call = { method: "eth_getHeaderByNumber", params: [numberToHex(blockNumber)] };
    const alone = await client.request(call as never).catch((error: unknown) => {
      throw !isQuorumError(refusal) && isQuorumError(error) ? error : refusal;
    });

    if (alone === null) throw refusal;
    return alone as RawHeader;
  });

  return { ...header, timestamp: Number(header.timestamp) };
}

/** `quorumRead` needs to see these: one endpoint may have the block, or two may differ on it. */
export function isQuorumError(error: unknown): boolean {
  return findQuorateError(error)?.code.startsWith("NODES_") === true;
}
