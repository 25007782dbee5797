import type { Address } from "viem";
import { getMarketDomain } from "../client/market-client.ts";
import type { NetworkClients } from "../directory/network-clients.ts";
import { readJobs } from "../requester/tracking/read-jobs.ts";
import { buildHistory, type TrustedHistory } from "../trust/history.ts";
import type { TrustPolicy } from "../trust/policy.ts";

/**
 * Reads the providers' track records from all of the market's events. Empty if the policy doesn't go by them.
 *
 * @deprecated `connect` and the command line read only the records that decide an offer.
 */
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
