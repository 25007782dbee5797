import { isLocalChain } from "@quorate/chain";
import { FatalError } from "@quorate/core";
import {
  type Circuit,
  developmentVerifiers,
  type KnownVerifiers,
  parseVerificationKeys,
  type VerificationKeys,
} from "@quorate/proofs/internal";
import type { Hex } from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { type Asker, type AskerOptions, createAsker } from "./asker/create-asker.ts";
import { isVerifierReplaced } from "./replaced-verifier.ts";
import type { QueryClient, QueryNetwork } from "./types.ts";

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
    "This network has no query market, so it doesn't take queries. Use a network file that names one.",
  );
}

/**
 * Returns the asker behind a query client, for individual steps such as status, links and receipts.
 *
 * @throws FatalError `QUERY_MARKET_MISSING`
 */
export function getAsker(client: QueryClient): Asker {
  return createAsker(toAskerOptions(client));
}

/** The options of the asker behind a query client. */
export function toAskerOptions(client: QueryClient): AskerOptions {
  const { network, queryStore } = client;
  return {
    ...client,
    ...getTrustedProofs(network),
    client: getQueryMarket(client),
    store: queryStore,
    confirmations: network.confirmations ?? 1,
    async isReplaced({ circuit, verifierCodeHash }, signal) {
      await client.refresh?.(signal);
      return isVerifierReplaced(client.network, circuit, verifierCodeHash);
    },
  };
}
