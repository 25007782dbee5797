import { type MarketDomain, systemClock, unixSeconds } from "@quorate/core/internal";
import { type EnvelopeSigner, type Profile, signProfile, verifyProfile } from "@quorate/wire/internal";
import { type Address, isAddressEqual } from "viem";
import { type DomainConfig, domainConfigError } from "../config.ts";

/**
 * Signs the profile from which clients learn a data provider's name.
 *
 * @param options `lifetimeS` is how long it's valid.
 * @param signer The provider's key, which must be an EOA.
 * @param site The query market.
 * @throws FatalError `INVALID_PROFILE`.
 */
export function signDomainProfile(
  options: { readonly name: string; readonly agent: Address; readonly lifetimeS: number },
  signer: EnvelopeSigner,
  site: MarketDomain,
): Promise<Profile> {
  const { name, agent, lifetimeS } = options;
  const createdAt = unixSeconds(systemClock);
  const body = { name, agents: [agent], engines: [], endpoints: [] };
  return signProfile({ body, createdAt, expiry: createdAt + lifetimeS }, signer, site);
}

/**
 * Rejects a profile that clients wouldn't accept. Expiry isn't checked: with an expired profile, the agent falls back
 * to its plain name.
 *
 * @throws FatalError `DOMAIN_CONFIG`.
 */
export async function assertProfile({
  profile,
  provider,
  chainId,
  market,
}: Pick<DomainConfig, "profile" | "provider" | "chainId" | "market">): Promise<void> {
  if (profile === undefined) return;
  const isOurs = isAddressEqual(profile.provider, provider) && (await verifyProfile(profile, { chainId, market }));
  if (!isOurs) {
    throw domainConfigError(
      `profile: it is not signed by ${provider} for the market ${market} on chain ${chainId}. ` +
        "Sign it again with the provider's key (quorate data-provider init), or leave it out.",
    );
  }
}
