import type { ReceivedOffer } from "./examine-offer.ts";

type Offer = Extract<ReceivedOffer, { kind: "offer" }>;
type Sent = Pick<Offer, "sender" | "offer">;

/**
 * Keeps one offer per provider, in their order: the newest of its most credible ones, so that a forgery in its name
 * doesn't displace the real one. Unusable messages stay.
 */
export function keepNewestOffers<Item extends ReceivedOffer>(received: readonly Item[]): Item[] {
  const newest = new Map<string, Offer>();
  for (const item of received as readonly ReceivedOffer[]) {
    if (item.kind !== "offer") continue;
    const provider = item.offer.provider.toLowerCase();
    const earlier = newest.get(provider);
    if (earlier === undefined || compareOffers(item, earlier) >= 0) newest.set(provider, item);
  }

  const kept = new Set<ReceivedOffer>(newest.values());
  return received.filter((item) => item.kind !== "offer" || kept.has(item));
}

/** Whether an offer's sender has made a later one for the same provider. */
export function isRenewed({ sender, offer }: Sent, others: readonly Sent[]): boolean {
  const isRenewal = (other: Sent): boolean =>
    other.sender === sender && other.offer.provider === offer.provider && other.offer.expiry > offer.expiry;
  return others.some(isRenewal);
}

function compareOffers(a: Offer, b: Offer): number {
  return getCredibility(a) - getCredibility(b) || a.offer.expiry - b.offer.expiry;
}

/** The market checks the signature last, so an offer with any fault may be forged. */
function getCredibility({ judgement, faults }: Offer): number {
  if (judgement.accepted) return 3;
  if (faults.length === 0) return 2;
  return faults.includes("BadSignature") ? 0 : 1;
}
