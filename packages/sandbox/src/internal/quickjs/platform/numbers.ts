import { type Options, refuse, requireEnglish, whole } from "./locale.ts";

/** Currencies that English writes with a sign; others stand there by their code. */
const SIGNS: Readonly<Record<string, string>> = {
  USD: "$",
  EUR: "€",
  GBP: "£",
  JPY: "¥",
  INR: "₹",
  CNY: "CN¥",
  KRW: "₩",
  BRL: "R$",
  CAD: "CA$",
  AUD: "A$",
  MXN: "MX$",
  NZD: "NZ$",
  HKD: "HK$",
  ILS: "₪",
  VND: "₫",
  TWD: "NT$",
  PHP: "₱",
  XAF: "FCFA",
  XOF: "F\u202fCFA",
};
/** Currencies without hundredths, and with thousandths. */
const WITHOUT_CENTS = /^(JPY|KRW|VND|CLP|ISK|UGX|XAF|XOF|XPF|PYG|RWF|KMF|GNF|DJF|BIF|VUV)$/;
const WITH_MILLS = /^(BHD|IQD|JOD|KWD|LYD|OMR|TND)$/;

const KNOWN = {
  style: ["decimal", "percent", "currency"],
  notation: ["standard", "compact"],
  compactDisplay: ["short"],
  currencyDisplay: ["symbol", "narrowSymbol", "code"],
  currencySign: ["standard", "accounting"],
  signDisplay: ["auto", "always", "exceptZero", "never", "negative"],
  roundingMode: ["halfExpand"],
  numberingSystem: ["latn"],
} as const;

type Digits = {
  /** Without zeros at either end. */
  readonly digits: string;
  /** Places before the point. */
  readonly point: number;
};

/** A number in its shortest form, as people read it: what rounds is the text, not the bits. */
function digitsOf(value: number | bigint): Digits {
  if (typeof value === "bigint") {
    const text = String(value < 0n ? -value : value);
    return { digits: text.replace(/^0$|0+$/, ""), point: text.length };
  }
  const [mantissa = "", exponent] = Math.abs(value).toExponential().split("e");
  return { digits: mantissa.replace(".", "").replace(/^0$/, ""), point: Number(exponent) + 1 };
}

/** Rounds half away from zero to so many places behind the point, which may be negative. */
function round({ digits, point }: Digits, places: number): Digits {
  const kept = point + places;
  if (kept >= digits.length) return { digits, point };
  if (kept < 0) return { digits: "", point: 1 };
  const up = digits.charAt(kept) >= "5" ? 1n : 0n;
  const rounded = String(BigInt(digits.slice(0, kept) || "0") + up).padStart(kept, "0");
  return { digits: rounded.replace(/^0+$|0+$/, ""), point: point + rounded.length - Math.max(kept, 0) };
}

/** Numbers in American English, as `Intl.NumberFormat` writes them. */
export class NumberFormat {
  readonly #style: string;
  readonly #currency: string;
  readonly #isCompact: boolean;
  /** Two digits that count, or all before the point. */
  readonly #isBrief: boolean;
  readonly #isAccounting: boolean;
  readonly #sign: string;
  readonly #groups: boolean;
  readonly #integers: number;
  readonly #fractions: readonly [least: number, most: number];
  readonly #significant: readonly [least: number, most: number] | undefined;
  readonly #resolved: Options;

