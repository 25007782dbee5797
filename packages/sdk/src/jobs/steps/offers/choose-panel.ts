import { type Address, type Hex, isQuorateError, RetryableError } from "@quorate/core/internal";
import type { Selection } from "../../../market/trust/select-offers.ts";
import type { RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { collectOffers } from "./collect-offers.ts";
import type { DiagnoseOffersOptions } from "./diagnose-offers.ts";
import type { ReceivedOffer } from "./examine-offer.ts";
import {
  type GatheredOffers,
  type GatherOffersOptions,
  hasAddress,
  type OfferSteps,
  selectPanelAvoiding,
} from "./gather-offers.ts";
import { selectPanel } from "./select-panel.ts";

/** Whom a job's panel may have, and how long to wait for them. */
export type PanelRules = GatherOffersOptions & {
  /** The first panel, if this is the second. At least one seat has to go to somebody else. */
  readonly avoid?: readonly Address[] | undefined;
  /** Rules out a provider once the market has refused its offer. Default: it's the last resort. */
  readonly excludesRefused?: boolean | undefined;
  readonly waitForSpares?: boolean | undefined;
  readonly diagnose?: Omit<DiagnoseOffersOptions, "signal"> | undefined;
};

export function getOfferSteps(context: RequesterContext): OfferSteps {
  return {
    collectOffers: (jobId, call) => collectOffers(context, jobId, call),
    selectOffers: (jobId, received, call) => selectPanel(context, jobId, received, call),
  };
}

/** @throws RetryableError `TOO_FEW_OFFERS`, with the reasons, unless the offers make a panel. */
export async function requirePanel(
  context: RequesterContext,
  { jobId }: JobRecord,
  { received, selection }: GatheredOffers,
  rules: PanelRules,
): Promise<void> {
  if (selection.complete && hasFreshSeat(selection, rules)) return;

  const { signal, diagnose } = rules;
  const { diagnoseOffers } = await import("./diagnose-offers.ts");
  const reasons = await diagnoseOffers(context, jobId, received, { ...diagnose, ...(signal && { signal }) });

  const missing = selection.complete ? "only the first panel's providers offered" : selection.missing.join(", ");
  const sentences = [
    `Not enough offers yet: ${missing}.`,
    rules.avoid === undefined ? "You haven't paid." : "You haven't paid for a second panel.",
    ...reasons.map(({ message }) => message),
  ];
  const seats = selection.chosen.filter(({ role }) => role === "seat").length;
  throw new RetryableError("TOO_FEW_OFFERS", sentences.join(" "), { details: { jobId, seats } });
}

/** Batches have their own code for too few offers. */
export function toBatchError(error: unknown): unknown {
  if (!isQuorateError(error, "TOO_FEW_OFFERS")) return error;
  return new RetryableError("SELECTION_INCOMPLETE", error.message, { details: { ...error.details }, cause: error });
}

/**
 * Selects the panel whose providers have the fewest other jobs.
 *
 * @param busy Each provider, once for every job that it has.
 */
export async function selectLeastBusy(
  context: RequesterContext,
  jobId: Hex,
  { received, selection: cheapest }: GatheredOffers,
  rules: PanelRules,
  busy: readonly Address[],
): Promise<Selection> {
  const unwanted = [...(rules.avoid ?? []), ...(rules.refused ?? [])];
  const getLoad = (item: ReceivedOffer): number => {
    if (item.kind !== "offer") return 0;
    if (hasAddress(unwanted, item.offer.provider)) return Number.MAX_SAFE_INTEGER;
    return busy.filter((provider) => provider === item.offer.provider).length;
  };

  const loads = [...new Set(received.map(getLoad))].sort((a, b) => a - b);
  for (const maxLoad of loads.slice(0, -1)) {
    const idle = received.filter((item) => getLoad(item) <= maxLoad);
    const selection = await selectPanelAvoiding(getOfferSteps(context), jobId, idle, rules);
    if (selection.complete && selection.chosen.length >= cheapest.chosen.length) return selection;
  }
  return cheapest;
}

function hasFreshSeat({ chosen }: Selection, { avoid = [] }: PanelRules): boolean {
  return chosen.some(({ role, offer }) => role === "seat" && !hasAddress(avoid, offer.provider));
}
