/** Something that callers share. */
export type SharedQuota = {
  /** In all. */
  readonly most: number;
  /** The most that one source gets, which it does while no other has any. */
  readonly mostOfSource: number;
};

/**
 * Whether a source may take more of what callers share. The more the others hold, the smaller is its share, by the
 * square: a few sources never take up everything, and whoever has nothing gets something while anything is left.
 *
 * @param shared How much there is.
 * @param taken What all sources hold.
 * @param own What this one holds.
 * @param size What it asks for.
 */
export function hasShare({ most: max, mostOfSource }: SharedQuota, taken: number, own: number, size = 1): boolean {
  if (taken + size > max) return false;
  const leftByOthers = Math.min(1, (max - taken + own) / max);
  return own === 0 || own + size <= mostOfSource * leftByOthers ** 2;
}

/** Places that callers take for a while. */
export type ConcurrencyLimiter = {
  /** Taken now. */
  readonly size: number;
  /** Taken now by one source. */
  of(source: string): number;
  /** Takes a place, unless this source has its share. What it returns gives it back, once or more often. */
  take(source: string): (() => void) | undefined;
};

/**
 * Makes places that no few sources can take up.
 *
 * @param shared How many there are.
 */
export function createConcurrencyLimiter(shared: SharedQuota): ConcurrencyLimiter {
  const bySource = new Map<string, number>();
  let size = 0;
  const of = (source: string): number => bySource.get(source) ?? 0;
  return {
    get size() {
      return size;
    },
    of,
    take(source) {
      if (!hasShare(shared, size, of(source))) return undefined;
      size += 1;
      bySource.set(source, of(source) + 1);
      let isMine = true;
      return () => {
        if (!isMine) return;
        isMine = false;
        size -= 1;
        const rest = of(source) - 1;
        if (rest > 0) bySource.set(source, rest);
        else bySource.delete(source);
      };
    },
  };
}

/** What each source may use up in a minute: calls, bytes. */
export type RateLimiter = {
  readonly most: number;
  /** Takes some of a source's budget; false when nothing was left of it. The last piece may pass the limit. */
  spend(source: string, amount?: number): boolean;
  /** What is left to a source. */
  left(source: string): number;
  /** Seconds until everybody has a whole budget again. */
  readonly resetS: number;
};

const MINUTE_MS = 60_000;

/**
 * Makes a budget.
 *
 * @param max Of one source in a minute.
 * @param nowMs Time that only goes forward, milliseconds.
 */
export function createRateLimiter(max: number, nowMs: () => number = () => performance.now()): RateLimiter {
  let endMs = 0;
  let spent = new Map<string, number>();
  const of = (source: string): number => {
    if (nowMs() >= endMs) {
      endMs = nowMs() + MINUTE_MS;
      spent = new Map();
    }
    return spent.get(source) ?? 0;
  };
  return {
    most: max,
    spend(source, amount = 1) {
      const before = of(source);
      if (before >= max) return false;
      spent.set(source, before + amount);
      return true;
    },
    left: (source) => Math.max(0, max - of(source)),
    get resetS() {
      return Math.max(1, Math.ceil((endMs - nowMs()) / 1000));
    },
  };
}
