import { numberReadings } from "@quorate/core/internal";

/** The decimal separator. */
export type DecimalMark = "." | ",";

/** A number from a file, as read with each possible decimal mark. */
export type FoundNumber = {
  /** Decimals with a point, and as many digits as were written. */
  readonly readings: { readonly [M in DecimalMark]?: string };
  /** The `€`, `EUR` or `%` next to it. */
  readonly unit: string;
};

const CURRENCIES: ReadonlySet<string> = new Set(Intl.supportedValuesOf("currency"));

/** Checks whether text is a currency code, such as `EUR`. */
export function isCurrency(text: string): boolean {
  return CURRENCIES.has(text);
}

const PLAIN = /^-?\d+$/;
/** A point before three digits could mark thousands. */
const WITH_POINT = /^-?\d+\.(?:\d{1,2}|\d{4,})$/;
const WITH_COMMA = /^\d+,(?:\d{1,2}|\d{4,})$/;
/** A letter that no unit has, or the start of a date or time. It saves parsing most text. */
const NOT_A_NUMBER = /[a-jl-qsu-y]|^\d+[-/:]\d/;

/** Parses a number in any common notation, but not text that merely contains digits, such as `Main St 5`. */
export function numberIn(text: string): FoundNumber | undefined {
  if (PLAIN.test(text)) return { readings: { ".": text, ",": text }, unit: "" };
  if (WITH_POINT.test(text)) return { readings: { ".": text }, unit: "" };
  if (NOT_A_NUMBER.test(text)) return undefined;
  if (WITH_COMMA.test(text)) return { readings: { ",": text.replace(",", ".") }, unit: "" };

  // With a plus sign and spaces, it's a phone number.
  if (text.length > 60 || !/\d/.test(text) || /^\s*\+\d+ /.test(text)) return undefined;
  // IDs such as `E1042` fill whole columns, so they aren't parsed.
  const [prefix] = /^[A-Z]+(?=\d+$)/.exec(text) ?? [];
  if (prefix !== undefined && !isUnit(prefix)) return undefined;

  const readings: { [M in DecimalMark]?: string } = {};
  let unit = "";
  for (const mark of [".", ","] as const) {
    const found = numberReadings(text, mark);
    const [value] = found.readings;
    if (value === undefined) continue;
    const digits = text.replace(mark === "." ? /[^\d.]/g : /[^\d,]/g, "").replace(",", ".");
    readings[mark] = `${value.startsWith("-") ? "-" : ""}${digits.replace(/^\./, "0.").replace(/\.$/, "")}`;
    unit = found.unit;
  }
  if (readings["."] === undefined && readings[","] === undefined) return undefined;
  return isUnit(unit) ? { readings, unit } : undefined;
}

function isUnit(unit: string): boolean {
  return (
    unit === "" ||
    unit === "%" ||
    /^[A-Z]{0,3}\p{Sc}$/u.test(unit) ||
    isCurrency(unit) ||
    /^(kr|zł|Kč|Ft)\.?$/.test(unit)
  );
}

/** A number such as `1e-05`. With one digit before it, a mark can't group thousands. */
export const EXPONENT: RegExp = /^([+-]?)(\d)(?:[.,](\d+))?e([+-]?\d{1,2})$/i;

/** Whether text is a number with a signed exponent. Without the sign, `2e5` is as likely to be a code. */
export function hasExponent(text: string): boolean {
  return EXPONENT.test(text) && /e[+-]/i.test(text);
}
