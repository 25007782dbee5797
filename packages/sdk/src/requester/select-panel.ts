import type { Address, Hex } from "viem";
import { type Selection, selectOffers } from "../trust/select-offers.ts";
import type { RequesterContext } from "./context.ts";
import { judgeReceived, type ReceivedOffer } from "./examine-offer.ts";
import { requireRecord } from "./recover-job.ts";

/** Options of `Requester.selectOffers`. */
export type SelectOffersOptions = {
  /** Providers with a lower rank are chosen first, whatever their price. Default: all are equal. */
  readonly rank?: ((provider: Address) => number) | undefined;
};

/**
 * Picks seats, spares and shadows. It rechecks the offers first, because balances and track records change while offers
 * are collected.
 */
export async function selectPanel(
  context: RequesterContext,
  jobId: Hex,
  received: readonly ReceivedOffer[],
  { rank }: SelectOffersOptions = {},
): Promise<Selection> {
  const record = await requireRecord(context, jobId);
  const offers = received.filter((item) => item.kind === "offer");
  const judged = await Promise.all(offers.map((item) => judgeReceived(context, record, item)));
  return selectOffers({
    jobId,
    rank,
    request: record.request,
    policy: context.policy,
    offers: judged.filter((item) => item.kind === "offer"),
  });
}
