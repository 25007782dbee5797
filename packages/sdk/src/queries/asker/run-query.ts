import {
  checkArguments,
  FatalError,
  isQuorateError,
  type OptionNames,
  pause,
  type Quote,
} from "@quorate/core/internal";
import { type Circuit, verificationKeyFor } from "@quorate/proofs/internal";
import type { DomainOffer } from "@quorate/wire/internal";
import type { Hex } from "viem";
import { pickOptions } from "../../common/pick-options.ts";
import { getAsker, getTrustedProofs } from "../client.ts";
import { parseConsentFile } from "../subject/handover.ts";
import type { QueryClient } from "../types.ts";
import type { AskedQuery, AskQueryOptions, RefundedQuery } from "./ask-query.ts";
import type { QueryView } from "./follow-query.ts";
import type { OpenAnswerOptions, OpenedAnswer } from "./open-answer.ts";

/** Which query to run. */
export type RunQueryParameters = {
  /** From `requestConsent`. Don't take it from the consent: that could be for an easier question. */
  readonly queryId: Hex;
  /**
   * The person's consent file as parsed JSON, or only its sealed `consent`. It isn't needed once there's a quote.
   */
  readonly consent?: unknown;
};

/**
 * What the asker agrees to before paying. The quote's price is never above the offer that `requestConsent` returned.
 */
export type QueryProposal = {
  readonly queryId: Hex;
  readonly statement: string;
  readonly quote: Quote;
  /** Set if the answer's proof can't be verified here, which only `withoutKey` allows. */
  readonly lacksKey?: true;
};

/** Progress of a query. A resumed call reports the finished steps again. */
export type QueryEvent =
  | { readonly type: "quoting"; readonly queryId: Hex }
  | ({ readonly type: "quoted" } & QueryProposal)
  | { readonly type: "paying"; readonly queryId: Hex }
  | ({ readonly type: "asked" } & AskedQuery)
  | { readonly type: "status"; readonly queryId: Hex; readonly view: QueryView }
  | ({ readonly type: "refunded" } & RefundedQuery);

/**
 * Callbacks and options of {@link runQuery}. The signal only stops this call, not a query that is already paid for.
 */
export type RunQueryOptions = AskQueryOptions &
  OpenAnswerOptions & {
    readonly onEvent?: ((event: QueryEvent) => void) | undefined;
    /**
     * Asked before paying, unless an earlier call has begun to pay. False ends the call with `QUERY_DECLINED`. Default:
     * agree.
     */
    readonly confirm?: ((proposal: QueryProposal) => boolean | Promise<boolean>) | undefined;
    /**
     * Goes on even if the network has no verification key for the provider's verifier. The proof can't be verified
     * then, so the data provider and an RPC endpoint together could change the answer. Default false.
     */
    readonly withoutKey?: boolean | undefined;
  };

/** An answer. `isProven` is true unless you passed `withoutProof` or `withoutKey`. */
export type QueryOutput = QueryView & OpenedAnswer;

const PARAMETERS: OptionNames<RunQueryParameters> = { queryId: true, consent: true };

/** The last argument of `runQuery`. */
export const RUN_QUERY_OPTIONS: OptionNames<RunQueryOptions> = {
  signal: true,
  timeoutMs: true,
  nothingIsPending: "boolean",
  raiseFee: "boolean",
  funding: { auto: true, permit: true, deposit: true, none: true },
  withoutProof: "boolean",
  onEvent: true,
  confirm: true,
  withoutKey: "boolean",
};

/**
 * Takes a query from the person's consent to its verified answer: gets the quote, pays, waits, verifies the proof
 * and decrypts. If no answer comes in time, it reclaims the payment and throws. Call it again after any interruption: a
 * query is paid once.
 *
 * @throws FatalError `CANNOT_ANSWER`, `QUERY_DECLINED`, `VERIFICATION_KEY_MISSING`, `VERIFIER_UNKNOWN` (nothing was
 *   paid); `QUERY_EXPIRED` (the payment is back); RetryableError if the provider or the chain can't be reached.
 */
export async function runQuery(
  client: QueryClient,
  parameters: RunQueryParameters,
  options: RunQueryOptions = {},
): Promise<QueryOutput> {
  const { queryId } = await startQuery(client, parameters, options);
  return await finishQuery(client, queryId, pickOptions(options, RUN_QUERY_OPTIONS));
}

/**
 * The first step of {@link runQuery}: sends the query with its consent, and returns the provider's quote. Nothing is
 * paid.
 */
