import { nameKey, type PlaceRole, type Request, Role, type SignedOffer } from "@quorate/core";
import { type Address, concat, type Hex, keccak256 } from "viem";
import type { OfferJudgement } from "./judge-offer.ts";
import type { TrustPolicy } from "./policy.ts";

/** An offer with the policy's decision. */
export type JudgedOffer = {
  readonly offer: SignedOffer;
  readonly judgement: OfferJudgement;
};

/** An offer that got a place. */
export type ChosenOffer = {
  readonly offer: SignedOffer;
  readonly role: PlaceRole;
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

/**
 * Picks seats, spares and shadows deterministically, regardless of the offers' order. Trusted offers are ranked by
 * whether they may be seated, then by price, then by being on the trust list, and finally by a hash of the job and
 * provider that is costly to manipulate.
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
}): Selection {
  const { request, jobId, rank = () => 0 } = params;
  const refused: UnchosenOffer[] = [];
  const ranked = params.offers
    .filter(({ offer, judgement }) => {
      if (!judgement.accepted) refused.push({ offer, reasons: judgement.reasons });
      return judgement.accepted;
    })
    .sort((a, b) => compareOffers(a, b, jobId, rank));
  const { kept, passedOver } = dedupeOffers(ranked, params.policy.onePlacePerOrganization);
  refused.push(...passedOver);

  const { seats, spares, shadows } = assign(kept, request);
  const placed = new Set([...seats, ...spares, ...shadows]);
  for (const candidate of kept) {
    if (!placed.has(candidate)) {
      refused.push({ offer: candidate.offer, reasons: ["trusted, but every place it accepts went to a better offer"] });
    }
  }

  const missing: string[] = [];
  if (seats.length < request.seats) {
    missing.push(`found ${seats.length} of ${request.seats} providers that you trust`);
  }
  if (spares.length < request.spares) missing.push(`found ${spares.length} of ${request.spares} spare providers`);
  if (shadows.length < request.shadows) {
    missing.push(`found ${shadows.length} of ${request.shadows} non-voting providers`);
  }

  return {
    chosen: [
      ...seats.map((candidate) => choose(candidate, "seat")),
      ...spares.map((candidate) => choose(candidate, "spare")),
      ...shadows.map((candidate) => choose(candidate, "shadow")),
    ],
    spares: spares.length,
    refused,
    complete: seats.length === request.seats,
    missing,
  };
}

function choose({ offer, judgement }: JudgedOffer, role: PlaceRole): ChosenOffer {
  return { offer, role, reasons: judgement.reasons };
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

function dedupeOffers(
  ranked: readonly JudgedOffer[],
  perOrganization: boolean,
): { kept: JudgedOffer[]; passedOver: UnchosenOffer[] } {
  const taken = new Set<string>();
  const kept: JudgedOffer[] = [];
  const passedOver: UnchosenOffer[] = [];

  for (const candidate of ranked) {
    const provider = `provider ${candidate.offer.provider.toLowerCase()}`;
    const organization = `organization ${nameKey(candidate.judgement.organization)}`;
    if (taken.has(provider)) {
      passedOver.push({ offer: candidate.offer, reasons: ["another offer from the same provider was preferred"] });
    } else if (perOrganization && taken.has(organization)) {
      passedOver.push({
        offer: candidate.offer,
        reasons: [
          `another offer from the organization ${candidate.judgement.organization} was preferred, and each gets only one place`,
        ],
      });
    } else {
      taken.add(provider).add(organization);
      kept.push(candidate);
    }
  }
  return { kept, passedOver };
}

function assign(
  ranked: readonly JudgedOffer[],
  request: Request,
): { seats: JudgedOffer[]; spares: JudgedOffer[]; shadows: JudgedOffer[] } {
  const accepts = (candidate: JudgedOffer, role: number): boolean => (candidate.judgement.roles & role) !== 0;
  const free = new Set(ranked);
  const take = (role: number, count: number): JudgedOffer[] => {
    const taken = [...free].filter((candidate) => accepts(candidate, role)).slice(0, count);
    for (const candidate of taken) free.delete(candidate);
    return taken;
  };

  const seats = take(Role.Seat, request.seats);
  const spares = take(Role.Spare, request.spares);

  // A seat-only offer may be left over while a seated one could be a spare. If so, swap them.
  while (spares.length < request.spares) {
    const newcomer = [...free].find((candidate) => accepts(candidate, Role.Seat));
    const index = seats.findLastIndex((candidate) => accepts(candidate, Role.Spare));
    const mover = seats[index];
    if (newcomer === undefined || mover === undefined) break;

    seats.splice(index, 1);
    seats.push(newcomer);
    spares.push(mover);
    free.delete(newcomer);
  }

  // Shadowing is how a provider that can't be seated earns its way back, so those come first, whatever the price.
  const rehabilitating = [...free].filter(
    (candidate) => accepts(candidate, Role.Shadow) && !accepts(candidate, Role.Seat),
  );
  const shadows = rehabilitating.slice(0, request.shadows);
  for (const candidate of shadows) free.delete(candidate);
  shadows.push(...take(Role.Shadow, request.shadows - shadows.length));

  return { seats, spares, shadows };
}
