import { FatalError, isQuorateError, QuestionStatus, quoteDigest, RetryableError } from "@quorate/core/internal";
import type { Hex } from "viem";
import { encodeAsk } from "../../chain/actions/ask.ts";
import { encodeExpire } from "../../chain/actions/expire.ts";
import type { Funding } from "../../chain/actions/paying/pay-and-send.ts";
import { readQuestion } from "../../chain/actions/read-question.ts";
import { getBlockHead } from "../../chain/reading/head.ts";
import { resolvePending } from "../../chain/sending/resolve-pending.ts";
import { type JournaledSender, withProgress } from "../../chain/sending/send-journal.ts";
import { type AskerContext, refuseReplaced, requireQuery } from "../context.ts";
import type { QueryPurpose, QueryRecord } from "../storage/record.ts";

/** Options of calls that send a transaction. */
export type SendQueryOptions = {
  /** Stops between steps. It doesn't cancel what was sent, and the next call resumes from there. */
  readonly signal?: AbortSignal;
  /** How long to wait for each receipt, in milliseconds. Default: at least 180,000. */
  readonly timeoutMs?: number;
  /**
   * If the wallet never reported whether it sent a transaction, check its history, and set this to confirm that nothing
   * is pending. Default false.
   */
  readonly nothingIsPending?: boolean;
  /**
   * Asks the wallet to resend a pending transaction with the same nonce and a higher fee. Local accounts do this
   * automatically. Default false.
   */
  readonly raiseFee?: boolean;
};

/** Options of {@link askQuery}. */
export type AskQueryOptions = SendQueryOptions & {
  /**
   * How a shortfall is deposited: by `permit` in the same transaction, by a `deposit` before it, or not at all
   * (`none`). The default, `auto`, uses a call batch (EIP-5792) if the wallet supports it, or else a permit if the
   * token and wallet support that.
   */
  readonly funding?: Funding;
};

/** A query that was asked on chain. */
export type AskedQuery = {
  readonly queryId: Hex;
  /** The quote's digest. */
  readonly questionId: Hex;
  /** The transaction that asked it, if it was sent from this store. */
  readonly hash?: Hex;
  /** Base units in escrow. */
  readonly price: bigint;
  /** Whether it had already been asked, or an earlier transaction was found. */
  readonly resumed: boolean;
};

/**
 * Asks a query, which puts its price in escrow. It checks the chain before sending, journals every transaction
 * before its broadcast, and resumes an earlier call, so a query is paid for only once, even after a crash.
 *
 * @throws FatalError `QUOTE_MISSING`, and the errors of `ask` and `deposit`; RetryableError `QUOTE_EXPIRED`,
 *   `TRANSACTION_UNKNOWN`, `FUNDS_MISSING`, `TOKEN_BALANCE_TOO_LOW`.
 */
export async function askQuery(
  context: AskerContext,
  queryId: Hex,
  options: AskQueryOptions = {},
): Promise<AskedQuery> {
  const { client } = context;
  const record = await requireQuery(context, queryId);
  const { quote, signature } = requireQuote(record);
  const asked = (hash: Hex | undefined, resumed: boolean): AskedQuery => ({
    queryId,
    questionId: quoteDigest(quote, context.domain),
    ...(hash === undefined ? {} : { hash }),
    price: quote.price,
    resumed,
  });

  const isAsked = async (): Promise<boolean> => (await readQuestion(client, quote)).status !== QuestionStatus.None;
  const earlier = record.transactions.findLast(({ purpose }) => purpose === "ask");
  if (await isAsked()) return asked(earlier?.hash, true);

  const sender = createSender(context, queryId, options);
  const finished = await resolvePending(sender, "ask");
  if (finished !== undefined) return asked(finished.hash, true);
  if (quote.expiry <= (await getBlockHead(client)).timestamp) throw quoteExpired();
  await refuseReplaced(context, record.offer, options.signal);

  // Pages that only show a query don't load this.
  const { payAndSend } = await import("../../chain/actions/paying/pay-and-send.ts");
  options.signal?.throwIfAborted();

  const { token, price: needed } = quote;
  const call = encodeAsk({ market: client.market, quote, signature });
  try {
    const { hash } = await payAndSend(sender, "ask", { token, needed, funding: options.funding, call });
    return asked(hash, false);
  } catch (error) {
    // Another user of this store, or this process before a crash, already asked and paid.
    if (isQuorateError(error, "QUESTION_ALREADY_ASKED")) return asked(undefined, true);
    // The wallet may have sped it up while nobody was watching.
    if (isQuorateError(error, "TRANSACTION_REPLACED") && (await isAsked())) return asked(undefined, true);
    throw error;
  }
}

