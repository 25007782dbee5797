/** A source of the current time. */
export type Clock = {
  /** Milliseconds since the Unix epoch. */
  now(): number;
};

/** The system clock. */
export const systemClock: Clock = { now: () => Date.now() };

/** Reads a clock in whole Unix seconds, rounded down. */
export function unixSeconds(clock: Clock): number {
  return Math.floor(clock.now() / 1000);
}
