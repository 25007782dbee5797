import {
  checkOptions,
  nameKey,
  type PanelRule,
  type PlaceRole,
  type Request,
  Role,
  type SignedOffer,
} from "@quorate/core/internal";
import { type Address, concat, type Hex, keccak256 } from "viem";
import type { OfferFacts, OfferJudgement } from "./judge-offer.ts";
import type { TrustPolicy } from "./policy.ts";
import {
  type Candidate,
  hasUnlistedQuorum,
  isViable,
  listObjections,
  type PanelShape,
  searchPanel,
} from "./search-panel.ts";

/** An offer with the policy's decision. */
export type JudgedOffer = {
  readonly offer: SignedOffer;
  readonly judgement: OfferJudgement;
  /** The panels that its provider stays on. No other is selected. */
  readonly panelRule?: PanelRule | undefined;
  readonly newcomer?: OfferFacts["newcomer"];
};

/** An offer that got a place. */
export type ChosenOffer = {
  readonly offer: SignedOffer;
  readonly role: PlaceRole;
  /** `openJob` refuses a panel that breaks it. */
  readonly panelRule?: PanelRule | undefined;
  readonly reasons: readonly string[];
};

/** An offer that didn't get a place. */
export type UnchosenOffer = {
  readonly offer: SignedOffer;
  /** Why the policy rejected it, or which offer was preferred. */
  readonly reasons: readonly string[];
};

/** The panel that the requester would open. */
export type Selection = {
  /** In place order: seats, spares, shadows. */
  readonly chosen: readonly ChosenOffer[];
  /** How many of them are spares. */
  readonly spares: number;
  readonly refused: readonly UnchosenOffer[];
  /** Whether every seat is filled, so that the job can be opened. */
  readonly complete: boolean;
  /** Describes what is missing. Empty if nothing is. */
  readonly missing: readonly string[];
};

type Bid = JudgedOffer & Candidate;

/**
 * Picks seats, spares and shadows deterministically, regardless of the offers' order. Trusted offers are ranked by
 * whether they may be seated, then by price, then by being on the trust list, and finally by a hash of the job and
 * provider that is costly to manipulate. The panel is the best one that none of its members would decline.
 *
 * @returns The panel, and a reason for every offer.
 */
export function selectOffers(params: {
  readonly jobId: Hex;
  readonly request: Request;
  readonly policy: Pick<TrustPolicy, "onePlacePerOrganization">;
  readonly offers: readonly JudgedOffer[];
  /** Providers with a lower rank come first, whatever their price. Default: all are equal. */
  readonly rank?: ((provider: Address) => number) | undefined;
  /** Keeps the last shadow place for a newcomer without a track record. Default false. */
  readonly welcomeNewcomers?: boolean | undefined;
}): Selection {
  checkOptions("selectOffers", params, {
    jobId: true,
    request: true,
    policy: true,
    offers: true,
    rank: true,
    welcomeNewcomers: "boolean",
  });
  const { request, jobId, rank = () => 0 } = params;
  const refused: UnchosenOffer[] = [];
  const ranked = params.offers
    .filter(({ offer, judgement }) => {
      if (!judgement.accepted) refused.push({ offer, reasons: judgement.reasons });
      return judgement.accepted;
    })
    .sort((a, b) => compareOffers(a, b, jobId, rank));
  const bids = toBids(ranked, params.policy.onePlacePerOrganization);

  const voters = searchPanel(bids, request);
  const seats = voters.slice(0, request.seats);
  const spares = voters.slice(request.seats);
  const complete = seats.length === request.seats;
  const shape = { ...request, spares: spares.length };
  const shadows = complete ? selectShadows(bids, voters, shape, params) : [];

  const panel = [...voters, ...shadows];
  const passedOver = bids.filter((bid) => !panel.includes(bid));
  for (const bid of passedOver) {
    const reason = findRival(bid, panel) ?? findConflict(bid, voters, request);
    refused.push({
      offer: bid.offer,
      reasons: [reason ?? "trusted, but every place it accepts went to a better offer"],
    });
  }

  const missing: string[] = [];
  if (!complete) {
    const eligible = passedOver.filter((bid) => accepts(bid, Role.Seat) && findRival(bid, panel) === undefined);
    const [conflict] = eligible.flatMap((bid) => findConflict(bid, voters, request) ?? []);
    const cause = conflict === undefined ? "" : ` and that can work together (${conflict})`;
    missing.push(`found ${seats.length} of ${request.seats} providers that you trust${cause}`);
  }
  if (spares.length < request.spares) missing.push(`found ${spares.length} of ${request.spares} spare providers`);
  if (shadows.length < request.shadows) {
    missing.push(`found ${shadows.length} of ${request.shadows} non-voting providers`);
  }

  return {
    chosen: [
      ...seats.map((bid) => choose(bid, "seat")),
      ...spares.map((bid) => choose(bid, "spare")),
      ...shadows.map((bid) => choose(bid, "shadow")),
    ],
    spares: spares.length,
    refused,
    complete,
    missing,
  };
}

