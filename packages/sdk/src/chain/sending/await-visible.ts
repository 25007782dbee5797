// Rollups give a receipt before its block exists. Until then, reads return the old state, and a caller that decides by
// them pays again.
import { getChainTimeouts } from "@quorate/chain/internal";
import { pause, RetryableError } from "@quorate/core/internal";
import type { Hex, TransactionReceipt } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { findConfirmedBlock } from "../reading/confirmed-block.ts";
import { findReceipt } from "./find-receipt.ts";
import type { WriteOptions } from "./types.ts";

/** Whether reads show a receipt's block with this many confirmations. False if the RPC endpoint doesn't respond. */
export async function isConfirmed(
  client: MarketClient,
  { blockNumber }: TransactionReceipt,
  confirmations: number,
): Promise<boolean> {
  try {
    return (await findConfirmedBlock(client, confirmations)) >= blockNumber;
  } catch {
    return false;
  }
}

/**
 * Waits until reads show a transaction that has a receipt.
 *
 * @returns Its current receipt, since an early one can change.
 * @throws RetryableError `TRANSACTION_UNKNOWN`
 */
export async function awaitVisible(
  client: MarketClient,
  early: TransactionReceipt,
  { signal, timeoutMs = getChainTimeouts(client.chainId).receiptMs }: Pick<WriteOptions, "signal" | "timeoutMs"> = {},
): Promise<TransactionReceipt> {
  const hash = early.transactionHash;
  const until = performance.now() + timeoutMs;

  let receipt: TransactionReceipt | undefined = early;
  while (receipt === undefined || !(await isConfirmed(client, receipt, 1))) {
    if (performance.now() > until) throw notConfirmed(hash);

    await pause(client.public.pollingInterval, signal);
    receipt = await findReceipt(client, hash).catch(() => undefined);
  }
  return receipt;
}

/** The error for a transaction that wasn't confirmed before the timeout. */
export function notConfirmed(hash: Hex, cause?: unknown): RetryableError {
  return new RetryableError(
    "TRANSACTION_UNKNOWN",
    `Transaction ${hash} wasn't confirmed in time. It may still be mined. ` +
      "Look for its hash before you send anything again.",
    { cause, details: { hash } },
  );
}
