import { Flag, type OfferFault, type Request, Role, type SignedOffer } from "@quorate/core/internal";
import { isAddressEqual } from "viem";
import type { ProviderSigner } from "../../chain/actions/verify-signer.ts";
import type { ProviderHistory } from "./history.ts";
import type { HistoryRule, TrustPolicy } from "./policy.ts";
import { applyHistoryRule } from "./unread-jobs.ts";

/** The context for judging an offer. */
export type OfferFacts = {
  /** The offer doesn't say which panels its provider stays on, so that one could decline after payment. */
  readonly lacksPanelRule?: boolean | undefined;
  readonly request: Request;
  /** Why the market would reject it right now. */
  readonly faults: readonly (keyof typeof OfferFault)[];
  readonly onProbation: boolean;
  /** Evidence for its signer and track record. If it's absent, `openJob` gathers it. */
  readonly backing?: OfferBacking | undefined;
  readonly history: ProviderHistory;
  /** Set for an unlisted provider if the job welcomes newcomers: whether it has earned its track record. */
  readonly newcomer?: "unproven" | "proven" | undefined;
  /** Why the jobs that such a newcomer names couldn't be read. */
  readonly newcomerDoubt?: string | undefined;
  /** In Unix seconds. */
  readonly now: number;
  /** Writes the amounts in reasons. Default: base units. */
  readonly formatAmount?: ((amount: bigint) => string) | undefined;
};

/** Evidence for an offer beyond a single RPC endpoint. It matters because a seated provider can read the package. */
export type OfferBacking = {
  readonly signer: ProviderSigner;
  /** Whether a quorum of RPC endpoints confirms the track record, if the policy requires one. */
  readonly historySure: boolean;
  /** Why it isn't confirmed, unless that's for lack of endpoints. */
  readonly historyDoubt?: string | undefined;
};

/** The trust policy's decision on one offer, with its reasons. */
export type OfferJudgement = {
  readonly accepted: boolean;
  /** Never empty. */
  readonly reasons: readonly string[];
  /** The `Role` bits that this provider may have. Zero if it's rejected. */
  readonly roles: number;
  /** The organization for the one-place-per-organization rule. */
  readonly organization: string;
  readonly onAllowList: boolean;
  /** Set if it's accepted only because the job welcomes newcomers. */
  readonly isWelcomed?: boolean | undefined;
  /** Set if it's accepted only for its track record, which one party can earn for many accounts. */
  readonly isTrustedByHistory?: boolean | undefined;
};

const faultReasons: Readonly<Record<keyof typeof OfferFault, string>> = {
  BadSignature: "it isn't signed by the provider or one of its agents",
  Expired: "it has expired",
  PriceAboveCeiling: "its price is above the request's maximum",
  RoleNotAccepted: "it doesn't accept any of the job's roles",
  DuplicateProvider: "its provider has already made an offer, and can only take one place",
  ProviderIsRequester: "its provider is the requester",
  BondExceedsFree: "the provider's available balance doesn't cover the bond",
  OnProbation: "the provider is on probation, which this request does not accept for seats",
  BondBeyondAgent: "the bond is above what the provider lets this agent offer, or would touch what it keeps in reserve",
  WindowBeyondAgent: "the commit window is shorter than the provider lets this agent accept",
  AgentExpired: "the agent's authorization has expired",
  ZeroKey: "it has no encryption key",
};

const WELCOMES = {
  unproven: { roles: Role.Shadow, reason: "the job welcomes newcomers, and this one takes part without a vote" },
  proven: { roles: Role.Seat | Role.Spare, reason: "the job welcomes newcomers, and this one has a track record" },
} as const;

/** Describes an offer fault, given its name. */
export function offerFaultReason(fault: keyof typeof OfferFault): string {
  return faultReasons[fault];
}

/**
 * Applies the trust policy to one decrypted offer.
 *
 * @returns Whether it's accepted, for which roles, and why.
 */
