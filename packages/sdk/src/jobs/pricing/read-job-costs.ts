import { jobMarketAbi } from "@quorate/abi";
import { escrowOf } from "@quorate/core/internal";
import { decodeEventLog, getAbiItem, type Hex, toEventSelector } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { findLogs, type SearchOptions } from "../../chain/reading/find-log.ts";

/**
 * Reads what settled jobs have cost, in base units and without gas. Other jobs are left out.
 *
 * @param fromBlock A block before the first of them was opened.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function readJobCosts(
  client: Pick<MarketClient, "public" | "market">,
  jobIds: readonly Hex[],
  fromBlock: number,
  options: Pick<SearchOptions, "maxRequests" | "signal"> = {},
): Promise<ReadonlyMap<Hex, bigint>> {
  if (jobIds.length === 0) return new Map();

  const abi = [
    getAbiItem({ abi: jobMarketAbi, name: "JobOpened" }),
    getAbiItem({ abi: jobMarketAbi, name: "JobSettled" }),
  ];
  const filter = [abi.map((event) => toEventSelector(event)), [...jobIds]];
  const escrows = new Map<Hex, bigint>();
  const refunds = new Map<Hex, bigint>();
  const costs = new Map<Hex, bigint>();
  for await (const { topics, data } of findLogs(client, filter, fromBlock, { ...options, isOldestFirst: true })) {
    const { eventName, args } = decodeEventLog({ abi, topics: topics as [Hex, ...Hex[]], data });
    if (eventName === "JobOpened") {
      escrows.set(args.jobId, escrowOf({ ...args.request, spares: args.spares, places: args.places }));
    } else refunds.set(args.jobId, args.refunded);

    // A search that meets pruned history turns around, so either event may come first.
    const escrow = escrows.get(args.jobId);
    const refund = refunds.get(args.jobId);
    if (escrow !== undefined && refund !== undefined) costs.set(args.jobId, escrow - refund);
    if (costs.size === jobIds.length) break;
  }
  return costs;
}
