/** In bytes per millisecond. The relay guide explains them. */
export const MIN_RATES = {
  /** Of a client's blocks together, or 256 kbit/s. Below it, another relay is asked as well. */
  link: 32,
  /** Of one block, which the other relays may not have. */
  block: 2,
  /** Of any other response. */
  response: 16,
} as const;

/** A timeout that starts again whenever enough bytes have arrived. */
export type ProgressTimer = {
  count(bytes: number): void;
  restart(): void;
  stop(): void;
};

/** Calls `onStall` when a whole period has brought too few bytes. */
export function startProgressTimer(periodMs: number, getMinRate: () => number, onStall: () => void): ProgressTimer {
  let timer = setTimeout(onStall, periodMs);
  let received = 0;
  let isStopped = false;

  const restart = (): void => {
    clearTimeout(timer);
    received = 0;
    if (!isStopped) timer = setTimeout(onStall, periodMs);
  };

  return {
    count(bytes) {
      received += bytes;
      if (received >= getMinRate() * periodMs) restart();
    },
    restart,
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}
