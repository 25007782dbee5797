import { type Address, type Hex, isAddressEqual } from "viem";
import type { MarketClient } from "../client.ts";

/**
 * Whether another transaction of the account was mined under a number. A missing receipt alone doesn't say so: a node may know the
 * block before the receipt, and whoever is told "replaced" pays again.
 *
 * @param client - market client
 * @param from - sender
 * @param nonce - number of the transaction
 * @param hashes - its versions
 * @returns undefined when the node can't tell
 */
export async function isReplaced(
  client: MarketClient,
  from: Address,
  nonce: number,
  hashes: readonly Hex[],
): Promise<boolean | undefined> {
  const mined = await minedUnder(client, from, nonce);
  return mined === undefined ? undefined : !hashes.includes(mined.hash);
}

/**
 * The transaction of an account that was mined under a number.
 *
 * @param client - market client
 * @param from - sender
 * @param nonce - number
 * @returns undefined when there is none, or the node can't tell
 */
export async function minedUnder(
  client: MarketClient,
  from: Address,
  nonce: number,
): Promise<{ readonly hash: Hex; readonly input: Hex } | undefined> {
  try {
    const blockNumber = await blockWithNumber(client, from, nonce);
    if (blockNumber === undefined) return undefined;
    const { transactions } = await client.public.getBlock({ blockNumber, includeTransactions: true });
    return transactions.find((each) => each.nonce === nonce && isAddressEqual(each.from, from));
  } catch {
    return undefined;
  }
}

/** The block that used a number of the account: searched backwards in growing steps, then by halves. */
async function blockWithNumber(client: MarketClient, address: Address, nonce: number): Promise<bigint | undefined> {
  const isUsedAt = async (blockNumber: bigint): Promise<boolean> =>
    (await client.public.getTransactionCount({ address, blockNumber })) > nonce;
  let used = await client.public.getBlockNumber({ cacheTime: 0 });
  if (!(await isUsedAt(used))) return undefined;
  let free = used;
  for (let step = 1n; free === used; step *= 2n) {
    const earlier = used > step ? used - step : 0n;
    if (earlier === used) return undefined;
    if (await isUsedAt(earlier)) {
      used = earlier;
      free = earlier;
    } else free = earlier;
  }
  while (used - free > 1n) {
    const middle = (used + free) / 2n;
    if (await isUsedAt(middle)) used = middle;
    else free = middle;
  }
  return used;
}
