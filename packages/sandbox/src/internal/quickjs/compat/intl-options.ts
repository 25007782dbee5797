import type { Options } from "../platform/locale.ts";
import { requireSupported, type Supported } from "./options.ts";

const ROUNDING: Supported = {
  roundingIncrement: [1],
  roundingMode: ["halfExpand"],
  roundingPriority: ["auto"],
  trailingZeroDisplay: ["auto"],
};
const NO_DIGITS: Supported = {
  minimumFractionDigits: [0],
  maximumFractionDigits: [],
  minimumSignificantDigits: [],
  maximumSignificantDigits: [],
};
/** Currencies whose narrow symbol is their usual one. */
const NARROW_CURRENCIES = /^(USD|EUR|GBP|JPY|INR|KRW|BRL|ILS|VND|PHP|CHF)$/i;

/** The options that the platform's constructors would ignore, with the values for which that's right. */
const SUPPORTED: Readonly<Record<string, (options: Options) => Supported>> = {
  Collator: () => ({ usage: ["sort"], collation: ["default"], caseFirst: ["upper", "lower", "false"] }),
  NumberFormat: ({ currency, notation }) => ({
    ...ROUNDING,
    useGrouping: notation === "compact" ? [false, "min2"] : [false, true, "auto", "always"],
    currencyDisplay: ["symbol", "code", ...(NARROW_CURRENCIES.test(String(currency)) ? ["narrowSymbol"] : [])],
  }),
  PluralRules: ({ type }) => ({ ...ROUNDING, ...(type === "ordinal" && NO_DIGITS) }),
  RelativeTimeFormat: () => ({ numberingSystem: ["latn"] }),
};

/** Throws if the `Intl` constructor of this name would ignore one of the options. */
export function requireIntlOptions(name: string, options: unknown): void {
  if (typeof options !== "object" || options === null) return;
  requireSupported(`Intl.${name}`, options, SUPPORTED[name]?.(options as Options) ?? {});
}
