import type { MarketDomain } from "@quorate/core";
import type { Account, Address, PublicClient, WalletClient } from "viem";
import type { SendingStore } from "./sending-store.ts";

/** What an action needs to reach one market: a node to read from and, for writes, a wallet with an account. */
export type MarketClient = {
  /** Reads, simulates, broadcasts. */
  readonly public: PublicClient;
  /** Signs. A local account signs in this process, any other account through its transport (a browser wallet). */
  readonly wallet?: WalletClient;
  /** Chain that the market is on; nothing is signed for another one. */
  readonly chainId: number;
  /** Address of the `JobMarket` contract. */
  readonly market: Address;
  /**
   * Nodes that must say the same where money or a secret hangs on it. Default 2: the nodes are those of a `fallback` transport of `public`.
   * With fewer nodes, what nobody but the node says is not enough to show anybody your data. 1: the node is your own.
   */
  readonly agreement?: number;
  /**
   * Highest fee per unit of gas that a local account signs, wei. Default 200 gwei. Other accounts' wallets show the fee themselves.
   */
  readonly maxFeePerGas?: bigint;
  /**
   * How long a transaction of a local account waits before it is signed again with a higher fee, if gas costs more than it offers;
   * milliseconds. Default 30,000.
   */
  readonly outbidAfterMs?: number;
  /**
   * Orders everything that is sent with the account, and counts its money once. Default: within this process. Several processes that
   * sign with one account need a common store: `fileSendingStore` of `@quorate/service`, or your own.
   */
  readonly sending?: SendingStore;
};

/**
 * EIP-712 domain facts of the client's market.
 *
 * @param client - market client
 * @returns chain id and address of the market
 */
export function domainOf(client: MarketClient): MarketDomain {
  return { chainId: client.chainId, market: client.market };
}

/** A wallet that has an account. */
export type SigningWallet = WalletClient & { readonly account: Account };
