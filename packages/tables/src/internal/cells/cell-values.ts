import type { Cell } from "../formats/workbook.ts";

const DAY_MS = 86_400_000;
const NUMBER = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;
/** A number over 15 digits with at most this many significant ones is intentional, such as 1.5E+18 base units. */
const MAX_ROUND_DIGITS = 10;

/** Whether a stored value is a finite number in XML's notation. */
export function isStoredNumber(value: string): boolean {
  return NUMBER.test(value) && Number.isFinite(Number(value));
}

/**
 * A number as it's stored, which is what the spreadsheet calculates with, however few decimals its format shows.
 *
 * @param unit A currency, or `%`, of which a sheet stores hundredths.
 */
export function numberCell(value: string, unit = ""): Cell {
  const plain = writeDecimal(value, unit === "%" ? 2 : 0);
  const text = unit === "" ? plain : `${plain} ${unit}`;
  const isCut = /^-?\d{16}/.test(plain) && plain.replace(/^-|0+$/g, "").length > MAX_ROUND_DIGITS;
  return isCut ? { text, isTyped: true, flaw: "digits" } : { text, isTyped: true };
}

/** Writes the 15 digits that a spreadsheet keeps, without an exponent, and with the point moved right by `shift`. */
function writeDecimal(value: string, shift: number): string {
  if (shift === 0 && /^-?[1-9]\d*$/.test(value)) return value;
  const [mantissa = "", exponent] = Number(value).toExponential(14).split("e");
  const sign = mantissa.startsWith("-") ? "-" : "";
  const digits = mantissa.replace(/\D/g, "").replace(/0+$/, "");
  const point = Number(exponent) + 1 + shift;
  if (digits === "") return "0";
  if (point <= 0) return `${sign}0.${"0".repeat(-point)}${digits}`;
  return digits.length <= point
    ? `${sign}${digits.padEnd(point, "0")}`
    : `${sign}${digits.slice(0, point)}.${digits.slice(point)}`;
}

/** A day, with its time unless that's midnight. */
export function dateCell(msSince1970: number): Cell {
  const ms = Math.round(msSince1970);
  // Databases end a day at 23:59:59.997, which mustn't be rounded into the next one.
  const lastSecond = (Math.floor(ms / DAY_MS) + 1) * DAY_MS - 1_000;
  const text = new Date(Math.min(Math.round(ms / 1_000) * 1_000, lastSecond)).toISOString().slice(0, -5);
  return { text: text.replace(/T00:00:00$/, ""), isTyped: true };
}

/** A date that's stored as ISO 8601. A zone stays, since the day may depend on it. */
export function isoDateCell(value: string): Cell {
  const ms = /^\d{4}-\d\d-\d\dT[\d:.]+$/.test(value) ? Date.parse(`${value}Z`) : Number.NaN;
  // Libraries write a plain day as midnight UTC, and spreadsheets show it as that day.
  return Number.isNaN(ms) ? { text: value.replace(/T00:00:00(\.0+)?Z$/, ""), isTyped: true } : dateCell(ms);
}

/** A time of day or a duration, such as `08:30:00` or `36:00:00`. */
export function timeCell(seconds: number): Cell {
  const whole = Math.round(Math.abs(seconds));
  const parts = [Math.floor(whole / 3_600), Math.floor(whole / 60) % 60, whole % 60];
  return { text: (seconds <= -0.5 ? "-" : "") + parts.map((part) => String(part).padStart(2, "0")).join(":") };
}

/** The seconds of an ISO 8601 duration such as `PT36H30M00S`; undefined for anything else. */
export function parseDuration(value: string): number | undefined {
  const found = /^(-?)P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/.exec(value);
  if (found === null) return undefined;
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = found.slice(2).map((part) => Number(part ?? 0));
  return (found[1] === "-" ? -1 : 1) * (((days * 24 + hours) * 60 + minutes) * 60 + seconds);
}
