import {
  dayReadings,
  FatalError,
  hasShortYear,
  isSameUnit,
  type NumberReadings,
  numberReadings,
  oneLine,
} from "@quorate/core/internal";
import { type AttributeDefinition, encodeValue, formatDecimal, parseDecimal } from "@quorate/proofs/internal";
import { type DateOrder, dateReadings, hasDots } from "@quorate/tables/internal";
import type { FromValue, ImportMapping } from "./mapping.ts";
import type { Row } from "./row.ts";
import { parseTimestamp, resolveTimestamp, type Timestamp, type TimestampSettings, toLocal } from "./timestamps.ts";

/** Seconds in a day. */
export const DAY_S = 86_400;
/** A long number that a spreadsheet has truncated, such as `1.23457E+11`. */
const TRUNCATED_NUMBER = /^\d([.,]\d+)?E\+?\d+$/i;
const LIKE_THOUSANDS = /^\D*[1-9]\d{0,2}([.,])\d{3}\D*$/;
/** The time that databases and programs append to a plain date, in any zone. */
const MIDNIGHT = /T00:00:00.*$/;

/** Creates the error for a rejected row. The message must not contain any of the row's values. */
export function rowError(code: string, message: string): FatalError {
  return new FatalError(code, oneLine(message), { docsPath: "operate/import.md" });
}

/** Reads a cell as text. Returns undefined if it's empty. */
export function readText(row: Row, column: string): string | undefined {
  if (row.nested?.has(column) === true)
    throw rowError(
      "CELL_NESTED",
      `The column "${column}" holds an object or a list. Name a value in it, such as "${column}.first".`,
    );
  const flaw = row.flaws?.get(column);
  if (flaw !== undefined) throw rowError("CELL_UNRELIABLE", `In the column "${column}", ${flaw}.`);
  const text = row.values.get(column)?.trim();
  return text === "" ? undefined : text;
}

/** Whether a cell is a database's placeholder for no date, such as `0000-00-00`. */
export function isEmptyDate(text: string): boolean {
  return /^(?:[-–]|0000[-./]?00[-./]?00|00[-./]00[-./]0000)(?:[ T][0:.]+Z?)?$/.test(text.trim());
}

/** Reads a date's text. Returns undefined if it's empty or a placeholder. */
export function readDateText(row: Row, column: string): string | undefined {
  const text = readText(row, column);
  return text === undefined || isEmptyDate(text) ? undefined : text;
}

/** The first second of the current day in UTC. */
export function getToday(): number {
  return Math.floor(Date.now() / 1_000 / DAY_S) * DAY_S;
}

/** Reads an identifier, and rejects it with `code` if a spreadsheet truncated it, which could merge two people. */
export function readIdentifier(row: Row, column: string, code: string): string | undefined {
  const text = readText(row, column);
  if (text === undefined || !TRUNCATED_NUMBER.test(text)) return text;
  throw rowError(
    code,
    `A spreadsheet shortened the number in the column "${column}". Format the column as text and save the file again.`,
  );
}

/** Scientific notation, which programs write exactly and spreadsheets round. */
const WITH_EXPONENT = /^([+-]?\d)(?:[.,](\d+))?E([+-]?\d{1,2})$/i;

/**
 * Lists the possible readings of a cell's number. Returns undefined for an empty cell.
 *
 * @param mark The file's decimal separator, if specified.
 */
export function readNumber(row: Row, column: string, mark: "." | "," | undefined): NumberReadings | undefined {
  // East Asian keyboards produce full-width digits and signs.
  const text = readText(row, column)?.replace(/[\uff0b-\uff19]/g, (sign) => sign.normalize("NFKC"));
  if (text === undefined) return undefined;
  const isExact = row.numbers?.has(column) === true;
  const [, first = "", digits = "", exponent] = WITH_EXPONENT.exec(text) ?? [];
  if (exponent === undefined) return numberReadings(text, isExact ? "." : (mark ?? row.notation?.decimal.get(column)));
  // A spreadsheet drops digits, while a program writes them all.
  if (!isExact && digits.length < Number(exponent)) return { readings: [], unit: "" };
  const power = Number(exponent) - digits.length;
  const all = { digits: BigInt(first + digits) * 10n ** BigInt(Math.max(0, power)), scale: Math.max(0, -power) };
  return { readings: [formatDecimal(all)], unit: "" };
}

/**
 * Reads and encodes a cell's value in any unambiguous notation. Returns undefined for an empty cell.
 *
 * @param mark The file's decimal separator, if specified.
 * @throws FatalError `VALUE_INVALID`
 */
