import { isFaster } from "./block-time.ts";
import { getTiming } from "./chains.ts";
import { isLocalChain } from "./local-chains.ts";
import type { ChainWarning } from "./types.ts";

/**
 * How far below the head a block must be: both this many blocks, and this many seconds by their timestamps. So a faster
 * chain can't shorten the wait, and false timestamps can't reduce the number of blocks.
 */
export type Wait = { readonly blocks: number; readonly seconds: number };

/** What a wait is for: acting on an event, or relying on it for good. */
export type WaitKind = "confirmation" | "finality";

/**
 * Turns a setting in blocks into a {@link Wait}. The blocks stand for the time that they took before any upgrade made
 * the chain faster, up to the chain's usual time for this kind of wait. On a local chain, only blocks count.
 */
export function getWait(chainId: number, kind: WaitKind, blocks: number): Wait {
  if (isLocalChain(chainId)) return { blocks, seconds: 0 };
  const { blockMs, formerBlockMs = blockMs, seconds } = getTiming(chainId);
  return { blocks, seconds: Math.min(seconds[kind], Math.floor((blocks * formerBlockMs) / 1_000)) };
}

/**
 * Warns about a setting in blocks that the chain has outgrown, so that only its time still applies.
 *
 * @param setting Its name for the message, its kind and its value.
 * @param blockMs The chain's current block time.
 */
export function findWaitWarning(
  chainId: number,
  { name, kind, blocks }: { readonly name: string; readonly kind: WaitKind; readonly blocks: number },
  blockMs: number,
): ChainWarning | undefined {
  const { seconds } = getWait(chainId, kind, blocks);
  // Allow for the block that some settings count and others don't.
  if (!isFaster((blocks + 1) * blockMs, seconds * 1_000)) return undefined;
  const usual = getTiming(chainId).seconds[kind];
  const message =
    `The setting ${name} is too low for a block every ${blockMs / 1_000} s, so Quorate waits ${seconds} s instead. ` +
    `For this chain's usual ${usual} s, set it to ${Math.ceil((usual * 1_000) / blockMs)}.`;
  return { code: "short-wait", message };
}

/**
 * Finds a recent block that has completed a wait. It reads no timestamp if the wait is only in blocks, and usually one
 * otherwise.
 *
 * @param getTimestamp Reads a block's timestamp in Unix seconds.
 * @returns Its number, or a negative one if the chain is too young.
 */
export async function findWaitedBlock(
  head: { readonly number: number; readonly timestamp: number },
  { blocks, seconds }: Wait,
  getTimestamp: (number: number) => Promise<number>,
): Promise<number> {
  let depth = blocks;
  while (seconds > 0 && depth <= head.number) {
    const age = head.timestamp - (await getTimestamp(head.number - depth));
    if (age >= seconds) break;

    // Timestamps are whole seconds. So a near miss may only lack one block, and an estimate has to aim further.
    const isNearMiss = depth === blocks && age === seconds - 1;
    const estimate = Math.ceil((depth * (seconds + 1)) / (Math.max(0, age) + 0.5));
    depth = isNearMiss ? depth + 1 : Math.max(depth + Math.ceil((depth + 1) / 8), estimate);
  }
  return head.number - depth;
}
