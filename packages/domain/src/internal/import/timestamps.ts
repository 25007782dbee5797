/**
 * Which day a date with a time and a zone means. Records count days in UTC, so an hour's difference can add or drop a
 * day.
 */

/** The ways to read a timestamp. */
export const TIMESTAMP_READINGS = ["days", "days-exclusive", "exact"] as const;

/**
 * `days`: the whole day that it names. `days-exclusive`: the same, but an end at midnight is the first day that doesn't
 * count. `exact`: that second.
 */
export type TimestampReading = (typeof TIMESTAMP_READINGS)[number];

/** What a mapping says about timestamps. */
export type TimestampSettings = {
  readonly timestamps?: TimestampReading | undefined;
  readonly timeZone?: string | undefined;
};

/** A date with a time and a zone. */
export type Timestamp = {
  /** In Unix seconds. */
  readonly moment: number;
  /** `YYYY-MM-DD` and `HH:MM:SS`, on the clock of its zone. */
  readonly day: string;
  readonly time: string;
  readonly isUtc: boolean;
};

const DAY_S = 86_400;
const MIDNIGHT = "00:00:00";
const LAST_MINUTE = /^23:59:/;
/**
 * Midnight, or the minute or second before it, of some zone in UTC. Noon is left out: it's how people write a time that
 * suits all zones.
 */
const CONVERTED = /^(?!12:00)\d\d:(?:[03]0:00|[25]9:(?:00|59))$/;

/** Parses the output of `readDates`. Returns undefined if it lacks a time or a zone. */
export function parseTimestamp(date: string): Timestamp | undefined {
  const [, day, time, zone = ""] = /^([\d-]{10})T([\d:]{8})(Z|[+-]\d\d:\d\d)$/.exec(date) ?? [];
  const moment = Date.parse(date) / 1_000;
  if (day === undefined || time === undefined || Number.isNaN(moment)) return undefined;
  return { moment, day, time, isUtc: /^(Z|.00:00)$/.test(zone) };
}

/**
 * Whether a name is in the time zone database. An offset isn't: it would be wrong for half of the year.
 *
 * @param name Such as `Europe/Berlin`.
 */
export function isTimeZone(name: string): boolean {
  try {
    return /^[a-z]/i.test(getClock(name).resolvedOptions().timeZone);
  } catch {
    return false;
  }
}

/** Whether it's at midnight, or ends in a day's last minute: that's how exports write a plain day. */
export function isDayBoundary({ time }: Timestamp, isEnd: boolean): boolean {
  return time === MIDNIGHT || (isEnd && LAST_MINUTE.test(time));
}

/** Whether it may be the boundary of a day in another zone, converted to UTC. */
export function mayBeConverted(timestamp: Timestamp, isEnd: boolean): boolean {
  return timestamp.isUtc && !isDayBoundary(timestamp, isEnd) && CONVERTED.test(timestamp.time);
}

/** Undoes a conversion to UTC. A timestamp that names another zone, or a day's boundary in UTC, wasn't converted. */
export function toLocal(timestamp: Timestamp, isEnd: boolean, timeZone: string | undefined): Timestamp {
  if (timeZone === undefined || !timestamp.isUtc || isDayBoundary(timestamp, isEnd)) return timestamp;
  const parts = getClock(timeZone).formatToParts(timestamp.moment * 1_000);
  const { year, month, day, hour, minute, second } = Object.fromEntries(parts.map(({ type, value }) => [type, value]));
  return { ...timestamp, day: `${year}-${month}-${day}`, time: `${hour}:${minute}:${second}`, isUtc: false };
}

/** The first second of a record, or its last if `isEnd`, in unix s. */
export function resolveTimestamp(
  timestamp: Timestamp,
  isEnd: boolean,
  { timestamps = "exact", timeZone }: TimestampSettings,
): number {
  if (timestamps === "exact" || isEndless(timestamp)) return timestamp.moment;
  const { day, time } = toLocal(timestamp, isEnd, timeZone);
  const begin = Date.parse(`${day}T00:00:00Z`) / 1_000;
  if (!isEnd) return begin;
  return timestamps === "days-exclusive" && time === MIDNIGHT ? begin - 1 : begin + DAY_S - 1;
}

/** Payroll systems write the year 9999 for "no end". */
export function isEndless({ day }: Timestamp): boolean {
  return day.startsWith("9999");
}

/** The readings that give different records for a timestamp. */
export function listReadings(timestamp: Timestamp, isEnd: boolean): readonly TimestampReading[] {
  const isMidnight = timestamp.time.endsWith("0:00");
  return isEnd && isMidnight ? ["days", "days-exclusive", "exact"] : ["days", "exact"];
}

let clock: { readonly timeZone: string; readonly format: Intl.DateTimeFormat } | undefined;

/** Cached, since creating a formatter is much slower than reading a row. */
function getClock(timeZone: string): Intl.DateTimeFormat {
  const two = "2-digit";
  const fields = { year: "numeric", month: two, day: two, hour: two, minute: two, second: two } as const;
  if (clock?.timeZone !== timeZone)
    clock = { timeZone, format: new Intl.DateTimeFormat("en-US", { timeZone, hourCycle: "h23", ...fields }) };
  return clock.format;
}
