import { type Address, type Hex, isAddressEqual } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { getHeadNumber } from "../reading/head.ts";

/**
 * Whether another transaction was mined with this nonce. A missing receipt doesn't prove it: an endpoint may have the
 * block before the receipt, and a caller that is told "replaced" pays again.
 *
 * @param hashes All versions of the transaction.
 * @returns Undefined if the RPC endpoint can't tell.
 */
export async function isReplaced(
  client: MarketClient,
  from: Address,
  nonce: number,
  hashes: readonly Hex[],
): Promise<boolean | undefined> {
  const mined = await findMinedByNonce(client, from, nonce);
  return mined === undefined ? undefined : !hashes.includes(mined.hash);
}

/** Finds the account's mined transaction with this nonce. Undefined if there's none, or the RPC endpoint can't tell. */
export async function findMinedByNonce(
  client: MarketClient,
  from: Address,
  nonce: number,
): Promise<{ readonly hash: Hex; readonly input: Hex } | undefined> {
  try {
    const blockNumber = await findBlockByNonce(client, from, nonce);
    if (blockNumber === undefined) return undefined;
    const { transactions } = await client.public.getBlock({ blockNumber, includeTransactions: true });
    return transactions.find((each) => each.nonce === nonce && isAddressEqual(each.from, from));
  } catch {
    return undefined;
  }
}

/** Finds the block that used a nonce, by searching backward in growing steps and then bisecting. */
async function findBlockByNonce(client: MarketClient, address: Address, nonce: number): Promise<bigint | undefined> {
  const isUsedAt = async (blockNumber: bigint): Promise<boolean> =>
    (await client.public.getTransactionCount({ address, blockNumber })) > nonce;

  let used = await getHeadNumber(client);
  if (!(await isUsedAt(used))) return undefined;

  let free = used;
  for (let step = 1n; free === used; step *= 2n) {
    const earlier = used > step ? used - step : 0n;
    if (earlier === used) return undefined;
    if (await isUsedAt(earlier)) used = earlier;
    free = earlier;
  }

  while (used - free > 1n) {
    const middle = (used + free) / 2n;
    if (await isUsedAt(middle)) used = middle;
    else free = middle;
  }
  return used;
}
