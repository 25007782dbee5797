import { relayError } from "@quorate/wire/internal";
import type { RelayLimits } from "../config.ts";
import { findShareSlack } from "../store/quotas.ts";

/** The stored profiles: all of them, those in a newcomer's quota, and those from its address. */
type ProfileCounts = { readonly total: number; readonly taken: number; readonly own: number };

/**
 * Checks the quotas for a new provider's profile.
 *
 * @returns How many more could be added to `taken` and `own` without changing the decision.
 * @throws RetryableError `SOURCE_QUOTA_EXCEEDED`, `RELAY_FULL`
 */
export function admitProfile({ total, taken, own }: ProfileCounts, isTrusted: boolean, limits: RelayLimits): number {
  const { profiles: maxTotal, strangerShare, sourceShare } = limits;
  const max = isTrusted ? maxTotal : Math.max(1, Math.floor((maxTotal * strangerShare) / 100));
  if (taken >= max || total >= maxTotal)
    throw relayError("RELAY_FULL", "The relay has no room for more profiles. Use other relays.");
  if (isTrusted) return max - taken - 1;

  const slack = findShareSlack({ most: max, mostOfSource: (max * sourceShare) / 100 }, taken, own);
  if (slack === undefined) throw relayError("SOURCE_QUOTA_EXCEEDED", "Your address has reached its limit of profiles.");
  return slack;
}
