import type { MarketClient } from "../clients/market-client.ts";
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

/** Reads the latest block's number. viem's action shares a pending request, so one call's abort would fail others. */
export async function getHeadNumber(client: Pick<MarketClient, "public">): Promise<bigint> {
  return BigInt(await client.public.request({ method: "eth_blockNumber" }));
}
