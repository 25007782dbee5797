// Finds what was already paid for, also on another machine or by someone else.
import { rewardDistributorAbi as abi } from "quorate/abi";
import { createLogReader, logRangeOf, parseRpcLimitError } from "quorate/chain";
import { deriveResultKey } from "quorate/core";
import type { MarketClient } from "quorate/sdk";
import { getJob, verifyResult } from "quorate/sdk/actions";
import { type Address, bytesToHex, type Hex } from "viem";
import type { List } from "./lists.ts";
import type { Payout } from "./project.ts";

/** Free endpoints search only a few blocks at a time. */
const MAX_LOG_REQUESTS = 200;

/** A job for the list, as the market and the distributor see it. */
export type FoundJob = {
  readonly jobId: Hex;
  /** Undefined if the job isn't registered, or its proposal was dropped. */
  readonly panel: Panel | undefined;
  /** `correct`: it settled with the result that this machine computes. */
  readonly status: "open" | "correct" | "failed";
  readonly openedAt: number;
};

export type Panel = { readonly requester: Address; readonly voters: readonly Address[] };

/** @param since Unix seconds. Older jobs are only found if this machine paid for them. */
export async function findJobs(payout: Payout, list: List, since: number): Promise<readonly FoundJob[]> {
  const records = await payout.jobs.requester.listJobs();
  const own = records.filter(({ request }) => request.contentHash === list.prepared.contentHash);

  const jobIds = new Set([...own.map(({ jobId }) => jobId), ...(await findRegistered(payout, list, since))]);
  const jobs = await Promise.all([...jobIds].map((jobId) => readJob(payout, list, jobId)));
  return jobs.filter((job) => job !== undefined);
}

/** Undefined if the job was never opened. */
export async function readJob(payout: Payout, list: List, jobId: Hex): Promise<FoundJob | undefined> {
  const { client } = payout;
  const { phase, openedAt } = await getJob(client, { jobId });
  if (phase === "none") return undefined;

  const job = { jobId, openedAt, panel: await readPanel(payout, jobId) };
  if (phase === "open") return { ...job, status: "open" };

  const resultKey = bytesToHex(deriveResultKey(list.prepared.packageKey, jobId));
  const isCorrect = await verifyResult(client, { jobId, resultKey, result: list.result });
  return { ...job, status: isCorrect ? "correct" : "failed" };
}

export async function readPanel({ client, distributor, providers }: Payout, jobId: Hex): Promise<Panel | undefined> {
  const call = { address: distributor, abi, functionName: "panelOf", args: [jobId] } as const;
  const [, requester, bits] = await client.public.readContract(call);
  return bits === 0n ? undefined : { requester, voters: providers.filter((_, at) => (bits >> BigInt(at)) % 2n === 1n) };
}

async function findRegistered({ client, distributor }: Payout, list: List, since: number): Promise<readonly Hex[]> {
  const args = { contentHash: list.prepared.contentHash };
  const filter = { address: distributor, abi, eventName: "JobRegistered", args, strict: true } as const;
  const fetchPage = (from: number, to: number) =>
    client.public.getContractEvents({ ...filter, fromBlock: BigInt(from), toBlock: BigInt(to) });

  const to = Number(await client.public.getBlockNumber({ cacheTime: 0 }));
  const from = await findBlockBefore(client, since, to);
  const pages = createLogReader(logRangeOf(client.public.transport)).read({ from, to, fetchPage, isNewestFirst: true });

  const jobIds: Hex[] = [];
  try {
    let requests = 0;
    for await (const page of pages) {
      jobIds.push(...page.logs.map((log) => log.args.jobId));
      if (page.from <= from) return jobIds;
      if (++requests === MAX_LOG_REQUESTS) break;
    }
  } catch (error) {
    if (parseRpcLimitError(error)?.kind !== "pruned") throw error;
  }

  console.warn(
    "Warning: your RPC endpoint can't search back to the Safe's batch, so it may miss another machine's job.",
  );
  return jobIds;
}

/** Steps back twice as far each time, until it has passed the time or the endpoint's oldest block. */
async function findBlockBefore(client: MarketClient, time: number, head: number): Promise<number> {
  for (let back = 64; back < head; back *= 2) {
    const block = await client.public.getBlock({ blockNumber: BigInt(head - back) }).catch(() => undefined);
    if (block === undefined || block.timestamp < time) return head - back;
  }
  return 0;
}
