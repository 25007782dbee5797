// RPC endpoints index only recent transactions by hash. An older one is read by its position in its block.
import { type Hex, type PublicClient, type Transaction, TransactionNotFoundError } from "viem";

/**
 * Gets a transaction whose block is known.
 *
 * @param guide - Tells its position in the block. That's only a hint, since `reader` has to confirm what is there.
 * @throws viem's `TransactionNotFoundError`, `BlockNotFoundError`
 */
export async function getMinedTransaction(
  reader: PublicClient,
  { hash, blockNumber }: { readonly hash: Hex; readonly blockNumber: bigint },
  guide: PublicClient = reader,
): Promise<Transaction> {
  try {
    return await reader.getTransaction({ hash });
  } catch (error) {
    if (!(error instanceof TransactionNotFoundError)) throw error;

    const index = (await guide.getBlock({ blockNumber })).transactions.indexOf(hash);
    const found = index < 0 ? undefined : await reader.getTransaction({ blockNumber, index });
    if (found?.hash !== hash) throw error;
    return found;
  }
}