export function readValue(
  row: Row,
  { column, times, share }: FromValue & { readonly share?: number | undefined },
  attribute: AttributeDefinition,
  mark: "." | "," | undefined,
): bigint | undefined {
  const found = readNumber(row, column, mark);
  if (found === undefined) return undefined;
  const { readings, unit } = found;
  const [reading, other] = readings;
  if (reading === undefined && WITH_EXPONENT.test(readText(row, column) ?? ""))
    throw rowError(
      "VALUE_INVALID",
      `A spreadsheet shortened the number in the column "${column}". ` +
        "Format the column as a number and save the file again.",
    );
  if (reading === undefined && readText(row, column)?.startsWith("=") === true)
    throw rowError(
      "VALUE_INVALID",
      `The column "${column}" has a formula that wasn't calculated. Open the file in a spreadsheet and save it again.`,
    );
  if (reading === undefined) throw rowError("VALUE_INVALID", `The column "${column}" holds no plain number.`);
  // Other cells can't justify reading three digits as decimals if the attribute never has that many.
  const [, sign] =
    mark === undefined && attribute.scale < 3 ? (LIKE_THOUSANDS.exec(readText(row, column) ?? "") ?? []) : [];
  const isDoubtful = sign !== undefined && sign === row.notation?.decimal.get(column) && !row.numbers?.has(column);
  if (other !== undefined || isDoubtful) {
    throw rowError(
      "VALUE_INVALID",
      `The number in the column "${column}" can mean two things: its period or comma may separate decimals or ` +
        "thousands. Say --decimal . if one and a half is written 1.5, or --decimal , if it's 1,5 (in the mapping: " +
        '"decimal").',
    );
  }
  if (!isSameUnit(unit, attribute.unit)) {
    const expected = attribute.unit === "" ? "has none" : `is in ${attribute.unit}`;
    throw rowError("VALUE_INVALID", `The column "${column}" has another unit: "${attribute.name}" ${expected}.`);
  }
  return encodeValue(applyShare(multiply(reading, times), share, attribute.scale), attribute);
}

/** Reads a share of full time, such as `0.5` or `50%`. Undefined unless it's from 0 to 1. */
export function findShare(row: Row, column: string): number | undefined {
  const { readings, unit } = numberReadings(row.values.get(column)?.trim() ?? "");
  if (row.flaws?.has(column) || (unit !== "" && unit !== "%")) return undefined;

  const shares = readings.map((reading) => Number(multiply(reading, unit === "%" ? 0.01 : 1)));
  return shares.find((share) => share === 0 || (share >= 0.000_001 && share <= 1));
}

/** Turns full-time pay into actual pay, which has no fractions of a cent. */
export function applyShare(decimal: string, share: number | undefined, scale: number): string {
  if (share === undefined || share === 1) return decimal;

  const [whole = "", fraction = ""] = multiply(decimal, share).split(".");
  return scale === 0 || fraction === "" ? whole : `${whole}.${fraction.slice(0, scale)}`;
}

/** Multiplies an exact decimal, such as `1234.5`, by `times`, which defaults to 1. */
export function multiply(decimal: string, times = 1): string {
  const [one, other] = times === 1 ? [] : [parseDecimal(decimal), parseDecimal(String(times))];
  if (one === undefined || other === undefined) return decimal;
  return formatDecimal({ digits: one.digits * other.digits, scale: one.scale + other.scale });
}

/** Reads a cell as an integer. Returns NaN for anything else. */
export function readInteger(row: Row, column: string): number {
  const { readings, unit } = numberReadings(readText(row, column) ?? "");
  return readings.length === 1 && unit === "" && /^\d{1,15}$/.test(readings[0] ?? "")
    ? Number(readings[0])
    : Number.NaN;
}

/** Lists a date's possible readings as `YYYY-MM-DD`, with any time and zone. */
export function readDates(text: string, known: DateOrder | undefined): readonly string[] {
  // Eight digits are a date here.
  if (/^\d{8}$/.test(text)) return dayReadings(text);
  const readings = dateReadings(text);
  const order = known ?? (hasDots(text) ? "dmy" : undefined);
  const found = order === undefined ? [readings.dmy, readings.mdy] : [readings[order]];
  return [...new Set(found.filter((date) => date !== undefined))];
}

/**
 * Reads a birth date as `YYYY-MM-DD`. Returns an empty string for an empty cell.
 *
 * @param specified The date order and time zone, if specified.
 * @throws FatalError `PAPERS_INVALID`
 */
