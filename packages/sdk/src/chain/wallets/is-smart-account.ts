import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";
import { isContractCode } from "./is-contract-account.ts";
import { getWalletCapabilities, type WalletCapabilities } from "./wallet-capabilities.ts";

/**
 * Whether the client's account is a contract, deployed or not, so that its signatures don't recover to its address.
 * False for an EIP-7702 account, which signs with its key.
 *
 * @param capabilities The wallet's, if the caller has already asked for them.
 */
export async function isSmartAccount(client: MarketClient, capabilities?: WalletCapabilities): Promise<boolean> {
  const account = client.wallet?.account;
  if (account === undefined || account.type === "local") return false;
  if (account.type === "smart") return true;

  const { address } = account;
  const code = await read(client.public.getCode({ address }));
  if (code !== undefined) return isContractCode(code);

  // A smart account has no code until its first operation. A key can't send atomic batches without delegation code.
  const { isAtomic } = capabilities ?? (await getWalletCapabilities(client));
  if (!isAtomic) return false;

  // Some wallets delegate on first use. Only a key can have sent a transaction.
  return (await read(client.public.getTransactionCount({ address }))) === 0;
}
