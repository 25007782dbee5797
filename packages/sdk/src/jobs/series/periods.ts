/** How often a job is repeated. Periods are named by their first day, in UTC: `2026-12`, `2026-12-21`. */
export type PeriodLength = "month" | "week" | "day";

const DAY_MS = 86_400_000;

/**
 * Returns the name of the period that contains a time. Weeks begin on Monday.
 *
 * @param time In Unix milliseconds.
 */
export function getPeriod(every: PeriodLength, time: number): string {
  const back = every === "week" ? (new Date(time).getUTCDay() + 6) % 7 : 0;
  return new Date(time - back * DAY_MS).toISOString().slice(0, every === "month" ? 7 : 10);
}

/** Lists the names of all periods from `first` to `last`, inclusive. */
export function listPeriods(every: PeriodLength, first: string, last: string): string[] {
  const periods: string[] = [];
  for (let period = first; period <= last; period = after(every, period)) periods.push(period);
  return periods;
}

function after(every: PeriodLength, period: string): string {
  // The longest month has 31 days, and any later day of the next one names it too.
  return getPeriod(every, Date.parse(period) + { month: 31, week: 7, day: 1 }[every] * DAY_MS);
}
