import { MAX_AMOUNT } from "./amounts.ts";

/**
 * What somebody typed, or why it can't be taken: the rest of a sentence that begins with the text or the name of its
 * field.
 */
export type Typed<T> =
  | { readonly value: T; readonly problem?: undefined }
  | { readonly value?: undefined; readonly problem: string };

/** What a typed number can mean. */
export type NumberReadings = {
  /** Decimals such as `-1234.5`. None if it isn't a number; two if people use this notation for either. */
  readonly readings: readonly string[];
  /** What stands beside the digits, for example `€`. */
  readonly unit: string;
};

/** More than anybody types. */
const MAX_LENGTH = 200;
const THOUSANDS = /^[1-9]\d{0,2}(?:([., '])\d{3})(?:\1\d{3})*$/;
const LAKHS = /^[1-9]\d?(?:,\d{2})+,\d{3}$/;

/**
 * Reads a number the way people write it, in any country: `1,234.50`, `1.234,50`, `1 234,50`, `1'234.50`, `€ 12.50`.
 *
 * @param text As typed or copied.
 * @param mark The decimal mark, where it is known.
 */
export function numberReadings(text: string, mark?: "." | ","): NumberReadings {
  const nothing = { readings: [], unit: "" };
  if (text.length > MAX_LENGTH) return nothing;
  // Calculators and spreadsheets copy marks of direction along; `_` separates thousands in programs.
  const plain = text
    .replace(/\p{Cf}/gu, "")
    .replace(/[\s_]+/gu, " ")
    .replace(/[’ʼ]/g, "'")
    .replace(/[−–—]/g, "-")
    // `12.-` is a price without cents.
    .replace(/(\d)[.,]--?(?!\d)/, "$1")
    .trim()
    // Ledgers write the minus behind: `52340,50-`, or a debt in brackets: `($1,234.50)`.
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

/** Who writes a decimal point takes the comma of `10,50` for one of thousands that slipped. */
function withMisplacedSeparator(digits: string): string | undefined {
  return /^[1-9]\d*,\d+$/.test(digits) ? digits.replace(",", "") : undefined;
}

/**
 * Writes a decimal so that it has one reading: `1.2340`, since `1.234` is 1234 to many.
 *
 * @param decimal Digits with at most one point.
 */
export function writeNumber(decimal: string): string {
  return THOUSANDS.test(decimal.replace("-", "")) ? `${decimal}0` : decimal;
}

/**
 * Reads a number that has to mean one thing.
 *
 * @param unit What it's in. If not given, any unit may stand beside it.
 * @returns A decimal such as `-1234.5`.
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

/**
 * Reads an amount of money.
 *
 * @param token What it's in. The symbol may stand beside it, or the sign of its currency.
 * @returns Base units.
 */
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
 * Tells whether a typed unit is the one that's expected. The sign of a currency stands for its code: `$` for `USD` and
 * `tUSD`.
 *
 * @param typed Beside the number; nothing is always right.
 * @param unit Expected.
 */
export function isSameUnit(typed: string, unit: string): boolean {
  if (typed === "" || typed === unit) return true;
  const signs = Array.from({ length: Math.max(0, unit.length - 2) }, (_, at) =>
    getCurrencySymbol(unit.slice(at, at + 3)),
  );
  // Capitals matter in `mW` and `MW`, not in money.
  return signs.some((sign) => sign !== undefined && (sign === typed || typed.toUpperCase() === unit.toUpperCase()));
}

/** An import asks for each of its rows. */
const currencySymbols = new Map<string, string | undefined>();

/** Undefined where the letters aren't the code of a currency with a sign. */
function getCurrencySymbol(code: string): string | undefined {
  if (!/^[A-Z]{3}$/.test(code)) return undefined;
  if (currencySymbols.has(code)) return currencySymbols.get(code);
  const format = new Intl.NumberFormat("en", { style: "currency", currency: code, currencyDisplay: "narrowSymbol" });
  const sign = format.formatToParts(0).find(({ type }) => type === "currency")?.value;
  currencySymbols.set(code, sign === code ? undefined : sign);
  return currencySymbols.get(code);
}
