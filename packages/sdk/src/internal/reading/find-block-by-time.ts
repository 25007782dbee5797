import type { PublicClient } from "viem";
import { read } from "./read.ts";

/**
 * Finds the first block at or after a time, other than the genesis block.
 *
 * @param latest The last block to consider.
 * @returns Undefined if that block is earlier.
 */
export async function findBlockByTime(client: PublicClient, time: number, latest: bigint): Promise<bigint | undefined> {
  const isLate = async (blockNumber: bigint): Promise<boolean> =>
    blockNumber > 0n && (await read(client.getBlock({ blockNumber }))).timestamp >= time;
  if (!(await isLate(latest))) return undefined;
  // It's usually recent, and endpoints forget old blocks: search backward in growing steps, then bisect.
  let [late, step] = [latest, 1n];
  for (; await isLate(late - step); step *= 2n) late -= step;
  for (step /= 2n; step > 0n; step /= 2n) if (await isLate(late - step)) late -= step;
  return late;
}
