import { jobMarketAbi } from "@quorate/abi";
import type { Request, SignedOffer } from "@quorate/core/internal";
import type { MarketClient } from "../clients/market-client.ts";
import { offerFaultName, type RefusedOffer } from "../errors/errors.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link checkOffers}. */
export type CheckOffersParameters = {
  readonly request: Request;
  /** How many of `offers` are spares. */
  readonly spares: number;
  /** Seats first, then spares, then shadows. Key wraps are ignored. */
  readonly offers: readonly SignedOffer[];
};

/** The offers that `open` would reject right now. Empty if all are valid. */
export type CheckOffersReturnType = readonly RefusedOffer[];

/**
 * Asks the market which of a panel's offers it would reject right now. It checks signatures, expiry, price, roles,
 * duplicates, available balances, bonds, probation and agent limits, but not whether the requester can pay.
 */
export async function checkOffers(
  client: MarketClient,
  parameters: CheckOffersParameters,
): Promise<CheckOffersReturnType> {
  const { request, spares, offers } = parameters;
  const bad = await read(
    client.public.readContract({
      address: client.market,
      abi: jobMarketAbi,
      functionName: "checkOffers",
      args: [request, spares, offers],
    }),
  );
  return bad.map(({ place, fault }) => ({ place, fault: offerFaultName(fault) }));
}
