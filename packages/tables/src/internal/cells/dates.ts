import { dayReadings } from "@quorate/core/internal";

/** Whether the day or the month comes first in a numeric date. */
export type DateOrder = "dmy" | "mdy";

/** A date's interpretation in each order. Both are the same if it's unambiguous. */
export type DateReadings = { readonly [O in DateOrder]?: string };

const TIME =
  /^(.*?\d{4}|\d{4}.*?\d|\d{1,2}[ -.]+\p{L}+.*?\d{4})(?:T|,? +)(\d{1,2})[:.](\d{2})(?:[:.](\d{2})(?:[.,]\d+)?)? ?([ap]\.?m\.?)?(?: ?(Z|UTC|GMT|[+-]\d{2}:?\d{2}|[+-]\d{2}))?$/iu;

/**
 * Parses a date in any common notation, with or without a time.
 *
 * @returns `YYYY-MM-DD`, with `THH:MM:SS` and the zone if present. Nothing if it isn't a date.
 */
export function dateReadings(text: string): DateReadings {
  if (text.length > 60 || !/\d{4}/.test(text)) return {};
  const plain = text.replace(/[\s\u00a0]+/g, " ").trim();
  const [, day, hours, minutes = "", seconds = "00", half, zone] = TIME.exec(plain) ?? [];
  const time = day === undefined ? "" : parseTime(Number(hours), minutes, seconds, half, zone);
  if (time === undefined) return {};
  const date = day ?? plain;
  const named = parseNamedDate(date);
  if (named !== undefined) return { dmy: named + time, mdy: named + time };
  // Without more context, eight digits are a number.
  if (/^\d+$/.test(date)) return {};
  // Other cells may still show that the month comes first.
  const [first, second] = dayReadings(date.replaceAll(".", "/"));
  if (first === undefined) return {};
  const [, one = "", two = ""] = /^(\d{1,2})[-./ ]+(\d{1,2})[-./ ]+\d{4}/.exec(date) ?? [];
  if (second !== undefined) return { dmy: first + time, mdy: second + time };
  if (one === "" || Number(one) === Number(two)) return { dmy: first + time, mdy: first + time };
  return Number(one) > 12 ? { dmy: first + time } : { mdy: first + time };
}

/** Checks whether a date has dots. If so, the day comes first unless other dates in the column show otherwise. */
export function hasDots(text: string): boolean {
  return /^\s*\d{1,2}\. ?\d{1,2}\. ?\d{4}/.test(text);
}

function parseTime(
  hours: number,
  minutes: string,
  seconds: string,
  half: string | undefined,
  zone: string | undefined,
): string | undefined {
  const hour = half === undefined ? hours : (hours % 12) + (/^p/i.test(half) ? 12 : 0);
  if (hour > 23 || Number(minutes) > 59 || Number(seconds) > 59) return undefined;
  const offset = zone
    ?.replace(/^(UTC|GMT|z)$/i, "Z")
    .replace(/^([+-]\d{2}):?(\d{2})?$/, (_, h, m = "00") => `${h}:${m}`);
  return `T${String(hour).padStart(2, "0")}:${minutes}:${seconds}${offset ?? ""}`;
}

const LANGUAGES = ["en", "de", "fr", "es", "it", "pt", "nl", "sv", "da", "nb", "fi", "pl", "cs", "tr"];
let months: ReadonlyMap<string, number> | undefined;

function plainName(text: string): string {
  return text
    .normalize("NFD")
    .replace(/[^\p{L}]/gu, "")
    .toLowerCase();
}

/** Month names in common languages, without those that mean different months in different languages. */
function monthNames(): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const language of LANGUAGES) {
    for (const style of ["long", "short"] as const) {
      const format = new Intl.DateTimeFormat(language, { month: style, day: "numeric", timeZone: "UTC" });
      for (let month = 0; month < 12; month += 1) {
        const part = format.formatToParts(Date.UTC(2026, month, 1)).find(({ type }) => type === "month")?.value ?? "";
        const name = plainName(part);
        found.set(name, (found.get(name) ?? month) === month ? month : Number.NaN);
      }
    }
  }
  return found;
}

/** `17-May-1990`, `17. Mai 1990`, `May 17, 1990`. */
function parseNamedDate(text: string): string | undefined {
  const [, a, b, c, d, year] =
    /^(?:(\d{1,2})[-. /]+(?:de )?(\p{L}+)|(\p{L}+)[-. /]+(\d{1,2}))[-., /]+(?:de )?(\d{4})$/u.exec(text) ?? [];
  if (year === undefined) return undefined;
  months ??= monthNames();
  const month = months.get(plainName(b ?? c ?? ""));
  if (month === undefined || Number.isNaN(month)) return undefined;
  const [day] = dayReadings(`${year}-${String(month + 1).padStart(2, "0")}-${(a ?? d ?? "").padStart(2, "0")}`);
  return day;
}
