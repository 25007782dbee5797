import type { Clock } from "@quorate/core/internal";

/** A manually controlled clock. */
export type FakeClock = Clock & {
  /** Moves forward. */
  advance(milliseconds: number): void;
  /** Sets the time, forward or backward. */
  set(milliseconds: number): void;
};

/**
 * Creates a fake clock.
 *
 * @param startMs Default: 2026-01-01T00:00:00Z.
 */
export function fakeClock(startMs: number = Date.UTC(2026, 0, 1)): FakeClock {
  let nowMs = startMs;
  return {
    now: () => nowMs,
    advance: (milliseconds) => {
      nowMs += milliseconds;
    },
    set: (milliseconds) => {
      nowMs = milliseconds;
    },
  };
}
