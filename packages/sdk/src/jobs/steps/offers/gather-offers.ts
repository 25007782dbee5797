import { checkOptions, type OptionNames } from "@quorate/core/internal";
import type { RelayClient } from "@quorate/wire";
import type { Address, Hex } from "viem";
import type { TrustPolicy } from "../../../market/trust/policy.ts";
import type { Selection } from "../../../market/trust/select-offers.ts";
import type { RequesterKeyStore } from "../storage/key-store.ts";
import type { CollectOffersOptions } from "./collect-offers.ts";
import type { ReceivedOffer } from "./examine-offer.ts";
import { findBidders } from "./find-bidders.ts";
import { keepNewestOffers } from "./newest-offers.ts";
import type { SelectOffersOptions } from "./select-panel.ts";

/** The part of a `Requester` that handles offers. */
export type OfferSteps = {
  collectOffers(jobId: Hex, options?: CollectOffersOptions): AsyncIterable<ReceivedOffer>;
  selectOffers(jobId: Hex, received: readonly ReceivedOffer[], options?: SelectOffersOptions): Promise<Selection>;
};

/** Whom a panel should and shouldn't have, beyond the trust policy. */
export type PanelPreferences = {
  /** Never chosen. */
  readonly exclude?: readonly Address[] | undefined;
  /** Chosen only for seats that nobody else fills. */
  readonly avoid?: readonly Address[] | undefined;
  /** Those whose offer the market has refused. Left out even as spares, unless the seats can't be filled otherwise. */
  readonly refused?: readonly Address[] | undefined;
  /** Chosen before cheaper ones. */
  readonly preferred?: readonly Address[] | undefined;
};

/** Options of {@link gatherOffers}. */
export type GatherOffersOptions = PanelPreferences & {
  readonly signal?: AbortSignal | undefined;
  /** Default 120,000. */
  readonly timeoutMs?: number | undefined;
  /**
   * Returns as soon as the panel is full and this many trusted providers have offered. Default: when no more offers
   * come.
   */
  readonly minOffers?: number | undefined;
  /**
   * With this many seats filled, it stops waiting for the rest after a long pause. The panel may then be incomplete.
   */
  readonly minSeats?: number | undefined;
  /**
   * Keeps listening briefly after everyone on the trust list has answered, to report the other providers' offers too.
   */
  readonly waitForUntrusted?: boolean | undefined;
  readonly onOffer?: ((offer: ReceivedOffer, selection: Selection) => void) | undefined;
};

/** The offers for a job, and the panel that they make. */
export type GatheredOffers = { readonly received: readonly ReceivedOffer[]; readonly selection: Selection };

/** Once the panel is full, a cheaper offer may still be on its way. */
const LINGER_MS = 2_000;

/** A provider that hasn't answered this long after the others probably won't. */
const STRAGGLER_MS = 15_000;

/** What `gatherOffers` takes. */
export const GATHER_OFFERS_OPTIONS: OptionNames<GatherOffersOptions> = {
  exclude: true,
  avoid: true,
  refused: true,
  preferred: true,
  signal: true,
  timeoutMs: true,
  minOffers: true,
  minSeats: true,
  waitForUntrusted: "boolean",
  onOffer: true,
};

/**
 * Collects offers until the panel is full and no more come, every provider on the trust list has answered, or time is
 * up. With `relays`, it doesn't wait for a spare or shadow once every online provider within the price has offered.
 */
