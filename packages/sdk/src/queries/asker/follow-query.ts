import { FatalError, pause, QuestionStatus, quoteDigest, RetryableError } from "@quorate/core/internal";
import { describeStatement, parseStatement } from "@quorate/proofs/internal";
import type { Hex } from "viem";
import { readQuestion } from "../../chain/actions/read-question.ts";
import { findConfirmedBlock } from "../../chain/reading/confirmed-block.ts";
import { type BlockHead, getBlockHead } from "../../chain/reading/head.ts";
import { markObserved, readAfterObserved } from "../../chain/reading/observed.ts";
import { type AskerContext, requireQuery } from "../context.ts";
import type { NamedPerson, QueryRecord } from "../storage/record.ts";
import { awaitAskTransaction, notAsked, requireQuote } from "./ask-query.ts";
import { findQuote } from "./find-quote.ts";

/**
 * A query's stage.
 *
 * - `prepared`: waiting for consent.
 * - `sent`: it's unknown whether the provider received the query.
 * - `refused`, `quoted`: the provider's response.
 * - `asking`: a transaction may be pending.
 * - `lapsed`: it expired before anything was paid.
 * - `pending`, `answered`, `expired`: its status on chain.
 * - `overdue`: the price can be reclaimed.
 */
export type QueryStage =
  | "prepared"
  | "sent"
  | "refused"
  | "quoted"
  | "asking"
  | "lapsed"
  | "pending"
  | "overdue"
  | "answered"
  | "expired";

/** A query as its asker sees it. */
export type QueryView = {
  readonly queryId: Hex;
  readonly stage: QueryStage;
  /** What was asked, in words. */
  readonly statement: string;
  readonly provider: Hex;
  readonly dataset: Hex;
  /** Whom it's about, if it was prepared with ID details. A check's query has none. */
  readonly about?: NamedPerson;
  readonly label?: string;
  /** In Unix milliseconds. */
  readonly createdAt: number;
  /** The query's on-chain ID, once there's a quote. */
  readonly questionId?: Hex;
  /** Base units, once there is a quote. */
  readonly price?: bigint;
  /** Base units, once there is a quote. */
  readonly bond?: bigint;
  /** Unix seconds. Before it's asked, this is the quote's expiry. While it's pending, it's the provider's deadline. */
  readonly deadline?: number;
};

/**
 * Builds a query's view from its record and the chain.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function viewQuery(context: AskerContext, record: QueryRecord): Promise<QueryView> {
  const { client } = context;
  const { queryId, provider, dataset, about, label, createdAt, quote } = record;
  const base = {
    queryId,
    statement: describeStatement(parseStatement(record.statement)),
    provider,
    dataset,
    createdAt,
    ...(about === undefined ? {} : { about }),
    ...(label === undefined ? {} : { label }),
  };

  if (quote === undefined) {
    if (record.refusedAt !== undefined) return { ...base, stage: "refused" };

    const { timestamp } = await getBlockHead(client);
    const deadline = record.key.key.expiry;
    if (deadline <= timestamp) return { ...base, stage: "lapsed", deadline };
    return { ...base, stage: record.message === undefined ? "prepared" : "sent", deadline };
  }

  const { price, bond, expiry } = quote.quote;
  const quoted = { ...base, questionId: quoteDigest(quote.quote, context.domain), price, bond };
  const head = await getBlockHead(client);
  const { status, deadline } = await readQuestion(client, {
    ...quote.quote,
    blockNumber: await getConfirmedBlock(context, record, head),
  });

  switch (status) {
    case QuestionStatus.Answered:
      // Each step of a query has its own context, but they share the store.
      markObserved(context.store, `answered ${queryId}`);
      return { ...quoted, stage: "answered" };
    case QuestionStatus.Expired:
      return { ...quoted, stage: "expired" };
    case QuestionStatus.Pending:
      return { ...quoted, stage: head.timestamp > deadline ? "overdue" : "pending", deadline };
    case QuestionStatus.None: {
      const waiting = { ...quoted, deadline: expiry };
      // It's unconfirmed or missing. An expired quote can't be used anymore, even by a pending transaction.
      const isAsked = (await readQuestion(client, quote.quote)).status !== QuestionStatus.None;
      if (isAsked) return { ...waiting, stage: "asking" };

      if (expiry <= head.timestamp) return { ...waiting, stage: "lapsed" };
      const mayBeUnderWay =
        record.askedWalletAt !== undefined || record.transactions.some((sent) => sent.purpose === "ask");
      return { ...waiting, stage: mayBeUnderWay ? "asking" : "quoted" };
    }
    default:
      return status satisfies never;
  }
}

/** The latest block with enough confirmations, but never one from before the query was created. */
async function getConfirmedBlock(context: AskerContext, record: QueryRecord, head: BlockHead): Promise<bigint> {
  const confirmed = await findConfirmedBlock(context.client, context.confirmations, head);
  return BigInt(Math.max(Math.min(record.createdAtBlock, head.number), Number(confirmed)));
}