export function readBirthDateCell(
  row: Row,
  column: string,
  specified: Pick<ImportMapping, "dates" | "timeZone">,
): string {
  const text = readDateText(row, column) ?? "";
  const [day, other] = readDates(text, row.notation?.dates.get(column) ?? specified.dates).map((date) =>
    toBirthDay(date, specified.timeZone),
  );
  if (text === "" || (day !== undefined && other === undefined && !day.includes("T"))) return day ?? "";
  if (day === undefined && /^\d{5}$/.test(text))
    throw rowError(
      "PAPERS_INVALID",
      `The column "${column}" has a number instead of a date. ` +
        "Format it as a date in your spreadsheet, and save it again.",
    );
  const why = explainInvalidDate(text, day);
  throw rowError("PAPERS_INVALID", `The column "${column}" ${why}. Write dates as 1990-05-17.`);
}

function explainInvalidDate(text: string, day: string | undefined): string {
  if (day?.includes("T") === true)
    return 'has a time, so the day depends on the time zone: if it was converted to UTC, name the zone in which it is midnight with --time-zone (in the mapping: "timeZone")';
  if (day !== undefined) return "has a date that can mean two days: say --dates dmy or --dates mdy";
  return hasShortYear(text) ? "has years of two digits" : "isn't a valid date";
}

/** Drops a time that's midnight, as written or in the zone that it was converted from. */
export function toBirthDay(date: string, timeZone: string | undefined): string {
  const timestamp = parseTimestamp(date);
  const local = timestamp && toLocal(timestamp, false, timeZone);
  return local?.time === "00:00:00" ? local.day : date.replace(MIDNIGHT, "");
}

/** Reads a cell's timestamp. Returns undefined for anything else, including plain and ambiguous dates. */
export function readTimestamp(row: Row, column: string, order: DateOrder | undefined): Timestamp | undefined {
  const text = row.values.get(column)?.trim() ?? "";
  // Most cells hold a plain date, and parsing is slow.
  if (text.length <= 10 && !isUnixTime(text)) return undefined;
  const [date = "", other] = listMoments(text, row.notation?.dates.get(column) ?? order);
  return other === undefined ? parseTimestamp(date) : undefined;
}

/** Like {@link readDates}, but also for Unix seconds. */
export function listMoments(text: string, order: DateOrder | undefined): readonly string[] {
  return isUnixTime(text) ? [new Date(Number(text) * 1_000).toISOString().replace(".000", "")] : readDates(text, order);
}

/** Matches Unix seconds, but not `202601010000`. */
function isUnixTime(text: string): boolean {
  return /^\d{9,12}$/.test(text) && !isCompactTime(text);
}

/**
 * Parses a date, a zoned time or Unix seconds into Unix seconds. A date means its first second in UTC, or its last if
 * `isEnd`.
 *
 * @param where Names the value in errors.
 * @param order Whether the day or the month comes first, if known.
 * @param settings How to read a zoned time. By default, as that exact second.
 * @throws FatalError `DATE_INVALID`
 */
export function parseMoment(
  text: string,
  where: string,
  isEnd: boolean,
  order?: DateOrder,
  settings: TimestampSettings = {},
): number {
  const [date, other] = listMoments(text, order);
  const timestamp = parseTimestamp(date ?? "");
  // Unix seconds can exceed the year 9999.
  if (timestamp === undefined && isUnixTime(text)) return Number(text);
  if (date !== undefined && other !== undefined)
    throw rowError(
      "DATE_INVALID",
      `The ${where} can mean two days. Say --dates dmy if the day comes first, or --dates mdy if the month does ` +
        '(in the mapping: "dates"), or write dates as 2026-03-01.',
    );
  const [day = "", time] = (date ?? "").split("T");
  // Without a zone, midnight means the whole day, and so does the last minute for an end date.
  if (time === undefined || time === "00:00:00" || (isEnd && /^23:59:\d\d$/.test(time))) {
    const begin = Date.parse(`${day}T00:00:00Z`) / 1_000;
    if (begin >= 0) return isEnd ? begin + DAY_S - 1 : begin;
  } else if (/(Z|[+-]\d{2}:\d{2})$/.test(time)) {
    const moment = timestamp === undefined ? Number.NaN : resolveTimestamp(timestamp, isEnd, settings);
    if (moment >= 0) return moment;
  } else
    throw rowError(
      "DATE_INVALID",
      `The ${where} has a time but no time zone. Export the day alone, or with its zone, as in ` +
        "2026-03-01T12:00:00+01:00.",
    );
  if (hasShortYear(text))
    throw rowError("DATE_INVALID", `The ${where} has a two-digit year. Write dates as 2026-03-01.`);
  throw rowError(
    "DATE_INVALID",
    `The ${where} is no date: write 2026-03-01, 2026-03-01T12:00:00Z, or seconds since 1970.`,
  );
}

function isCompactTime(text: string): boolean {
  const [, day = "", hours, minutes = "00"] = /^((?:19|20)\d{6})(\d{2})(\d{2})?$/.exec(text) ?? [];
  return dayReadings(day).length === 1 && Number(hours) < 24 && Number(minutes) < 60;
}
