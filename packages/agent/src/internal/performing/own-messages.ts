import { withTimeout } from "@quorate/chain/internal";
import type { Hex } from "@quorate/core/internal";
import { getJobFacts } from "../journal/state.ts";
import { listOwnCommitments } from "../planning/committing.ts";
import { checkPeerMessage } from "./peer-messages.ts";
import type { PerformPorts } from "./perform-ports.ts";

/** Longer than the relay client waits for a hung relay, so that the others' answers count. */
const MAX_READ_MS = 20_000;
const MIN_READ_MS = 2_000;

/** The share of the commit window until which a step waits for the relays. Each leaves an eighth for its transaction. */
const PATIENCE = { decline: 1 / 8, report: 7 / 8 };

/**
 * Finds what an earlier run of this agent published. A restored journal may lack a vote that the relays have, and a
 * report or a decline beside that vote would cost the bond.
 */
export class OwnMessages {
  readonly #ports: PerformPorts;
  /** Jobs that this run has offered for, or whose messages it has read. */
  readonly #known = new Set<Hex>();

  constructor(ports: PerformPorts) {
    this.#ports = ports;
  }

  markKnown(jobId: Hex): void {
    this.#known.add(jobId);
  }

  forget(jobId: Hex): void {
    this.#known.delete(jobId);
  }

  /**
   * Brings a place's published messages into the state, which aborts an effect that they rule out.
   *
   * @returns All commitments that the place is known to have made.
   * @throws If the relays can't be read, and there's time to try again.
   */
  async read(jobId: Hex, place: number, step: "decline" | "report", signal: AbortSignal): Promise<readonly Hex[]> {
    if (!this.#known.has(jobId)) {
      const leftMs = 1_000 * this.#getSecondsLeft(jobId, place, step);
      const timeoutMs = Math.min(Math.max(leftMs, MIN_READ_MS), MAX_READ_MS);
      try {
        await withTimeout(timeoutMs, signal, (inner) => this.#load(jobId, place, inner));
        this.#known.add(jobId);
      } catch (error) {
        // A retry may come half a minute later.
        if (signal.aborted || leftMs > timeoutMs + 30_000) throw error;
        this.#ports.logger.warn("own_messages_not_read", { jobId, error });
      }
    }
    signal.throwIfAborted();
    return this.list(jobId, place);
  }

  /** The commitments that a place is known to have made, without asking the relays. */
  list(jobId: Hex, place: number): readonly Hex[] {
    const { job, facts } = this.#find(jobId);
    return job && facts ? listOwnCommitments({ job, facts, own: place }) : [];
  }

  async #load(jobId: Hex, place: number, signal: AbortSignal): Promise<void> {
    const envelopes = await this.#ports.relays.list(jobId, { signal });
    const { facts, horizons } = this.#find(jobId);
    if (facts === undefined || horizons === undefined) return;

    const ports = { ...this.#ports, confirmedBlock: horizons.confirmed?.number };
    for (const envelope of envelopes.filter(({ body }) => "place" in body && body.place === place)) {
      signal.throwIfAborted();
      const message = await checkPeerMessage(envelope, facts, horizons.head.timestamp, ports);
      if (message !== undefined && message !== "later") this.#ports.dispatch(message);
    }
  }

  #getSecondsLeft(jobId: Hex, place: number, step: "decline" | "report"): number {
    const { facts, horizons } = this.#find(jobId);
    if (facts === undefined || horizons === undefined) return 0;

    const startedAt = facts.promotions.find(({ spare }) => spare === place)?.promotedAt ?? facts.openedAt;
    return startedAt + facts.terms.commitWindow * PATIENCE[step] - horizons.head.timestamp;
  }

  #find(jobId: Hex) {
    const { jobs, horizons } = this.#ports.state();
    const job = jobs.get(jobId);
    return { job, facts: job && getJobFacts(job), horizons };
  }
}
