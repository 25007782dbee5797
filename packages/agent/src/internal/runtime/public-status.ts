import { isDeepStrictEqual } from "node:util";
import { type Address, type Clock, type Logger, pause } from "@quorate/core/internal";
import type { JobReference, ProviderStatus } from "@quorate/wire/internal";
import type { Policy } from "../config/policy.ts";
import type { Refusal } from "../offers/refusals.ts";
import { getPanelRule, listKnownProviders } from "../planning/judge-panel.ts";
import type { AgentStatus } from "./agent-status.ts";
import type { Readiness } from "./readiness.ts";

/** How often to look at what takes no RPC call. */
const TICK_MS = 3_000;
/** How often to ask the chain: after a refusal, while a problem lasts, and while all is well. */
const READ_MS = { soon: 10_000, unready: 60_000, ready: 1_800_000 } as const;

const MAX_FAILED_READS = 3;

/** Refusals that suggest that the agent has run out of something. */
const SHORTAGE = /GAS|BOND|AUTHORI|AGENT/;

/** Refusals that a requester can't work out from the published terms. */
const NO_ROOM =
  /^(STRANGER_.*|WORKERS_BUSY|GAS_LOSS_LIMIT|GAS_RESERVE|UNOPENED_OFFERS|TOO_MANY_OFFERS|OTHERS_WAITING)$/;
/** Requests are free, so they must not make the agent publish all the time. */
const LOAD_INTERVAL_MS = 15_000;

type Ports = {
  readonly policy: Policy;
  readonly provider: Address;
  getAgentStatus(): Pick<AgentStatus, "head" | "jobs" | "refusals" | "shortage" | "standstill">;
  readReadiness(now: number): Promise<Readiness>;
  listReferences(): readonly JobReference[];
  isLeaving(): boolean;
  hasSandbox(): boolean;
  readonly clock: Clock;
  readonly logger: Logger;
};

/** Keeps what the agent says about itself on relays up to date, so that requesters don't count on it in vain. */
export class PublicStatus {
  readonly #ports: Ports;
  #current: ProviderStatus = {};
  #readiness: Readiness = { minCommitWindow: 0 };
  #readAt = Number.NEGATIVE_INFINITY;
  /** Reads in a row that failed, and that failed or found a problem. */
  #failedReads = 0;
  #badReads = 0;
  /** What was known at the last read of the chain, and of the journal. */
  #seenSigns = "";
  #seenJobs = "";
  #loadChangedAt = Number.NEGATIVE_INFINITY;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  get current(): ProviderStatus {
    return this.#current;
  }

  get minCommitWindow(): number {
    return this.#readiness.minCommitWindow;
  }

  async run(onChange: () => void, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const before = [this.current, this.minCommitWindow];
      await this.update().catch((error: unknown) => this.#ports.logger.warn("status_not_read", { error }));
      if (!isDeepStrictEqual(before, [this.current, this.minCommitWindow])) onChange();

      await pause(TICK_MS, signal).catch(() => {});
    }
  }

  async update(): Promise<void> {
    const { policy, getAgentStatus, listReferences } = this.#ports;
    const { head, jobs, refusals, shortage, standstill } = getAgentStatus();

    const counted = JSON.stringify({ ...jobs, offered: 0 });
    const references = counted === this.#seenJobs ? this.#current.references : listReferences();
    this.#seenJobs = counted;
    this.#current = { ...this.#current, panelRule: getPanelRule(policy), references };
    this.#updateLoad(shortage, refusals?.recent ?? []);

    const shortages = Object.entries(refusals?.counts ?? {}).filter(([code]) => SHORTAGE.test(code));
    await this.#readIfDue(head?.timestamp ?? 0, JSON.stringify([head === undefined, shortages]));

    const notReady = this.#findProblem(standstill !== undefined);
    if (notReady !== this.#current.notReady) this.#current = { ...this.#current, notReady };
  }

  #updateLoad(shortage: string | undefined, recent: readonly Refusal[]): void {
    const now = this.#ports.clock.now();
    if (Math.abs(now - this.#loadChangedAt) < LOAD_INTERVAL_MS) return;

    const refused = recent.flatMap(({ jobId, reasons }) => {
      const code = reasons.find((reason) => NO_ROOM.test(reason.code))?.code;
      return code === undefined ? [] : [{ jobId, code }];
    });
    if (shortage === this.#current.shortage && isDeepStrictEqual(refused, this.#current.refused ?? [])) return;

    this.#current = { ...this.#current, shortage, refused };
    this.#loadChangedAt = now;
  }

  /** @param signs Changes when the last answer may be out of date. */
  async #readIfDue(now: number, signs: string): Promise<void> {
    const { clock, logger, readReadiness } = this.#ports;
    const usualMs = this.#badReads === 0 ? READ_MS.ready : Math.min(READ_MS.unready, this.#badReads * TICK_MS);
    const intervalMs = signs === this.#seenSigns ? usualMs : Math.min(usualMs, READ_MS.soon);
    if (Math.abs(clock.now() - this.#readAt) < intervalMs) return;

    this.#readAt = clock.now();
    this.#seenSigns = signs;
    try {
      this.#readiness = await readReadiness(now);
      this.#failedReads = 0;
      this.#badReads = this.#readiness.lacks === undefined ? 0 : this.#badReads + 1;
    } catch (error) {
      logger.debug("readiness_not_read", { error });
      this.#failedReads += 1;
      this.#badReads += 1;
    }
  }

  #findProblem(isStalled: boolean): ProviderStatus["notReady"] {
    const { policy, provider, isLeaving, hasSandbox } = this.#ports;
    if (isLeaving()) return "leaving";
    if (!hasSandbox()) return "sandbox";
    if (policy.panel.unknown === "no-veto" && listKnownProviders(policy, provider).size === 0) return "policy";
    if (isStalled || this.#failedReads >= MAX_FAILED_READS) return "chain";
    return this.#readiness.lacks;
  }
}
