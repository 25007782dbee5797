import type { Address } from "viem";
import type { MarketClient } from "./clients/market-client.ts";

/** Writes an amount for a message: in whole tokens if the client knows the token. */
export function describeAmount(client: MarketClient, amount: bigint, token: Address): string {
  return client.formatAmount?.(amount, token) ?? `${amount} base units of ${token}`;
}