/** Options of {@link waitForQuery}. */
export type WaitForQueryOptions = {
  readonly signal?: AbortSignal;
  /** Called whenever the view changes. */
  readonly onChange?: (view: QueryView) => void;
};

/**
 * Waits until an asked query is answered, expired or overdue, and returns its last view. It keeps waiting through RPC
 * outages.
 *
 * @throws FatalError `QUERY_NOT_ASKED`; the signal's reason.
 */
export async function waitForQuery(
  context: AskerContext,
  queryId: Hex,
  options: WaitForQueryOptions = {},
): Promise<QueryView> {
  const { signal } = options;
  const stored = await requireQuery(context, queryId);
  const record = stored.quote === undefined ? await findQuote(context, stored) : stored;
  if (record === undefined) throw notAsked(queryId);

  let last: string | undefined;
  for (;;) {
    signal?.throwIfAborted();
    try {
      const view = await viewQuery(context, record);
      if (view.stage !== last) options.onChange?.(view);
      last = view.stage;

      if (view.stage === "answered" || view.stage === "expired" || view.stage === "overdue") return view;
      if (view.stage === "quoted" || view.stage === "lapsed") throw notAsked(queryId);
      // The transaction may have been lost in a reorg, or dropped from the mempool.
      if (view.stage === "asking") await awaitAskTransaction(context, queryId, signal);
    } catch (error) {
      if (!(error instanceof RetryableError)) throw error;
      context.logger.warn("query.wait", { queryId, code: error.code });
    }
    await pause(context.pollIntervalMs, signal);
  }
}

/**
 * Checks that a query's answer has enough confirmations.
 *
 * @returns The encrypted answer.
 * @throws FatalError `QUERY_NOT_ASKED`, `QUERY_EXPIRED`; RetryableError `QUERY_PENDING`
 */
export async function requireAnswered(context: AskerContext, record: QueryRecord): Promise<bigint> {
  const { client } = context;
  const { queryId } = record;
  const { quote } = requireQuote(record);
  const { status, cipher } = await readAfterObserved(
    context.store,
    `answered ${queryId}`,
    async () => {
      const head = await getBlockHead(client);
      return await readQuestion(client, { ...quote, blockNumber: await getConfirmedBlock(context, record, head) });
    },
    (question) => question.status === QuestionStatus.Answered,
    { chainId: client.chainId, pauseMs: context.pollIntervalMs },
  );

  if (status === QuestionStatus.Answered) return cipher;
  if (status === QuestionStatus.None) throw notAsked(queryId);
  if (status === QuestionStatus.Pending) {
    throw new RetryableError("QUERY_PENDING", `Query ${queryId} isn't answered yet. Wait for the data provider.`);
  }
  throw new FatalError(
    "QUERY_EXPIRED",
    `Query ${queryId} was never answered. ` +
      "Your payment is back in your balance for queries, and the provider has lost its bond.",
  );
}