export function judgeOffer(policy: TrustPolicy, offer: SignedOffer, facts: OfferFacts): OfferJudgement {
  const trusted = policy.allow.find(({ provider }) => isAddressEqual(provider, offer.provider));
  const denied = policy.deny.find(({ provider }) => isAddressEqual(provider, offer.provider));
  const against: string[] = [];
  const inFavor: string[] = [];

  // A provider on probation can still be a shadow, so this fault narrows the roles instead of refusing the offer.
  for (const fault of facts.faults) if (fault !== "OnProbation") against.push(faultReasons[fault]);
  if (offer.expiry <= facts.now && !facts.faults.includes("Expired")) against.push(faultReasons.Expired);
  if (facts.lacksPanelRule) against.push("its agent is too old, so its provider has to upgrade Quorate");

  // The market's fault for the signer is more specific.
  const problem =
    facts.backing === undefined || facts.faults.length > 0
      ? undefined
      : findBackingProblem(policy, offer, facts.backing);
  if (problem !== undefined) against.push(problem);
  if (denied !== undefined) {
    against.push(`the provider is on the deny list${denied.reason ? `: ${denied.reason}` : ""}`);
  }

  const { formatAmount: format = String } = facts;
  const { highestPrice, leastBond: minBond } = policy.tokens?.[facts.request.token.toLowerCase()] ?? policy;
  if (highestPrice !== undefined && offer.price > highestPrice) {
    against.push(`its price ${format(offer.price)} is above the policy's highest price ${format(highestPrice)}`);
  }
  if (minBond !== undefined && facts.request.bond < minBond) {
    against.push(
      `the request's bond ${format(facts.request.bond)} is below the policy's minimum bond ${format(minBond)}`,
    );
  }

  const distrust: string[] = [];
  if (trusted !== undefined) inFavor.push("the provider is on the allow list");
  else judgeUnlisted(policy, facts.history, inFavor, distrust);

  const welcome = distrust.length > 0 && facts.newcomer !== undefined ? WELCOMES[facts.newcomer] : undefined;
  if (welcome === undefined) against.push(...distrust);
  else inFavor.push(welcome.reason);

  if (welcome !== undefined && facts.newcomerDoubt !== undefined) {
    // An offer that doesn't accept a shadow's role is refused for it.
    const reasons = (offer.roles & Role.Shadow) === 0 ? against : inFavor;
    reasons.push(`its track record can't be confirmed: ${facts.newcomerDoubt}`);
  }

  const roles = getRoles(offer, facts) & (welcome?.roles ?? offer.roles);
  if (roles === 0) {
    const isBarredFromVoting = facts.onProbation && (offer.roles & (Role.Seat | Role.Spare)) !== 0;
    against.push(isBarredFromVoting ? faultReasons.OnProbation : faultReasons.RoleNotAccepted);
  } else if (facts.onProbation && roles === Role.Shadow) {
    inFavor.push("the provider is on probation, so it can only take part without a vote");
  }

  const accepted = against.length === 0;
  return {
    accepted,
    reasons: accepted ? inFavor : against,
    roles: accepted ? roles : 0,
    organization: trusted?.organization ?? offer.provider.toLowerCase(),
    onAllowList: trusted !== undefined,
    ...(welcome && { isWelcomed: true }),
    ...(policy.accept === "history" && !trusted && !welcome && { isTrustedByHistory: true }),
  };
}

/**
 * Checks whether an offer's evidence is strong enough to share the package with its signer. All other checks are about
 * money, and the contract enforces those too.
 *
 * @returns Why it isn't, or undefined if it is.
 */
export function findBackingProblem(
  policy: TrustPolicy,
  { provider }: Pick<SignedOffer, "provider">,
  { signer: { address, standing }, historySure, historyDoubt }: OfferBacking,
): string | undefined {
  if (historyDoubt !== undefined) return `its track record can't be confirmed: ${historyDoubt}`;
  if (!historySure) {
    return (
      "only one RPC endpoint or indexer reports its track record. " +
      "Add a second endpoint, or put the provider on your allow list"
    );
  }
  if (standing === "own") return undefined;

  const pinned = policy.allow.find((trusted) => isAddressEqual(trusted.provider, provider))?.agents;
  if (pinned !== undefined) {
    const isPinned = pinned.some((agent) => address !== undefined && isAddressEqual(agent, address));
    return isPinned ? undefined : `${address} signed it, but your trust policy doesn't list that agent`;
  }

  if (standing === "none") return faultReasons.BadSignature;
  if (standing === "proven") return undefined;
  return (
    `only one RPC endpoint says that ${address} may sign for the provider: add a second endpoint, ` +
    "or name the agent in your trust policy"
  );
}

function getRoles(offer: SignedOffer, { request, onProbation }: OfferFacts): number {
  const wanted = Role.Seat | (request.spares > 0 ? Role.Spare : 0) | (request.shadows > 0 ? Role.Shadow : 0);
  const allowed = onProbation && (request.flags & Flag.AcceptProbation) === 0 ? Role.Shadow : wanted;
  return offer.roles & wanted & allowed;
}

function judgeUnlisted(policy: TrustPolicy, history: ProviderHistory, inFavor: string[], against: string[]): void {
  switch (policy.accept) {
    case "anyone":
      inFavor.push("the policy accepts anyone who is not denied");
      return;
    case "allow-list":
      against.push("the provider is not on the allow list");
      return;
    case "history":
      judgeHistory(policy.history, history, inFavor, against);
      return;
    default:
      policy.accept satisfies never;
  }
}

function judgeHistory(rule: HistoryRule, history: ProviderHistory, inFavor: string[], against: string[]): void {
  const { jobs, aligned, faults, missed, unread } = history;
  const decision = applyHistoryRule(rule, history);
  if (decision === "passes") {
    const accepted = unread === undefined ? `${aligned} of ${jobs}` : `at least ${aligned}`;
    inFavor.push(`its answer was accepted in ${accepted} jobs that count`);
    return;
  }
  if (decision === "open") {
    against.push(`its track record can't be confirmed: ${unread?.doubt}`);
    return;
  }

  const most = aligned + (unread?.aligned ?? 0);
  if (most < rule.leastAligned) {
    const accepted = most === aligned ? aligned : `at most ${most}`;
    against.push(`its answer was accepted in ${accepted} jobs that count, but ${rule.leastAligned} are needed`);
  }
  if (faults > rule.mostFaults) against.push(`it was at fault in ${faults} jobs that count`);
  if (unread === undefined && missed / jobs > rule.mostMissedShare)
    against.push(`it was late or declined in ${missed} of ${jobs} jobs that count`);
}
