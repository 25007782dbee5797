import { type Clock, type Logger, silentLogger, systemClock } from "@quorate/core/internal";
import {
  type ConsentRequest,
  createReceipt,
  type KnownVerifiers,
  parseStatement,
  type Receipt,
  type VerificationKeys,
} from "@quorate/proofs/internal";
import { createDomainClient, type DomainOffer, type SignedQuote } from "@quorate/wire/internal";
import type { Hex } from "viem";
import { getMarketDomain, type MarketClient } from "../../chain/clients/market-client.ts";
import { type AskerContext, exclusively, requireQuery } from "../context.ts";
import { makeShortLink, receiveConsent, type ShortLinkParameters } from "../short-link.ts";
import type { QueryRecord } from "../storage/record.ts";
import type { QueryStore } from "../storage/store.ts";
import type { ConsentFile } from "../subject/handover.ts";
import {
  type AskedQuery,
  type AskQueryOptions,
  askQuery,
  type RefundedQuery,
  refundQuery,
  requireQuote,
  type SendQueryOptions,
} from "./ask-query.ts";
import { findAnswer } from "./find-answer.ts";
import { type QueryView, viewQuery, type WaitForQueryOptions, waitForQuery } from "./follow-query.ts";
import { type OpenAnswerOptions, type OpenedAnswer, openAnswer } from "./open-answer.ts";
import type { PreparedQuery, PrepareQueryParameters } from "./prepare-query.ts";

/** Options of {@link createAsker}. */
export type AskerOptions = {
  /** A query market client with the asker's wallet. */
  readonly client: MarketClient;
  readonly store: QueryStore;
  /** The code hashes of the accepted verifiers, by circuit. No other verifier is used. */
  readonly verifiers: KnownVerifiers;
  /** Verification keys from a trusted setup (see `parseVerificationKey`). The development keys are built in. */
  readonly verificationKeys?: VerificationKeys;
  /** Whether a ceremony has replaced an offer's verifier, which then only serves paid queries. Default: never. */
  readonly isReplaced?: (offer: DomainOffer, signal?: AbortSignal) => Promise<boolean>;
  readonly clock?: Clock;
  readonly logger?: Logger;
  /** Blocks to wait for an answer or a transaction, including its own. Default 1. */
  readonly confirmations?: number;
  /** How often to poll the chain, in milliseconds. Default 1,000. */
  readonly pollIntervalMs?: number;
  /** For calls to data providers. Default: the global `fetch`. */
  readonly fetch?: typeof fetch;
};

/** The individual steps of a query, from statement to receipt. Each is safe to repeat after an interruption. */
export type Asker = {
  /** Creates and stores a query, and returns the request for the subject's consent. */
  prepare(parameters: PrepareQueryParameters): Promise<PreparedQuery>;
  /** Returns that consent request again. */
  consentRequest(queryId: Hex): Promise<ConsentRequest>;
  /**
   * Uploads the encrypted consent request to relays, and returns a link of about 60 characters for a QR code. The link
   * stays the same after a reload.
   */
  shortLink(queryId: Hex, parameters: ShortLinkParameters): Promise<string>;
  /** Waits for a consent that is given through the short link. */
  consent(queryId: Hex, parameters: Pick<ShortLinkParameters, "relays" | "signal">): Promise<ConsentFile>;
  /**
   * Sends the encrypted query to the provider, and gets its quote. The consent can be left out if the query is
   * already stored, unless it has to be sent again under a newer root.
   */
  quote(queryId: Hex, consent?: string, options?: { readonly signal?: AbortSignal }): Promise<SignedQuote>;
  /** Asks the query on chain, and puts the price in escrow. It never pays twice. */
  ask(queryId: Hex, options?: AskQueryOptions): Promise<AskedQuery>;
  /** Waits until it is answered, expired or overdue. */
  wait(queryId: Hex, options?: WaitForQueryOptions): Promise<QueryView>;
  /** Verifies the answer's proof and decrypts it, both locally, so the decryption key is never sent anywhere. */
  answer(queryId: Hex, options?: OpenAnswerOptions): Promise<OpenedAnswer>;
  /** Reclaims the price if the provider didn't answer in time. */
  refund(queryId: Hex, options?: SendQueryOptions): Promise<RefundedQuery>;
  /** Creates a receipt to show to others. It reveals both the question and the answer. */
  receipt(queryId: Hex): Promise<Receipt>;
  /** Returns a query's current status. */
  resume(queryId: Hex): Promise<QueryView>;
  /** Lists all stored queries, oldest first. */
  list(): Promise<readonly QueryRecord[]>;
};

// Pages that only show a query don't load these.
const loadPrepare = () => import("./prepare-query.ts");
const loadQuote = () => import("./quote-query.ts");

/** Creates an asker. It's stateless: everything is either in the store or on chain. */
export function createAsker(options: AskerOptions): Asker {
  const context = createAskerContext(options);
  return {
    prepare: async (parameters) => (await loadPrepare()).prepareQuery(context, parameters),
    consentRequest: async (queryId) => (await loadPrepare()).buildConsentRequest(await requireQuery(context, queryId)),
    async shortLink(queryId, parameters) {
      const record = await requireQuery(context, queryId);
      return makeShortLink(record, (await loadPrepare()).buildConsentRequest(record), parameters);
    },
    consent: async (queryId, parameters) => receiveConsent(await requireQuery(context, queryId), parameters),
    quote: (queryId, consent, call = {}) =>
      exclusively(context, queryId, async () => (await loadQuote()).quoteQuery(context, queryId, consent, call.signal)),
    ask: (queryId, call) => exclusively(context, queryId, () => askQuery(context, queryId, call)),
    wait: (queryId, call) => waitForQuery(context, queryId, call),
    answer: (queryId, call) => openAnswer(context, queryId, call),
    refund: (queryId, call) => exclusively(context, queryId, () => refundQuery(context, queryId, call)),
    async receipt(queryId) {
      const record = await requireQuery(context, queryId);
      const { cipher, nullifier, proof, transaction } = await findAnswer(context, record);
      const { chainId, market, asker, provider, nonce, subjectKey, subjectNonce, person, k } = record;
      const receipt = createReceipt({
        question: {
          chainId,
          market,
          provider,
          asker,
          verifier: record.offer.verifier,
          nonce,
          subjectKey,
          subjectNonce,
          person,
          statement: parseStatement(record.statement),
          k,
        },
        quote: requireQuote(record).quote,
        cipher,
        nullifier,
        proof,
        transaction,
      });
      return record.spelling === undefined ? receipt : { ...receipt, spelling: record.spelling };
    },
    resume: async (queryId) => viewQuery(context, await requireQuery(context, queryId)),
    list: () => context.store.list(),
  };
}

/** Fills in the defaults of an asker's options. */
export function createAskerContext(options: AskerOptions): AskerContext {
  return {
    client: options.client,
    domain: getMarketDomain(options.client),
    store: options.store,
    verifiers: options.verifiers,
    verificationKeys: options.verificationKeys,
    isReplaced: options.isReplaced,
    clock: options.clock ?? systemClock,
    logger: options.logger ?? silentLogger,
    confirmations: options.confirmations ?? 1,
    pollIntervalMs: options.pollIntervalMs ?? 1_000,
    connect: (url, signal) => createDomainClient({ url, signal, fetch: options.fetch }),
  };
}
