import type { Hex } from "@quorate/core/internal";
import { redact } from "@quorate/service/internal";
import type { Reason } from "../planning/judge-panel.ts";

/** A request that got no offer. */
export type Refusal = {
  readonly jobId: Hex;
  /** Local time in milliseconds since the epoch. */
  readonly at: number;
  readonly reasons: readonly Reason[];
};

/** The requests that an agent refused since it started. */
export type Refusals = {
  /** By reason code. A request counts once for each of its reasons. */
  readonly counts: Readonly<Record<string, number>>;
  /** Newest first, without those that got an offer later. */
  readonly recent: readonly Refusal[];
};

const MAX_RECENT = 20;
const MAX_MESSAGE_LENGTH = 300;

/** Keeps {@link Refusals} in memory. Requests are free, so they must not fill a disk. */
export class RefusalLog {
  readonly #counts: Record<string, number> = {};
  #recent: readonly Refusal[] = [];

  add({ jobId, at, reasons }: Refusal): void {
    for (const code of new Set(reasons.map((reason) => reason.code)))
      this.#counts[code] = (this.#counts[code] ?? 0) + 1;
    this.#recent = [{ jobId, at, reasons: reasons.map(sanitize) }, ...this.#recent].slice(0, MAX_RECENT);
  }

  noteOffer(jobId: Hex): void {
    this.#recent = this.#recent.filter((refusal) => refusal.jobId !== jobId);
  }

  read(): Refusals {
    return { counts: { ...this.#counts }, recent: this.#recent };
  }
}

/** A reason can quote a stranger's request, or the URL of an RPC endpoint. */
function sanitize({ code, message }: Reason): Reason {
  const printable = (redact(message) as string).replace(/\p{C}/gu, " ");
  return { code, message: printable.slice(0, MAX_MESSAGE_LENGTH) };
}
