import { jobOrdersAbi } from "@quorate/abi";
import { RetryableError, Verdict } from "@quorate/core";
import { type Address, encodeEventTopics, type Hex } from "viem";
import { findLog } from "../internal/find-log.ts";
import { read } from "../internal/read.ts";
import { hasAddress } from "../jobs/gather-offers.ts";
import { findJobLogInBlock, findJobLogNear, type JobLog } from "../requester/job-logs.ts";
import type { KeeperContext } from "./keeper.ts";
import { getOrderLogs } from "./read-orders.ts";

/** Finds how an order's latest job was opened. */
export async function findLatestJob(context: KeeperContext): Promise<JobLog<"JobOpened">> {
  const { client, jobOrders, orderId, blockNumber, signal } = context;
  const topics = encodeEventTopics({ abi: jobOrdersAbi, eventName: "OrderOpened", args: { orderId } }).slice(0, 2);
  const opened = await findLog({ ...client, market: jobOrders }, topics as Hex[], blockNumber, { signal });
  const job = opened && (await findInBlock(context, opened.topics[2] as Hex, opened));
  if (job !== undefined) return job;
  throw new RetryableError(
    "NODE_REFUSED",
    `The RPC endpoint doesn't have the event that opened the job of order ${orderId}. Try another endpoint.`,
  );
}

const UNHELPFUL: readonly number[] = [Verdict.Reported, Verdict.Declined, Verdict.Late];

/** Lists the order's providers, except those that failed to compute one of its earlier jobs. */
export async function listReliableProviders(context: KeeperContext): Promise<readonly Address[]> {
  const logs = await getOrderLogs(context.client, context);
  const failed: Address[] = [];
  for (const settled of logs) {
    if (settled.eventName !== "OrderJobSettled") continue;
    const { jobId } = settled.args;
    const opened = logs.find((log) => log.eventName === "OrderOpened" && log.args.jobId === jobId);
    const places = (opened && (await findInBlock(context, jobId, opened)))?.args.places ?? [];
    // A recovered settlement is in an earlier block.
    const near = { hint: settled.blockNumber, fromBlock: context.blockNumber, signal: context.signal };
    const results = (await findJobLogNear(context.client, jobId, "JobSettled", near))?.args.results ?? [];
    for (const [place, { provider }] of places.entries())
      if (UNHELPFUL.includes(results[place]?.verdict ?? Verdict.None)) failed.push(provider);
  }
  return context.order.terms.providers.filter((provider) => !hasAddress(failed, provider));
}

/** The market's event is in the same transaction as the order's. */
function findInBlock(
  { client }: KeeperContext,
  jobId: Hex,
  { blockNumber }: { readonly blockNumber: number },
): Promise<JobLog<"JobOpened"> | undefined> {
  return read(findJobLogInBlock(client, jobId, "JobOpened", blockNumber));
}
