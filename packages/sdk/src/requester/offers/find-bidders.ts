import type { RelayClient } from "@quorate/wire";
import type { Address } from "viem";
import { limitSignal } from "../../internal/limit-signal.ts";
import type { TrustPolicy } from "../../trust/policy.ts";
import { filterTrusted, listProviders } from "./list-providers.ts";

const TIMEOUT_MS = 5_000;

/** Lists the online providers that the trust policy may accept. Empty if no relay answers in time. */
export async function findBidders(
  relays: RelayClient,
  trustPolicy: TrustPolicy,
  signal: AbortSignal | undefined,
): Promise<Address[]> {
  const limit = limitSignal(signal, TIMEOUT_MS);
  const listed = await listProviders(relays, { signal: limit }).catch(() => []);

  return filterTrusted(listed, trustPolicy)
    .filter(({ isOnline }) => isOnline)
    .map(({ profile }) => profile.provider);
}
