import { isLocalChain } from "@quorate/chain";
import {
  type Address,
  type Hex,
  jobIdOf,
  type PanelRule,
  type Request,
  type Requirements,
  RetryableError,
  ZERO_ADDRESS,
} from "@quorate/core/internal";
import { judgeBacklog, judgeKeptSlot } from "../capacity/backlog.ts";
import { readDiskSpace } from "../capacity/disk.ts";
import { getDefaultHolding, getOfferHolding, type Holder, type Holding, listHoldings } from "../capacity/holdings.ts";
import { judgeRenewal } from "../capacity/renewal.ts";
import { type Capacity, getCapacity, judgeShares } from "../capacity/shares.ts";
import { applyGasPrice } from "../config/gas-pricing.ts";
import type { AgentState } from "../journal/state.ts";
import type { AgentStore } from "../journal/store.ts";
import { isExposed } from "../newcomers/exposure.ts";
import type { OrderRequests } from "../orders/order-requests.ts";
import type { Unstamped } from "../performing/perform-ports.ts";
import { getPanelRule } from "../planning/judge-panel.ts";
import type { AgentPorts } from "../runtime/agent-ports.ts";
import type { PollingPolicy } from "../runtime/polling-policy.ts";
import { releaseCanceledOffers } from "./cancellations.ts";
import { type GasLedger, readGasLosses } from "./gas-losses.ts";
import { addObjections, judgeRequest, LEAVING, type RequestJudgement } from "./judge-request.ts";
import { getOfferKeyPair } from "./offer-key.ts";
import { collectRequestFacts, isOfferExpiring } from "./request-facts.ts";
import { isTemporary, type SeenRequest, type WaitingRequest } from "./request-queue.ts";

/** More than any balance. */
const UNBOUNDED: bigint = 2n ** 256n;

/** What an {@link OfferMaker} needs from the running agent. */
export type OfferHost = {
  readonly orders?: OrderRequests | undefined;
  readonly polling: Pick<PollingPolicy, "refresh" | "getHeadTime" | "estimateChainTime" | "isBehind">;
  readonly ledger: GasLedger;
  readonly phases?: Holder["phases"];
  getState(): AgentState;
  listWaiting(): readonly WaitingRequest[];
  /** Why finality has stalled, if it has. */
  getStallReason(): string | undefined;
  record(entry: Unstamped): void;
};

/** Evaluates a request against the policy and the agent's state, and records the offer. */
export class OfferMaker {
  readonly #ports: AgentPorts;
  readonly #store: AgentStore;
  readonly #host: OfferHost;
  /** At the last evaluation, in wei with a rollup's data fee. */
  #gasPrice = 0n;
  /** As of the last request. */
  #isOnProbation = false;
  /** As of the last stranger's request. */
  #measured: { readonly token: Address; readonly capacity: Capacity } | undefined;

  constructor(ports: AgentPorts, store: AgentStore, host: OfferHost) {
    this.#ports = ports;
    this.#store = store;
    this.#host = host;
  }

