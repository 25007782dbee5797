import { getChainTimeouts } from "@quorate/chain/internal";
import { pause } from "@quorate/core/internal";
import type { MarketClient } from "../clients/market-client.ts";
import { hasPendingTransaction } from "./balance-lock.ts";

/** Waits until the account has no pending transaction, or until the receipt timeout. */
export async function untilMined(
  client: MarketClient,
  {
    signal,
    timeoutMs = getChainTimeouts(client.chainId).receiptMs,
  }: { readonly signal?: AbortSignal | undefined; readonly timeoutMs?: number | undefined },
): Promise<void> {
  const limit = Date.now() + timeoutMs;
  while (Date.now() < limit && (await hasPendingTransaction(client)))
    await pause(client.public.pollingInterval, signal);
}
