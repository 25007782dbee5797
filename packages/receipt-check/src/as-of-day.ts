import { FatalError } from "@quorate/core";
import { dateOf } from "./statement.ts";

/**
 * Returns the timestamp for a statement about a date: now for today, the end of a past day, or the start of a future
 * one. So yesterday, today and tomorrow can be answered at any hour and in any time zone.
 *
 * @param day `YYYY-MM-DD`, in UTC.
 * @param now Unix seconds, like the result.
 * @throws FatalError `STATEMENT_INVALID` for an impossible date, or one before 1970.
 */
export function asOfDay(day: string, now: number): number {
  const today = dateOf(now);
  if (day === today) return now;
  const begin = /^\d{4}-\d{2}-\d{2}$/.test(day) ? Date.parse(`${day}T00:00:00Z`) / 1000 : Number.NaN;
  // `Date` turns February 30 into March 2.
  if (!(begin >= 0) || dateOf(begin) !== day) {
    throw new FatalError("STATEMENT_INVALID", `"${day}" isn't a day. Write a date since 1970 as YYYY-MM-DD.`);
  }
  return day < today ? begin + 86_399 : begin;
}
