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
} from "@quorate/core";
import { createFairQueue } from "./fair-queue.ts";
import type { OfferRecord } from "./journal-entry.ts";
import type { Reason } from "./judge-panel.ts";
import type { RequestJudgement } from "./judge-request.ts";

/** A judgement of a request by {@link RequestQueue.wouldTake}. */
export type WouldTake = {
  readonly takes: boolean;
  readonly price?: bigint;
  readonly reasons: readonly Reason[];
  /** The offer for this request that is out now. */
  readonly offer?: Pick<OfferRecord, "price" | "expiry">;
};

/** Sees requests, judges each once, and again while what spoke against it may pass or its offer runs out. */
export type RequestQueue = {
  /** A request with its requirements document, as relays bring it. */
  add(request: Request, requirements: Requirements): void;
  /** A request as the chain announces it: without its requirements document, which a message brings. */
  addAnnounced(request: Request): void;
  /** A requirements document, of a request that the chain announces or announced; anybody may send it. */
  addRequirements(requirements: Requirements): void;
  /** What the agent would do with a request now. Nothing is promised. */
  wouldTake(request: Request, requirements: Requirements, signal: AbortSignal): Promise<WouldTake>;
  /** Why requests were refused lately. */
  rejections(): ReadonlyMap<Hex, readonly Reason[]>;
  /** Works until aborted. */
  run(signal: AbortSignal): Promise<void>;
};

/** Reasons that may pass while a request lives. */
const temporaryReasons: ReadonlySet<string> = new Set([
  "BOND_NOT_COVERED",
  "TOO_MANY_OFFERS",
  "UNOPENED_OFFERS",
  "REQUESTER_UNFUNDED",
  "GAS_RESERVE",
  "AGENT_NOT_AUTHORIZED",
  "FACTS_UNAVAILABLE",
  "FINALITY_STANDS_STILL",
  "WORKERS_BUSY",
]);

/** Requests remembered; strangers write them for free, so nothing may grow with them. */
const MAX_REMEMBERED = 2000;

/** Refused requests that are looked at again. Whoever has the most of them loses the next one. */
const MAX_WAITING = 256;

/** A request with its requirements document. */
export type SeenRequest = { readonly request: Request; readonly requirements: Requirements };

/**
 * @param input `judgePolicy` gives the reasons that no fact of the chain can remove, before anybody is asked for facts;
 *   `judge` collects facts and applies the policy, and is told whether the requester has asked for nothing since;
 *   `offer` fixes the offer durably; `isKnown` tells whether the agent has done what it can for the job: offered
 *   lately, or seen it opened; `endingOffers` names requests whose offer is nearly over; `now` is chain time; `tick`
 *   resolves when there is reason to look at refused ones again.
 */
export function createRequestQueue(input: {
  readonly domain: MarketDomain;
  readonly judgePolicy: (request: Request, requirements: Requirements) => readonly Reason[] | undefined;
  readonly judge: (
    request: Request,
    requirements: Requirements,
    signal: AbortSignal,
    isNewest: boolean,
  ) => Promise<RequestJudgement>;
  readonly offer: (
    jobId: Hex,
    request: Request,
    requirements: Requirements,
    judgement: Extract<RequestJudgement, { takes: true }>,
  ) => void;
  readonly isKnown: (jobId: Hex) => boolean;
  readonly listExpiringOffers: () => readonly SeenRequest[];
  readonly now: () => number;
  readonly tick: (signal: AbortSignal) => Promise<void>;
  readonly logger: Logger;
}): RequestQueue {
  const { domain, judge, logger } = input;
  const refused = new Map<Hex, readonly Reason[]>();
  const documents = new Map<Hex, Requirements>();
  const announced = new Map<Hex, Request>();
  /** Not judged yet. */
  const queue = createFairQueue<Hex, SeenRequest>(MAX_REMEMBERED);
  /** Judged and refused, for reasons that may pass. */
  const waiting = createFairQueue<Hex, SeenRequest>(MAX_WAITING);
  /** The last request of each requester. */
  const newest = new Map<string, Hex>();
  let wake = (): void => {};

  const isNewest = (jobId: Hex, request: Request): boolean => newest.get(request.requester.toLowerCase()) === jobId;

  const refuse = (jobId: Hex, reasons: readonly Reason[]): void => {
    if (!refused.has(jobId)) logger.info("request_refused", { jobId, reasons });
    remember(refused, jobId, reasons);
  };

  const consider = async (
    jobId: Hex,
    request: Request,
    requirements: Requirements,
    signal: AbortSignal,
  ): Promise<void> => {
    if (input.isKnown(jobId)) return;
    const invalid = findStaticProblem(request, requirements);
    const hopeless = invalid === undefined ? input.judgePolicy(request, requirements) : [invalid];
    if (hopeless !== undefined) return refuse(jobId, hopeless);
    let judgement: RequestJudgement;
    try {
      judgement = await judge(request, requirements, signal, isNewest(jobId, request));
    } catch (error) {
      if (signal.aborted) return;
      logger.warn("request_not_judged", { jobId, error });
      judgement = { takes: false, reasons: [{ code: "FACTS_UNAVAILABLE", message: "the chain could not be read" }] };
    }
    if (judgement.takes) {
      refused.delete(jobId);
      if (!input.isKnown(jobId)) input.offer(jobId, request, requirements, judgement);
      return;
    }
    refuse(jobId, judgement.reasons);
    if (isTemporary(judgement.reasons) && request.expiry > input.now())
      waiting.add(request.requester.toLowerCase(), jobId, { request, requirements });
  };

  /** Keeps a document, for what was announced with its hash or will be; returns the hash. */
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
    const requester = request.requester.toLowerCase();
    if (!isRenewal) remember(newest, requester, jobId);
    queue.add(requester, jobId, { request, requirements });
    wake();
  };

  /** Judges what is new. One after the other: each offer changes what the next one may promise. */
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
    async wouldTake(request, requirements, signal) {
      const invalid = findStaticProblem(request, requirements);
      if (invalid !== undefined) return { takes: false, reasons: [invalid] };
      const judgement = await judge(request, requirements, signal, isNewest(jobIdOf(request, domain), request));
      return judgement.takes
        ? { takes: true, price: judgement.price, reasons: judgement.reasons }
        : { takes: false, reasons: judgement.reasons };
    },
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
        for (const { request, requirements } of input.listExpiringOffers()) enqueue(request, requirements, true);
        for (let left = waiting.size; left > 0; left--) {
          // What is new goes first, however much there is to look at again.
          await drain(signal);
          const next = waiting.next();
          if (signal.aborted || next === undefined) break;
          const [jobId, { request, requirements }] = next;
          await consider(jobId, request, requirements, signal);
        }
      }
    },
  };
}

/**
 * What `open` would refuse whatever happens, or a document that is not the one of the request.
 *
 * @param request Request to look at.
 * @param requirements Document that came with it.
 * @returns Undefined when nothing is wrong with them.
 */
export function findStaticProblem(request: Request, requirements: Requirements): Reason | undefined {
  if (hashRequirements(requirements) !== request.requirementsHash.toLowerCase())
    return { code: "REQUIREMENTS_MISMATCH", message: "the requirements don't match the hash in the request" };
  try {
    // The market's own windows are narrower or equal; the policy's windows are judged with reasons of their own.
    checkRequest(request, { minWindow: 1, maxWindow: 604_800 });
    return undefined;
  } catch (error) {
    if (isQuorateError(error)) return { code: error.code, message: error.message };
    throw error;
  }
}

function isTemporary(reasons: readonly Reason[]): boolean {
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
