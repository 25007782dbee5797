// Pays for a job exactly once, however often a call is repeated. What `open` does depends on what earlier calls left:
//
// 1. No request, or a published one: publish it if need be, collect offers, select a panel, and pay.
// 2. The job is open on chain: return it, and send nothing.
// 3. A payment was begun: wait for its journaled transaction. If none can be mined, pay for the stored panel.
// 4. As in 3, but this call's trust policy or budget rules that panel out: wait for what was sent, and sign nothing new
//    for it. If nothing can be mined, go on as in 1.
// 5. The market refuses an offer: select another panel, up to `MAX_PANELS`.
// 6. The request was canceled, or stopped before it was published: throw.
//
// Locks are taken in this order. Taking an earlier one while holding a later one can deadlock.
//
// 1. The run's lock (`jobs/engine/claim.ts`), so that one call drives a run.
// 2. The job's lock (`jobs/opener.ts`), so that paying and canceling exclude each other. The daily budget's lock is
//    taken and released under it, before the next one.
// 3. The payment queue's mutex (`payment-queue.ts`), so that a client sends one payment at a time.
// 4. The front end's sending lock, if it has one, such as the command line's lock on its state folder.
// 5. The account's nonce lock (`chain/sending/nonce-lock.ts`), so that no nonce or balance is used twice.

import { getChainTimeouts } from "@quorate/chain/internal";
import {
  type Address,
  createSemaphore,
  FatalError,
  type Hex,
  isQuorateError,
  Mutex,
  untilAborted,
} from "@quorate/core/internal";
import { mayTakeEffect } from "../../../chain/sending/resolve-pending.ts";
import { pickOptions } from "../../../common/pick-options.ts";
import type { Selection } from "../../../market/trust/select-offers.ts";
import type { RequesterContext } from "../context.ts";
import { getOfferSteps, type PanelRules, requirePanel, selectLeastBusy } from "../offers/choose-panel.ts";
import { GATHER_OFFERS_OPTIONS, type GatheredOffers, gatherOffers, hasAddress } from "../offers/gather-offers.ts";
import { type CanceledRequest, cancelRequest } from "../request/cancel-request.ts";
import type { JobRecord } from "../storage/record.ts";
import { assertNotCanceled } from "../storage/update-record.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { resumeJob } from "../tracking/resume-job.ts";
import {
  createSender,
  getPanelEscrow,
  type OpenedJob,
  type OpenSelectedJobOptions,
  openSelectedJob,
  storedEscrow,
} from "./open-selected-job.ts";
import { PaymentQueue, type ReadyJob, type SendingLock } from "./payment-queue.ts";
import { findRefusedProviders, isRefusal } from "./refusals.ts";
import { restoreSharedTransaction } from "./shared-transaction.ts";
import { readPaymentStatus } from "./unpaid.ts";

/** By default, a provider holds this many offers for one requester. More unpaid requests would only time out. */
const MAX_UNPAID_REQUESTS = 8;

/** Panels that are tried for one job. An offer can lapse, or its provider run out of bond money, before payment. */
const MAX_PANELS = 3;

const CANCEL_POLL_MS = 2_000;

/** Keeps other processes from paying for a job or canceling it. Resolves with a function that releases it. */
export type JobLock = (jobId: Hex, signal: AbortSignal | undefined) => Promise<() => Promise<void>>;

/** Learns of each canceled request. */
export type OnCanceled = (jobId: Hex, signal: AbortSignal | undefined) => Promise<void>;

