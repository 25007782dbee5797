// Questions in the reader's language. They mean exactly what the SDK's English `describeStatement` says.
import {
  type AttributeDefinition,
  type Clause,
  decodeValue,
  encodeValue,
  type Interval,
  parseDecimal,
  parseStatement,
  type RangeRelation,
  type Relation,
  type ScorecardStatement,
  type Statement,
  formatDecimal as toPlainDecimal,
  VALUE_LIMIT,
} from "@quorate/proofs";
import { toPlainClause } from "@quorate/receipt-check/internal";
import { count, formatDay, formatDecimal, formatInteger } from "../lib/format.ts";

/** The build translates the values. */
const titles: Readonly<Record<string, string>> = {
  Payroll: "Payroll",
  "Credit files": "Credit files",
  "annual income": "annual income",
  "credit file": "credit file",
  "credit score": "credit score",
  "debt service": "debt service",
  "Gross income of the last twelve months, all sources.": "Gross income of the last twelve months, all sources.",
  "Income, cost of loans and score of the same day.": "Income, cost of loans and score of the same day.",
};

/** Translates a name or description of a known dataset. A data provider's own labels stay as they are. */
export function translateLabel(text: string): string {
  return (Object.hasOwn(titles, text) ? titles[text] : undefined) ?? text;
}

/** An encoded value with its unit, such as `52,000.5 EUR`. */
export function formatValue(value: bigint, attribute: AttributeDefinition): string {
  return `${formatDecimal(decodeValue(value, attribute))} ${attribute.unit}`.trim();
}

/** Such as `annual income is at least 100,000 USD as of 22 Nov 2026`. Throws if a value doesn't fit its attribute. */
export function formatStatement(statement: Statement): string {
  const day = formatDay(statement.asOf);
  if (statement.kind === "scorecard") return `${formatScorecard(statement)} as of ${day}`;
  const { attribute, relation } = statement;
  // The values go through the circuit's encoding, so the words say what is proved.
  const values = "low" in statement ? [statement.low, statement.high] : [statement.value];
  return `${formatRelation(attribute, relation, ...values.map((value) => encodeValue(value, attribute)))} as of ${day}`;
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
  const [first = "", ...others] = intervals.map(({ low, high }) => {
    if (low === high) return formatRelation(attribute, "equal", low);
    if (low === 0n && high === VALUE_LIMIT - 1n) return `${translateLabel(attribute.name)} can be any value`;
    if (low === 0n) return formatRelation(attribute, "at-most", high);
    return formatRelation(attribute, high === VALUE_LIMIT - 1n ? "at-least" : "between", low, high);
  });
  return others.reduce((all, next) => `${all}, or ${next}`, first);
}

function formatRelation(
  attribute: AttributeDefinition,
  relation: Relation | RangeRelation,
  ...values: readonly bigint[]
): string {
  const name = translateLabel(attribute.name);
  const [value, high] = values.map((each) => formatValue(each, attribute));
  return {
    "at-least": `${name} is at least ${value}`,
    "at-most": `${name} is at most ${value}`,
    "less-than": `${name} is less than ${value}`,
    "greater-than": `${name} is greater than ${value}`,
    equal: `${name} is exactly ${value}`,
    "not-equal": `${name} is not exactly ${value}`,
    between: `${name} is at least ${value} and at most ${high}`,
    outside: `${name} is less than ${value} or greater than ${high}`,
  }[relation];
}

function formatScorecard({ scorecard, clauses, cutoff }: ScorecardStatement): string {
  const name = translateLabel(scorecard.name);
  const conditions = clauses.map((clause) => formatClause(clause, scorecard.fields));
  const rules = conditions.map((condition) => `(${condition})`);
  if (clauses.some(({ weight }) => weight !== 1)) {
    const points = clauses.map(({ weight }, n) => `${count(weight, "point")} if ${rules[n]}`).join(", ");
    return `${name} scores at least ${count(cutoff, "point")}, with ${points}`;
  }
  if (cutoff === rules.length) return conditions.reduce((all, next) => `${all} and ${next}`);
  return `${name} meets at least ${formatInteger(cutoff)} of ${rules.join(", ")}`;
}

function formatClause(clause: Clause, fields: readonly AttributeDefinition[]): string {
  const plain = toPlainClause(clause, fields);
  if (plain === undefined) return formatSum(clause, fields);

  const { relation, unit, percentOf } = plain;
  const name = joinNames(plain.fields);
  const limit = formatDecimal(plain.limit);
  const value = percentOf ? `${limit}% of ${formatBase(percentOf)}` : `${limit} ${unit}`.trim();
  return relation === "at-least" ? `${name} is at least ${value}` : `${name} is at most ${value}`;
}

function formatBase(fields: readonly AttributeDefinition[]): string {
  return fields.length > 1 ? `(${joinNames(fields)})` : joinNames(fields);
}

function joinNames(fields: readonly AttributeDefinition[]): string {
  return fields.map(({ name }) => translateLabel(name)).reduce((all, next) => `${all} plus ${next}`);
}

function formatSum({ coefficients, atLeast }: Clause, fields: readonly AttributeDefinition[]): string {
  const terms = fields.flatMap(({ name, unit }) => {
    const factor = formatPlain(Object.hasOwn(coefficients, name) ? (coefficients[name] ?? "0") : "0");
    if (factor === "0") return [];
    const size = factor.replace("−", "");
    const field = translateLabel(name) + (unit === "" ? "" : ` (${unit})`);
    return `${size === factor ? "+" : "−"} ${size === "1" ? field : `${size} × ${field}`}`;
  });
  return `${terms.join(" ").replace(/^\+ /, "")} is at least ${formatPlain(atLeast)}`;
}

function formatPlain(text: string): string {
  const decimal = parseDecimal(text);
  return decimal === undefined ? text : formatDecimal(toPlainDecimal(decimal));
}
