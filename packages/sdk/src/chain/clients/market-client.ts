import type { MarketDomain } from "@quorate/core";
import type { Account, Address, WalletClient } from "viem";
import type { SendingStore } from "./sending-store.ts";
import type { AnyPublicClient, AnyWalletClient } from "./viem-clients.ts";

/** The client of one market contract: a public client for reads and, for writes, a wallet client with an account. */
export type MarketClient = {
  /** Used to read, simulate and broadcast. */
  readonly public: AnyPublicClient;
  /**
   * A local account signs in this process. Any other account, such as a browser wallet's, signs through its transport.
   */
  readonly wallet?: AnyWalletClient;
  /** The market's chain. Nothing is signed for any other. */
  readonly chainId: number;
  /** Address of the `JobMarket` contract. */
  readonly market: Address;
  /**
   * How many RPC endpoints must agree on a read that money or a secret depends on. They're taken from the `fallback`
   * transport of `public`. With too few, one endpoint's claim is never enough to share your data with anyone. Use 1 for
   * your own endpoint. Default 2.
   */
  readonly agreement?: number;
  /**
   * The maximum fee per gas that a local account signs, in wei. Default 200 gwei. Other wallets show the fee
   * themselves.
   */
  readonly maxFeePerGas?: bigint;
  /**
   * How long a local account's transaction stays pending before its fee is bumped, if gas prices have risen. In
   * milliseconds. Default: three blocks, and at least 30,000.
   */
  readonly outbidAfterMs?: number;
  /**
   * Serializes the account's transactions, so that no nonce or balance is used twice. The default only covers this
   * process. Processes that share an account need a shared store, such as `fileSendingStore` from `@quorate/service`.
   */
  readonly sending?: SendingStore;
  /**
   * Declares that the wallet's transport gives each transaction the account's next unmined nonce, and sends none while
   * an unknown one is pending. An unanswered request and its repetition then can't both be mined, so resuming needs no
   * `nothingIsPending`. Default false.
   */
  readonly hasExplicitNonces?: boolean;
  /** Pays the gas of wallets that take a paymaster (EIP-5792's `paymasterService`). Others pay their own. */
  readonly paymaster?: Paymaster;
  /** Writes amounts in error messages, such as `12.5 USDC`. Without it, or if it returns nothing, they're base units. */
  readonly formatAmount?: ((amount: bigint, token: Address) => string | undefined) | undefined;
};

/** An ERC-7677 paymaster service. The wallet calls it, so its URL isn't secret. */
export type Paymaster = {
  /** The service's URL. */
  readonly url: string;
  /** Passed on to the service, such as the ID of a sponsorship policy. */
  readonly context?: Readonly<Record<string, unknown>> | undefined;
};

/** Returns the chain ID and market address for the EIP-712 domain of a client's market. */
export function getMarketDomain(client: MarketClient): MarketDomain {
  return { chainId: client.chainId, market: client.market };
}

/** A wallet that has an account. */
export type SigningWallet = WalletClient & { readonly account: Account };
