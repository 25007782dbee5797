// Questions in the reader's language.
import { type AttributeDefinition, type Interval, parseStatement, type Statement } from "@quorate/proofs/internal";
import {
  questionPhrases,
  type Wording,
  wordIntervals,
  wordStatement,
  wordValue,
} from "@quorate/receipt-check/internal/questions";
import { formatDay, formatDecimal } from "../lib/format.ts";

/** The build translates the values. */
const titles: Readonly<Record<string, string>> = {
  Payroll: "Payroll",
  "Credit files": "Credit files",
  "annual income": "annual income",
  "credit file": "credit file",
  "credit score": "credit score",
  "debt service": "debt service",
  "tax number": "tax number",
  "passport number": "passport number",
  "Gross income of the last twelve months, all sources.": "Gross income of the last twelve months, all sources.",
  "Income, cost of loans and score of the same day.": "Income, cost of loans and score of the same day.",
};

const wording: Wording = {
  ...questionPhrases,
  name: translateLabel,
  amount: (decimal, unit) => `${formatDecimal(decimal)} ${unit}`.trim(),
  day: formatDay,
};

/** Translates a name or description of a known dataset. A data provider's own labels stay as they are. */
export function translateLabel(text: string): string {
  return (Object.hasOwn(titles, text) ? titles[text] : undefined) ?? text;
}

/** An encoded value with its unit, such as `52,000.5 EUR`. */
export function formatValue(value: bigint, attribute: AttributeDefinition): string {
  return wordValue(value, attribute, wording);
}

/** Such as `annual income is at least 100,000 USD as of 22 Nov 2026`. Throws if a value doesn't fit its attribute. */
export function formatStatement(statement: Statement): string {
  return wordStatement(statement, wording);
}

/** Like {@link formatStatement}, from JSON. Undefined if this version can't read it. */
export function formatStoredStatement(json: unknown): string | undefined {
  try {
    return formatStatement(parseStatement(json));
  } catch {
    return undefined;
  }
}

/** What answers reveal about an attribute, given the values that remain possible. */
export function formatIntervals(intervals: readonly Interval[], attribute: AttributeDefinition): string {
  return wordIntervals(intervals, attribute, wording);
}
