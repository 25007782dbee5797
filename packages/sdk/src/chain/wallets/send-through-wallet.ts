import {
  type Hex,
  MethodNotFoundRpcError,
  MethodNotSupportedRpcError,
  type SendTransactionParameters,
  type WalletClient,
} from "viem";
import { sendTransaction } from "viem/actions";
import type { MarketClient } from "../clients/market-client.ts";
import { requireWalletChain, toWalletError } from "./wallet-errors.ts";

/**
 * Asks an external wallet to sign and send a transaction, once.
 *
 * @throws `WRONG_CHAIN`, and the errors of {@link toWalletError}.
 */
export async function sendThroughWallet(client: MarketClient, transaction: object, signal?: AbortSignal): Promise<Hex> {
  await requireWalletChain(client);
  signal?.throwIfAborted();

  const wallet = client.wallet as WalletClient;
  const parameters = {
    ...transaction,
    account: wallet.account,
    chain: wallet.chain ?? null,
  } as SendTransactionParameters;
  try {
    return await (wallet.account?.type === "json-rpc"
      ? sendTransaction(withoutResend(wallet), parameters)
      : wallet.sendTransaction(parameters));
  } catch (cause) {
    throw toWalletError("transaction", cause);
  }
}

/**
 * After some errors, viem asks again with `wallet_sendTransaction` and throws the second error. That can pay twice, or
 * pass off a lost reply as a refusal. This client allows it only if the wallet lacks `eth_sendTransaction`.
 */
function withoutResend(wallet: WalletClient): WalletClient {
  let isMissing = false;
  const request = async (call: { readonly method: string }, options: object): Promise<unknown> => {
    // This error makes viem throw the first one.
    if (call.method === "wallet_sendTransaction" && !isMissing)
      throw new MethodNotFoundRpcError(new Error("not asked"));
    try {
      return await wallet.request(call as never, options);
    } catch (error) {
      isMissing = error instanceof MethodNotFoundRpcError || error instanceof MethodNotSupportedRpcError;
      throw error;
    }
  };
  // viem remembers the outcome by client ID.
  return { ...wallet, uid: `${wallet.uid}/${Math.random()}`, request } as WalletClient;
}