/** A job for {@link JobOpener.open}. */
export type JobToOpen = {
  /** A requested job, or a function that publishes and saves a new request once it's its turn. */
  readonly job: Hex | (() => Promise<Hex>);
  readonly getRules: (record: JobRecord) => PanelRules;
  /** A batch's jobs are spread over the providers. By price alone, they would all wait for the same ones. */
  readonly isInBatch?: boolean | undefined;
  /** Sees the offers before anything is paid, even if they're too few. */
  readonly onOffers?: ((offers: GatheredOffers) => Promise<void>) | undefined;
  readonly fitsBudget?: ((escrow: bigint) => boolean) | undefined;
  /** Sees each new panel before payment. It may throw. */
  readonly approve?: ((record: JobRecord, selection: Selection) => Promise<void>) | undefined;
  /** The last step before each attempt to pay, also for a stored panel. It runs under the job's lock, and may throw. */
  readonly reserve?: ((jobId: Hex, escrow: bigint) => Promise<void>) | undefined;
  readonly pendingPayment?: OpenSelectedJobOptions | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Takes an account's jobs from any stage to being open. Requests wait their turn, and each job is paid for once. */
export class JobOpener {
  readonly payments: PaymentQueue;
  readonly #context: RequesterContext;
  readonly #lockJob: JobLock;
  readonly #onCanceled: OnCanceled | undefined;
  readonly #requestSlots = createSemaphore(MAX_UNPAID_REQUESTS);
  readonly #selecting = new Mutex();
  /** The panel of each job that is being paid for or followed. */
  readonly #running = new Map<Hex, readonly Address[]>();
  #lastTicket = 0;
  #lastServedTicket = 0;
  #releasedCount = 0;

  constructor(
    context: RequesterContext,
    sending?: SendingLock,
    lockJob: JobLock = async () => async () => {},
    onCanceled?: OnCanceled,
  ) {
    this.#onCanceled = onCanceled;
    this.#lockJob = lockJob;
    this.#context = context;
    this.payments = new PaymentQueue(context, sending);
  }

  isFor(context: RequesterContext): boolean {
    return context === this.#context;
  }

  /** Whether jobs of this account are tying up providers and funds. */
  get isBusy(): boolean {
    return this.#running.size > 0;
  }

  /**
   * Opens a job. Its providers count as busy until {@link release}.
   *
   * @throws RetryableError `TOO_FEW_OFFERS`; FatalError `JOB_NOT_PUBLISHED`, `JOB_CANCELED`; the errors of
   *   `openSelectedJob`.
   */
  async open(task: JobToOpen): Promise<OpenedJob> {
    const resumed = typeof task.job === "string" ? await this.#resumePayment(task.job, task) : undefined;
    if (resumed !== undefined) return resumed;

    const leave = await this.#requestSlots.enter(task.signal);
    return this.#selectAndPay(task).finally(leave);
  }

  /** Cancels an unpaid request. If it's being paid for, that payment ends first. */
  async cancel(jobId: Hex, signal: AbortSignal | undefined): Promise<CanceledRequest> {
    const unlock = await this.#lockJob(jobId, signal);
    const canceled = await cancelRequest(this.#context, jobId, { signal }).finally(unlock);
    await this.#onCanceled?.(jobId, signal);
    return canceled;
  }

  /** Call this once a job has settled, or is no longer followed. */
  release(jobId: Hex): void {
    if (this.#running.delete(jobId)) this.#releasedCount += 1;
  }

  /** Finishes a payment that an earlier call began. Undefined if the job needs a panel. */
  async #resumePayment(jobId: Hex, task: JobToOpen): Promise<OpenedJob | undefined> {
    const { pendingPayment, signal } = task;
    await restoreSharedTransaction(this.#context, jobId);

    const { stage, record } = await resumeJob(this.#context, jobId, signal);
    if (stage === "drafted") {
      throw new FatalError(
        "JOB_NOT_PUBLISHED",
        "The request was stopped before it was published. You haven't paid. Request the job again.",
      );
    }
    if (stage === "published") return undefined;

    // What was sent can't be taken back. But nothing new is signed for a panel that this call rules out.
    const isRuledOut = stage === "opening" && !this.#allowsStoredPanel(record, task);
    if (isRuledOut && !(await mayTakeEffect(createSender(this.#context, [jobId], {}), "open"))) return undefined;

    try {
      return await this.#openStored(jobId, task, isRuledOut ? { ...pendingPayment, onlyLook: true } : pendingPayment);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      return undefined;
    }
  }

  #allowsStoredPanel(record: JobRecord, { getRules, fitsBudget }: JobToOpen): boolean {
    const { accept, allow, deny } = this.#context.trustPolicy;
    const allowed = allow.map(({ provider }) => provider);
    const excluded = [...deny.map(({ provider }) => provider), ...(getRules(record).exclude ?? [])];
    const { offers = [], spares = 0 } = record.selection ?? {};
    if (offers.some(({ provider }) => hasAddress(excluded, provider))) return false;

    const { seats, quorum } = record.request;
    const countUnlisted = (places: typeof offers): number =>
      accept === "allow-list" ? places.filter(({ provider }) => !hasAddress(allowed, provider)).length : 0;
    const welcomed = record.welcomeNewcomers === true ? 1 : 0;
    const isTrusted =
      countUnlisted(offers.slice(0, seats + spares)) <= Math.min(welcomed, seats - quorum) &&
      countUnlisted(offers.slice(seats + spares)) <= welcomed;

    return isTrusted && fitsBudget?.(storedEscrow(record)) !== false;
  }

  async #openStored(jobId: Hex, { signal, reserve }: JobToOpen, options?: OpenSelectedJobOptions): Promise<OpenedJob> {
    const open = () => openSelectedJob(this.#context, jobId, undefined, { ...options, ...(signal && { signal }) });
    const unlock = await this.#lockJob(jobId, signal);
    try {
      const record = await requireRecord(this.#context, jobId);
      const maySign = options?.onlyLook !== true && record.canceledAt === undefined;
      if (maySign) await reserve?.(record.jobId, storedEscrow(record));

      return await this.payments.runExclusive(open, signal);
    } finally {
      await unlock();
    }
  }

  async #selectAndPay(task: JobToOpen): Promise<OpenedJob> {
    const refused: Address[] = [];
    let { job } = task;

    for (let panels = 1; ; panels++) {
      let ready: ReadyJob | undefined;
      let unlock: (() => Promise<void>) | undefined;
      const prepare = async (): Promise<ReadyJob> => {
        if (typeof job === "function") job = await job();
        ready = await this.#select(job, task, refused);
        unlock = await this.#lockJob(job, task.signal);

        const { jobId, request } = await this.#readRecord(job);
        await task.reserve?.(jobId, getPanelEscrow(request, ready.selection));
        return ready;
      };

      try {
        return await this.payments.pay(prepare, task.signal).finally(() => unlock?.());
      } catch (error) {
        if (typeof job === "function") throw error;
        this.#running.delete(job);

        // Another process was faster, so the market judges no more offers for this job.
        if (isQuorateError(error, "JOB_ALREADY_OPENED")) return this.#openStored(job, task);
        if (panels === MAX_PANELS || !isRefusal(error)) throw error;
        refused.push(...findRefusedProviders(error, ready?.selection));
      }
    }
  }

  async #select(jobId: Hex, task: JobToOpen, refused: readonly Address[]): Promise<ReadyJob> {
    const record = await this.#readRecord(jobId);
    const given = task.getRules(record);
    const exclude = [...(given.exclude ?? []), ...(given.excludesRefused ? refused : [])];
    const rules = { ...given, exclude, refused, signal: task.signal };

    const offers = await this.#untilCanceled(jobId, task.signal, (signal) => this.#gather(jobId, { ...rules, signal }));
    await this.#readRecord(jobId);
    await task.onOffers?.(offers);
    await requirePanel(this.#context, record, offers, rules);

    const selection = await this.#selecting.run(async () => {
      const chosen = task.isInBatch
        ? await selectLeastBusy(this.#context, jobId, offers, rules, [...this.#running.values()].flat())
        : offers.selection;
      const providers = chosen.chosen.map(({ offer }) => offer.provider);
      this.#running.set(jobId, providers);
      return chosen;
    });

    // The user may take long to approve, and this request holds up others.
    await this.#untilCanceled(jobId, task.signal, async (signal) => {
      await Promise.race([task.approve?.(record, selection), untilAborted(signal)]);
      signal.throwIfAborted();
    });
    return { jobId, selection, transactionCount: record.transactions.length };
  }

  /** Stops a wait once the request is canceled. Another process can do that too, so the key store is polled. */
  async #untilCanceled<T>(
    jobId: Hex,
    signal: AbortSignal | undefined,
    wait: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const canceled = new AbortController();
    const poll = (): void => void this.#readRecord(jobId).catch((error: unknown) => canceled.abort(error));
    const timer = setInterval(poll, CANCEL_POLL_MS);
    try {
      return await wait(signal ? AbortSignal.any([signal, canceled.signal]) : canceled.signal);
    } finally {
      clearInterval(timer);
      canceled.abort();
    }
  }

  async #readRecord(jobId: Hex): Promise<JobRecord> {
    const record = await requireRecord(this.#context, jobId);
    assertNotCanceled(record);
    return record;
  }

  /**
   * Providers that are full with this account's other jobs offer later, in the order of the requests. So the default
   * timeout starts over while those run, unless a later request has been served.
   */
  async #gather(jobId: Hex, rules: PanelRules): Promise<GatheredOffers> {
    const { client, confirmations, trustPolicy, keyStore } = this.#context;
    const ticket = ++this.#lastTicket;
    const timeoutMs = rules.timeoutMs ?? getChainTimeouts(client.chainId, confirmations).offersMs;
    // The relays' list of providers would end the wait that the caller asked for.
    const relays = rules.waitForSpares === true ? undefined : this.#context.relays;
    const steps = { requester: getOfferSteps(this.#context), trustPolicy, relays, keyStore };

    for (;;) {
      const releasedBefore = this.#releasedCount;
      const startedAt = performance.now();
      const offers = await gatherOffers(steps, jobId, { ...pickOptions(rules, GATHER_OFFERS_OPTIONS), timeoutMs });
      if (offers.selection.complete) {
        this.#lastServedTicket = Math.max(this.#lastServedTicket, ticket);
        return offers;
      }

      const wasBusy = this.isBusy || this.#releasedCount > releasedBefore;
      // Gathering ends early if everyone has answered.
      const hasWaited = performance.now() - startedAt > timeoutMs / 2;
      const isQueued = hasWaited && rules.timeoutMs === undefined && wasBusy && this.#lastServedTicket < ticket;
      if (!isQueued || !(await readPaymentStatus(this.#context, jobId)).isUsable) return offers;
    }
  }
}
