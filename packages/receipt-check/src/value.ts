import { FatalError } from "@quorate/core";
import type { AttributeDefinition } from "./dataset.ts";
import { quoteName } from "./internal/json.ts";

/** The exclusive upper bound of encoded values. */
export const VALUE_LIMIT: bigint = 1n << 64n;
/** The offset added to signed values, so that the circuit sees only unsigned ones. */
export const SIGN_SHIFT: bigint = 1n << 63n;

/** A decimal as an integer of units of `10^-scale`. */
export type Decimal = {
  readonly digits: bigint;
  /** Decimal places, 0 or more. */
  readonly scale: number;
};

/**
 * Parses a decimal such as `-12.50`, without an exponent or separators, and drops trailing zeros. Undefined for invalid
 * text.
 */
export function parseDecimal(text: string): Decimal | undefined {
  const match = text.length <= 80 ? /^(-?)(0|[1-9][0-9]*)(?:\.([0-9]+))?$/.exec(text) : null;
  if (match === null) return undefined;
  const [, sign, whole = "", fraction = ""] = match;
  const kept = fraction.replace(/0+$/, "");
  const digits = BigInt(whole + kept);
  return { digits: sign === "-" ? -digits : digits, scale: kept.length };
}

/**
 * Encodes a value for the circuits: multiplied by `10^scale`, plus `2^63` if the attribute is signed. The result is
 * below `2^64`.
 *
 * @param decimal Such as `52000.50` or `52000.50 EUR`.
 * @throws FatalError `VALUE_INVALID` if it isn't a plain decimal, has another unit, would lose digits or doesn't fit.
 */
export function encodeValue(decimal: string, definition: AttributeDefinition): bigint {
  const [number = "", ...rest] = decimal.split(" ");
  const unit = rest.join(" ");
  const refuse = (why: string): never => {
    throw new FatalError("VALUE_INVALID", `The value of ${quoted(definition)} ${why}.`, {
      docsPath: "protocol/queries.md#identifiers-and-values",
      details: { attribute: definition.name },
    });
  };

  if (rest.length > 0 && unit !== definition.unit) {
    return refuse(
      `is given in ${quoteName(unit)}, the attribute is in ${definition.unit === "" ? "no unit" : definition.unit}`,
    );
  }

  const parsed = parseDecimal(number);
  if (parsed === undefined) return refuse("isn't a plain decimal. Use digits and at most one point, as in 52000.50");
  const { digits, scale } = parsed;
  if (scale > definition.scale) {
    return refuse(`has ${scale} decimal places and the attribute keeps ${definition.scale}: digits would be lost`);
  }

  const scaled = digits * 10n ** BigInt(definition.scale - scale);
  if (!definition.signed && scaled < 0n) return refuse("is negative, and the attribute has no negative values");
  const value = definition.signed ? scaled + SIGN_SHIFT : scaled;
  if (value < 0n || value >= VALUE_LIMIT) return refuse("does not fit into 64 bits");
  return value;
}

/**
 * Reverses {@link encodeValue}, without trailing zeros.
 *
 * @throws FatalError `VALUE_INVALID` when it is out of range.
 */
export function decodeValue(value: bigint, definition: AttributeDefinition): string {
  if (value < 0n || value >= VALUE_LIMIT) {
    throw new FatalError("VALUE_INVALID", `The value of ${quoted(definition)} does not fit into 64 bits.`);
  }
  return formatDecimal({ digits: definition.signed ? value - SIGN_SHIFT : value, scale: definition.scale });
}

/**
 * Formats a decimal without trailing zeros.
 *
 * @param separator The thousands separator. Default: none.
 */
export function formatDecimal({ digits, scale }: Decimal, separator = ""): string {
  const text = (digits < 0n ? -digits : digits).toString().padStart(scale + 1, "0");
  const whole = text.slice(0, text.length - scale).replace(/\B(?=(\d{3})+$)/g, separator);
  const fraction = text.slice(text.length - scale).replace(/0+$/, "");
  return `${digits < 0n ? "-" : ""}${whole}${fraction === "" ? "" : `.${fraction}`}`;
}

function quoted({ name }: AttributeDefinition): string {
  return `"${name}"`;
}
