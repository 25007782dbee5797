import { nodeTransport } from "@quorate/chain";
import type { Hex } from "@quorate/core";
import { getJob } from "@quorate/sdk";
import { createPublicClient } from "viem";
import type { Context } from "../context.ts";

/** How long a list waits for the chain, milliseconds. */
const LIST_PATIENCE_MS = 3_000;

/** Where a job stands whose opening was signed: `opening` while the chain doesn't have it. */
type StageOnChain = "opening" | "opened" | "settled";

/**
 * What the chain says of jobs whose opening was signed; nothing while no node answers, or no network is chosen.
 *
 * @param context - Of the command.
 * @param jobIds - Jobs.
 */
export async function stagesOnChain(context: Context, jobIds: readonly Hex[]): Promise<ReadonlyMap<Hex, StageOnChain>> {
  const stages = new Map<Hex, StageOnChain>();
  try {
    const { chainId, market, rpc, rpcLimits: limits } = context.network().network;
    const transport = nodeTransport(rpc[0] as string, { limits, timeout: LIST_PATIENCE_MS, retryCount: 0 });
    const client = { public: createPublicClient({ transport }), chainId, market };
    const found = await Promise.all(jobIds.map((jobId) => getJob(client, { jobId })));
    for (const [index, { phase }] of found.entries())
      stages.set(jobIds[index] as Hex, phase === "none" ? "opening" : phase === "open" ? "opened" : "settled");
  } catch {
    // The list is there without a network, too.
  }
  return stages;
}
