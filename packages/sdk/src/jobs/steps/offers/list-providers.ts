import { type Clock, type ProviderTerms, systemClock, unixSeconds } from "@quorate/core/internal";
import {
  type Profile,
  type ProviderStatus,
  type RelayClient,
  readProviderStatus,
  readTerms,
} from "@quorate/wire/internal";
import { isAddressEqual, type PublicClient } from "viem";
import type { TrustPolicy } from "../../../market/trust/policy.ts";
import { followGas } from "./follow-gas.ts";

/** A provider that has a profile on the relays. */
export type KnownProvider = ProviderStatus & {
  /** Its own description. The name isn't verified. */
  readonly profile: Profile;
  /** Whether its agent was running lately, and hasn't said that it isn't ready. */
  readonly isOnline: boolean;
  /** What it accepts and at what price, if it publishes that. */
  readonly terms?: ProviderTerms;
};

/**
 * Lists the providers on the relays with their published terms, ordered by address.
 *
 * @throws RetryableError `RELAYS_UNREACHABLE`.
 */
export async function listProviders(
  relays: RelayClient,
  {
    signal,
    clock = systemClock,
    node,
  }: {
    readonly signal?: AbortSignal | undefined;
    readonly clock?: Clock;
    /** With it, the terms are for the chain's current gas price. */
    readonly node?: PublicClient | undefined;
  } = {},
): Promise<readonly KnownProvider[]> {
  const options = signal === undefined ? {} : { signal };
  const records = await relays.listProfiles(options);
  if (records.length === 0) return [];

  const statements = await relays.listTerms(records, options).catch(() => {
    if (signal?.reason?.name !== "TimeoutError") signal?.throwIfAborted();
    // Terms are optional: they only save waiting time.
    return [];
  });
  // Use each provider's first entry.
  const makeStatement = new Map(statements.toReversed().map((each) => [each.provider.toLowerCase(), each]));
  const now = unixSeconds(clock);
  const providers = records.map(({ profile, presence }) => {
    const statement = makeStatement.get(profile.provider.toLowerCase());
    const terms = statement && readTerms(statement);
    const status = statement && readProviderStatus(statement);
    const isOnline = presence !== undefined && presence.expiry > now && status?.notReady === undefined;
    return { profile, isOnline, ...status, ...(terms === undefined ? {} : { terms }) };
  });
  return node === undefined ? providers : followGas(providers, node, signal);
}

/**
 * Filters providers to those that a trust policy may seat. Returns all of them if the policy doesn't name anyone yet.
 */
export function filterTrusted(
  providers: readonly KnownProvider[],
  { accept, allow, deny }: Pick<TrustPolicy, "accept" | "allow" | "deny">,
): readonly KnownProvider[] {
  const isIn = (list: readonly Pick<TrustPolicy["allow"][number], "provider">[], { profile }: KnownProvider): boolean =>
    list.some(({ provider }) => isAddressEqual(provider, profile.provider));
  const isOpen = accept !== "allow-list" || allow.length === 0;
  return providers.filter((provider) => !isIn(deny, provider) && (isOpen || isIn(allow, provider)));
}
