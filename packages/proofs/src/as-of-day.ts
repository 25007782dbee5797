import { FatalError } from "@quorate/core";
import { dateOf } from "@quorate/receipt-check/questions";

/**
 * The moment that a statement about a day names: now for today, the end of a day that is over, the beginning of one
 * that comes. So yesterday, today and tomorrow are answered for at any hour, wherever on earth somebody says "today".
 *
 * @param day `YYYY-MM-DD` (UTC).
 * @param now Unix s.
 * @returns Unix s.
 * @throws FatalError `STATEMENT_INVALID` when the calendar has no such day, or it lies before 1970.
 */
export function asOfDay(day: string, now: number): number {
  const today = dateOf(now);
  if (day === today) return now;
  const begin = /^\d{4}-\d{2}-\d{2}$/.test(day) ? Date.parse(`${day}T00:00:00Z`) / 1000 : Number.NaN;
  // The parser takes 30 February for 2 March.
  if (!(begin >= 0) || dateOf(begin) !== day) {
    throw new FatalError("STATEMENT_INVALID", `"${day}" isn't a day. Write a date since 1970 as YYYY-MM-DD.`);
  }
  return day < today ? begin + 86_399 : begin;
}
