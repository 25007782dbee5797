import {
  checkRequest,
  type Hex,
  hashRequirements,
  isQuorateError,
  jobIdOf,
  type Logger,
  type MarketDomain,
  type Request,
  type Requirements,
} from "@quorate/core/internal";
import type { OfferRecord } from "../journal/journal-entry.ts";
import type { Reason } from "../planning/judge-panel.ts";
import { createSharedQueue } from "./fair-queue.ts";
import type { RequestJudgement } from "./judge-request.ts";

/** What the agent would do with a request. */
export type WouldTake = {
  readonly takes: boolean;
  readonly price?: bigint;
  readonly reasons: readonly Reason[];
  /** The live offer for this request, if any. */
  readonly offer?: Pick<OfferRecord, "price" | "expiry">;
};

/** Evaluates each request once, and again while its rejection is temporary or its offer is about to expire. */
export type RequestQueue = {
  /** Adds a request and its requirements document from a relay. */
  add(request: Request, requirements: Requirements): void;
  /** Adds a request that was announced on chain. Its requirements document arrives separately. */
  addAnnounced(request: Request): void;
  /** Adds the requirements document of an on-chain request. Anyone may send it, before or after the announcement. */
  addRequirements(requirements: Requirements): void;
  /** Makes no more offers for a request, even if it only arrives later. */
  cancel(jobId: Hex): void;
  /** Evaluates a request without making an offer. */
  wouldTake(request: Request, requirements: Requirements, signal: AbortSignal): Promise<WouldTake>;
  /** Reconsiders every temporarily rejected request at the next tick. */
  skipBackoff(): void;
  /** The requests that will be reconsidered. */
  listWaiting(): readonly WaitingRequest[];
  /** The reasons for recent rejections. */
  rejections(): ReadonlyMap<Hex, readonly Reason[]>;
  /** Runs until aborted. */
  run(signal: AbortSignal): Promise<void>;
};

/** Rejections that may clear before the request expires. */
const temporaryReasons: ReadonlySet<string> = new Set([
  "BOND_NOT_COVERED",
  "TOO_MANY_OFFERS",
  "UNOPENED_OFFERS",
  "REQUESTER_UNFUNDED",
  "GAS_RESERVE",
  "GAS_NOT_COVERED",
  "GAS_LOSS_LIMIT",
  "SETTLEMENT_FEE_TOO_LOW",
  "AGENT_NOT_AUTHORIZED",
  "FACTS_UNAVAILABLE",
  "FINALITY_STANDS_STILL",
  "WORKERS_BUSY",
  "STRANGER_SLOTS",
  "STRANGER_BONDS",
  "STRANGER_GAS",
  "STRANGER_DISK",
  "OTHERS_WAITING",
]);

const CANCELED: Reason = { code: "JOB_CANCELED", message: "the requester canceled the request" };

/** Anyone can send requests for free, so memory use must be bounded. */
const MAX_REMEMBERED = 2000;

/** Rejected requests kept for a retry. When full, the requester with the most loses one. */
const MAX_WAITING = 256;

/** Each retry costs RPC calls. It waits for a quarter of the ticks since the first rejection, up to this many. */
const MAX_BACKOFF_TICKS = 24;

/** The ticks of a request's first and latest rejection. */
type Rejected = { readonly first: number; readonly last: number };

/** A request with its requirements document. */
export type SeenRequest = { readonly request: Request; readonly requirements: Requirements };

/** A request that was rejected for now. */
export type WaitingRequest = SeenRequest & { readonly jobId: Hex; readonly reasons: readonly Reason[] };

/**
 * Creates a {@link RequestQueue}.
 *
 * - `judgePolicy` finds the objections that don't depend on the chain, before any lookup.
 * - `judge` collects the facts and applies the policy. It's told whether this is the requester's newest request,
 *   and whether it was rejected before.
 * - `offer` persists the offer.
 * - `getConsumer` returns who stands behind an order's request, and takes the requester's place in the queue.
 * - `isKnown` tells whether the job has a recent offer or was opened.
 * - `listExpiringOffers` returns the requests whose offer is about to expire.
 * - `now` is chain time, and `tick` resolves when rejected requests should be reconsidered.
 */
