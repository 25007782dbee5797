import { type Hex, type TransactionReceipt, TransactionReceiptNotFoundError } from "viem";
import type { MarketClient } from "../client.ts";
import { toContractError } from "../errors.ts";

/**
 * The receipt of a transaction, if the chain has one.
 *
 * @param client - market client
 * @param hash - transaction
 * @returns the receipt, or undefined when the node knows none
 */
export async function findReceipt(client: MarketClient, hash: Hex): Promise<TransactionReceipt | undefined> {
  try {
    return await client.public.getTransactionReceipt({ hash });
  } catch (error) {
    if (error instanceof TransactionReceiptNotFoundError) return undefined;
    throw toContractError(error);
  }
}
