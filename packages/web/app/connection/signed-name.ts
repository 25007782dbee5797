import { type DomainInfo, verifyProfile } from "@quorate/wire/internal";
import { isAddressEqual } from "viem";

/**
 * Returns the name in a data provider's profile, if its account signed that profile.
 *
 * @param now - This computer's Unix time in seconds.
 * @returns Undefined where it has no profile, or one that does not count: of another account or market, expired, wrongly signed.
 */
export async function verifySignedName(info: DomainInfo, now: number): Promise<string | undefined> {
  const { profile } = info;
  if (profile === undefined || !isAddressEqual(profile.provider, info.provider) || profile.expiry <= now) return;
  return (await verifyProfile(profile, info)) ? profile.body.name : undefined;
}
