import { rpcTransport } from "@quorate/chain";
import type { Address, Hex } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { type GetJobReturnType, getJob } from "@quorate/sdk/internal/actions";
import { getJobOutcome, readJobCosts } from "@quorate/sdk/internal/jobs";
import type { JobSummary } from "@quorate/sdk/internal/node";
import { createPublicClient, isAddressEqual } from "viem";
import { readToken, type Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { isLocal } from "../../state/config.ts";
import type { SavedJob } from "../store/saved-jobs.ts";

const LIST_TIMEOUT_MS = 3_000;

/** The stage of a job whose opening was signed. It's `opening` until the transaction is mined. */
type StageOnChain = {
  readonly stage: "opening" | "opened" | "settled";
  /** For a settled job: false if there was no quorum, or the quorum agreed on a failure. */
  readonly hasResult?: boolean;
  /** For a settled job, in base units, if the RPC endpoint still has its logs. */
  readonly cost?: bigint | undefined;
};

/**
 * Reads the stages of jobs whose opening was signed. Returns nothing without a network or a working RPC endpoint.
 *
 * @param saved - Oldest first.
 */
export async function readStages(
  context: Context,
  saved: readonly SavedJob[],
): Promise<ReadonlyMap<Hex, StageOnChain>> {
  const stages = new Map<Hex, StageOnChain>();
  try {
    const client = createListClient(context);
    const jobs = saved.filter((job) => !isOnOtherMarket(job, client));
    const listJobIds = jobs.map(({ jobId }) => jobId);

    // Costs aren't worth a long search.
    const search = { maxRequests: 10, signal: AbortSignal.timeout(LIST_TIMEOUT_MS) };
    const [found, costs] = await Promise.all([
      Promise.all(listJobIds.map((jobId) => getJob(client, { jobId }))),
      readJobCosts(client, listJobIds, jobs[0]?.createdAtBlock ?? 0, search).catch(() => undefined),
    ]);
    for (const [index, jobId] of listJobIds.entries())
      stages.set(jobId, { ...readStage(found[index] as GetJobReturnType), cost: costs?.get(jobId) });
  } catch {
    // The list also works offline.
  }
  return stages;
}

/** The jobs' tokens, where known. */
export async function readTokens(context: Context, jobs: readonly JobSummary[]): Promise<ReadonlyMap<Address, Token>> {
  // On other chains they come from the cache, which a single unverified endpoint must not add to.
  const reader = async (): Promise<MarketClient> =>
    isLocal(context.network().network) ? createListClient(context) : Promise.reject(new Error("Not saved."));
  const tokens = await Promise.all(
    [...new Set(jobs.map(({ token }) => token))].map((address) =>
      readToken({ ...context, reader }, address).then(
        (token) => [[address, token] as const],
        () => [],
      ),
    ),
  );
  return new Map(tokens.flat());
}

function isOnOtherMarket({ folder }: SavedJob, { chainId, market }: MarketClient): boolean {
  return folder !== undefined && (folder.chainId !== chainId || !isAddressEqual(folder.market, market));
}

function createListClient(context: Context): MarketClient {
  const { chainId, market, rpc, rpcLimits: limits } = context.network().network;
  const transport = rpcTransport(rpc, { limits, timeoutMs: LIST_TIMEOUT_MS, retries: 0 });
  return { public: createPublicClient({ transport }), chainId, market };
}

function readStage({ phase, outcome }: GetJobReturnType): StageOnChain {
  if (phase === "none") return { stage: "opening" };
  return phase === "open"
    ? { stage: "opened" }
    : { stage: "settled", hasResult: getJobOutcome({ outcome }) === "result" };
}
