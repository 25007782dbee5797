import { jobMarketAbi } from "@quorate/abi";
import { decodeMarketLog, type MarketEvent } from "@quorate/chain";
import { isQuorateError } from "@quorate/core";
import {
  type Address,
  ContractFunctionZeroDataError,
  getAbiItem,
  type Hex,
  numberToHex,
  pad,
  toEventSelector,
} from "viem";
import { getJob } from "../actions/get-job.ts";
import type { MarketClient } from "../client.ts";
import { type FoundLog, findLog, findLogs } from "../internal/find-log.ts";
import { getBlockHead } from "../internal/head.ts";
import type { RequesterContext } from "./context.ts";

/** An event of a job and the block that carries it. */
export type JobLog<Name extends MarketEvent["name"]> = {
  readonly blockNumber: number;
  readonly args: Extract<MarketEvent, { name: Name }>["args"];
};

/** Requests for logs that are worth a try before the block of an opening is looked for by halves. */
const FEW_REQUESTS = 24;

/**
 * The event of a name that a job has at most once. For a single question; what is acted on over time is followed instead.
 *
 * @param context The requester's context.
 * @param jobId Job.
 * @param name Name of the event.
 * @param fromBlock A block at which the job was requested or opened: the search begins there.
 * @returns The event, or undefined.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function findJobLog<Name extends "JobOpened" | "JobSettled">(
  context: RequesterContext,
  jobId: Hex,
  name: Name,
  fromBlock: number,
): Promise<JobLog<Name> | undefined> {
  const log = await findLog(context.client, [selectorOf(name), jobId], fromBlock, { isOldestFirst: true });
  return log === undefined ? undefined : decode(context.client, log, name);
}

/**
 * The opening of a job of which only the id is known.
 *
 * @param context Market client, and the block of the deployment.
 * @param jobId Job.
 * @returns Undefined for a job that nobody has opened.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function findOpening(
  { client, fromBlock }: Pick<RequesterContext, "client" | "fromBlock">,
  jobId: Hex,
): Promise<JobLog<"JobOpened"> | undefined> {
  if ((await getJob(client, { jobId })).phase === "none") return undefined;
  const topics = [selectorOf("JobOpened"), jobId];
  let log: FoundLog | undefined;
  try {
    log = await findLog(client, topics, fromBlock, { mostRequests: FEW_REQUESTS });
  } catch (error) {
    if (!isQuorateError(error, "SEARCH_INCOMPLETE")) throw error;
    const opening = await findByHalves(client, jobId, "JobOpened", fromBlock).catch(() => undefined);
    if (opening !== undefined) return opening;
    log = await findLog(client, topics, fromBlock);
  }
  return log === undefined ? undefined : decode(client, log, "JobOpened");
}

/**
 * An event that a job is known to have, where somebody who may be lying says in which block it is.
 *
 * @param client Reads the chain.
 * @param jobId Job.
 * @param name Name of the event.
 * @param search The block to try first, the first block that can have it, and a signal that ends the search.
 * @returns Undefined when the node has forgotten it.
 * @throws What the node throws when it can neither search its events nor read its old state.
 */
export async function findJobLogNear<Name extends "JobOpened" | "JobSettled">(
  client: MarketClient,
  jobId: Hex,
  name: Name,
  { hint, fromBlock, signal }: { readonly hint: number; readonly fromBlock: number; readonly signal: AbortSignal },
): Promise<JobLog<Name> | undefined> {
  const hinted = await jobLogIn(client, jobId, name, hint).catch(() => undefined);
  if (hinted !== undefined) return hinted;
  const search = { mostRequests: FEW_REQUESTS, isOldestFirst: name === "JobSettled", signal };
  try {
    const log = await findLog(client, [selectorOf(name), jobId], fromBlock, search);
    return log === undefined ? undefined : decode(client, log, name);
  } catch {
    return await findByHalves(client, jobId, name, fromBlock, signal);
  }
}

