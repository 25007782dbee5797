import { nodeTransport } from "@quorate/chain";
import { type Hex, Outcome } from "@quorate/core";
import { type GetJobReturnType, getJob } from "@quorate/sdk";
import { createPublicClient } from "viem";
import type { Context } from "../context.ts";

/** How long a list waits for the chain, milliseconds. */
const LIST_PATIENCE_MS = 3_000;

/** Where a job stands whose opening was signed: `opening` while the chain doesn't have it. */
type StageOnChain = {
  readonly stage: "opening" | "opened" | "settled";
  /** Of a settled job: false if too few providers agreed, or they agreed on a failure. */
  readonly hasResult?: boolean;
};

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
    for (const [index, job] of found.entries()) stages.set(jobIds[index] as Hex, stageOf(job));
  } catch {
    // The list is there without a network, too.
  }
  return stages;
}

function stageOf({ phase, outcome }: GetJobReturnType): StageOnChain {
  if (phase === "none") return { stage: "opening" };
  return phase === "open" ? { stage: "opened" } : { stage: "settled", hasResult: outcome === Outcome.Ok };
}
