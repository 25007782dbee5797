import { type Options, refuse, requireEnglish } from "./locale.ts";

/** An option with a few values, of which the first is the usual one. */
function choice(options: Options, name: string, ...values: readonly string[]): string {
  const value = String(options[name] ?? values[0]);
  return values.includes(value) ? value : refuse(name, value);
}

/** One day and two days, 1st and 2nd, as `Intl.PluralRules` tells them apart. */
export class PluralRules {
  readonly select: (value: number) => string;

  constructor(locales?: unknown, options: Options = {}) {
    requireEnglish(locales);
    const isOrdinal = choice(options, "type", "cardinal", "ordinal") === "ordinal";
    this.select = (value) => {
      const number = Math.abs(value);
      if (!isOrdinal) return number.toLocaleString("en", options) === "1" ? "one" : "other";
      return Math.floor((number % 100) / 10) === 1 ? "other" : (["other", "one", "two", "few"][number % 10] ?? "other");
    };
  }
}

/** A, B, and C, as `Intl.ListFormat` writes it. */
export class ListFormat {
  readonly format: (list?: Iterable<string>) => string;

  constructor(locales?: unknown, options: Options = {}) {
    requireEnglish(locales);
    const type = choice(options, "type", "conjunction", "disjunction", "unit");
    const style = choice(options, "style", "long", "short", "narrow");
    const word = type === "disjunction" ? "or" : type === "unit" ? undefined : { long: "and", short: "&" }[style];
    this.format = (list = []) => {
      const items = [...list];
      if (word === undefined || items.length < 2) return items.join(type === "unit" && style === "narrow" ? " " : ", ");
      return `${items.slice(0, -1).join(", ")}${items.length > 2 ? "," : ""} ${word} ${items.at(-1)}`;
    };
  }
}

/** What -1, 0 and 1 of each unit are called. */
const NEAR: Readonly<Record<string, readonly (string | undefined)[]>> = {
  second: [undefined, "now"],
  minute: [undefined, "this minute"],
  hour: [undefined, "this hour"],
  day: ["yesterday", "today", "tomorrow"],
  ...Object.fromEntries(
    ["week", "month", "quarter", "year"].map((unit) => [unit, [`last ${unit}`, `this ${unit}`, `next ${unit}`]]),
  ),
};

/** In 3 days and yesterday, as `Intl.RelativeTimeFormat` writes them. */
export class RelativeTimeFormat {
  readonly format: (value: number, unit: string) => string;

  constructor(locales?: unknown, options: Options = {}) {
    requireEnglish(locales);
    choice(options, "style", "long");
    const hasNames = choice(options, "numeric", "always", "auto") === "auto";
    this.format = (value, units) => {
      const unit = String(units).replace(/s$/, "");
      if (!Object.hasOwn(NEAR, unit)) refuse("unit", units);
      const count = Math.abs(value).toLocaleString();
      const span = `${count} ${unit}${count === "1" ? "" : "s"}`;
      const name = hasNames ? NEAR[unit]?.[Number(value) + 1] : undefined;
      return name ?? (value < 0 || Object.is(value, -0) ? `${span} ago` : `in ${span}`);
    };
  }
}
