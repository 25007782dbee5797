import type { PublicClient } from "viem";
import { isPruned } from "./probe-history.ts";
import { read } from "./read.ts";

/** By then the search has seen enough blocks to estimate their interval. */
const GUESS_AFTER_STEP = 16n;

/**
 * Finds the first block at or after a time, other than the genesis block.
 *
 * @param latest The last block to consider.
 * @returns Undefined if that block is earlier.
 */
export async function findBlockByTime(client: PublicClient, time: number, latest: bigint): Promise<bigint | undefined> {
  const readTime = async (blockNumber: bigint): Promise<number> =>
    Number((await read(client.getBlock({ blockNumber }))).timestamp);
  const latestTime = latest > 0n ? await readTime(latest) : undefined;
  if (latestTime === undefined || latestTime < time) return undefined;

  // A step may overshoot into pruned blocks, which only matters if the search ends next to one.
  const failures = new Map<bigint, unknown>();
  const isLate = async (blockNumber: bigint): Promise<boolean> => {
    try {
      return blockNumber > 0n && (await readTime(blockNumber)) >= time;
    } catch (error) {
      if (!isPruned(error)) throw error;
      failures.set(blockNumber, error);
      return false;
    }
  };

  // It's usually recent, and endpoints forget old blocks: search backward in growing steps, then bisect.
  let [late, step] = [latest, 1n];
  for (; await isLate(late - step); step *= 2n) {
    late -= step;
    if (step !== GUESS_AFTER_STEP) continue;

    // Where blocks come at a fixed interval, this ends the search.
    const blocksPerSecond = Number(latest - late) / Math.max(1, latestTime - (await readTime(late)));
    const guess = latest - BigInt(Math.floor((latestTime - time) * blocksPerSecond));
    if (guess < late && (await isLate(guess)) && !(await isLate(guess - 1n)) && failures.size === 0) return guess;
  }
  for (step /= 2n; step > 0n; step /= 2n) if (await isLate(late - step)) late -= step;

  if (failures.has(late - 1n)) throw failures.get(late - 1n);
  return late;
}
