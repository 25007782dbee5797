import { isSameUnit, numberReadings, type Typed } from "@quorate/core/internal";
import { DECIMAL_MARK } from "./format.ts";

/** What a field expects. */
export type NumberFormat = {
  /** Empty for a plain number. */
  readonly unit: string;
  /** How many decimal places the value can have. */
  readonly scale: number;
};

/** A thousands separator looks like a decimal mark before this many digits. */
const GROUP_LENGTH = 3;

/** Parses a number as the page's language writes it, or in a notation that has only one reading. */
export function parseNumber(text: string, { unit, scale }: NumberFormat, mark: string = DECIMAL_MARK): Typed<string> {
  const { readings, unit: typedUnit } = numberReadings(text);
  const [own] = numberReadings(text, mark === "," ? "," : ".").readings;
  const value = own ?? (readings.length === 1 ? readings[0] : undefined);

  // `100.000` on an English page is 100, but whoever types it for dollars means 100,000.
  const decimals = /^\d*/.exec(text.split(mark)[1] ?? "")?.[0].length ?? 0;
  const isDoubtful = readings.length > 1 && decimals >= GROUP_LENGTH && decimals > scale;
  if (value === undefined || isDoubtful) {
    const example = mark === "," ? "1.234,50" : "1,234.50";
    return { problem: `Write the number like this: ${scale === 0 ? example.slice(0, -3) : example}` };
  }

  if (isSameUnit(typedUnit, unit)) return { value };
  return { problem: unit === "" ? "Enter a number without a unit." : `Enter an amount in ${unit}.` };
}

/** Writes a decimal such as `1234.5` so that {@link parseNumber} reads it back. */
export function toTypedNumber(decimal: string, mark: string = DECIMAL_MARK): string {
  return decimal.replace(".", mark);
}
