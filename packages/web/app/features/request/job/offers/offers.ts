import { type Request, roleOfPlace } from "@quorate/core/internal";
import { keepNewestOffers } from "@quorate/sdk/internal";
import {
  getProviderHistory,
  type JudgedOffer,
  judgeOffer,
  type OfferJudgement,
  type ReceivedOffer,
  type Selection,
  selectOffers,
  type TrustedHistory,
  type TrustPolicy,
} from "@quorate/sdk/internal/steps";
import type { Hex } from "viem";

/** An offer that could be read. */
export type GoodOffer = Extract<ReceivedOffer, { kind: "offer" }>;

/** A message that could not be used. */
export type UnusableOffer = Extract<ReceivedOffer, { kind: "unusable" }>;

/** What the page shows of one offer. */
export type OfferRow = {
  readonly received: GoodOffer;
  readonly judgement: OfferJudgement;
  /** Place that it would get; undefined when it gets none. */
  readonly role: "seat" | "spare" | "shadow" | undefined;
  /** Why the policy takes or refuses it, or for whom it was passed over. */
  readonly reasons: readonly string[];
  /** The policy accepts it, but other offers were selected. */
  readonly isPassedOver: boolean;
};

/** Offers and the panel that they would give. */
export type OffersState = {
  readonly rows: readonly OfferRow[];
  readonly unusable: readonly UnusableOffer[];
  readonly selection: Selection;
  /** Each provider's newest offer, judged by the current policy. */
  readonly judged: readonly ReceivedOffer[];
};

const order = ["seat", "spare", "shadow"] as const;

/**
 * Judges the offers by the current policy and picks the panel, using the facts read when each arrived. The SDK checks
 * the chain again before paying.
 */
export function getOffersState(input: {
  readonly jobId: Hex;
  readonly request: Request;
  readonly policy: TrustPolicy;
  readonly welcomeNewcomers?: boolean | undefined;
  readonly history: TrustedHistory;
  readonly received: readonly ReceivedOffer[];
  /** Unix s. */
  readonly now: number;
  readonly formatAmount?: (amount: bigint) => string;
}): OffersState {
  const { jobId, request, policy, history, received, now, welcomeNewcomers } = input;
  const good = received.filter((item) => item.kind === "offer");
  const all = good.map((item): JudgedOffer & GoodOffer => ({
    ...item,
    judgement: judgeOffer(policy, item.offer, {
      request,
      faults: item.faults,
      onProbation: item.facts.onProbation,
      backing: item.backing,
      newcomer: item.newcomer,
      newcomerDoubt: item.newcomerDoubt,
      history: getProviderHistory(history, item.offer.provider),
      now,
      formatAmount: input.formatAmount,
    }),
  }));
  const judged = keepNewestOffers(all);
  const selection = selectOffers({ jobId, request, policy, offers: judged, welcomeNewcomers });
  const rows = judged.map((item): OfferRow => {
    const place = selection.chosen.findIndex(({ offer }) => offer.signature === item.offer.signature);
    const role = place === -1 ? undefined : roleOfPlace({ seats: request.seats, spares: selection.spares }, place);
    const refused = selection.refused.find(({ offer }) => offer.signature === item.offer.signature);
    const isPassedOver = role === undefined && item.judgement.accepted;
    return {
      received: item,
      judgement: item.judgement,
      role,
      isPassedOver,
      reasons: isPassedOver ? (refused?.reasons ?? []) : item.judgement.reasons,
    };
  });
  return {
    rows: rows.sort(compareRows),
    unusable: received.filter((item) => item.kind === "unusable"),
    selection,
    judged,
  };
}

function compareRows(a: OfferRow, b: OfferRow): number {
  const rank = ({ role, isPassedOver }: OfferRow): number =>
    role === undefined ? order.length + Number(!isPassedOver) : order.indexOf(role);
  if (rank(a) !== rank(b)) return rank(a) - rank(b);
  const [priceA, priceB] = [a.received.offer.price, b.received.offer.price];
  if (priceA !== priceB) return priceA < priceB ? -1 : 1;
  return a.received.offer.provider < b.received.offer.provider ? -1 : 1;
}

/** Adds an offer unless it's a duplicate. */
export function addOffer(received: readonly ReceivedOffer[], next: ReceivedOffer): readonly ReceivedOffer[] {
  const isKnown = received.some((item) =>
    item.kind === "offer" && next.kind === "offer"
      ? item.offer.signature === next.offer.signature
      : item.kind === "unusable" &&
        next.kind === "unusable" &&
        item.sender === next.sender &&
        item.reason === next.reason,
  );
  return isKnown ? received : [...received, next];
}
