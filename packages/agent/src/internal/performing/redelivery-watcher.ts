import { type Hex, Pulse, pause } from "@quorate/core/internal";
import type { Cursor, RelayClient } from "@quorate/wire/internal";
import { type Message, replay } from "../journal/reduce.ts";
import { type AgentState, getJobFacts, type JobState } from "../journal/state.ts";
import type { AgentStore } from "../journal/store.ts";
import type { AgentPorts } from "../runtime/agent-ports.ts";
import { checkPeerMessage } from "./peer-messages.ts";
import { getRedeliveryPollMs, pickJobsToPoll } from "./redelivery-poll.ts";

/** Delay between checks of two archived jobs. */
const ARCHIVE_POLL_DELAY_MS = 200;

/** How often all archived jobs are checked. A relay may drop a notice. */
const SWEEP_MS = 3_600_000;
/** Anyone can send notices. */
const NOTICE_PAUSE_MS = 5_000;

/** What a {@link RedeliveryWatcher} needs from the running agent. */
export type RedeliveryHost = {
  getState(): AgentState;
  estimateChainTime(): number;
  dispatch(message: Message): void;
  /** Loads an archived job back into memory, then applies the message. */
  restore(jobId: Hex, message: Message): void;
};

/** Polls relays for requesters who ask for a result again. */
export class RedeliveryWatcher {
  readonly #ports: AgentPorts;
  readonly #store: AgentStore;
  readonly #host: RedeliveryHost;
  /** How far each job's topic has been read, by relay. */
  readonly #cursors = new Map<Hex, Map<string, Cursor>>();
  /** Archived jobs with a notice that hasn't been followed up. */
  readonly #noticed = new Set<Hex>();
  /** Jobs in memory that have had a notice. */
  readonly #asked = new Set<Hex>();
  readonly #newNotice = new Pulse();

  constructor(ports: AgentPorts, store: AgentStore, host: RedeliveryHost) {
    this.#ports = ports;
    this.#store = store;
    this.#host = host;
  }

  /** Polls the settled jobs in memory for redelivery requests. */
  async watchSettled(relays: RelayClient, signal: AbortSignal): Promise<void> {
    const polledAt = new Map<Hex, number>();

    while (!signal.aborted) {
      const { jobs } = this.#host.getState();
      for (const known of [polledAt, this.#asked])
        for (const jobId of known.keys()) if (!jobs.has(jobId)) known.delete(jobId);

      const now = this.#host.estimateChainTime();
      const delivered = [...jobs.values()].flatMap((job) => {
        const settledAt = getJobFacts(job)?.settled?.settledAt;
        if (settledAt === undefined || job.deliveredAt === undefined) return [];

        const ageS = now - settledAt;
        const sinceMs = performance.now() - (polledAt.get(job.jobId) ?? Number.NEGATIVE_INFINITY);
        return { job, ageS, sinceMs, hasNotice: this.#asked.has(job.jobId) };
      });

      for (const { job } of pickJobsToPoll(delivered)) {
        if (signal.aborted) return;
        polledAt.set(job.jobId, performance.now());
        for (const message of await this.#fetchRequests(job, relays, signal)) this.#host.dispatch(message);
      }
      await pause(getRedeliveryPollMs(0), signal).catch(() => {});
    }
  }

  /** Has a job checked soon. */
  notice(jobId: Hex): void {
    if (this.#host.getState().jobs.has(jobId)) this.#asked.add(jobId);
    if (!this.#store.isArchived(jobId)) return;

    this.#noticed.add(jobId);
    this.#newNotice.fire();
  }

  async watchNotices(relays: RelayClient, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#newNotice.wait(signal);
      for (const jobId of this.#noticed) {
        if (signal.aborted) return;
        this.#noticed.delete(jobId);
        await this.#checkArchived(jobId, relays, signal);
        await pause(NOTICE_PAUSE_MS, signal).catch(() => {});
      }
    }
  }

  /** Polls archived jobs slowly. There may be thousands, and relays must not be flooded. */
  async watchArchived(relays: RelayClient, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const archived = new Set(this.#store.listArchived(Number.MAX_SAFE_INTEGER));
      for (const jobId of this.#cursors.keys()) if (!archived.has(jobId)) this.#cursors.delete(jobId);

      for (const jobId of archived) {
        await pause(ARCHIVE_POLL_DELAY_MS, signal).catch(() => {});
        if (signal.aborted) return;
        await this.#checkArchived(jobId, relays, signal);
      }
      await pause(SWEEP_MS, signal).catch(() => {});
    }
  }

  async #checkArchived(jobId: Hex, relays: RelayClient, signal: AbortSignal): Promise<void> {
    const job = replay(this.#store.getEntries(jobId)).jobs.get(jobId);
    const [message] = job === undefined ? [] : await this.#fetchRequests(job, relays, signal);
    if (message !== undefined && this.#store.isArchived(jobId)) this.#host.restore(jobId, message);
  }

  /** Fetches a job's redelivery requests that haven't been served yet. */
  async #fetchRequests(job: JobState, relays: RelayClient, signal: AbortSignal): Promise<readonly Message[]> {
    const facts = getJobFacts(job);
    const found: Message[] = [];
    const cursors = new Map(this.#cursors.get(job.jobId));
    try {
      for (const envelope of await relays.list(job.jobId, { signal, cursors })) {
        if (envelope.kind !== "redelivery" || facts === undefined) continue;
        const message = await checkPeerMessage(envelope, facts, 0, this.#ports);
        if (message === undefined || message === "later" || message.type !== "redelivery-asked") continue;
        if (message.askedAt > (job.servedAskedAt ?? 0)) found.push(message);
      }

      // A request is read again until it has been served.
      if (found.length === 0) this.#cursors.set(job.jobId, cursors);
    } catch (error) {
      this.#ports.logger.debug("redeliveries_not_read", { jobId: job.jobId, error });
    }
    return found;
  }
}
