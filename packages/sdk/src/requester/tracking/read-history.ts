import type { Address } from "viem";
import { getMarketDomain } from "../../client/market-client.ts";
import type { NetworkClients } from "../../client/network-clients.ts";
import { buildHistory, type TrustedHistory } from "../../trust/history.ts";
import type { TrustPolicy } from "../../trust/policy.ts";
import { readJobs } from "./read-jobs.ts";

/** Reads the providers' track records from the chain. Empty if the policy doesn't go by them. */
export async function readHistory(
  { network, jobs, sources, logger }: NetworkClients,
  policy: TrustPolicy,
  requester: Address,
  signal?: AbortSignal,
): Promise<TrustedHistory> {
  if (policy.accept !== "history") return new Map();

  const { fromBlock } = network;
  const found = await readJobs({
    domain: getMarketDomain(jobs),
    sources,
    fromBlock,
    logger,
    ...(signal && { signal }),
  });
  return buildHistory(found, policy, requester, network.members);
}
