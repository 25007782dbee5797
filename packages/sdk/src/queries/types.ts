// `connect` imports these types, so they can't depend on the GPL packages.
import type { Clock, Logger } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import type { QueryStore } from "./storage/store.ts";

/** The settings of a network that queries depend on. */
export type QueryNetwork = {
  readonly chainId: number;
  readonly queryMarket?: Address | undefined;
  /** The token to pay in, unless a query names another. */
  readonly token?: Address | undefined;
  /** Code hashes of the accepted verifier contracts, by circuit. */
  readonly verifiers?: Readonly<Record<string, readonly Hex[]>> | undefined;
  /** The current verifiers, by circuit. With one, new queries take only the circuit's last hash in `verifiers`. */
  readonly verifierAddresses?: Readonly<Record<string, Address>> | undefined;
  /** The published verification keys, by circuit or code hash. */
  readonly verificationKeys?: Readonly<Record<string, Readonly<Record<string, unknown>>>> | undefined;
  readonly confirmations?: number | undefined;
};

/** The client that the query workflows take. `connect` returns one as `queries`. */
export type QueryClient = {
  /** The RPC endpoints and the wallet. Its `market` is ignored. */
  readonly client: MarketClient;
  readonly network: QueryNetwork;
  /** Updates `network`. It's called before a query is written, sent and paid for. */
  readonly refresh?: ((signal?: AbortSignal) => Promise<void>) | undefined;
  /** Holds each query's decryption key and progress. */
  readonly queryStore: QueryStore;
  /** Wraps every step that signs or sends, for example in a lock that other processes see. */
  readonly sending?: (<T>(send: () => Promise<T>, queryId: Hex, signal?: AbortSignal) => Promise<T>) | undefined;
  readonly clock?: Clock;
  readonly logger?: Logger;
  /** Default 1,000. */
  readonly pollIntervalMs?: number;
  /** For calls to data providers. */
  readonly fetch?: typeof fetch;
};
