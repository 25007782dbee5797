import { findWaitedBlock, getWait } from "@quorate/chain/internal";
import type { MarketClient } from "../clients/market-client.ts";
import { type BlockHead, getBlockHead, getHeadNumber } from "./head.ts";
import { read } from "./read.ts";

/**
 * Finds a recent block that has this many confirmations, including its own, and is as old as they stand for.
 *
 * @param head The latest block, if it was just read.
 * @returns Its number, which is negative if the chain is too young.
 */
export async function findConfirmedBlock(
  client: MarketClient,
  confirmations: number,
  head?: BlockHead,
): Promise<bigint> {
  const wait = getWait(client.chainId, "confirmation", Math.max(0, confirmations - 1));
  if (head === undefined && wait.seconds === 0) return (await read(getHeadNumber(client))) - BigInt(wait.blocks);
  const getTimestamp = async (number: number): Promise<number> =>
    Number((await read(client.public.getBlock({ blockNumber: BigInt(number) }))).timestamp);
  return BigInt(await findWaitedBlock(head ?? (await getBlockHead(client)), wait, getTimestamp));
}
