import { isLocalChain } from "@quorate/chain";
import { FatalError } from "@quorate/core";
import {
  type Circuit,
  developmentVerifiers,
  type KnownVerifiers,
  parseVerificationKeys,
  type VerificationKeys,
} from "@quorate/proofs";
import type { Address, Hex } from "viem";
import type { MarketClient } from "../client.ts";
import { type Asker, type AskerOptions, createAsker } from "./createAsker.ts";
import type { QueryStore } from "./store.ts";

/** The settings of a network that questions depend on. */
export type QueryNetwork = {
  readonly chainId: number;
  readonly queryMarket?: Address | undefined;
  /** The token to pay in, unless a question names another. */
  readonly token?: Address | undefined;
  /** Code hashes of the accepted verifier contracts, by circuit. */
  readonly verifiers?: Readonly<Record<string, readonly Hex[]>> | undefined;
  /** Their published verification keys, by circuit or code hash. */
  readonly verificationKeys?: Readonly<Record<string, Readonly<Record<string, unknown>>>> | undefined;
  readonly confirmations?: number | undefined;
};

/** What the question workflows act on. `connect` returns one. */
export type QueryClient = Pick<AskerOptions, "clock" | "logger" | "pollIntervalMs" | "fetch"> & {
  /** The RPC endpoints and the wallet. Its `market` is ignored. */
  readonly client: MarketClient;
  readonly network: QueryNetwork;
  /** Holds each question's decryption key and progress. */
  readonly queryStore: QueryStore;
  /** Wraps every step that signs or sends, for example in a lock that other processes see. */
  readonly sending?: (<T>(send: () => Promise<T>, queryId: Hex) => Promise<T>) | undefined;
};

/** The verifiers and verification keys that a network accepts. Local chains also accept those for development. */
export function getTrustedProofs(network: QueryNetwork): {
  readonly verifiers: KnownVerifiers;
  readonly verificationKeys: VerificationKeys;
} {
  const hashes = (circuit: Circuit): readonly Hex[] => [
    ...new Set([
      ...(isLocalChain(network.chainId) ? developmentVerifiers[circuit] : []),
      ...(network.verifiers?.[circuit] ?? []),
    ]),
  ];
  return {
    verifiers: { "sealed-answer": hashes("sealed-answer"), scorecard: hashes("scorecard") },
    verificationKeys: parseVerificationKeys(network.verificationKeys),
  };
}

/**
 * The market client of the network's query market.
 *
 * @throws FatalError `QUERY_MARKET_MISSING`
 */
export function getQueryMarket({ client, network }: QueryClient): MarketClient {
  if (network.queryMarket !== undefined) return { ...client, market: network.queryMarket };
  throw new FatalError(
    "QUERY_MARKET_MISSING",
    "This network has no query market, so it doesn't take questions. Use a network file that names one.",
  );
}

/**
 * The single steps of a client's questions, such as their status, links and receipts.
 *
 * @throws FatalError `QUERY_MARKET_MISSING`
 */
export function getAsker(client: QueryClient): Asker {
  const { network, queryStore } = client;
  return createAsker({
    ...client,
    ...getTrustedProofs(network),
    client: getQueryMarket(client),
    store: queryStore,
    confirmations: network.confirmations ?? 1,
  });
}
