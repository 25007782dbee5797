// The one place that puts a question into words. Receipts, the web app and the consent page supply a `Wording`.
import type { AttributeDefinition } from "../dataset.ts";
import type { Clause, RangeRelation, Relation, ScorecardStatement, Statement } from "../statement.ts";
import { decodeValue, encodeValue, formatDecimal, parseDecimal, VALUE_LIMIT } from "../value.ts";
import { toPlainClause } from "./plain-clause.ts";

/** The parts of a question in one language. */
export type Phrases = {
  relations(name: string, first: string, second: string): Readonly<Record<Relation | RangeRelation, string>>;
  anyValue(name: string): string;
  asOf(claim: string, day: string): string;
  and(first: string, second: string): string;
  or(first: string, second: string): string;
  plus(first: string, second: string): string;
  percentOf(percent: string, base: string): string;
  allOf(scorecard: string, rules: string): string;
  someOf(scorecard: string, needed: number, rules: string): string;
  pointsFor(points: number, rule: string): string;
  score(scorecard: string, needed: number, points: string): string;
};

/** Phrases, and the reader's notation. */
export type Wording = Phrases & {
  /** Translates the name of an attribute or scorecard. */
  name(name: string): string;
  /** Formats a plain decimal without rounding. The unit may be empty. */
  amount(decimal: string, unit: string): string;
  /** Formats the UTC day of a Unix time. */
  day(time: number): string;
};

type Fields = readonly AttributeDefinition[];

/**
 * A statement in words.
 *
 * @throws FatalError `VALUE_INVALID` if a limit doesn't fit its attribute.
 */
export function wordStatement(statement: Statement, wording: Wording): string {
  const day = wording.day(statement.asOf);
  if (statement.kind === "scorecard") return wording.asOf(wordScorecard(statement, wording), day);

  // The limits go through the circuit's encoding, so the words say what is proved.
  const { attribute, relation } = statement;
  const limits = "low" in statement ? [statement.low, statement.high] : [statement.value];
  const values = limits.map((limit) => encodeValue(limit, attribute));
  return wording.asOf(wordRelations(attribute, values, wording)[relation], day);
}

/** An encoded value with its unit. */
export function wordValue(value: bigint, attribute: AttributeDefinition, wording: Wording): string {
  return wording.amount(decodeValue(value, attribute), attribute.unit);
}

/** What answers reveal about an attribute, given the encoded values that remain possible. */
export function wordIntervals(
  intervals: readonly { readonly low: bigint; readonly high: bigint }[],
  attribute: AttributeDefinition,
  wording: Wording,
): string {
  const parts = intervals.map(({ low, high }) => {
    const isUnbounded = high === VALUE_LIMIT - 1n;
    if (low === high) return wordRelations(attribute, [low], wording).equal;
    if (low === 0n && isUnbounded) return wording.anyValue(wording.name(attribute.name));
    if (low === 0n) return wordRelations(attribute, [high], wording)["at-most"];
    return wordRelations(attribute, [low, high], wording)[isUnbounded ? "at-least" : "between"];
  });
  return join(parts, wording.or);
}

function wordRelations(
  attribute: AttributeDefinition,
  values: readonly bigint[],
  wording: Wording,
): ReturnType<Phrases["relations"]> {
  const [first = "", second = ""] = values.map((value) => wordValue(value, attribute, wording));
  return wording.relations(wording.name(attribute.name), first, second);
}

function wordScorecard({ scorecard, clauses, cutoff }: ScorecardStatement, wording: Wording): string {
  const name = wording.name(scorecard.name);
  const rules = clauses.map((clause) => wordClause(clause, scorecard.fields, wording));

  if (clauses.some(({ weight }) => weight !== 1)) {
    const points = clauses.map(({ weight }, index) => wording.pointsFor(weight, `(${rules[index]})`));
    return wording.score(name, cutoff, points.join(", "));
  }
  if (cutoff === rules.length) return wording.allOf(name, join(rules, wording.and));
  return wording.someOf(name, cutoff, rules.map((rule) => `(${rule})`).join(", "));
}

function wordClause(clause: Clause, fields: Fields, wording: Wording): string {
  const plain = toPlainClause(clause, fields);
  if (plain === undefined) return wordWeightedSum(clause, fields, wording);

  const { relation, limit, unit, percentOf } = plain;
  const amount = percentOf ? wordShare(limit, percentOf, wording) : wording.amount(limit, unit);
  return wording.relations(wordSum(plain.fields, wording), amount, "")[relation];
}

/** Without parentheses, a percentage would seem to be of the first field only. */
function wordShare(percent: string, base: Fields, wording: Wording): string {
  const sum = wordSum(base, wording);
  return wording.percentOf(wording.amount(percent, ""), base.length > 1 ? `(${sum})` : sum);
}

function wordSum(fields: Fields, wording: Wording): string {
  const names = fields.map(({ name }) => wording.name(name));
  return join(names, wording.plus);
}

function wordWeightedSum({ coefficients, atLeast }: Clause, fields: Fields, wording: Wording): string {
  const factors = new Map(Object.entries(coefficients));
  const terms = fields.flatMap(({ name, unit }) => {
    const factor = parseDecimal(factors.get(name) ?? "0");
    if (factor === undefined || factor.digits === 0n) return [];

    const size = formatDecimal(factor).replace("-", "");
    const field = unit === "" ? wording.name(name) : `${wording.name(name)} (${unit})`;
    const term = size === "1" ? field : `${wording.amount(size, "")} × ${field}`;
    return `${factor.digits < 0n ? "−" : "+"} ${term}`;
  });
  const sum = terms.join(" ").replace(/^\+ /, "").replace(/^− /, "−");

  const bound = parseDecimal(atLeast);
  const limit = bound === undefined ? atLeast : wording.amount(formatDecimal(bound), "");
  return wording.relations(sum, limit, "")["at-least"];
}

function join([first = "", ...others]: readonly string[], link: Phrases["and"]): string {
  return others.reduce((all, next) => link(all, next), first);
}
