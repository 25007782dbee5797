import { define } from "./bridge.ts";
import { Collator } from "./collator.ts";
import type { DateTimeFormat } from "./dates.ts";
import type { Options } from "./locale.ts";
import type { NumberFormat } from "./numbers.ts";
import { ListFormat, PluralRules, RelativeTimeFormat } from "./phrases.ts";

type Part = { readonly type: string; readonly value: string };

const NUMBER_PARTS =
  /(?<minusSign>-)|(?<plusSign>\+)|(?<percentSign>%)|(?<group>,)|(?<decimal>\.)|(?<=\.)(?<fraction>\d+)|(?<integer>\d+)|(?<=\d)(?<compact>[KMBT])|(?<nan>NaN)|(?<infinity>∞)|(?<literal>[()\u00a0])|(?<currency>[^\d\u00a0∞]+)/g;

function numberParts(this: NumberFormat, number: unknown): readonly Part[] {
  return [...this.format(number).matchAll(NUMBER_PARTS)].map(({ 0: value, groups = {} }) => ({
    type: Object.keys(groups).find((name) => groups[name] !== undefined) as string,
    value,
  }));
}

function dateParts(this: DateTimeFormat, date: unknown): readonly Part[] {
  const options = this.resolvedOptions();
  const has: Options = { ...options, fractionalSecond: options.fractionalSecondDigits, dayPeriod: options.hour12 };
  const days = has.month === undefined ? "day weekday" : "weekday month day";
  const types = `${days} year hour minute second fractionalSecond dayPeriod timeZoneName`
    .split(" ")
    .filter((type) => has[type]);
  return (this.format(date).match(/ at |\w+|\W+/g) ?? []).map((value) => ({
    type: /^\w/.test(value) ? (types.shift() ?? "literal") : "literal",
    value,
  }));
}

/**
 * The whole `Intl` of a program.
 *
 * @param first What earlier engines have of it.
 */
export function completeIntl(first: {
  NumberFormat: typeof NumberFormat;
  DateTimeFormat: typeof DateTimeFormat;
}): object {
  define(first.NumberFormat.prototype, "formatToParts", numberParts);
  define(first.DateTimeFormat.prototype, "formatToParts", dateParts);
  const english = (locales: unknown = []): readonly unknown[] =>
    [locales].flat().filter((one) => one === "en" || one === "en-US");
  return Object.fromEntries(
    Object.entries({ ...first, Collator, ListFormat, PluralRules, RelativeTimeFormat }).map(([name, kind]) => {
      define(kind, "supportedLocalesOf", english);
      // People call them without `new` as well.
      return [name, new Proxy(kind, { apply: (target, _, given) => Reflect.construct(target, given) })];
    }),
  );
}

const collators = new Map<string, Collator>();

/** `localeCompare`, with one collator for all calls that have the same options. */
export function compareTexts(one: unknown, other: unknown, locales?: unknown, options?: Options): number {
  const key = locales === undefined && options === undefined ? "" : JSON.stringify([locales, options]);
  if (!collators.has(key)) collators.set(key, new Collator(locales, options));
  return (collators.get(key) as Collator).compare(one, other);
}
