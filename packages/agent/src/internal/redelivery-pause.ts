/** Shortest and longest local pause between two looks for requests to send a result again, milliseconds. */
const REDELIVERY_POLL_MS: readonly [shortest: number, longest: number] = [5_000, 60_000];

/**
 * Pause between two looks at one job's topic for a request to send its result again: who lost a result asks soon, as a
 * rule.
 *
 * @param ageS Time since the settlement, seconds of the chain.
 * @returns A twentieth of it within bounds, milliseconds.
 */
export function getRedeliveryPollMs(ageS: number): number {
  const [shortest, longest] = REDELIVERY_POLL_MS;
  return Math.min(longest, Math.max(shortest, (ageS * 1_000) / 20));
}