/** Phase of a job that is open: it's lower before, and higher once it's settled. */
const OPEN = 1;

/** Asks the contract from which block on a job is opened or settled. Fails at a node that keeps no old state. */
async function findByHalves<Name extends "JobOpened" | "JobSettled">(
  client: MarketClient,
  jobId: Hex,
  name: Name,
  fromBlock: number,
  signal?: AbortSignal,
): Promise<JobLog<Name> | undefined> {
  const call = { address: client.market, abi: jobMarketAbi, functionName: "jobState", args: [jobId] } as const;
  let [first, last] = [fromBlock, (await getBlockHead(client)).number];
  while (first < last) {
    signal?.throwIfAborted();
    const middle = Math.floor((first + last) / 2);
    const { phase } = await client.public.readContract({ ...call, blockNumber: BigInt(middle) }).catch((error) => {
      // The market wasn't deployed yet.
      if (error?.cause instanceof ContractFunctionZeroDataError) return { phase: 0 };
      throw error;
    });
    if (name === "JobOpened" ? phase < OPEN : phase <= OPEN) first = middle + 1;
    else last = middle;
  }
  return await jobLogIn(client, jobId, name, last);
}

/**
 * The event of a name that a job has in a block.
 *
 * @param client Reads the chain.
 * @param jobId Job.
 * @param name Name of the event.
 * @param blockNumber Block.
 * @returns Undefined where the block has none, or the node has forgotten it.
 */
export async function jobLogIn<Name extends "JobOpened" | "JobSettled">(
  client: Pick<MarketClient, "public" | "market">,
  jobId: Hex,
  name: Name,
  blockNumber: number,
): Promise<JobLog<Name> | undefined> {
  const block = numberToHex(blockNumber);
  const [log] = await client.public.request({
    method: "eth_getLogs",
    params: [{ address: client.market, topics: [selectorOf(name), jobId], fromBlock: block, toBlock: block }],
  });
  return log === undefined ? undefined : decode(client, { ...log, blockNumber } as FoundLog, name);
}

/**
 * Openings of all jobs that an account requested.
 *
 * @param context The requester's context.
 * @param requester Account.
 * @param signal Ends the search.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function* findOpenings(
  context: RequesterContext,
  requester: Address,
  signal?: AbortSignal,
): AsyncGenerator<JobLog<"JobOpened">> {
  const topics = [selectorOf("JobOpened"), null, pad(requester, { size: 32 })];
  for await (const log of findLogs(context.client, topics, context.fromBlock, { signal })) {
    const opening = decode(context.client, log, "JobOpened");
    if (opening !== undefined) yield opening;
  }
}

function selectorOf(name: "JobOpened" | "JobSettled"): Hex {
  return toEventSelector(getAbiItem({ abi: jobMarketAbi, name: name as "JobOpened" }));
}

function decode<Name extends "JobOpened" | "JobSettled">(
  { market }: Pick<MarketClient, "market">,
  log: FoundLog,
  name: Name,
): JobLog<Name> | undefined {
  const topics = log.topics as [Hex, ...Hex[]];
  const event = decodeMarketLog({ ...log, topics, address: market, transactionIndex: 0, logIndex: 0 });
  if (event?.name !== name) return undefined;
  return { blockNumber: log.blockNumber, args: event.args as JobLog<Name>["args"] };
}

/**
 * A block before which no event of the job lies: from the key store, else by looking for the job's opening.
 *
 * @param context The requester's context.
 * @param jobId Job.
 * @returns Block number; the newest one for a job that nobody has opened.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function findJobBlock(context: RequesterContext, jobId: Hex): Promise<number> {
  const record = await context.keyStore.get(jobId);
  if (record !== undefined) return record.createdAtBlock;
  // The head first: a job that is opened between the two questions lies above it.
  const head = await getBlockHead(context.client);
  return (await findOpening(context, jobId))?.blockNumber ?? head.number;
}
