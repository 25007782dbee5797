// What a press on Pay allows, and whether a panel stays within that.
import type { RunProposal } from "@quorate/sdk/internal/jobs";
import { type Address, isAddressEqual } from "viem";
import type { Allowance } from "../../../data/purchases.ts";

/** At checkout, that's the first panel's limit. Whoever reviews the offers hasn't allowed anything yet. */
export function allowQuote({ maxCost }: { readonly maxCost: bigint }, isReviewing: boolean): Allowance | undefined {
  return isReviewing ? undefined : { escrow: maxCost };
}

/** Whether the user's confirmation covers this panel, so that no provider is paid without having been shown. */
export function isCovered({ escrow, selection }: RunProposal, allowance: Allowance | undefined): boolean {
  if (allowance === undefined || escrow > allowance.escrow) return false;

  const { providers } = allowance;
  const wasShown = (provider: Address): boolean => providers?.some((shown) => isAddressEqual(shown, provider)) ?? true;
  return selection.chosen.every(({ offer }) => wasShown(offer.provider));
}