  constructor(locales?: unknown, options: Options = {}) {
    requireEnglish(locales);
    for (const [name, values] of Object.entries(KNOWN)) {
      const given = options[name];
      if (given !== undefined && !(values as readonly unknown[]).includes(given)) refuse(name, given);
    }
    const { style = "decimal", currency, notation, signDisplay = "auto" } = options;
    if (style === "currency" && currency === undefined)
      throw new TypeError("Currency code is required with currency style.");
    this.#style = String(style);
    this.#currency = String(currency).toUpperCase();
    this.#isCompact = notation === "compact";
    this.#isAccounting = options.currencySign === "accounting";
    this.#sign = String(signDisplay);
    this.#groups = options.useGrouping !== false && options.useGrouping !== "false";
    this.#integers = whole(options, "minimumIntegerDigits", 1, 21) ?? 1;
    const cents = WITHOUT_CENTS.test(this.#currency) ? 0 : WITH_MILLS.test(this.#currency) ? 3 : 2;
    const usual = style === "percent" ? [0, 0] : style === "currency" && !this.#isCompact ? [cents, cents] : [0, 3];
    const fewest = whole(options, "minimumSignificantDigits", 1, 21);
    const furthest = whole(options, "maximumSignificantDigits", fewest ?? 1, 21);
    const isSignificant = fewest !== undefined || furthest !== undefined;
    const least = isSignificant ? undefined : whole(options, "minimumFractionDigits", 0, 100);
    const most = isSignificant ? undefined : whole(options, "maximumFractionDigits", least ?? 0, 100);
    const [usualLeast = 0, usualMost = 0] = usual;
    this.#fractions = [least ?? Math.min(usualLeast, most ?? usualLeast), most ?? Math.max(usualMost, least ?? 0)];
    this.#isBrief = this.#isCompact && !isSignificant && least === undefined && most === undefined;
    if (isSignificant) this.#significant = [fewest ?? 1, furthest ?? 21];
    else if (this.#isBrief) this.#significant = [1, 2];
    this.#resolved = {
      locale: "en-US",
      numberingSystem: "latn",
      style,
      ...(style === "currency"
        ? { currency: this.#currency, currencyDisplay: options.currencyDisplay ?? "symbol" }
        : {}),
      minimumIntegerDigits: this.#integers,
      minimumFractionDigits: this.#fractions[0],
      maximumFractionDigits: this.#fractions[1],
      useGrouping: this.#groups ? "auto" : false,
      notation: notation ?? "standard",
      signDisplay,
    };
  }

  /** Works without its object, as in `numbers.map(format)`. */
  get format(): (value: unknown) => string {
    return (value) => this.#write(typeof value === "bigint" ? value : Number(value));
  }

  resolvedOptions(): Options {
    return { ...this.#resolved };
  }

  #write(value: number | bigint): string {
    const isNegative = typeof value === "bigint" ? value < 0n : value < 0 || Object.is(value, -0);
    const [text, isZero] =
      typeof value === "number" && !Number.isFinite(value)
        ? [Number.isNaN(value) ? "NaN" : "∞", Number.isNaN(value)]
        : this.#digits(value);
    const marked =
      this.#style === "percent" ? `${text}%` : this.#style === "currency" ? this.#unitOf(text) + text : text;
    const shown = {
      always: true,
      never: false,
      auto: isNegative,
      exceptZero: !isZero,
      negative: isNegative && !isZero,
    };
    if (!shown[this.#sign as keyof typeof shown]) return marked;
    if (!isNegative) return `+${marked}`;
    return this.#isAccounting && this.#style === "currency" ? `(${marked})` : `-${marked}`;
  }

  /** What stands before the digits. */
  #unitOf(text: string): string {
    const sign = this.#resolved.currencyDisplay === "code" ? undefined : SIGNS[this.#currency];
    return sign ?? `${this.#currency}${/^\d/.test(text) ? "\u00a0" : ""}`;
  }

  #digits(value: number | bigint): readonly [text: string, isZero: boolean] {
    const exact = digitsOf(value);
    let number: Digits = this.#style === "percent" ? { ...exact, point: exact.point + 2 } : exact;
    let suffix = "";
    if (this.#isCompact) {
      const thousands = (of: Digits): number => Math.min(4, Math.max(0, Math.floor((of.point - 1) / 3)));
      // A number that rounds up may need the next word: 999,950 is 1M.
      let power = number.digits === "" ? 0 : thousands(number);
      const scaled = (): Digits => this.#round({ ...number, point: number.point - 3 * power });
      if (power < 4 && scaled().point > 3) power += 1;
      number = scaled();
      suffix = ["", "K", "M", "B", "T"][power] as string;
    } else number = this.#round(number);
    const { digits, point } = number;
    const before = point > 0 ? digits.slice(0, point).padEnd(digits === "" ? 0 : point, "0") : "";
    const after = point > 0 ? digits.slice(point) : digits === "" ? "" : "0".repeat(-point) + digits;
    const integers = before.padStart(this.#integers, "0");
    const least = this.#significant === undefined ? this.#fractions[0] : this.#leastFractions(number);
    const fractions = after.padEnd(least, "0");
    const hasGroups = this.#groups && !(this.#isCompact && integers.length < 5);
    const grouped = hasGroups ? integers.replace(/\B(?=(\d{3})+$)/g, ",") : integers;
    return [`${grouped}${fractions === "" ? "" : `.${fractions}`}${suffix}`, digits === ""];
  }

  #round(number: Digits): Digits {
    if (this.#significant === undefined) return round(number, this.#fractions[1]);
    const [, most] = this.#significant;
    const places = most - number.point;
    return round(number, this.#isBrief ? Math.max(0, places) : places);
  }

  #leastFractions({ digits, point }: Digits): number {
    return Math.max(0, (this.#significant?.[0] ?? 0) - (digits === "" ? 1 : point));
  }
}
