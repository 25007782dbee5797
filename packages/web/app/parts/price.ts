import type { Address } from "@quorate/core";
import { DEFAULT_STANDBY_BPS, defaultCarrierFee } from "@quorate/core";
import type { JobWishes } from "@quorate/sdk";
import type { ProfileRecord } from "@quorate/wire";
import { isOnline } from "./online.ts";

/**
 * Price at which enough providers would answer: what the dearest of the cheapest ones asks, and a quarter more, since an asking
 * price is where a provider begins.
 *
 * @param asking - Asking prices, lowest first; base units.
 * @param places - Seats and spares.
 */
export function suggestCeiling(asking: readonly bigint[], places: number): bigint | undefined {
  const dearest = asking[Math.min(places, asking.length) - 1];
  if (dearest === undefined) return undefined;
  const wanted = (dearest * 5n) / 4n;
  const digits = wanted.toString().length;
  // Two digits that count are enough for a suggestion.
  const step = 10n ** BigInt(Math.max(0, digits - 2));
  return ((wanted + step - 1n) / step) * step;
}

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

/**
 * What a job takes where everybody agrees, by what providers ask.
 *
 * @param wishes - Terms.
 * @param asking - Asking prices, lowest first; base units.
 * @returns Base units; undefined where too few say what they ask.
 */
export function likelyCost(
  wishes: Pick<JobWishes, "seats" | "spares" | "standbyBps" | "carrierFee">,
  asking: readonly bigint[],
): bigint | undefined {
  const { seats = 0, spares = 0, standbyBps = 0, carrierFee = 0n } = wishes;
  if (asking.length < seats + spares) return undefined;
  const sum = (prices: readonly bigint[]): bigint => prices.reduce((total, price) => total + price, 0n);
  const standby = sum(asking.slice(seats, seats + spares)) * BigInt(standbyBps);
  return sum(asking.slice(0, seats)) + standby / 10_000n + carrierFee;
}

/**
 * What a job of three companies takes, by what they ask: for people who have chosen nothing yet.
 *
 * @param asking - Asking prices, lowest first; base units.
 * @returns Base units; undefined where too few say what they ask.
 */
export function usualCost(asking: readonly bigint[]): bigint | undefined {
  const priceCeiling = suggestCeiling(asking, USUAL.seats + USUAL.spares) ?? 0n;
  return likelyCost({ ...USUAL, carrierFee: defaultCarrierFee(priceCeiling) }, asking);
}

const USUAL = { seats: 3, spares: 1, standbyBps: DEFAULT_STANDBY_BPS } as const;
