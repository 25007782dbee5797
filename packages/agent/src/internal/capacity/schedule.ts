// The order in which programs run. Offers forecast it with the same rule that the queue follows.
import type { Hex } from "@quorate/core/internal";

/** A program that needs a slot. */
export type Run = {
  readonly jobId: Hex;
  readonly isStranger: boolean;
  /** Its time limit. */
  readonly seconds: number;
  /** The last moment at which it can start and still be voted on, in Unix seconds. */
  readonly startBy: number;
};

/** The work ahead of a new job. */
export type Backlog = { readonly slots: number; readonly running: readonly Run[]; readonly waiting: readonly Run[] };

/** Strangers get half of the slots, or take turns with a single one. */
export function countStrangerSlots(slots: number): number {
  return Math.max(1, Math.floor(slots / 2));
}

/**
 * Picks the most urgent run that may start.
 *
 * @param owedS What's left of the known requesters' turn.
 */
export function pickNext({ slots, running, waiting }: Backlog, owedS = 0): Run | undefined {
  if (running.length >= slots) return undefined;

  const known = waiting.filter((run) => !run.isStranger);
  const hasShareLeft = running.filter((run) => run.isStranger).length < countStrangerSlots(slots);
  const mustYield = owedS > 0 && known.length > 0;
  const eligible = hasShareLeft && !mustYield ? waiting : known;
  if (eligible.length === 0) return undefined;

  return eligible.reduce((first, run) => (run.startBy < first.startBy ? run : first));
}

/** After a stranger's run, known requesters go first for as long. */
function getOwedS(owedS: number, ended: Run): number {
  return ended.isStranger ? ended.seconds : owedS - ended.seconds;
}

/** How many seconds each waiting run waits, if all use their whole time limit from now. */
export function forecastWaits({ slots, running, waiting }: Backlog): ReadonlyMap<Run, number> {
  const ends = new Map(running.map((run) => [run, run.seconds]));
  const left = new Set(waiting);
  const waits = new Map<Run, number>();
  let owedS = 0;
  let elapsed = 0;

  while (left.size > 0) {
    const next = pickNext({ slots, running: [...ends.keys()], waiting: [...left] }, owedS);
    if (next === undefined) {
      const [ended, endsAt] = [...ends].reduce((first, each) => (each[1] < first[1] ? each : first));
      ends.delete(ended);
      owedS = getOwedS(owedS, ended);
      elapsed = endsAt;
    } else {
      left.delete(next);
      waits.set(next, elapsed);
      ends.set(next, elapsed + next.seconds);
    }
  }
  return waits;
}

/** Hands out the slots. */
export class RunQueue {
  /** Each with the number of slots that could run it. That changes as workers come and go. */
  readonly #running = new Map<Run, () => number>();
  readonly #waiting = new Map<Run, { readonly countSlots: () => number; readonly start: () => void }>();
  #owedS = 0;

  /**
   * Waits for a slot.
   *
   * @returns A function that releases it.
   * @throws The signal's reason.
   */
  async enter(run: Run, countSlots: () => number, signal: AbortSignal): Promise<() => void> {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const giveUp = (): void => {
      this.#waiting.delete(run);
      reject(signal.reason);
    };
    signal.addEventListener("abort", giveUp);
    const recount = setInterval(() => this.#advance(), 1_000).unref();

    this.#waiting.set(run, { countSlots, start: resolve });
    this.#advance();
    try {
      await promise;
    } finally {
      clearInterval(recount);
      signal.removeEventListener("abort", giveUp);
    }

    return () => {
      if (!this.#running.delete(run)) return;
      this.#owedS = this.#waiting.size === 0 ? 0 : getOwedS(this.#owedS, run);
      this.#advance();
    };
  }

  #advance(): void {
    const counters = [...this.#running.values(), ...[...this.#waiting.values()].map((each) => each.countSlots)];
    const slots = Math.max(1, ...counters.map((count) => count()));

    for (;;) {
      const next = pickNext(
        { slots, running: [...this.#running.keys()], waiting: [...this.#waiting.keys()] },
        this.#owedS,
      );
      const waiter = next && this.#waiting.get(next);
      if (next === undefined || waiter === undefined) return;

      this.#waiting.delete(next);
      this.#running.set(next, waiter.countSlots);
      waiter.start();
    }
  }
}
