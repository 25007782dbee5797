import { type Hex, type TransactionReceipt, TransactionReceiptNotFoundError } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { toContractError } from "../errors/errors.ts";

/** Returns a transaction's receipt, or undefined if the RPC endpoint has none. */
export async function findReceipt(client: MarketClient, hash: Hex): Promise<TransactionReceipt | undefined> {
  try {
    return await client.public.getTransactionReceipt({ hash });
  } catch (error) {
    if (error instanceof TransactionReceiptNotFoundError) return undefined;
    throw toContractError(error);
  }
}
