import { getChainTimeouts } from "@quorate/chain";
import { pause } from "@quorate/core";
import type { Hex } from "viem";
import { type BlockHead, getBlockHead } from "../internal/head.ts";
import { explain, type RequesterContext } from "./context.ts";

/** What a settled job's result is waiting for. */
export type ChainWait = {
  readonly jobId: Hex;
  /** Providers deliver only once the settlement is final. */
  readonly reason: "finality" | "delivery";
  /** An estimate for finality, and the timeout for a delivery. */
  readonly seconds: number;
};

/**
 * Waits until a block is final by the chain's own clock. It also ends if the chain or its endpoint stops advancing.
 *
 * @param blockNumber Undefined for the latest block.
 * @returns Whether it had to wait.
 * @throws The signal's reason.
 */
export async function waitForFinality(
  { client, confirmations, pollIntervalMs, logger }: RequesterContext,
  blockNumber: number | undefined,
  { signal, onEstimate }: { readonly signal: AbortSignal; readonly onEstimate: (seconds: number) => void },
): Promise<boolean> {
  const { finality, blockMs, lagMs } = getChainTimeouts(client.chainId, confirmations);
  let block: BlockHead | undefined;

  const readRemaining = async (): Promise<{ blocks: number; seconds: number; estimate: number }> => {
    const head = await getBlockHead(client);
    block ??= blockNumber === undefined ? head : await getBlockHead(client, blockNumber);

    const depth = head.number - block.number;
    const age = head.timestamp - block.timestamp;
    const blocks = Math.max(0, finality.blocks - depth);
    const seconds = Math.max(0, finality.seconds - age);
    const secondsPerBlock = depth > 0 && age > 0 ? age / depth : blockMs / 1_000;
    return { blocks, seconds, estimate: Math.ceil(Math.max(seconds, blocks * secondsPerBlock)) };
  };

  let least = Number.POSITIVE_INFINITY;
  let advancedAt = performance.now();
  for (let polls = 0; performance.now() - advancedAt < lagMs; polls++) {
    const left = await readRemaining().catch((error: unknown) => void logger.debug("finality.unread", explain(error)));
    signal.throwIfAborted();
    if (left?.estimate === 0) return polls > 0;

    if (left !== undefined && left.blocks + left.seconds < least) {
      least = left.blocks + left.seconds;
      advancedAt = performance.now();
      onEstimate(left.estimate);
    }
    await pause(pollIntervalMs, signal);
  }
  return true;
}
