import { MAX_AMOUNT } from "./amounts.ts";

/**
 * Parsed user input, or why it's invalid. `problem` completes a sentence that starts with the input or its field's
 * name.
 */
export type Typed<T> =
  | { readonly value: T; readonly problem?: undefined }
  | { readonly value?: undefined; readonly problem: string };

/** The possible interpretations of a number that a user entered. */
export type NumberReadings = {
  /** Decimals such as `-1234.5`. Empty if it isn't a number, and two if it's ambiguous. */
  readonly readings: readonly string[];
  /** The unit next to the digits, such as `€`. */
  readonly unit: string;
};

/** Longer than any real input. */
const MAX_LENGTH = 200;
const THOUSANDS = /^[1-9]\d{0,2}(?:([., '])\d{3})(?:\1\d{3})*$/;
const LAKHS = /^[1-9]\d?(?:,\d{2})+,\d{3}$/;

/**
 * Parses a number in any country's notation: `1,234.50`, `1.234,50`, `1 234,50`, `1'234.50`, `€ 12.50`.
 *
 * @param mark The decimal mark, if known.
 */
export function numberReadings(text: string, mark?: "." | ","): NumberReadings {
  const nothing = { readings: [], unit: "" };
  if (text.length > MAX_LENGTH) return nothing;

  // Calculators and spreadsheets copy directional marks too. Programs use `_` as a thousands separator.
  const plain = text
    .replace(/\p{Cf}/gu, "")
    .replace(/[\s_]+/gu, " ")
    .replace(/[’ʼ]/g, "'")
    .replace(/[−–—]/g, "-")
    // `12.-` is a price without cents.
    .replace(/(\d)[.,]--?(?!\d)/, "$1")
    .trim()
    // Ledgers use a trailing minus, `52340,50-`, or parentheses, `($1,234.50)`.
    .replace(/^([^-]*\d)-(?= |$)/, "-$1")
    .replace(/^([^\d()]{0,4})\(([^()-]+)\)$/, "-$1$2");

  const match = /^([^\d.,]*)([\d., ']*?[\d.,])(?: +([^\d., '].*)|([^\d., ']\D*))?$/u.exec(plain);
  if (match === null) return nothing;

  const [, before = "", digits = "", apart, attached] = match;
  const sign = before.replace(/[^-+]/g, "");
  const units = [before.replace(/[-+]/, "").trim(), apart ?? attached ?? ""].filter((unit) => unit !== "");
  if (sign.length > 1 || units.length > 1 || /^[-+]/.test(units[0] ?? "")) return nothing;

  const minus = sign === "-" ? sign : "";
  const found =
    mark === undefined
      ? [readAs(digits, "."), readAs(digits, ","), withMisplacedSeparator(digits)]
      : [readAs(digits, mark)];
  const readings = found.filter((reading) => reading !== undefined);
  return {
    readings: [...new Set(readings)].map((reading) => (reading === "0" ? reading : minus + reading)),
    unit: units[0] ?? "",
  };
}

function readAs(digits: string, mark: "." | ","): string | undefined {
  const [whole = "", fraction = "", ...more] = digits.split(mark);
  if (more.length > 0 || !/^\d*$/.test(fraction) || !/\d/.test(whole + fraction)) return undefined;
  if (!/^\d*$/.test(whole) && !THOUSANDS.test(whole) && !LAKHS.test(whole)) return undefined;
  const kept = fraction.replace(/0+$/, "");
  return `${whole.replace(/\D/g, "").replace(/^0+(?=\d)/, "") || "0"}${kept === "" ? "" : `.${kept}`}`;
}

/** Someone who uses a decimal point would read the comma in `10,50` as a misplaced thousands separator. */
function withMisplacedSeparator(digits: string): string | undefined {
  return /^[1-9]\d*,\d+$/.test(digits) ? digits.replace(",", "") : undefined;
}

/** Formats a decimal unambiguously: `1.2340`, since many people read `1.234` as 1234. */
export function writeNumber(decimal: string): string {
  return THOUSANDS.test(decimal.replace("-", "")) ? `${decimal}0` : decimal;
}

/**
 * Parses an unambiguous number into a decimal such as `-1234.5`.
 *
 * @param unit The expected unit. If omitted, any unit is accepted.
 */
export function readNumber(text: string, unit?: string): Typed<string> {
  const found = numberReadings(text);
  const [value, other] = found.readings;
  if (value === undefined) return { problem: "isn't a number. Write it with digits, for example 1234.50." };
  if (other !== undefined) {
    return { problem: `can mean ${writeNumber(value)} or ${writeNumber(other)}. Write it one of these two ways.` };
  }
  if (unit === undefined || isSameUnit(found.unit, unit)) return { value };
  return {
    problem:
      unit === ""
        ? "has a unit. Write the number alone."
        : `isn't in ${unit}. Write the number alone if you mean ${unit}.`,
  };
}

/** Parses an amount of money into base units. The input may include the token's symbol or its currency sign. */
export function readAmount(
  text: string,
  { symbol, decimals }: { readonly symbol: string; readonly decimals: number },
): Typed<bigint> {
  const { value, problem } = readNumber(text, symbol);
  if (problem !== undefined) return { problem };
  if (value.startsWith("-")) return { problem: "is negative. Write an amount of 0 or more." };

  const [whole = "", fraction = ""] = value.split(".");
  if (fraction.length > decimals) return { problem: `has more than the ${decimals} decimals of ${symbol}. Round it.` };
  const amount = BigInt(whole + fraction.padEnd(decimals, "0"));
  return amount > MAX_AMOUNT
    ? { problem: "is more than the market can hold. Write a smaller amount." }
    : { value: amount };
}

/**
 * Checks whether an entered unit is the expected one. No unit always matches, and a currency sign matches its code: `$`
 * for `USD` and `tUSD`.
 */
export function isSameUnit(typed: string, unit: string): boolean {
  if (typed === "" || typed === unit) return true;
  const signs = Array.from({ length: Math.max(0, unit.length - 2) }, (_, at) =>
    getCurrencySymbol(unit.slice(at, at + 3)),
  );
  // Case matters in `mW` and `MW`, but not in currencies.
  return signs.some((sign) => sign !== undefined && (sign === typed || typed.toUpperCase() === unit.toUpperCase()));
}

/** Cached, because an import looks this up for every row. */
const currencySymbols = new Map<string, string | undefined>();

/** Undefined unless the code is a currency that has a symbol. */
function getCurrencySymbol(code: string): string | undefined {
  if (!/^[A-Z]{3}$/.test(code)) return undefined;
  if (currencySymbols.has(code)) return currencySymbols.get(code);
  const format = new Intl.NumberFormat("en", { style: "currency", currency: code, currencyDisplay: "narrowSymbol" });
  const sign = format.formatToParts(0).find(({ type }) => type === "currency")?.value;
  currencySymbols.set(code, sign === code ? undefined : sign);
  return currencySymbols.get(code);
}
