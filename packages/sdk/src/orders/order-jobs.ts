import { jobMarketAbi, jobOrdersAbi } from "@quorate/abi";
import { deriveResultKey, Outcome, RetryableError, resultHashOf, Verdict } from "@quorate/core/internal";
import { type Address, decodeEventLog, encodeEventTopics, type Hex } from "viem";
import { findJobLogInBlock, findJobLogNear, type JobLog } from "../chain/actions/job-logs.ts";
import { getMarketDomain, type MarketClient } from "../chain/clients/market-client.ts";
import { awaitEvent } from "../chain/reading/await-event.ts";
import { findLog, findLogs } from "../chain/reading/find-log.ts";
import { read } from "../chain/reading/read.ts";
import { deriveJobKeys, publicSecret } from "../jobs/steps/storage/derive-job-keys.ts";
import type { KeeperContext } from "./keeper.ts";
import type { PreparedOrder } from "./prepare-order.ts";
import { getOrderLogs } from "./read-orders.ts";

type LocalResult = PreparedOrder["result"];

/** Finds how an order's latest job was opened. */
export async function findLatestJob(context: KeeperContext): Promise<JobLog<"JobOpened">> {
  const { client, jobOrders, orderId, blockNumber, signal } = context;
  const topics = encodeEventTopics({ abi: jobOrdersAbi, eventName: "OrderOpened", args: { orderId } }).slice(0, 2);
  const find = async (): Promise<JobLog<"JobOpened"> | undefined> => {
    const opened = await findLog({ ...client, market: jobOrders }, topics as Hex[], blockNumber, { signal });
    return opened && (await findInBlock(context, opened.topics[2] as Hex, opened));
  };

  const job = await awaitEvent(client, find, { signal });
  if (job !== undefined) return job;
  throw new RetryableError(
    "NODE_REFUSED",
    `The RPC endpoint doesn't have the event that opened the job of order ${orderId}. Try another endpoint.`,
  );
}

const UNHELPFUL: readonly number[] = [Verdict.Reported, Verdict.Declined, Verdict.Late];

/**
 * Lists the providers that failed one of an order's earlier jobs, the latest last.
 *
 * @param local What the program gives here. It shows who was wrong in a split vote, which the market can't.
 */
export async function listFailedProviders(context: KeeperContext, local: LocalResult): Promise<readonly Address[]> {
  const logs = await getOrderLogs(context.client, context);
  const failed: Address[] = [];
  for (const settled of logs) {
    if (settled.eventName !== "OrderJobSettled") continue;
    const { jobId } = settled.args;
    const opened = logs.find((log) => log.eventName === "OrderOpened" && log.args.jobId === jobId);
    const job = opened && (await findInBlock(context, jobId, opened));
    if (job === undefined) continue;

    // A recovered settlement is in an earlier block.
    const near = { hint: settled.blockNumber, fromBlock: job.blockNumber, signal: context.signal };
    const results = (await findJobLogNear(context.client, jobId, "JobSettled", near))?.args.results ?? [];
    const wrong = await listWrongPlaces(context, job, local);

    for (const [place, { provider }] of job.args.places.entries())
      if (wrong.includes(place) || UNHELPFUL.includes(results[place]?.verdict ?? Verdict.None)) failed.push(provider);
  }
  return failed;
}

async function listWrongPlaces(
  { client, signal }: KeeperContext,
  job: JobLog<"JobOpened">,
  local: LocalResult,
): Promise<readonly number[]> {
  if (local.kind !== "ok") return [];
  const expected = resultHashOf(await getResultKey(client, job), local.output);

  const event = { abi: jobMarketAbi, eventName: "CommitmentOpened" } as const;
  const filter = encodeEventTopics({ ...event, args: { jobId: job.args.jobId } }).slice(0, 2) as Hex[];
  const places: number[] = [];
  for await (const { topics, data } of findLogs(client, filter, job.blockNumber, { signal })) {
    const { place, outcome, resultHash } = decodeEventLog({ ...event, topics: topics as [Hex, ...Hex[]], data }).args;
    if (outcome !== Outcome.Ok || resultHash !== expected) places.push(place);
  }
  return places;
}

/** Derives the result key of an order's job, which is public. */
export async function getResultKey(client: MarketClient, { args }: JobLog<"JobOpened">): Promise<Uint8Array> {
  const { packageKey } = await deriveJobKeys(publicSecret, args.request.nonce, getMarketDomain(client));
  return deriveResultKey(packageKey, args.jobId);
}

/** The market's event is in the same transaction as the order's. */
function findInBlock(
  { client }: KeeperContext,
  jobId: Hex,
  { blockNumber }: { readonly blockNumber: number },
): Promise<JobLog<"JobOpened"> | undefined> {
  return read(findJobLogInBlock(client, jobId, "JobOpened", blockNumber));
}
