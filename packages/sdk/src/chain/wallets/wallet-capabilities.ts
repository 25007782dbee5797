import { numberToHex, withTimeout } from "viem";
import type { MarketClient } from "../clients/market-client.ts";

/** What a wallet can do for an account on the market's chain (EIP-5792). */
export type WalletCapabilities = {
  /** It sends several calls atomically, with one prompt and no account upgrade. */
  readonly isAtomic: boolean;
  /** It lets a paymaster pay for gas: the client's `paymaster`, or its own. */
  readonly takesPaymaster: boolean;
};

type Reported = Readonly<Record<string, { readonly status?: unknown; readonly supported?: unknown } | undefined>>;

/** A wallet app that's asleep on a phone doesn't answer. */
const TIMEOUT_MS = 10_000;

/** Asks the client's wallet what it can do. All false without a wallet, for local accounts, and without an answer. */
export async function getWalletCapabilities({ wallet, chainId }: MarketClient): Promise<WalletCapabilities> {
  let found: Reported = {};
  if (wallet?.account !== undefined && wallet.account.type !== "local") {
    const params = [wallet.account.address, [numberToHex(chainId)]] as const;
    try {
      const ask = (): Promise<object> =>
        wallet.request({ method: "wallet_getCapabilities", params }, { retryCount: 0 });
      const byChain = Object.entries(await withTimeout(ask, { timeout: TIMEOUT_MS }));
      const on = (id: number): Reported | undefined => byChain.find(([key]) => Number(key) === id)?.[1];
      // Chain 0 stands for all chains.
      found = { ...on(0), ...on(chainId) };
    } catch {
      // The wallet doesn't support the method, or declines to answer.
    }
  }
  return {
    // Safe reports `atomicBatch`, from the first draft of EIP-5792.
    isAtomic: found.atomic?.status === "supported" || found.atomicBatch?.supported === true,
    takesPaymaster: found.paymasterService?.supported === true,
  };
}

/**
 * Whether the client's wallet can send several calls atomically, with one prompt and no account upgrade (EIP-5792's
 * `atomic` capability with status `supported`). False without a wallet, and for local accounts.
 */
export async function canBatchCalls(client: MarketClient): Promise<boolean> {
  return (await getWalletCapabilities(client)).isAtomic;
}
