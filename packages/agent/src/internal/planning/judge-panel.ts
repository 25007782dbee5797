import type { Address, Terms } from "@quorate/core";
import type { Policy } from "../config/policy.ts";

/** A reason for a decision: a stable code for programs and a message for people. */
export type Reason = {
  /** In SCREAMING_SNAKE_CASE. */
  readonly code: string;
  /** What was found and what was required. */
  readonly message: string;
};

/** Whether to stay on a panel, or decline while that's still possible. */
export type PanelJudgement = { readonly stays: boolean; readonly reasons: readonly Reason[] };

/**
 * Lists the other providers that a policy knows. With `no-veto`, a panel needs at least `quorum - 1` of them.
 *
 * @param own This provider's account.
 */
export function listKnownProviders({ panel }: Policy, own: Address): ReadonlySet<Address> {
  const known = new Set(panel.known.flatMap(({ providers }) => providers));
  known.delete(own.toLowerCase() as Address);
  return known;
}

/**
 * Decides whether to stay on an opened job's panel, which a provider can't see earlier.
 *
 * With `no-veto`, the requester must not be able to control a veto. `n - q + 1` seats can block every quorum, and any
 * spare may be promoted, so unknown providers must hold fewer places than that.
 *
 * @param own This provider's place.
 * @returns Whether to stay, and every reason not to.
 */
export function judgePanel(policy: Policy, terms: Terms, own: number): PanelJudgement {
  const reasons: Reason[] = [];
  const others = terms.places
    .map(({ provider }, place) => ({ provider: provider.toLowerCase() as Address, place }))
    .filter(({ place }) => place !== own);

  const denied = others.filter(({ provider }) => policy.panel.deny.includes(provider));
  for (const { provider, place } of denied)
    reasons.push({ code: "PANEL_DENIED", message: `place ${place} is held by ${provider}, which is denied` });

  const present = new Set(terms.places.map(({ provider }) => provider.toLowerCase()));
  for (const provider of policy.panel.require) {
    if (!present.has(provider))
      reasons.push({ code: "PANEL_MISSES", message: `required provider ${provider} is not on the panel` });
  }

  if (policy.panel.unknown === "no-veto") {
    const known = new Set(policy.panel.known.flatMap(({ providers }) => providers));
    const weighted = terms.seats + terms.spares;
    const unknown = others.filter(({ provider, place }) => place < weighted && !known.has(provider));
    const veto = terms.seats - terms.quorum + 1;
    if (unknown.length >= veto)
      reasons.push({
        code: "PANEL_VETO",
        message:
          `${unknown.length} seats and spares are held by unknown providers ` +
          `(${unknown.map(({ provider }) => provider).join(", ")}), and ${veto} are enough to block any agreement`,
      });
  }
  return { stays: reasons.length === 0, reasons };
}