function choose({ offer, judgement, panelRule }: JudgedOffer, role: PlaceRole): ChosenOffer {
  return { offer, role, reasons: judgement.reasons, ...(panelRule && { panelRule }) };
}

function compareOffers(a: JudgedOffer, b: JudgedOffer, jobId: Hex, rank: (provider: Address) => number): number {
  const seatA = (a.judgement.roles & Role.Seat) !== 0;
  const seatB = (b.judgement.roles & Role.Seat) !== 0;
  // Otherwise an organization's cheaper shadow would push its seat out.
  if (seatA !== seatB) return seatA ? -1 : 1;

  const byRank = rank(a.offer.provider) - rank(b.offer.provider);
  if (byRank !== 0) return byRank;
  if (a.offer.price !== b.offer.price) return a.offer.price < b.offer.price ? -1 : 1;
  if (a.judgement.onAllowList !== b.judgement.onAllowList) return a.judgement.onAllowList ? -1 : 1;

  const tieA = getTiebreaker(jobId, a.offer.provider);
  const tieB = getTiebreaker(jobId, b.offer.provider);
  if (tieA !== tieB) return tieA < tieB ? -1 : 1;
  // If a provider made two offers, the later one replaces the first.
  if (a.offer.expiry !== b.offer.expiry) return b.offer.expiry - a.offer.expiry;
  return a.offer.signature < b.offer.signature ? -1 : Number(a.offer.signature > b.offer.signature);
}

function getTiebreaker(jobId: Hex, provider: Address): Hex {
  return keccak256(concat([jobId, provider]));
}

/** A provider's further offers get no role. */
function toBids(ranked: readonly JudgedOffer[], perOrganization: boolean): readonly Bid[] {
  const seen = new Set<Address>();
  return ranked.map((item) => {
    const { roles, organization, isWelcomed, isTrustedByHistory } = item.judgement;
    const provider = item.offer.provider.toLowerCase() as Address;
    const isRepeated = seen.has(provider);
    seen.add(provider);

    const group = perOrganization ? nameKey(organization) : provider;
    return { ...item, provider, roles: isRepeated ? 0 : roles, group, isWelcomed, isTrustedByHistory };
  });
}

function accepts({ roles }: Bid, role: number): boolean {
  return (roles & role) !== 0;
}

function selectShadows(
  bids: readonly Bid[],
  voters: readonly Bid[],
  shape: PanelShape & Pick<Request, "shadows">,
  { jobId, welcomeNewcomers }: { readonly jobId: Hex; readonly welcomeNewcomers?: boolean | undefined },
): readonly Bid[] {
  const panel = [...voters];
  const take = (candidates: readonly Bid[], count: number): void => {
    const size = panel.length + count;
    for (const candidate of candidates) {
      if (panel.length >= size) return;
      const next = [...panel, candidate];
      if (isViable(next, shape) && listObjections(next, shape).length === 0) panel.push(candidate);
    }
  };

  const willing = bids.filter((bid) => accepts(bid, Role.Shadow));
  const reserved = welcomeNewcomers === true ? Math.min(1, shape.shadows) : 0;

  // Shadowing is how a provider that can't be seated earns its way back, so those come first, whatever the price.
  const trusted = willing.filter(({ isWelcomed }) => !isWelcomed);
  trusted.sort((a, b) => Number(accepts(a, Role.Seat)) - Number(accepts(b, Role.Seat)));
  take(trusted, shape.shadows - reserved);

  // Newcomers draw lots, so that the cheapest can't keep the others out.
  const newcomers = willing.filter(({ newcomer }) => newcomer === "unproven");
  newcomers.sort((a, b) => (getTiebreaker(jobId, a.provider) < getTiebreaker(jobId, b.provider) ? -1 : 1));
  take(newcomers, reserved);

  return panel.slice(voters.length);
}

/** Says whose place rules a bid out. */
function findRival(bid: Bid, panel: readonly Bid[]): string | undefined {
  if (bid.roles === 0) return "another offer from the same provider was preferred";
  if (!panel.some(({ group }) => group === bid.group)) return undefined;

  const { organization } = bid.judgement;
  return `another offer from the organization ${organization} was preferred, and each gets only one place`;
}

/** Says why a bid can't have the next free voting place, or else the last one. */
function findConflict(bid: Bid, voters: readonly Bid[], shape: PanelShape): string | undefined {
  if (!accepts(bid, Role.Seat | Role.Spare))
    return bid.isWelcomed ? "a job has one place for a newcomer, once its seats are filled" : undefined;

  const places = [...voters.slice(0, shape.seats + shape.spares - 1), bid];
  const [objection] = listObjections(places, shape);
  if (objection !== undefined) return objection.message;
  if (bid.isTrustedByHistory && hasUnlistedQuorum(places, shape))
    return "providers that you trust only by history get no quorum, so allow more by address";

  return isViable(places, shape) ? undefined : "only one newcomer may vote, and only if it can't block the result";
}
