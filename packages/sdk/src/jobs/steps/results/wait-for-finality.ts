import { chainOf, getChainTimeouts, parseRpcLimitError } from "@quorate/chain/internal";
import { pause } from "@quorate/core/internal";
import type { Hex } from "viem";
import { type BlockHead, getBlockHead } from "../../../chain/reading/head.ts";
import { shareRead } from "../../../chain/reading/share-read.ts";
import { explain, type RequesterContext } from "../context.ts";
import { getSharedHead } from "../tracking/shared-reads.ts";

/** What a settled job's result is waiting for. */
export type ChainWait = {
  readonly jobId: Hex;
  /**
   * Providers deliver only once the settlement is final. `stalled` ends the wait before that, because the chain or its
   * RPC endpoint has stopped advancing.
   */
  readonly reason: "finality" | "delivery" | "stalled";
  /** The estimate for finality, the timeout for a delivery, or the length of the stall. */
  readonly seconds: number;
};

/** Jobs that were settled together ask for the same block. Its timestamp only times the wait. */
const BLOCK_MAX_AGE_MS = 15_000;

/** How often the latest block is read while finality is still far off. */
const RELAXED_POLL_MS = 4_000;

type Options = {
  readonly signal: AbortSignal;
  readonly stallMs: number;
  readonly onEstimate: (seconds: number) => void;
};

/**
 * Waits until a block is final by the chain's own clock. It gives up after `stallMs` without progress.
 *
 * @param blockNumber Undefined for the latest block.
 * @throws The signal's reason.
 */
export async function waitForFinality(
  { client, confirmations, pollIntervalMs, logger }: RequesterContext,
  blockNumber: number | undefined,
  { signal, stallMs, onEstimate }: Options,
): Promise<"already final" | "final" | "stalled"> {
  const { finality, blockMs } = getChainTimeouts(client.chainId, confirmations);
  let block: BlockHead | undefined;
  let headIntervalMs = pollIntervalMs;

  const getBlock = (number: number): Promise<BlockHead> =>
    shareRead(client, `block ${number}`, BLOCK_MAX_AGE_MS, () => getBlockHead(client, number));

  // Without a preset, the gap to the parent block is all there is to go by.
  const guessBlockTime = async ({ number, timestamp }: BlockHead): Promise<number> => {
    if (chainOf(client.chainId) !== undefined || number === 0) return blockMs / 1_000;
    return Math.max(1, timestamp - (await getBlock(number - 1)).timestamp);
  };

  const readRemaining = async (): Promise<{ blocks: number; seconds: number; estimate: number }> => {
    const head = await getSharedHead({ client, pollIntervalMs: headIntervalMs });
    try {
      block ??= blockNumber === undefined ? head : await getBlock(blockNumber);
    } catch (error) {
      // A block that the endpoint has already dropped is long final.
      const isDropped = parseRpcLimitError(error)?.kind === "pruned" && head.number > Number(blockNumber);
      if (!isDropped) throw error;
      return { blocks: 0, seconds: 0, estimate: 0 };
    }

    // The shared head may be older than the block.
    const depth = Math.max(0, head.number - block.number);
    const age = Math.max(0, head.timestamp - block.timestamp);
    const blocks = Math.max(0, finality.blocks - depth);
    const seconds = Math.max(0, finality.seconds - age);
    const secondsPerBlock = depth > 0 && age > 0 ? age / depth : await guessBlockTime(block);
    return { blocks, seconds, estimate: Math.ceil(Math.max(seconds, blocks * secondsPerBlock)) };
  };

  let minRemaining = Number.POSITIVE_INFINITY;
  let advancedAt = performance.now();
  for (let polls = 0; performance.now() - advancedAt < stallMs; polls++) {
    const left = await readRemaining().catch((error: unknown) => void logger.debug("finality.unread", explain(error)));
    signal.throwIfAborted();
    if (left?.estimate === 0) return polls === 0 ? "already final" : "final";

    if (left !== undefined && left.blocks + left.seconds < minRemaining) {
      minRemaining = left.blocks + left.seconds;
      advancedAt = performance.now();
      onEstimate(left.estimate);
    }

    const dueInMs = advancedAt + (left?.estimate ?? 0) * 1_000 - performance.now();
    headIntervalMs = Math.max(pollIntervalMs, dueInMs > RELAXED_POLL_MS ? RELAXED_POLL_MS : 0);
    await pause(pollIntervalMs, signal);
  }
  return "stalled";
}
