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

/** A settled job whose result has been delivered. */
type Delivered = {
  /** Chain time since settlement. */
  readonly ageS: number;
  /** Time since its last poll. */
  readonly sinceMs: number;
  /** Whether anyone has sent a notice that its requester asks again. */
  readonly hasNotice: boolean;
};

/** Polls per round that only serve requesters whose notice is missing. Without a limit, a job would cost over 100. */
const MAX_BLIND_POLLS = 2;

/** Picks a round's polls from the jobs that are due: all with a notice, and the most overdue of the others. */
export function pickJobsToPoll<Job extends Delivered>(jobs: readonly Job[]): readonly Job[] {
  // A job that was never polled has waited since its settlement.
  const getLateness = ({ ageS, sinceMs }: Job): number => Math.min(sinceMs, ageS * 1_000) / getRedeliveryPollMs(ageS);

  const due = jobs.filter(({ ageS, sinceMs }) => sinceMs >= getRedeliveryPollMs(ageS));
  const blind = due.filter(({ hasNotice }) => !hasNotice).sort((a, b) => getLateness(b) - getLateness(a));
  return [...due.filter(({ hasNotice }) => hasNotice), ...blind.slice(0, MAX_BLIND_POLLS)];
}
