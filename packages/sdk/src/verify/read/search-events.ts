import { type QuorumReadResult, quorumRead } from "@quorate/chain/internal";
import type { Hex, PublicClient } from "viem";
import { findJobLogAfter, findJobLogInBlock, findJobLogNear, type JobLog } from "../../chain/actions/job-logs.ts";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { isRangeKept } from "../../chain/reading/find-log.ts";
import { getBlockHead } from "../../chain/reading/head.ts";
import { isPruned } from "../../chain/reading/probe-history.ts";
import type { Certificate } from "../parse/certificate.ts";

/** A job's first and last event. `settledAt` is in Unix seconds. */
export type JobEvents = {
  readonly opened: JobLog<"JobOpened">;
  readonly settled: JobLog<"JobSettled">;
  readonly settledAt: number;
};

type Found<T> = T | "pruned" | undefined;

/** Leaves enough time for the rest of the check. */
const SEARCH_TIMEOUT_MS = 15_000;

/** Finds the events of a certificate's job in the RPC endpoints' logs. It never throws. */
export async function searchEvents(
  client: PublicClient,
  certificate: Certificate,
  jobId: Hex,
): Promise<QuorumReadResult<Found<JobEvents>>> {
  try {
    return await quorumRead(client, (reader) => readEvents(reader, certificate, jobId));
  } catch (error) {
    // Nothing was learned that needs confirming.
    return { value: isPruned(error) ? "pruned" : undefined, sure: true };
  }
}

async function readEvents(
  reader: PublicClient,
  { chainId, market, blocks }: Certificate,
  jobId: Hex,
): Promise<Found<JobEvents>> {
  const client: MarketClient = { public: reader, chainId, market };
  const signal = AbortSignal.timeout(SEARCH_TIMEOUT_MS);

  const opened = await findEvent(client, jobId, "JobOpened", { hint: blocks.opened, fromBlock: 0, signal });
  if (typeof opened !== "object") return opened;

  const fromBlock = opened.blockNumber;
  const settled = await findEvent(client, jobId, "JobSettled", { hint: blocks.settled, fromBlock, signal });
  if (typeof settled !== "object") return settled;

  const { timestamp } = await reader.getBlock({ blockNumber: BigInt(settled.blockNumber) });
  return { opened, settled, settledAt: Number(timestamp) };
}

/** The certificate's owner can write any hint, so a miss leads to a search, unless the endpoint has dropped that block. */
async function findEvent<Name extends "JobOpened" | "JobSettled">(
  client: MarketClient,
  jobId: Hex,
  name: Name,
  near: { readonly hint: number; readonly fromBlock: number; readonly signal: AbortSignal },
): Promise<Found<JobLog<Name>>> {
  const { hint, signal } = near;
  let failure: unknown;
  const hinted = await findJobLogInBlock(client, jobId, name, hint).catch((error: unknown) => {
    failure = error;
    return undefined;
  });
  if (hinted !== undefined) return hinted;

  // Some endpoints refuse a future block in the same words. It's thrown so that `quorumRead` tries each endpoint alone.
  const head = await getBlockHead(client);
  if (hint < head.number && isPruned(failure)) throw failure;

  const isKept = await isRangeKept(client, { from: hint, to: hint }, head.number).catch(() => true);
  if (!isKept) return "pruned";

  // A requester whose endpoint had pruned the events names the block of its request.
  const later = name === "JobOpened" ? await findJobLogAfter(client, jobId, name, hint, signal) : undefined;
  if (later !== undefined) return later;

  return await findJobLogNear(client, jobId, name, near).catch((error: unknown) => {
    if (!signal.aborted) throw error;
    return undefined;
  });
}
