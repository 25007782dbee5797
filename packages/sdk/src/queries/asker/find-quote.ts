import { queryMarketAbi } from "@quorate/abi";
import { getAbiItem, type Hex, isAddressEqual, pad, toEventSelector } from "viem";
import { decodeQueryMarketLog } from "../../chain/actions/query-logs.ts";
import { findLogs } from "../../chain/reading/find-log.ts";
import { type AskerContext, addToQuery } from "../context.ts";
import type { QueryRecord } from "../storage/record.ts";

/** A placeholder for the quote's signature, which is only needed to ask. */
const USED: Hex = `0x${"00".repeat(65)}`;

/**
 * Recovers and stores the quote of a query that was already asked. A restored backup may predate the payment.
 *
 * @returns The record with its quote, or undefined if the query wasn't asked.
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
    // The query commits to the statement, subject and decryption key, and the verifier checks any answer.
    if (quote.query !== BigInt(queryId) || !isAddressEqual(quote.verifier, offer.verifier)) continue;
    const asked = { quote: { quote, signature: USED }, root: quote.root, refusedAt: undefined };
    return await addToQuery(context, queryId, asked);
  }
  return undefined;
}
