import { withTimeout } from "@quorate/chain/internal";
import type { Hex } from "@quorate/core/internal";
import { type AgentState, hasUnknownTerms, type JobState } from "../journal/state.ts";
import type { AgentPorts } from "../runtime/agent-ports.ts";

/** Most jobs are opened this soon after their first offer. */
const PROMPT_OPENING_MS = 60_000;
/** With more new offers than this, the agent has to know at once which of them no longer count against its limits. */
const MAX_NEW_OFFERS = 2;
/** The market is asked at intervals of a tenth of the offer's age, within these bounds. */
const MIN_CHECK_INTERVAL_MS = 2_000;
const MAX_CHECK_INTERVAL_MS = 15_000;
const CHECK_TIMEOUT_MS = 5_000;
/** A seat can only be declined in the first quarter of the commit window, which must leave time to catch up. */
const MIN_COMMIT_WINDOW_S = 600;
/** With more unopened offers, following every block takes fewer calls than asking about each. */
const MAX_CHECKED_OFFERS = 16;

/** In local milliseconds since the epoch. */
type OfferTimes = { readonly firstSeenAt: number; checkedAt: number; openedAt?: number };

/** Watches offers with view calls, so that the agent needn't follow every block for them. */
export class OfferWatch {
  readonly #ports: Pick<AgentPorts, "clock" | "logger" | "provider" | "reader">;
  readonly #getState: () => AgentState;
  readonly #times = new Map<Hex, OfferTimes>();

  constructor(ports: Pick<AgentPorts, "clock" | "logger" | "provider" | "reader">, getState: () => AgentState) {
    this.#ports = ports;
    this.#getState = getState;
  }

  /** Whether any offer's job is still unopened. */
  hasOffers(): boolean {
    return this.#listOffers().length > 0;
  }

  /** Whether view calls would be too slow or too costly for the current offers. */
  needsEveryBlock(): boolean {
    const offers = this.#listOffers();
    if (offers.length === 0) return false;
    if (offers.length > MAX_CHECKED_OFFERS || this.#ports.reader.wasOpened === undefined) return true;

    const fresh = offers.filter(({ times }) => this.#getElapsedMs(times.firstSeenAt) < PROMPT_OPENING_MS);
    const isUrgent = offers.some(({ job }) => (job.request?.commitWindow ?? 0) < MIN_COMMIT_WINDOW_S);
    return isUrgent || fresh.length > MAX_NEW_OFFERS;
  }

  /** Asks the market about the offers that are due. Without an answer, they may have been taken too. */
  async mayBeHired(signal: AbortSignal): Promise<boolean> {
    const { clock, logger } = this.#ports;
    const due = this.#listOffers().filter(({ times }) => this.#isDue(times));
    if (due.length === 0) return false;
    for (const { times } of due) times.checkedAt = clock.now();

    try {
      const ask = () => Promise.all(due.map(({ job, times }) => this.#mayBeTaken(job, times)));
      return (await withTimeout(CHECK_TIMEOUT_MS, signal, ask)).includes(true);
    } catch (error) {
      logger.debug("offers_not_checked", { error });
      return true;
    }
  }

  /** Every place locks a bond. An endpoint may lag, so this goes on until the follower has the job's panel. */
  async #mayBeTaken({ jobId, request }: JobState, times: OfferTimes): Promise<boolean> {
    const { clock, provider, reader } = this.#ports;
    if (times.openedAt === undefined && !(await reader.wasOpened?.(jobId, { anyEndpoint: true }))) return false;
    times.openedAt ??= clock.now();

    if (request === undefined || request.bond === 0n || reader.locked === undefined) return true;
    return (await reader.locked(request.token, provider, { anyEndpoint: true })) > 0n;
  }

  #isDue({ firstSeenAt, checkedAt, openedAt }: OfferTimes): boolean {
    const intervalMs =
      openedAt === undefined
        ? Math.min(MAX_CHECK_INTERVAL_MS, this.#getElapsedMs(firstSeenAt) / 10)
        : Math.min(PROMPT_OPENING_MS, 3 * (checkedAt - openedAt));
    return this.#getElapsedMs(checkedAt) >= Math.max(MIN_CHECK_INTERVAL_MS, intervalMs);
  }

  /** The clock may have been set back. */
  #getElapsedMs(since: number): number {
    return Math.abs(this.#ports.clock.now() - since);
  }

  /** A renewed offer keeps its age. */
  #listOffers(): readonly { readonly job: JobState; readonly times: OfferTimes }[] {
    const { jobs } = this.#getState();
    for (const jobId of this.#times.keys()) if (!isUnopened(jobs.get(jobId))) this.#times.delete(jobId);

    const now = this.#ports.clock.now();
    return [...jobs.values()].filter(isUnopened).map((job) => {
      const times = this.#times.get(job.jobId) ?? { firstSeenAt: now, checkedAt: now };
      this.#times.set(job.jobId, times);
      return { job, times };
    });
  }
}

function isUnopened(job: JobState | undefined): boolean {
  return job?.offer !== undefined && job.chain.length === 0 && !hasUnknownTerms(job);
}
