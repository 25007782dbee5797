import type { Address } from "viem";
import type { Terms } from "./job.ts";

/** Whom a provider shares a job with. It declines any other panel. Addresses are lowercase. */
export type PanelRule = {
  /** If present, providers that aren't on this list must be too few to block the quorum. */
  readonly known?: readonly Address[] | undefined;
  /** None of these may be on the panel. */
  readonly deny: readonly Address[];
  /** All of these must be on the panel. */
  readonly require: readonly Address[];
};

/** Why a provider declines a panel. */
export type PanelObjection = {
  readonly code: "PANEL_DENIED" | "PANEL_MISSES" | "PANEL_VETO";
  readonly message: string;
};

/**
 * Checks a panel against a provider's rule. Agents decline by it, and requesters select by it.
 *
 * `n - q + 1` seats can block every quorum, and any spare may be promoted, so unknown providers must hold fewer seats
 * and spares than that.
 *
 * @param own The provider's place.
 */
export function findPanelObjections(
  rule: PanelRule,
  panel: Pick<Terms, "seats" | "quorum" | "spares"> & { readonly places: readonly { readonly provider: Address }[] },
  own: number,
): readonly PanelObjection[] {
  const objections: PanelObjection[] = [];
  const providers = panel.places.map(({ provider }) => provider.toLowerCase() as Address);

  for (const [place, provider] of providers.entries()) {
    if (place !== own && rule.deny.includes(provider))
      objections.push({ code: "PANEL_DENIED", message: `place ${place} is held by ${provider}, which is denied` });
  }

  for (const provider of rule.require) {
    if (!providers.includes(provider))
      objections.push({ code: "PANEL_MISSES", message: `required provider ${provider} is not on the panel` });
  }

  const { known = providers } = rule;
  const voters = providers.slice(0, panel.seats + panel.spares);
  const unknown = voters.filter((provider, place) => place !== own && !known.includes(provider));
  const veto = panel.seats - panel.quorum + 1;
  if (unknown.length >= veto) {
    const message =
      `${unknown.length} seats and spares are held by unknown providers (${unknown.join(", ")}), ` +
      `and ${veto} are enough to block any agreement`;
    objections.push({ code: "PANEL_VETO", message });
  }
  return objections;
}