async function getQueryQuote(
  client: QueryClient,
  parameters: RunQueryParameters,
  options: RunQueryOptions = {},
): Promise<QueryProposal> {
  // Every payment starts here. The date was fixed by `requestConsent`.
  checkArguments("A query", { parameters: [parameters, PARAMETERS], "last argument": [options, RUN_QUERY_OPTIONS] });
  const { queryId, consent } = parameters;

  const asker = getAsker(client);
  const file = typeof consent === "string" ? { version: 1, query: queryId, consent, notAfter: 0 } : consent;
  const sealed = file === undefined ? undefined : parseConsentFile(file, queryId).consent;
  const isVerifiable = await requireKey(client, queryId, options);
  options.signal?.throwIfAborted();

  options.onEvent?.({ type: "quoting", queryId });
  const { quote } = await sending(client, queryId, options, () => asker.quote(queryId, sealed, options));
  const { statement } = await asker.resume(queryId);
  const proposal: QueryProposal = { queryId, statement, quote, ...(!isVerifiable && { lacksKey: true }) };
  options.onEvent?.({ type: "quoted", ...proposal });
  return proposal;
}

/** The first half of {@link runQuery}: returns once the payment is in escrow. */
export async function startQuery(
  client: QueryClient,
  parameters: RunQueryParameters,
  options: RunQueryOptions = {},
): Promise<AskedQuery> {
  const { confirm, onEvent } = options;
  const proposal = await getQueryQuote(client, parameters, options);
  const asker = getAsker(client);
  const { queryId } = proposal;

  const needsConfirmation = confirm !== undefined && (await asker.resume(queryId)).stage === "quoted";
  if (needsConfirmation && !(await confirm(proposal))) {
    throw new FatalError(
      "QUERY_DECLINED",
      "The query wasn't asked, and you haven't paid. The quote stays valid for a while, so you can still run it.",
      { details: { queryId } },
    );
  }

  onEvent?.({ type: "paying", queryId });
  const asked = await sending(client, queryId, options, () => asker.ask(queryId, options));
  onEvent?.({ type: "asked", ...asked });
  return asked;
}

/** The second half of {@link runQuery}, for a query that is paid: its answer, or the refund. */
export async function finishQuery(
  client: QueryClient,
  queryId: Hex,
  options: RunQueryOptions = {},
): Promise<QueryOutput> {
  checkArguments("A query", { "last argument": [options, RUN_QUERY_OPTIONS] });

  const { signal, onEvent } = options;
  const asker = getAsker(client);
  const onChange = (view: QueryView): void => onEvent?.({ type: "status", queryId, view });

  for (;;) {
    const view = await asker.wait(queryId, { ...options, onChange });
    if (view.stage === "answered") {
      await requireKey(client, queryId, options);
      return { ...view, ...(await getAsker(client).answer(queryId, options)) };
    }

    const refunded = await sending(client, queryId, options, () => asker.refund(queryId, options)).catch(
      (error: unknown) => {
        // The query ended in a block that isn't confirmed yet: by an answer just in time, or by somebody else's
        // refund.
        if (!isQuorateError(error, "QUERY_ANSWERED") && !isQuorateError(error, "QUESTION_NOT_PENDING")) throw error;
      },
    );
    if (refunded !== undefined) {
      onEvent?.({ type: "refunded", ...refunded });
      throw new FatalError(
        "QUERY_EXPIRED",
        `Query ${queryId} was never answered. ` +
          "Your payment is back in your balance for queries, and the provider has lost its bond.",
        { details: { queryId, refunded: refunded.amount.toString() } },
      );
    }

    await pause(client.pollIntervalMs ?? 1_000, signal);
  }
}

function sending<T>(
  client: QueryClient,
  queryId: Hex,
  { signal }: RunQueryOptions,
  send: () => Promise<T>,
): Promise<T> {
  return client.sending === undefined ? send() : client.sending(send, queryId, signal);
}

/** Refuses a query whose proof couldn't be verified, before the consent is used up. False if `withoutKey` excuses it. */
async function requireKey(
  client: QueryClient,
  queryId: Hex,
  { withoutKey, signal }: RunQueryOptions,
): Promise<boolean> {
  const record = await client.queryStore.get(queryId);
  if (record === undefined || hasKey(client, record.offer)) return true;

  // Another process may have begun the query under newer keys.
  await client.refresh?.(signal);
  if (withoutKey !== true) requireVerificationKey(client, record.offer, queryId);
  return hasKey(client, record.offer);
}

function hasKey({ network }: QueryClient, { circuit, verifierCodeHash }: DomainOffer): boolean {
  const { verificationKeys } = getTrustedProofs(network);
  return verificationKeyFor(circuit as Circuit, verifierCodeHash, verificationKeys) !== undefined;
}

/**
 * Refuses an offer whose proofs couldn't be verified.
 *
 * @throws FatalError `VERIFICATION_KEY_MISSING`
 */
export function requireVerificationKey(client: QueryClient, offer: DomainOffer, queryId?: Hex): void {
  if (hasKey(client, offer)) return;

  const { verifier } = offer;
  throw new FatalError(
    "VERIFICATION_KEY_MISSING",
    `The network has no verification key for the verifier ${verifier}, so the answer's proof can't be checked. ` +
      "This call paid nothing. Use a network file with the ceremony's keys, then run the query again.",
    { details: { ...(queryId && { queryId }), verifier } },
  );
}
