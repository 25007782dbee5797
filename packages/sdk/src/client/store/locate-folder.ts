// Apart from the list of folders, so that commands that only read files load no chain code.
import { isLocalChain } from "@quorate/chain";
import type { Address } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { read } from "../../chain/reading/read.ts";
import { type AccountFolder, toFolder } from "./account-folders.ts";

/** Finds where an account's folder belongs, whether or not it exists. */
export async function locateAccountFolder(
  root: string,
  client: MarketClient,
  { account, fromBlock }: { readonly account: Address; readonly fromBlock: number },
): Promise<AccountFolder> {
  const parts = [client.chainId, client.market.toLowerCase()];
  // A restarted local chain has the same ID and addresses, but none of the earlier jobs.
  if (isLocalChain(client.chainId)) {
    const { hash } = await read(client.public.getBlock({ blockNumber: BigInt(fromBlock) }));
    parts.push(hash.slice(2, 10));
  }

  return toFolder(root, parts.join("-"), account.toLowerCase());
}
