import { Flag } from "@quorate/core/internal";
import type { RelayClient } from "@quorate/wire";
import type { Address } from "viem";
import type { TrustPolicy } from "../../../market/trust/policy.ts";
import { compareTerms } from "../request/compare-terms.ts";
import type { JobRecord } from "../storage/record.ts";
import { filterTrusted, type KnownProvider, listProviders } from "./list-providers.ts";

/**
 * Lists the online providers that the trust policy may accept. Empty if no relay answers.
 *
 * @param job Leaves out those that publish a price above its maximum.
 */
export async function findBidders(
  relays: RelayClient,
  trustPolicy: TrustPolicy,
  signal: AbortSignal | undefined,
  job?: Pick<JobRecord, "request" | "requirements">,
): Promise<Address[]> {
  const listed = await listProviders(relays, { signal }).catch(() => []);

  return filterTrusted(listed, trustPolicy)
    .filter(({ isOnline }) => isOnline)
    .filter((provider) => job === undefined || !isPricedOut(provider, job))
    .map(({ profile }) => profile.provider);
}

function isPricedOut(
  provider: KnownProvider,
  { request, requirements }: Pick<JobRecord, "request" | "requirements">,
): boolean {
  const wishes = { ...request, setVotes: (request.flags & Flag.SetVotes) !== 0 };
  const [answer] = compareTerms([provider], { wishes, requirements, packageBytes: 0 }).others;
  return answer?.objections.some(({ code }) => code === "PRICE_ABOVE_CEILING") === true;
}
