import { createSemaphore, type Semaphore } from "@quorate/core/internal";
import { createFairQueue } from "../offers/fair-queue.ts";

/** The sandbox's slots. Votes have them all, and a keeper's run borrows one that is idle. */
export type SparePlaces = Semaphore & {
  /**
   * Runs `work` in an idle slot, one at a time and taking turns by owner. If a vote needs the slot, `work` is aborted,
   * and starts over later.
   *
   * @throws The signal's reason; whatever `work` throws.
   */
  borrow<T>(owner: string, work: (signal: AbortSignal) => Promise<T>, signal: AbortSignal): Promise<T>;
};

/** Creates {@link SparePlaces} with `size` slots. */
export function createSparePlaces(size: number): SparePlaces {
  const places = createSemaphore(size);
  /** Each starts its borrower, and returns false if that has given up. */
  const waiting = createFairQueue<object, (loan: AbortController) => boolean>(Number.POSITIVE_INFINITY);
  let current: AbortController | undefined;

  const lend = (): void => {
    while (current === undefined && places.load() < size) {
      const [, start] = waiting.next() ?? [];
      if (start === undefined) return;
      const loan = new AbortController();
      if (start(loan)) current = loan;
    }
  };

  const waitForLoan = (owner: string, signal: AbortSignal): Promise<AbortController> =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const giveUp = (): void => reject(signal.reason);
      signal.addEventListener("abort", giveUp, { once: true });
      waiting.add(owner, {}, (loan) => {
        signal.removeEventListener("abort", giveUp);
        resolve(loan);
        return !signal.aborted;
      });
      lend();
    });

  return {
    load: places.load,
    async enter(signal) {
      const leave = await places.enter(signal);
      if (places.load() >= size) current?.abort(new Error("a vote needs the sandbox"));
      return () => {
        leave();
        lend();
      };
    },
    async borrow(owner, work, signal) {
      for (;;) {
        const loan = await waitForLoan(owner, signal);
        try {
          const result = await work(AbortSignal.any([signal, loan.signal]));
          if (!loan.signal.aborted) return result;
        } catch (error) {
          if (!loan.signal.aborted) throw error;
        } finally {
          current = undefined;
          lend();
        }
      }
    },
  };
}