export function createRequestQueue(input: {
  readonly domain: MarketDomain;
  readonly judgePolicy: (request: Request, requirements: Requirements) => readonly Reason[] | undefined;
  readonly judge: (
    request: Request,
    requirements: Requirements,
    signal: AbortSignal,
    isNewest: boolean,
    isRetry?: boolean,
  ) => Promise<RequestJudgement>;
  readonly offer: (
    jobId: Hex,
    request: Request,
    requirements: Requirements,
    judgement: Extract<RequestJudgement, { takes: true }>,
  ) => void;
  readonly getConsumer?: (request: Request) => string | undefined;
  readonly isStranger?: (requester: string) => boolean;
  /** Called once per request, however often it's reconsidered. */
  readonly onRefused?: (jobId: Hex, reasons: readonly Reason[]) => void;
  readonly isKnown: (jobId: Hex) => boolean;
  readonly listExpiringOffers: () => readonly SeenRequest[];
  readonly now: () => number;
  readonly tick: (signal: AbortSignal) => Promise<void>;
  readonly logger: Logger;
}): RequestQueue {
  const { domain, judge, logger, isStranger = () => false } = input;
  const refused = new Map<Hex, readonly Reason[]>();
  const documents = new Map<Hex, Requirements>();
  const announced = new Map<Hex, Request>();
  /** Not evaluated yet. */
  const queue = createSharedQueue<Hex, SeenRequest>(MAX_REMEMBERED, isStranger);
  /** Rejected for a temporary reason. */
  const waiting = createSharedQueue<Hex, SeenRequest & { readonly rejected: Rejected }>(MAX_WAITING, isStranger);
  /** The last request of each requester. */
  const newest = new Map<string, Hex>();
  let wake = (): void => {};
  let ticks = 0;
  /** Requests that were last rejected up to this tick don't back off. */
  let backoffSkippedAt = -1;

  const isRetryDue = ({ first, last }: Rejected): boolean =>
    last <= backoffSkippedAt || ticks - last >= Math.min(MAX_BACKOFF_TICKS, Math.floor((last - first) / 4));

  const getOwner = (request: Request): string => (input.getConsumer?.(request) ?? request.requester).toLowerCase();
  const isNewest = (jobId: Hex, request: Request): boolean => newest.get(getOwner(request)) === jobId;

  const isCanceled = (jobId: Hex): boolean => refused.get(jobId)?.includes(CANCELED) === true;

  const refuse = (jobId: Hex, reasons: readonly Reason[]): void => {
    if (!refused.has(jobId)) {
      logger.info("request_refused", { jobId, reasons });
      input.onRefused?.(jobId, reasons);
    }
    remember(refused, jobId, reasons);
  };

  const consider = async (
    jobId: Hex,
    request: Request,
    requirements: Requirements,
    signal: AbortSignal,
    rejected?: Rejected,
  ): Promise<void> => {
    if (input.isKnown(jobId) || isCanceled(jobId)) return;

    const invalid = findStaticProblem(request, requirements);
    const objections = invalid === undefined ? input.judgePolicy(request, requirements) : [invalid];
    if (objections !== undefined) return refuse(jobId, objections);

    let judgement: RequestJudgement;
    try {
      judgement = await judge(request, requirements, signal, isNewest(jobId, request), rejected !== undefined);
    } catch (error) {
      if (signal.aborted) return;
      logger.warn("request_not_judged", { jobId, error });
      judgement = { takes: false, reasons: [{ code: "FACTS_UNAVAILABLE", message: "the chain could not be read" }] };
    }

    if (isCanceled(jobId)) return;
    if (judgement.takes) {
      refused.delete(jobId);
      if (!input.isKnown(jobId)) input.offer(jobId, request, requirements, judgement);
      return;
    }

    refuse(jobId, judgement.reasons);
    if (isTemporary(judgement.reasons) && request.expiry > input.now())
      waiting.add(getOwner(request), jobId, {
        request,
        requirements,
        rejected: { first: rejected?.first ?? ticks, last: ticks },
      });
  };

  /** Stores a document for past or future announcements, and returns its hash. */
  const keep = (requirements: Requirements): Hex => {
    const hash = hashRequirements(requirements);
    remember(documents, hash, requirements);
    for (const [jobId, found] of announced) {
      if (found.requirementsHash.toLowerCase() !== hash) continue;
      announced.delete(jobId);
      enqueue(found, requirements);
    }
    return hash;
  };

  const enqueue = (request: Request, requirements: Requirements, isRenewal = false): void => {
    const jobId = jobIdOf(request, domain);
    if (queue.has(jobId) || waiting.has(jobId) || input.isKnown(jobId) || !isTemporary(refused.get(jobId) ?? []))
      return;
    const requester = getOwner(request);
    if (!isRenewal) remember(newest, requester, jobId);
    queue.add(requester, jobId, { request, requirements });
    wake();
  };

  /** Evaluates new requests one at a time, because each offer reduces what the next can promise. */
  const drain = async (signal: AbortSignal): Promise<void> => {
    for (let next = queue.next(); next !== undefined && !signal.aborted; next = queue.next()) {
      const [jobId, { request, requirements }] = next;
      await consider(jobId, request, requirements, signal);
    }
  };

  return {
    add(request, requirements) {
      if (request.requirementsHash.toLowerCase() === keep(requirements)) enqueue(request, requirements);
    },
    addRequirements: (requirements) => void keep(requirements),
    addAnnounced(request) {
      const requirements = documents.get(request.requirementsHash.toLowerCase() as Hex);
      if (requirements !== undefined) enqueue(request, requirements);
      else remember(announced, jobIdOf(request, domain), request);
    },
    cancel: (jobId) => remember(refused, jobId, [CANCELED]),
    async wouldTake(request, requirements, signal) {
      const invalid = findStaticProblem(request, requirements);
      if (invalid !== undefined) return { takes: false, reasons: [invalid] };
      const judgement = await judge(request, requirements, signal, isNewest(jobIdOf(request, domain), request));
      return judgement.takes
        ? { takes: true, price: judgement.price, reasons: judgement.reasons }
        : { takes: false, reasons: judgement.reasons };
    },
    skipBackoff() {
      backoffSkippedAt = ticks;
    },
    listWaiting: () =>
      waiting
        .list()
        .filter(([jobId, { request }]) => !isCanceled(jobId) && request.expiry > input.now())
        .map(([jobId, { request, requirements }]) => ({
          jobId,
          request,
          requirements,
          reasons: refused.get(jobId) ?? [],
        })),
    rejections: () => refused,
    async run(signal) {
      while (!signal.aborted) {
        await drain(signal);

        const stop = new AbortController();
        const woken = new Promise<boolean>((resolve) => {
          wake = () => resolve(false);
        });
        const ticked = input.tick(AbortSignal.any([signal, stop.signal])).then(
          () => true,
          () => false,
        );
        const isTime = queue.size === 0 && (await Promise.race([woken, ticked]));
        stop.abort();
        if (!isTime) continue;

        ticks += 1;
        for (const { request, requirements } of input.listExpiringOffers()) enqueue(request, requirements, true);
        // Known requesters and strangers take turns, so reaching everyone may take twice as many.
        const retried = new Set<Hex>();
        for (let left = 2 * waiting.size; left > 0; left--) {
          // New requests take priority over retries.
          await drain(signal);
          const next = waiting.next();
          if (signal.aborted || next === undefined) break;
          const [jobId, entry] = next;
          const { request, requirements, rejected } = entry;
          if (!retried.has(jobId) && isRetryDue(rejected))
            await consider(jobId, request, requirements, signal, rejected);
          else waiting.add(getOwner(request), jobId, entry);
          retried.add(jobId);
        }
      }
    },
  };
}

/** Returns a reason if `open` would always reject the request, or if the requirements document doesn't match it. */
export function findStaticProblem(request: Request, requirements: Requirements): Reason | undefined {
  if (hashRequirements(requirements) !== request.requirementsHash.toLowerCase())
    return { code: "REQUIREMENTS_MISMATCH", message: "the requirements don't match the hash in the request" };
  try {
    // The market's windows are at most this wide. The policy's windows are checked separately.
    checkRequest(request, { minWindow: 1, maxWindow: 604_800 });
    return undefined;
  } catch (error) {
    if (isQuorateError(error)) return { code: error.code, message: error.message };
    throw error;
  }
}

/** Whether all reasons for a rejection may clear before the request expires. */
export function isTemporary(reasons: readonly Reason[]): boolean {
  return reasons.every(({ code }) => temporaryReasons.has(code));
}

function remember<K, V>(map: Map<K, V>, key: K, value: V): void {
  map.delete(key);
  map.set(key, value);
  for (const oldest of map.keys()) {
    if (map.size <= MAX_REMEMBERED) return;
    map.delete(oldest);
  }
}
