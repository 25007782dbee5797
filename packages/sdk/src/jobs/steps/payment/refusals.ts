import { isQuorateError } from "@quorate/core";
import type { Address } from "viem";
import { ContractRefused } from "../../../chain/errors/errors.ts";
import type { Selection } from "../../../market/trust/select-offers.ts";

const REFUSALS = ["OFFERS_REFUSED", "OFFER_DOUBTFUL", "BAD_OFFERS"];

/** Whether a panel was refused for its offers. That leaves nothing pending, so other offers may work. */
export function isRefusal(error: unknown): boolean {
  return REFUSALS.some((code) => isQuorateError(error, code));
}

/** The members of a panel whose offers an error refuses. */
export function findRefusedProviders(error: unknown, selection: Selection | undefined): readonly Address[] {
  const panel = selection?.chosen.map(({ offer }) => offer.provider) ?? [];
  if (error instanceof ContractRefused) return error.refusedOffers.flatMap(({ place }) => panel[place] ?? []);

  const named = isQuorateError(error) ? String(error.details?.providers) : "";
  return panel.filter((provider) => named.includes(provider));
}
