// Questions in the reader's language.
import type { AttributeDefinition, Interval, Statement } from "@quorate/proofs/internal";
import { type Wording, wordIntervals, wordStatement, wordValue } from "@quorate/receipt-check/internal/questions";
import type { Words } from "./words.ts";

/** Such as `annual income is at least 100,000 USD as of Nov 22, 2026`. */
export function formatStatement(statement: Statement, words: Words): string {
  return wordStatement(statement, toWording(words));
}

/** An encoded value with its unit. */
export function formatValue(value: bigint, attribute: AttributeDefinition, words: Words): string {
  return wordValue(value, attribute, toWording(words));
}

/** What answers reveal about an attribute, given the values that remain possible. */
export function formatIntervals(intervals: readonly Interval[], attribute: AttributeDefinition, words: Words): string {
  return wordIntervals(intervals, attribute, toWording(words));
}

/** Translates a common name. A data provider's other names stay as they are. */
export function formatName({ name }: { readonly name: string }, words: Words): string {
  return words.names.get(name) ?? name;
}

function toWording(words: Words): Wording {
  const { phrases, locale } = words;
  return {
    ...phrases,
    name: (name) => formatName({ name }, words),
    amount: (decimal, unit) => formatAmount(decimal, unit, locale),
    day: (time) => new Date(time * 1_000).toLocaleDateString(locale, { dateStyle: "medium", timeZone: "UTC" }),
  };
}

/** Passed as text, a number keeps every digit. */
function formatAmount(decimal: string, unit: string, locale: string): string {
  const hasCents = /^[A-Z]{3}$/.test(unit) && decimal.includes(".");
  const numbers = new Intl.NumberFormat(locale, {
    minimumFractionDigits: hasCents ? 2 : 0,
    maximumFractionDigits: 100,
  });
  return `${numbers.format(decimal as `${number}`)}\u00a0${unit}`.trim();
}
