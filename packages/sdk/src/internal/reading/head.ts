import type { MarketClient } from "../../client.ts";
import { read } from "./read.ts";

/** The fields of the latest block that decisions depend on. */
export type BlockHead = {
  readonly number: number;
  /** Chain time in Unix seconds. */
  readonly timestamp: number;
};

/**
 * Reads a block's number and timestamp, by default the latest one's.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function getBlockHead(client: Pick<MarketClient, "public">, number?: number): Promise<BlockHead> {
  const block = await read(client.public.getBlock(number === undefined ? {} : { blockNumber: BigInt(number) }));
  return { number: Number(block.number), timestamp: Number(block.timestamp) };
}