/** The refund for an unanswered query. */
export type RefundedQuery = {
  readonly queryId: Hex;
  /** The transaction that ended the query, if it was sent from this store. */
  readonly hash?: Hex;
  /** The price in base units, now available in the asker's account. */
  readonly amount: bigint;
};

/**
 * Ends a query that its provider didn't answer, which refunds the price and burns the provider's bond.
 *
 * @throws FatalError `QUOTE_MISSING`, `QUERY_NOT_ASKED`, `QUERY_ANSWERED`; the errors of `expire` before the deadline.
 */
export async function refundQuery(
  context: AskerContext,
  queryId: Hex,
  options: SendQueryOptions = {},
): Promise<RefundedQuery> {
  const { client } = context;
  const record = await requireQuery(context, queryId);
  const { quote } = requireQuote(record);
  const amount = quote.price;

  const { status } = await readQuestion(client, quote);
  if (status === QuestionStatus.None) throw notAsked(queryId);
  if (status === QuestionStatus.Answered) {
    throw new FatalError(
      "QUERY_ANSWERED",
      `Query ${queryId} is already answered, so the provider keeps the price. Read the answer.`,
    );
  }
  if (status === QuestionStatus.Expired) return { queryId, amount };

  const sender = createSender(context, queryId, options);
  const finished = await resolvePending(sender, "expire");
  if (finished !== undefined) return { queryId, hash: finished.hash, amount };

  const { sendJournaled } = await import("../../chain/actions/paying/pay-and-send.ts");
  const { hash } = await sendJournaled(sender, "expire", encodeExpire({ market: client.market, quote }));
  return { queryId, hash, amount };
}

/**
 * Returns a record's quote.
 *
 * @throws FatalError `QUOTE_MISSING`
 */
export function requireQuote(record: QueryRecord): NonNullable<QueryRecord["quote"]> {
  if (record.quote !== undefined) return record.quote;
  throw new FatalError(
    "QUOTE_MISSING",
    `There's no price for query ${record.queryId} yet. Get one with the person's consent first.`,
  );
}

/** The error for an expired quote. */
export function quoteExpired(): RetryableError {
  return new RetryableError(
    "QUOTE_EXPIRED",
    "The price expired before you paid. You haven't paid. Ask again, with a new consent.",
  );
}

/** The error for a query that isn't on chain. */
export function notAsked(queryId: Hex): FatalError {
  return new FatalError("QUERY_NOT_ASKED", `Query ${queryId} hasn't been asked and paid for yet. Ask it first.`);
}

/**
 * Waits until the transaction that asks a query is mined. For a local account, it rebroadcasts and bumps the fee as
 * needed.
 *
 * @throws FatalError `QUERY_NOT_ASKED` when it had no effect; RetryableError `TRANSACTION_UNKNOWN`
 */
export async function awaitAskTransaction(context: AskerContext, queryId: Hex, signal?: AbortSignal): Promise<void> {
  const { client } = context;
  const { quote } = requireQuote(await requireQuery(context, queryId));
  const isAsked = async (): Promise<boolean> => (await readQuestion(client, quote)).status !== QuestionStatus.None;
  if ((await isAsked()) || client.wallet?.account === undefined) return;

  const finished = await resolvePending(createSender(context, queryId, signal === undefined ? {} : { signal }), "ask");
  if (finished === undefined && !(await isAsked())) throw notAsked(queryId);
}

/** A sender that journals to the query's record. */
function createSender(context: AskerContext, queryId: Hex, options: SendQueryOptions): JournaledSender<QueryPurpose> {
  return {
    ...context,
    ...options,
    about: { queryId },
    load: () => requireQuery(context, queryId),
    save: async (progress) => context.store.put(withProgress(await requireQuery(context, queryId), progress)),
  };
}
