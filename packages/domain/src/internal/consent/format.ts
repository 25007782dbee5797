// Questions in the reader's language. They mean exactly what `describeStatement` says.
import {
  type AttributeDefinition,
  type AttributeStatement,
  type Clause,
  decodeValue,
  encodeValue,
  formatDecimal,
  type Interval,
  parseDecimal,
  type ScorecardStatement,
  type Statement,
  VALUE_LIMIT,
} from "@quorate/proofs";
import { toPlainClause } from "@quorate/receipt-check/internal";
import type { Words } from "./words.ts";

/** Such as `annual income is at least 100,000 USD as of Nov 22, 2026`. */
export function formatStatement(statement: Statement, words: Words): string {
  const day = new Date(statement.asOf * 1_000).toLocaleDateString(words.locale, {
    dateStyle: "medium",
    timeZone: "UTC",
  });
  const claim = statement.kind === "attribute" ? formatComparison(statement, words) : formatScorecard(statement, words);
  return words.asOf(claim, day);
}

/** An encoded value with its unit. */
export function formatValue(value: bigint, attribute: AttributeDefinition, words: Words): string {
  const isCurrency = /^[A-Z]{3}$/.test(attribute.unit);
  const cents = isCurrency ? ({ minimumFractionDigits: 2, trailingZeroDisplay: "stripIfInteger" } as const) : {};
  return `${formatNumber(decodeValue(value, attribute), words, cents)}\u00a0${attribute.unit}`.trim();
}

/** What answers reveal about an attribute, given the values that remain possible. */
export function formatIntervals(intervals: readonly Interval[], attribute: AttributeDefinition, words: Words): string {
  const parts = intervals.map(({ low, high }) => {
    const [from, to] = [formatValue(low, attribute, words), formatValue(high, attribute, words)];
    if (low === high) return words.relations(from, to).equal;
    if (high === VALUE_LIMIT - 1n) return words.relations(from, to)["at-least"];
    return low === 0n ? words.relations(to, "")["at-most"] : words.relations(from, to).between;
  });
  return `${formatName(attribute, words)} ${new Intl.ListFormat(words.locale, { type: "disjunction" }).format(parts)}`;
}

/** Translates a common name. A data provider's other names stay as they are. */
export function formatName({ name }: { readonly name: string }, words: Words): string {
  return words.names.get(name) ?? name;
}

function formatComparison(statement: AttributeStatement, words: Words): string {
  const { attribute, relation } = statement;
  const limits = "low" in statement ? [statement.low, statement.high] : [statement.value];
  // The limits go through the circuit's encoding, so the words say what is proved.
  const [first = "", second = ""] = limits.map((limit) => formatValue(encodeValue(limit, attribute), attribute, words));
  return `${formatName(attribute, words)} ${words.relations(first, second)[relation]}`;
}

function formatScorecard({ scorecard, clauses, cutoff }: ScorecardStatement, words: Words): string {
  const conditions = clauses.map((clause) => formatClause(clause, scorecard.fields, words));
  const needsAll = cutoff === clauses.length && clauses.every(({ weight }) => weight === 1);
  if (needsAll) return new Intl.ListFormat(words.locale).format(conditions);

  const points = clauses.map(({ weight }, index) => words.pointsFor(weight, conditions[index] ?? ""));
  return words.score(cutoff, points.join(", "));
}

function formatClause(clause: Clause, fields: readonly AttributeDefinition[], words: Words): string {
  const plain = toPlainClause(clause, fields);
  if (plain === undefined) {
    const terms = fields
      .filter(({ name }) => Object.hasOwn(clause.coefficients, name))
      .map((field) => `${formatNumber(clause.coefficients[field.name] ?? "0", words)} × ${formatName(field, words)}`);
    return `${terms.join(" + ")} ${words.relations(formatNumber(clause.atLeast, words), "")["at-least"]}`;
  }

  const formatSum = (added: readonly AttributeDefinition[]): string => {
    const sum = added.map((field) => formatName(field, words)).join(" + ");
    return added.length > 1 ? `(${sum})` : sum;
  };
  const number = formatNumber(plain.limit, words);
  const limit = plain.percentOf
    ? words.percentOf(number, formatSum(plain.percentOf))
    : `${number} ${plain.unit}`.trim();
  return `${formatSum(plain.fields)} ${words.relations(limit, "")[plain.relation]}`;
}

/** Passed as text, a number keeps every digit. */
function formatNumber(text: string, { locale }: Words, options: Intl.NumberFormatOptions = {}): string {
  const decimal = parseDecimal(text);
  if (decimal === undefined) return text;
  return new Intl.NumberFormat(locale, { ...options, maximumFractionDigits: 100 }).format(
    formatDecimal(decimal) as `${number}`,
  );
}
