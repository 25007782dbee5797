import { type Hex, readNumber, writeNumber } from "@quorate/core";
import { formatUnits } from "viem";
import { locale } from "./locale.ts";

/** How a token's amounts are written. */
export type Unit = { readonly symbol: string; readonly decimals: number };

/** Between groups of digits of money. A comma or a point would be a decimal mark to half of the world. */
const GAP = "\u202f";

/** As the reader writes them, but for the groups of money. */
export const DECIMAL_MARK: string = new Intl.NumberFormat(locale).format(0.5).charAt(1);
const wholes = new Intl.NumberFormat(locale, { maximumFractionDigits: 0 });

/**
 * An amount for people: thousands separated, no trailing zeros, the unit behind.
 *
 * @param amount - Base units.
 * @param unit - Token's symbol and decimals.
 */
export function formatAmount(amount: bigint, unit: Unit): string {
  return `${formatNumber(amount, unit.decimals)} ${unit.symbol}`;
}

/**
 * A number of base units in display units: thousands separated, no trailing zeros.
 *
 * @param amount - Base units.
 * @param decimals - Digits after the point.
 */
export function formatNumber(amount: bigint, decimals: number): string {
  const [whole = "0", fraction] = formatUnits(amount, decimals).split(".");
  const sign = whole.startsWith("-") ? "−" : "";
  const grouped = sign + whole.replace("-", "").replaceAll(/(?<=\d)(?=(?:\d{3})+$)/g, GAP);
  return fraction === undefined ? grouped : `${grouped}${DECIMAL_MARK}${fraction}`;
}

/**
 * An amount as it stands in a field: digits that are read back as they are.
 *
 * @param amount - Base units.
 * @param decimals - Digits after the point.
 */
export function amountText(amount: bigint, decimals: number): string {
  return writeNumber(formatUnits(amount, decimals));
}

/**
 * Reads a whole number that a person typed.
 *
 * @param text - As typed.
 * @returns Not a number when it can mean two, or isn't whole.
 */
export function wholeNumber(text: string): number {
  const { value = "" } = readNumber(text, "");
  return /^\d{1,15}$/.test(value) ? Number(value) : Number.NaN;
}

/**
 * Short form of an address or hash: beginning and end.
 *
 * @param hex - 0x-prefixed.
 */
export function shortHex(hex: Hex): string {
  return hex.length <= 14 ? hex : `${hex.slice(0, 6)}…${hex.slice(-4)}`;
}

/**
 * A span of time in words of at most two units.
 *
 * @param seconds - Non-negative.
 */
export function formatDuration(seconds: number): string {
  const total = Math.max(0, Math.floor(seconds));
  const parts: string[] = [];
  const units: readonly (readonly [string, number])[] = [
    ["d", 86_400],
    ["h", 3_600],
    ["min", 60],
    ["s", 1],
  ];
  let rest = total;
  for (const [name, size] of units) {
    const count = Math.floor(rest / size);
    rest -= count * size;
    if (count > 0) parts.push(`${count} ${name}`);
    if (parts.length === 2 || (parts.length === 1 && rest === 0)) break;
  }
  return parts.length === 0 ? "0 s" : parts.join(" ");
}

/**
 * How long ago something was, to the minute.
 *
 * @param seconds - Since then.
 */
export function formatAgo(seconds: number): string {
  return seconds < 60 ? "just now" : `${formatDuration(seconds - (seconds % 60))} ago`;
}

const moment = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "medium" });
const day = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeZone: "UTC" });

/**
 * A moment in the reader's time zone.
 *
 * @param time - Unix s.
 */
export function formatMoment(time: number): string {
  return moment.format(time * 1000);
}

/**
 * A day, in UTC as statements mean it.
 *
 * @param time - Unix s.
 */
export function formatDay(time: number): string {
  return day.format(time * 1000);
}

/**
 * A number of bytes for people, in units of 1,024.
 *
 * @param bytes - Count.
 */
export function formatBytes(bytes: number): string {
  if (bytes < 1024) return `${bytes} B`;
  const units = ["KiB", "MiB", "GiB"];
  let value = bytes / 1024;
  let index = 0;
  while (value >= 1024 && index < units.length - 1) {
    value /= 1024;
    index += 1;
  }
  return `${value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[index]}`;
}

const plurals = new Intl.PluralRules(locale);
/** Kinds of numbers that have a noun's form of their own, in the order of the forms. */
const pluralKinds: readonly string[] = ["zero", "one", "two", "few", "many", "other"].filter((kind) =>
  plurals.resolvedOptions().pluralCategories.includes(kind as Intl.LDMLPluralRule),
);

/**
 * A count with its noun.
 *
 * @param number - How many.
 * @param one - Singular.
 * @param many - Plural; the singular and an s unless told.
 * @param more - Further forms, in languages that have them.
 */
export function count(number: number, one: string, many: string = `${one}s`, ...more: readonly string[]): string {
  const forms = [one, many, ...more];
  return `${wholes.format(number)} ${forms[pluralKinds.indexOf(plurals.select(number))] ?? forms.at(-1)}`;
}