export async function gatherOffers(
  {
    requester,
    trustPolicy,
    relays,
    keyStore,
  }: {
    readonly requester: OfferSteps;
    readonly trustPolicy: TrustPolicy;
    readonly relays?: RelayClient | undefined;
    readonly keyStore?: Pick<RequesterKeyStore, "get">;
  },
  jobId: Hex,
  options: GatherOffersOptions = {},
): Promise<GatheredOffers> {
  checkOptions("gatherOffers", options, GATHER_OFFERS_OPTIONS);
  const { signal, timeoutMs = 120_000, minOffers, minSeats = Number.POSITIVE_INFINITY, exclude = [] } = options;
  const unwanted = [...exclude, ...trustPolicy.deny.map(({ provider }) => provider)];
  const awaited = trustPolicy.allow
    .map(({ provider }) => provider)
    .filter((provider) => !hasAddress(unwanted, provider));

  const received: ReceivedOffer[] = [];
  const quiet = new AbortController();
  const limit = signal === undefined ? quiet.signal : AbortSignal.any([signal, quiet.signal]);
  let timer: ReturnType<typeof setTimeout> | undefined;

  const record = await keyStore?.get(jobId);
  const isWelcoming = record?.welcomeNewcomers === true;
  const isClosed = trustPolicy.accept === "allow-list" && !isWelcoming;

  let bidders: Promise<readonly Address[]> | undefined;
  const isNobodyLeft = async (): Promise<boolean> => {
    if (relays === undefined) return false;
    bidders ??= findBidders(relays, isWelcoming ? { ...trustPolicy, accept: "anyone" } : trustPolicy, signal, record);
    const online = (await bidders).filter((provider) => !hasAddress(exclude, provider));
    const answered = listAccepted(received).filter((provider) => !hasAddress(exclude, provider));
    // A list that lacks some who offered may lack others too.
    return online.length === answered.length && online.every((provider) => hasAddress(answered, provider));
  };

  // Anyone can be a newcomer, so they only get so long once the seats are filled.
  let welcomeTimer: ReturnType<typeof setTimeout> | undefined;

  try {
    for await (const offer of requester.collectOffers(jobId, { signal: limit, timeoutMs })) {
      // Anyone can send offers that get refused, so those mustn't prolong the wait.
      const isCandidate = offer.kind === "offer" && offer.judgement.accepted;
      if (isCandidate) clearTimeout(timer);
      received.push(offer);
      const selection = await selectPanelAvoiding(requester, jobId, received, options);
      options.onOffer?.(offer, selection);
      if (!isCandidate && timer !== undefined) continue;

      const answered = getCandidates(received).filter((provider) => !hasAddress(exclude, provider));
      const isFull = selection.missing.length === 0;
      if (isFull && answered.length >= (minOffers ?? Number.POSITIVE_INFINITY)) break;

      const canOpen = selection.complete && minOffers === undefined;
      if (isWelcoming && canOpen) welcomeTimer ??= setTimeout(() => quiet.abort(), STRAGGLER_MS);

      const hasEveryone = isClosed && awaited.every((provider) => hasAddress(answered, provider));
      if (hasEveryone && options.waitForUntrusted !== true) break;

      const isReady = minOffers === undefined && (isFull || (selection.complete && (await isNobodyLeft())));
      const seats = selection.chosen.filter(({ role }) => role === "seat").length;
      if (hasEveryone || isReady) timer = setTimeout(() => quiet.abort(), LINGER_MS);
      else if (seats >= minSeats) timer = setTimeout(() => quiet.abort(), STRAGGLER_MS);
    }
  } finally {
    clearTimeout(welcomeTimer);
    clearTimeout(timer);
  }
  signal?.throwIfAborted();

  const newest = keepNewestOffers(received);
  const selection = await selectPanelAvoiding(requester, jobId, received, options);
  if (selection.complete || !received.some(isShortOfBond)) return { received: newest, selection };

  // Other jobs may have ended in the meantime, and freed the money.
  return { received: newest, selection: await selectPreferred(requester, jobId, received, options, true) };
}

function isShortOfBond(item: ReceivedOffer): boolean {
  return (
    item.kind === "offer" && item.faults.some((fault) => fault === "BondExceedsFree" || fault === "BondBeyondAgent")
  );
}

/** Selects a panel like `requester.selectOffers`, with preferences and without RPC calls. */
export function selectPanelAvoiding(
  requester: Pick<OfferSteps, "selectOffers">,
  jobId: Hex,
  received: readonly ReceivedOffer[],
  preferences: PanelPreferences = {},
): Promise<Selection> {
  return selectPreferred(requester, jobId, received, preferences, false);
}

async function selectPreferred(
  requester: Pick<OfferSteps, "selectOffers">,
  jobId: Hex,
  received: readonly ReceivedOffer[],
  { exclude = [], avoid = [], refused = [], preferred = [] }: PanelPreferences,
  recheck: boolean,
): Promise<Selection> {
  const offers = received
    .filter((item) => item.kind === "offer")
    .filter(({ offer }) => !hasAddress(exclude, offer.provider));
  const rank = (provider: Address): number => {
    if (hasAddress(refused, provider)) return 3;
    if (hasAddress(preferred, provider)) return 0;
    return hasAddress(avoid, provider) ? 2 : 1;
  };

  const reliable = offers.filter(({ offer }) => !hasAddress(refused, offer.provider));
  const selection = await requester.selectOffers(jobId, reliable, { rank, recheck });
  if (selection.complete || reliable.length === offers.length) return selection;

  return requester.selectOffers(jobId, offers, { rank, recheck });
}

/** The providers whose offers the trust policy accepted. One job's welcome doesn't count. */
export function getCandidates(received: readonly ReceivedOffer[]): Address[] {
  return listAccepted(received.filter((item) => item.kind === "offer" && item.judgement.isWelcomed !== true));
}

function listAccepted(received: readonly ReceivedOffer[]): Address[] {
  const accepted = received.flatMap((item) =>
    item.kind === "offer" && item.judgement.accepted ? [item.offer.provider] : [],
  );
  return uniqueAddresses(accepted);
}

/** Whether a list contains an address, ignoring case. */
export function hasAddress(list: readonly Address[], address: Address): boolean {
  return list.some((item) => item.toLowerCase() === address.toLowerCase());
}

/** A list without repeated addresses. */
export function uniqueAddresses(list: readonly Address[]): Address[] {
  return [...new Map(list.map((address) => [address.toLowerCase(), address])).values()];
}