  /** Finds reasons to reject a request even with unlimited funds and no other offers. Makes no RPC calls. */
  judgePolicy(request: Request, requirements: Requirements): RequestJudgement["reasons"] | undefined {
    const { policy, provider, sandbox, isLeaving } = this.#ports;
    if (isLeaving?.()) return [LEAVING];

    const facts = {
      now: this.#host.getState().horizons?.head.timestamp ?? 0,
      consumer: this.#host.orders?.getConsumer(request),
      provider,
      free: UNBOUNDED,
      promised: 0n,
      liveOffers: 0,
      requesterFunds: UNBOUNDED,
      onProbation: false,
      gasBalance: UNBOUNDED,
      gasPrice: 0n,
      openJobs: 0,
      callbackGas: 0,
      engineSupported: sandbox.supports(requirements),
      packageBytes: 0,
    };
    const judgement = judgeRequest(policy, request, requirements, facts, this.#ports.getFormat?.(request.token));
    return judgement.takes ? undefined : judgement.reasons;
  }

  async judge(
    request: Request,
    requirements: Requirements,
    signal: AbortSignal,
    isNewest: boolean,
    isRetry = false,
  ): Promise<RequestJudgement> {
    const { polling } = this.#host;
    // Most retries end in another rejection, and only an offer needs the exact chain time.
    if (isRetry && polling.isBehind() && !this.#hasLapsedOffer()) {
      const judgement = await this.#evaluate(request, requirements, signal, isNewest);
      if (!judgement.takes && isTemporary(judgement.reasons)) return judgement;
    }

    await Promise.all([polling.refresh(signal), this.#ports.newcomers?.refresh(request.requester)]);
    return this.#evaluate(request, requirements, signal, isNewest);
  }

  /** Whether an offer has expired unnoticed, and would still count against a request. */
  #hasLapsedOffer(): boolean {
    const { jobs, horizons } = this.#host.getState();
    const known = horizons?.head.timestamp ?? 0;
    const now = this.#host.polling.estimateChainTime();
    return [...jobs.values()].some(({ offer }) => offer !== undefined && known < offer.expiry && offer.expiry <= now);
  }

  async #evaluate(
    request: Request,
    requirements: Requirements,
    signal: AbortSignal,
    isNewest: boolean,
  ): Promise<RequestJudgement> {
    const { provider, domain, reader, relays, sandbox, signer, policy } = this.#ports;
    const { orders } = this.#host;
    const problem = await orders?.findProblem(request, signal);
    if (problem !== undefined) return { takes: false, reasons: [problem] };
    const state = releaseCanceledOffers(this.#host.getState(), this.#store.isCanceled);
    const stallReason = this.#host.getStallReason();
    if (state.horizons === undefined)
      throw new RetryableError(
        "CHAIN_NOT_READ",
        "The agent is still catching up with the chain. Try again in a moment.",
      );
    // Without finality, a new job's vote would have to be revealed on blocks that can still be reorged.
    if (stallReason !== undefined)
      return { takes: false, reasons: [{ code: "FINALITY_STANDS_STILL", message: stallReason }] };

    const slots = this.#ports.workers?.slots(requirements) ?? policy.maxConcurrentJobs;
    const now = this.#host.polling.getHeadTime();
    const holder = { ...this.#ports, phases: this.#host.phases };
    const job = this.#getHolding(jobIdOf(request, domain), { request, requirements }, now);
    const busy = judgeBacklog(job, listHoldings(holder, state, job), slots, now);
    if (busy !== undefined) return { takes: false, reasons: [busy] };

    // Listed before the balance is read, so that a bond that is locked meanwhile isn't also counted as free.
    const holdings = listHoldings(holder, this.#host.getState(), job);
    const isHeld = now < (state.jobs.get(job.jobId)?.offer?.expiry ?? 0);
    const crowded = judgeKeptSlot(job, getDefaultHolding(holder, request.token, now), holdings, slots, now);
    if (crowded !== undefined && !isHeld) return { takes: false, reasons: [crowded] };

    const facts = await collectRequestFacts({
      request,
      requirements,
      state: orders?.attributeOffers(state, request) ?? state,
      consumer: orders?.getConsumer(request),
      now,
      provider,
      account: signer.address,
      domain,
      reader,
      relays,
      sandbox,
      known: policy.requesters.allow,
      isNewest,
      signal,
    });
    if (this.#ports.isLeaving?.()) return { takes: false, reasons: [LEAVING] };

    this.#isOnProbation = facts.onProbation;
    this.#gasPrice = facts.gasPrice + (facts.dataFeePerGas ?? 0n);
    this.#ports.prices?.noteGasPrice(this.#gasPrice);

    const { db, members } = this.#ports;
    const gasLosses = readGasLosses(db, facts.now);
    const format = this.#ports.getFormat?.(request.token);
    const disk = job.isStranger ? readDiskSpace(db, this.#store.getStoredBytes(), holder) : undefined;
    const capacity = getCapacity(policy, job, holdings, facts, disk);
    if (job.isStranger) this.#measured = { token: job.token as Address, capacity };

    const judgement = addObjections(
      judgeRequest(policy, request, requirements, { ...facts, gasLosses, members }, format),
      judgeShares(job, holdings, capacity, { isHeld, format }),
    );
    // An offer that has lapsed counts too, or it could get its room back before those who wait.
    const hadOffer = this.#store.has(job.jobId);
    if (!judgement.takes || !hadOffer) return judgement;

    const waiters = this.#host
      .listWaiting()
      .map((waiting) => ({ job: this.#getHolding(waiting.jobId, waiting, now), reasons: waiting.reasons }));
    const inTheWay = judgeRenewal(holder, job, holdings, capacity, waiters);
    return inTheWay === undefined ? judgement : { takes: false, reasons: [inTheWay] };
  }

  #getHolding(jobId: Hex, { request, requirements }: SeenRequest, now: number): Holding {
    const order = this.#host.orders?.getOrigin(request);
    return getOfferHolding(this.#ports, { jobId, request, requirements, order }, now);
  }

  /** The code with which a default job would be refused for lack of room: anyone's, or else a stranger's. */
  findShortage(): string | undefined {
    const { policy, workers } = this.#ports;
    const { token = ZERO_ADDRESS, capacity } = this.#measured ?? {};
    const state = this.#host.getState();
    const now = state.horizons?.head.timestamp ?? 0;
    const holder = { ...this.#ports, phases: this.#host.phases };

    const job = getDefaultHolding(holder, token, now);
    const holdings = listHoldings(holder, state, job);
    if (holdings.length === 0) return undefined;

    const remote = [...state.jobs.values()].map(
      ({ requirements }) => (requirements && workers?.slots(requirements)) ?? 0,
    );
    const slots = workers === undefined ? policy.maxConcurrentJobs : Math.max(...remote);
    if (judgeBacklog({ ...job, isStranger: false }, holdings, slots, now)) return "WORKERS_BUSY";
    if (judgeBacklog(job, holdings, slots, now)) return "STRANGER_SLOTS";
    return capacity && judgeShares(job, holdings, capacity)[0]?.code;
  }

  /** Whether the request needs no new offer right now. */
  isDone(jobId: Hex): boolean {
    if (!this.#store.has(jobId)) return false;
    if (this.#store.isCanceled(jobId)) return true;

    const job = this.#host.getState().jobs.get(jobId);
    if (job === undefined) {
      const last = this.#store.getEntries(jobId).at(-1);
      return last?.kind !== "job-closed" || last.why !== "offer-expired";
    }
    return !isOfferExpiring(job, this.#host.polling.estimateChainTime());
  }

  listExpiringOffers(): readonly SeenRequest[] {
    const now = this.#host.polling.estimateChainTime();
    return [...this.#host.getState().jobs.values()].flatMap((job) => {
      const { request, requirements } = job;
      return request !== undefined && requirements !== undefined && isOfferExpiring(job, now)
        ? [{ request, requirements }]
        : [];
    });
  }

  #getPanelRule(jobId: Hex, request: Request): PanelRule {
    const { policy, provider, newcomers } = this.#ports;
    const proven = newcomers?.list(request.requester) ?? [];

    // Any keeper can choose an order's panel.
    const isOrder = this.#host.orders?.getConsumer(request) !== undefined;
    const isCautious = isOrder || this.#isOnProbation || isExposed(this.#host.getState(), policy, provider, jobId);
    return getPanelRule(policy, isCautious ? [] : proven);
  }

  /** Persists the seed and the terms before anything is signed with them. */
  offer(
    jobId: Hex,
    request: Request,
    requirements: Requirements,
    judgement: Extract<RequestJudgement, { takes: true }>,
  ): void {
    const { secret, logger } = this.#ports;
    const { price, roles, expiry } = judgement;
    this.#store.transaction(() => {
      this.#trackGas(jobId, request);
      this.#store.saveSeed(jobId, crypto.getRandomValues(new Uint8Array(32)));
      const seed = this.#store.getSeed(jobId) as Uint8Array;
      const encryptionKey = getOfferKeyPair(secret, seed, jobId).publicKey;
      this.#host.record({
        kind: "offer-fixed",
        jobId,
        request,
        requirements,
        order: this.#host.orders?.getOrigin(request),
        offer: { price, encryptionKey, roles, expiry, panelRule: this.#getPanelRule(jobId, request) },
      });
    });
    logger.info("offer_fixed", { jobId, price, roles, expiry });
  }

  #trackGas(jobId: Hex, request: Request): void {
    const { policy, domain } = this.#ports;
    const { gas } = applyGasPrice(policy, this.#gasPrice)[request.token.toLowerCase() as Address] ?? {};
    const isGasFree = gas === undefined ? isLocalChain(domain.chainId) : gas.perMegagas === 0n;
    if (isGasFree) return;

    this.#host.ledger.noteOffer({
      jobId,
      requester: this.#host.orders?.getConsumer(request) ?? request.requester,
      perMegagas: gas?.perMegagas ?? 0n,
      settlementFee: request.carrierFee,
    });
  }
}
