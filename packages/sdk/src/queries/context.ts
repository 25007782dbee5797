import { type Clock, FatalError, type Logger, type MarketDomain, Mutex } from "@quorate/core/internal";
import type { KnownVerifiers, VerificationKeys } from "@quorate/proofs/internal";
import type { DomainClient, DomainOffer } from "@quorate/wire/internal";
import type { Hex } from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import type { QueryRecord } from "./storage/record.ts";
import type { QueryStore } from "./storage/store.ts";

/** The dependencies that an asker's functions share. */
export type AskerContext = {
  /** The query market's client. */
  readonly client: MarketClient;
  readonly domain: MarketDomain;
  readonly store: QueryStore;
  readonly verifiers: KnownVerifiers;
  /** Keys from a trusted setup, for verifying proofs. */
  readonly verificationKeys?: VerificationKeys | undefined;
  readonly isReplaced?: ((offer: DomainOffer, signal?: AbortSignal) => Promise<boolean>) | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Blocks to wait for an answer or a transaction, including its own. */
  readonly confirmations: number;
  readonly pollIntervalMs: number;
  /** Creates the client for a data provider. */
  connect(url: string, signal?: AbortSignal): DomainClient;
};

const running = new WeakMap<QueryStore, Map<Hex, Mutex>>();

/**
 * Serializes changes to a query across all clients in this process that share its store. Two concurrent quotes would
 * encrypt two queries to one single-use key. Separate processes need their own lock.
 */
export function exclusively<T>({ store }: AskerContext, queryId: Hex, body: () => Promise<T>): Promise<T> {
  const mutexes = running.get(store) ?? new Map<Hex, Mutex>();
  running.set(store, mutexes);
  const mutex = mutexes.get(queryId) ?? new Mutex();
  mutexes.set(queryId, mutex);
  return mutex.run(body);
}

/** Merges a change into a query's latest record, so that concurrent updates aren't lost, and returns the new record. */
export async function addToQuery(
  context: AskerContext,
  queryId: Hex,
  change: Partial<QueryRecord>,
): Promise<QueryRecord> {
  const record = { ...(await requireQuery(context, queryId)), ...change };
  await context.store.put(record);
  return record;
}

/**
 * Loads a query's record.
 *
 * @throws FatalError `QUERY_UNKNOWN`, `QUERY_OF_OTHER_MARKET`.
 */
export async function requireQuery(context: AskerContext, queryId: Hex): Promise<QueryRecord> {
  const record = await context.store.get(queryId);
  if (record === undefined) {
    throw new FatalError(
      "QUERY_UNKNOWN",
      `This store doesn't have query ${queryId}. Use the one where you asked it. ` +
        "Without its answer key nobody can read the answer.",
      { details: { queryId } },
    );
  }
  const { chainId, market } = context.domain;
  if (record.chainId !== chainId || record.market.toLowerCase() !== market.toLowerCase()) {
    throw new FatalError(
      "QUERY_OF_OTHER_MARKET",
      `Query ${queryId} belongs to market ${record.market} on chain ${record.chainId}, ` +
        `but this client is for ${market} on chain ${chainId}.`,
      { details: { queryId } },
    );
  }
  return record;
}

/**
 * Stops an unpaid query whose verifier was replaced, since its keys may be compromised.
 *
 * @throws FatalError `VERIFIER_UNKNOWN`
 */
export async function refuseReplaced(context: AskerContext, offer: DomainOffer, signal?: AbortSignal): Promise<void> {
  if (!(await context.isReplaced?.(offer, signal))) return;

  const { verifier, circuit, verifierCodeHash: found } = offer;
  throw new FatalError(
    "VERIFIER_UNKNOWN",
    `The market has replaced the keys of the verifier ${verifier}. You haven't paid. ` +
      "Start a new query once the data provider has moved to the current keys.",
    { details: { verifier, circuit, found } },
  );
}
