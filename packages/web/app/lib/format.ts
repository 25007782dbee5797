import { type Hex, readNumber, writeNumber } from "@quorate/core/internal";
import { formatUnits } from "viem";
import { locale } from "./locale.ts";

/** How a token's amounts are written. */
export type Unit = { readonly symbol: string; readonly decimals: number };

/** The decimal mark of the reader's language. */
export const DECIMAL_MARK: string = new Intl.NumberFormat(locale).format(0.5).charAt(1);
const integers = new Intl.NumberFormat(locale, { maximumFractionDigits: 0 });

/** An amount in base units as money, such as `4,993.50 tUSD`. It's never rounded and never wraps. */
export function formatAmount(amount: bigint, unit: Unit): string {
  return `${formatNumber(amount, unit.decimals)}\u00a0${unit.symbol}`;
}

/** Like {@link formatAmount}, without the symbol. */
export function formatNumber(amount: bigint, decimals: number): string {
  return formatDecimal(formatUnits(amount, decimals), Math.min(decimals, 2));
}

/** A decimal such as `-1234.5` in the reader's language, with every digit kept. */
export function formatDecimal(decimal: string, minDecimals = 0): string {
  const [whole = "", fraction = ""] = decimal.replace("-", "").split(".");
  const digits = fraction.padEnd(minDecimals, "0");
  return (decimal.startsWith("-") ? "−" : "") + formatInteger(BigInt(whole)) + (digits && DECIMAL_MARK + digits);
}

/** A whole number in the reader's language, such as `60,000`. */
export const formatInteger: (value: number | bigint) => string = integers.format;

/** A share from 0 to 1 as a percentage. */
export const formatPercent: (share: number) => string = new Intl.NumberFormat(locale, {
  style: "percent",
  maximumFractionDigits: 2,
}).format;

/** An amount in base units for a text field. It reads back as the same amount in every language. */
export function amountText(amount: bigint, decimals: number): string {
  return writeNumber(formatUnits(amount, decimals));
}

/** Parses a typed whole number. Returns `NaN` if it's ambiguous or has a fraction. */
export function wholeNumber(text: string): number {
  const { value = "" } = readNumber(text, "");
  return /^\d{1,15}$/.test(value) ? Number(value) : Number.NaN;
}

/** The start and end of an address or hash. */
export function shortHex(hex: Hex): string {
  return hex.length <= 14 ? hex : `${hex.slice(0, 6)}…${hex.slice(-4)}`;
}

/** A duration in at most two units, such as `1 h 5 min`. */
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

/** How long ago something was, to the minute. */
export function formatAgo(seconds: number): string {
  return seconds < 60 ? "just now" : `${formatDuration(seconds - (seconds % 60))} ago`;
}

const moment = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "short" });
const day = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeZone: "UTC" });

/** The date and time of a Unix timestamp in seconds, in the reader's time zone. */
export function formatMoment(time: number): string {
  return moment.format(time * 1000);
}

/** The date of a Unix timestamp in seconds. It's in UTC, like the dates in questions. */
export function formatDay(time: number): string {
  return day.format(time * 1000);
}

/** A size in units of 1,024 bytes. */
export function formatBytes(bytes: number): string {
  if (bytes < 1024) return `${formatInteger(bytes)} B`;
  const units = ["KiB", "MiB", "GiB"];
  let value = bytes / 1024;
  let index = 0;
  while (value >= 1024 && index < units.length - 1) {
    value /= 1024;
    index += 1;
  }
  return `${formatDecimal(value.toFixed(value >= 100 ? 0 : 1))} ${units[index]}`;
}

const plurals = new Intl.PluralRules(locale);
/** The language's plural categories, in the order of a noun's forms. */
const pluralKinds: readonly string[] = ["zero", "one", "two", "few", "many", "other"].filter((kind) =>
  plurals.resolvedOptions().pluralCategories.includes(kind as Intl.LDMLPluralRule),
);

/** A number with its noun. Languages with further plural forms pass them as `more`. */
export function count(number: number, one: string, many: string = `${one}s`, ...more: readonly string[]): string {
  const forms = [one, many, ...more];
  return `${formatInteger(number)} ${forms[pluralKinds.indexOf(plurals.select(number))] ?? forms.at(-1)}`;
}
