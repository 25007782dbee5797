/** Bounds of the poll interval for redelivery requests. */
const REDELIVERY_POLL_MS: readonly [shortest: number, longest: number] = [5_000, 60_000];

/**
 * The poll interval for a job's redelivery requests: a twentieth of its age, within bounds. Requesters who lose a
 * result usually ask soon.
 *
 * @param ageS Chain time since settlement.
 */
export function getRedeliveryPollMs(ageS: number): number {
  const [shortest, longest] = REDELIVERY_POLL_MS;
  return Math.min(longest, Math.max(shortest, (ageS * 1_000) / 20));
}
