import { queryMarketAbi } from "@quorate/abi";
import { getAbiItem, type Hex, isAddressEqual, pad, toEventSelector } from "viem";
import { findLogs } from "../internal/find-log.ts";
import { decodeQueryMarketLog } from "../query-logs.ts";
import { type AskerContext, addToQuery } from "./context.ts";
import type { QueryRecord } from "./record.ts";

/** In place of the quote's signature, which is needed once: to ask. */
const USED: Hex = `0x${"00".repeat(65)}`;

/**
 * The quote with which a query was asked already, from the chain, and stores it: a store that was brought back from a copy may have been
 * made before the question was asked and paid.
 *
 * @param context The asker's context.
 * @param record Record of a query without a quote.
 * @returns The record with its quote; undefined when nobody has asked it.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function findQuote(context: AskerContext, record: QueryRecord): Promise<QueryRecord | undefined> {
  const { queryId, provider, asker, offer, createdAtBlock } = record;
  const selector = toEventSelector(getAbiItem({ abi: queryMarketAbi, name: "QuestionAsked" }));
  const topics = [selector, null, pad(provider, { size: 32 }), pad(asker, { size: 32 })];
  for await (const log of findLogs(context.client, topics, createdAtBlock, { isOldestFirst: true })) {
    const event = decodeQueryMarketLog({ ...log, address: context.client.market, transactionIndex: 0, logIndex: 0 });
    if (event?.name !== "QuestionAsked") continue;
    const { quote } = event.args;
    // The query binds statement, subject and answer key; the verifier judges whatever is answered.
    if (quote.query !== BigInt(queryId) || !isAddressEqual(quote.verifier, offer.verifier)) continue;
    const asked = { quote: { quote, signature: USED }, root: quote.root, refusedAt: undefined };
    return await addToQuery(context, queryId, asked);
  }
  return undefined;
}
