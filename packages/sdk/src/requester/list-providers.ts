import { type Clock, type ProviderTerms, systemClock, unixSeconds } from "@quorate/core";
import { type Profile, type RelayClient, readTerms } from "@quorate/wire";
import { isAddressEqual } from "viem";
import type { TrustPolicy } from "../trust/policy.ts";

/** A provider that relays know. */
export type KnownProvider = {
  /** What it says about itself: its name is a claim. */
  readonly profile: Profile;
  readonly isOnline: boolean;
  /** What it takes and for how much; absent while it doesn't publish that. */
  readonly terms?: ProviderTerms;
};

/**
 * The providers that relays know, with the terms that they publish.
 *
 * @param relays Client of the relays.
 * @param options Signal, clock.
 * @returns Ordered by provider.
 * @throws RetryableError `RELAYS_UNREACHABLE`.
 */
export async function listProviders(
  relays: RelayClient,
  { signal, clock = systemClock }: { readonly signal?: AbortSignal; readonly clock?: Clock } = {},
): Promise<readonly KnownProvider[]> {
  const options = signal === undefined ? {} : { signal };
  const records = await relays.listProfiles(options);
  const statements = await (relays.listTerms?.(records, options) ?? Promise.resolve([])).catch(() => {
    signal?.throwIfAborted();
    // They only save a wait.
    return [];
  });
  // The first of a provider counts.
  const statementOf = new Map(statements.toReversed().map((each) => [each.provider.toLowerCase(), each]));
  const now = unixSeconds(clock);
  return records.map(({ profile, presence }) => {
    const statement = statementOf.get(profile.provider.toLowerCase());
    const terms = statement && readTerms(statement);
    const isOnline = presence !== undefined && presence.expiry > now;
    return { profile, isOnline, ...(terms === undefined ? {} : { terms }) };
  });
}

/**
 * Those of some providers that a trust policy may seat.
 *
 * @param providers Providers.
 * @param policy The requester's policy.
 * @returns All of them while the policy names nobody yet.
 */
export function trustedAmong(
  providers: readonly KnownProvider[],
  { accept, allow, deny }: Pick<TrustPolicy, "accept" | "allow" | "deny">,
): readonly KnownProvider[] {
  const isIn = (list: readonly Pick<TrustPolicy["allow"][number], "provider">[], { profile }: KnownProvider): boolean =>
    list.some(({ provider }) => isAddressEqual(provider, profile.provider));
  const isOpen = accept !== "allow-list" || allow.length === 0;
  return providers.filter((provider) => !isIn(deny, provider) && (isOpen || isIn(allow, provider)));
}
