import type { Typed } from "./number-input.ts";
import { withoutSpaces } from "./text-input.ts";

/** Fast path for ISO dates with a day that every month has, which covers most dates in large files. */
const PLAIN = /^\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])$/;

/**
 * Lists the dates that user input can mean, as `YYYY-MM-DD`: none for an impossible date, and two for `01/12/1992`.
 * With dots, the day always comes first.
 *
 * @param text `YYYY-MM-DD`, or a day, month and four-digit year separated by dots, slashes or hyphens.
 */
export function dayReadings(text: string): readonly string[] {
  if (PLAIN.test(text)) return [text];
  const plain = text.length > 40 ? "" : withoutSpaces(text).replace(/\.$/, "");
  const [, year, , month = "", day = ""] = /^(\d{4})([-./]?)(\d{1,2})\2(\d{1,2})$/.exec(plain) ?? [];
  if (year !== undefined) return /\D|^\d{8}$/.test(plain) ? days(year, [month, day]) : [];
  const [, first = "", mark, second = "", last = ""] = /^(\d{1,2})([-./])(\d{1,2})\2(\d{4})$/.exec(plain) ?? [];
  const found = days(last, [second, first], [first, second]);
  return mark === "." ? found.slice(0, 1) : found;
}

function days(year: string, ...monthsAndDays: readonly (readonly [string, string])[]): readonly string[] {
  const found = monthsAndDays.map(([month, day]) => `${year}-${month.padStart(2, "0")}-${day.padStart(2, "0")}`);
  return [...new Set(found)].filter((text) => {
    const time = Date.parse(`${text}T00:00:00Z`);
    // `Date` turns February 30 into March 2.
    return !Number.isNaN(time) && new Date(time).toISOString().startsWith(text);
  });
}

/**
 * Checks whether a date has a two-digit year, such as `17.5.90`. That could be a birth date or the end of a contract.
 */
export function hasShortYear(text: string): boolean {
  return text.length <= 40 && /^\d{1,2}([-./])\d{1,2}\1\d{2}$/.test(withoutSpaces(text));
}

/** Parses an unambiguous date into `YYYY-MM-DD`. */
export function readDay(text: string): Typed<string> {
  const [value, other] = dayReadings(text);
  if (hasShortYear(text)) return { problem: "has a two-digit year. Write it as YYYY-MM-DD." };
  if (value === undefined) return { problem: "isn't a valid date. Write it as YYYY-MM-DD." };
  if (other !== undefined) return { problem: `can mean ${value} or ${other}. Write it one of these two ways.` };
  return { value };
}

/**
 * Returns the date in the local time zone, as `YYYY-MM-DD`.
 *
 * @param time Unix seconds.
 */
export function localDay(time: number): string {
  const date = new Date(time * 1_000);
  const parts = [date.getMonth() + 1, date.getDate()].map((part) => String(part).padStart(2, "0"));
  return [String(date.getFullYear()).padStart(4, "0"), ...parts].join("-");
}
