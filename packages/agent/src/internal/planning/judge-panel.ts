import { type Address, findPanelObjections, type PanelRule, type Terms } from "@quorate/core/internal";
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
 * The rule that a policy publishes.
 *
 * @param proven Newcomers that count as known.
 */
export function getPanelRule({ panel }: Policy, proven: readonly Address[] = []): PanelRule {
  const known = [...panel.known.flatMap(({ providers }) => providers), ...proven];
  return { ...(panel.unknown === "no-veto" && { known }), deny: panel.deny, require: panel.require };
}

/**
 * Decides whether a policy stays on a panel. With `no-veto`, unknown providers must be too few to block the quorum.
 *
 * @param own This provider's place.
 * @returns Whether to stay, and every reason not to.
 */
export function judgePanel(policy: Policy, terms: Terms, own: number): PanelJudgement {
  return judgeByRule(getPanelRule(policy), terms, own);
}

type OfferedRule = { readonly panelRule?: PanelRule | undefined; readonly expiry: number };

/** The requester paid on the strength of the offer's rule, so that rule holds even if the policy has changed since. */
export function judgeOfferedPanel(
  policy: Policy,
  { offer, previousOffer }: { readonly offer?: OfferedRule; readonly previousOffer?: OfferedRule },
  { terms, openedAt }: { readonly terms: Terms; readonly openedAt: number },
  own: number,
): PanelJudgement {
  const judgement = judgeByRule(offer?.panelRule ?? getPanelRule(policy), terms, own);
  if (judgement.stays || previousOffer?.panelRule === undefined || previousOffer.expiry < openedAt) return judgement;

  return judgeByRule(previousOffer.panelRule, terms, own);
}

function judgeByRule(rule: PanelRule, terms: Terms, own: number): PanelJudgement {
  const reasons = findPanelObjections(rule, terms, own);
  return { stays: reasons.length === 0, reasons };
}
