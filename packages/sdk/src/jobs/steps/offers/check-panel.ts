import type { QuorumReadResult } from "@quorate/chain/internal";
import { FatalError, type SignedOffer } from "@quorate/core/internal";
import { checkOffers } from "../../../chain/actions/check-offers.ts";
import type { RefusedOffer } from "../../../chain/errors/errors.ts";
import { quorumRead } from "../../../chain/reading/quorum-read.ts";
import { findBackingProblem, offerFaultReason } from "../../../market/trust/judge-offer.ts";
import type { RequesterContext } from "../context.ts";
import type { JobRecord, StoredSelection } from "../storage/record.ts";
import { readBacking } from "./examine-offer.ts";

/** The offers that a job would be opened with. */
export type Panel = Pick<StoredSelection, "spares" | "offers">;

/**
 * Checks a whole panel with one fresh quorum read, right before payment.
 *
 * @throws FatalError `OFFER_DOUBTFUL`, `OFFERS_REFUSED`; the errors of `checkOffers`.
 */
export async function checkPanel(context: RequesterContext, record: JobRecord, panel: Panel): Promise<void> {
  // An offer's signer can read the package as soon as its key wrap leaves this machine, even in a simulation.
  const offers = panel.offers.map((offer): SignedOffer => ({ ...offer, keyWrap: "0x" }));
  const parameters = { request: record.request, spares: panel.spares, offers };
  const check = await quorumRead(context.client, (reader) => checkOffers(reader, parameters));

  await requireBacking(context, record, offers, check);
  if (check.value.length > 0) throw offersRefused(offers, check.value);
}

async function requireBacking(
  context: RequesterContext,
  record: JobRecord,
  offers: readonly SignedOffer[],
  { value: refused, sure }: QuorumReadResult<readonly RefusedOffer[]>,
): Promise<void> {
  const judged = await Promise.all(
    offers.map(async (offer, index) => {
      const faults = refused.filter(({ place }) => place === index).map(({ fault }) => fault);
      const backing = await readBacking(context, record, offer, { value: faults, sure });
      return { offer, doubt: findBackingProblem(context.trustPolicy, offer, backing) };
    }),
  );

  const bad = judged.filter(({ doubt }) => doubt !== undefined);
  if (bad.length === 0) return;
  throw new FatalError(
    "OFFER_DOUBTFUL",
    `${bad.length} of ${offers.length} offers can't be relied on. ` +
      `${bad.map(({ offer, doubt }) => `${offer.provider}: ${doubt}`).join("; ")}. ` +
      "Nobody got the package, and you haven't paid. Select again without them.",
    { details: { providers: bad.map(({ offer }) => offer.provider).join(",") } },
  );
}

function offersRefused(offers: readonly SignedOffer[], bad: readonly RefusedOffer[]): FatalError {
  const reasons = bad.map(
    ({ place, fault }) => `${offers[place]?.provider} (place ${place}): ${offerFaultReason(fault)}`,
  );
  return new FatalError(
    "OFFERS_REFUSED",
    `The market would refuse ${bad.length} of ${offers.length} offers now. ${reasons.join("; ")}. You haven't paid. ` +
      "Select again without them.",
    {
      details: {
        providers: bad.map(({ place }) => offers[place]?.provider ?? "").join(","),
        faults: bad.map(({ fault }) => fault).join(","),
      },
    },
  );
}
