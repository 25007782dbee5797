import type { Address } from "@quorate/core";
import { estimateCost, suggestMaxPrice } from "@quorate/sdk/jobs";
import type { ProfileRecord } from "@quorate/wire";
import { isOnline } from "./online.ts";

/**
 * What providers ask for a place, of those that are online and run an engine.
 *
 * @param profiles - From relays.
 * @param engine - In exactly this version, if one is given.
 * @param token - Token of the job.
 * @param now - Unix s of this machine.
 * @returns Base units, lowest first.
 */
export function askingPrices(
  profiles: Iterable<ProfileRecord>,
  engine: { readonly name: string; readonly version?: string },
  token: Address,
  now: number,
): readonly bigint[] {
  return [...profiles]
    .filter(
      (record) =>
        isOnline(record, now) &&
        record.profile.body.engines.some(
          ({ name, version }) => name === engine.name && version === (engine.version ?? version),
        ),
    )
    .flatMap(({ profile }) => {
      const price = profile.body.prices?.find((entry) => entry.token.toLowerCase() === token.toLowerCase());
      return price === undefined ? [] : [price.from];
    })
    .sort((a, b) => (a < b ? -1 : Number(a > b)));
}

/** What a job with the default options costs at these prices, for people who haven't chosen anything yet. */
export function usualCost(asking: readonly bigint[], token: Address): bigint | undefined {
  return estimateCost(asking, { options: { token, priceCeiling: suggestMaxPrice(asking) ?? 0n } }).likelyCost;
}
