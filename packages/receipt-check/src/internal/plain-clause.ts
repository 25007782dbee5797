import type { AttributeDefinition } from "../dataset.ts";
import type { Clause } from "../statement.ts";
import { type Decimal, formatDecimal, parseDecimal } from "../value.ts";

/** A clause as a limit on a sum of fields: an amount in their unit, or a percentage of other fields. */
export type PlainClause = {
  /** One or more, added up. */
  readonly fields: readonly AttributeDefinition[];
  readonly relation: "at-least" | "at-most";
  /** A decimal. */
  readonly limit: string;
  readonly unit: string;
  readonly percentOf?: readonly AttributeDefinition[];
};

/** Fields that share a factor and a unit. */
type Sum = { readonly fields: AttributeDefinition[]; readonly factor: Decimal; readonly unit: string };

const MAX_DECIMALS = 6;

/** Solves a clause for one sum of fields. Undefined unless that says exactly the same, without rounding. */
export function toPlainClause(clause: Clause, fields: readonly AttributeDefinition[]): PlainClause | undefined {
  const coefficients = new Map(Object.entries(clause.coefficients));
  const sums: Sum[] = [];
  for (const field of fields) {
    const factor = parseDecimal(coefficients.get(field.name) ?? "0");
    if (factor === undefined || factor.digits === 0n) continue;
    const sum = sums.find((other) => other.unit === field.unit && isEqual(other.factor, factor));
    if (sum === undefined) sums.push({ fields: [field], factor, unit: field.unit });
    else sum.fields.push(field);
  }

  const bound = parseDecimal(clause.atLeast);
  const [first, second] = sums;
  if (bound === undefined || first === undefined || sums.length > 2) return undefined;

  if (second === undefined) return solve(first, bound);

  const [less, more] = first.factor.digits < 0n ? [first, second] : [second, first];
  const isRatio = bound.digits === 0n && less.factor.digits < 0n && more.factor.digits > 0n;
  if (!isRatio || less.unit !== more.unit) return undefined;
  return solveRatio(less, more) ?? solveRatio(more, less);
}

function isEqual(a: Decimal, b: Decimal): boolean {
  return a.digits * 10n ** BigInt(b.scale) === b.digits * 10n ** BigInt(a.scale);
}

function solveRatio(sum: Sum, other: Sum): PlainClause | undefined {
  const solved = solve(sum, { ...other.factor, digits: -100n * other.factor.digits });
  return solved && { ...solved, percentOf: other.fields };
}

function solve({ fields, factor, unit }: Sum, bound: Decimal): PlainClause | undefined {
  const dividend = bound.digits * 10n ** BigInt(factor.scale + MAX_DECIMALS);
  const divisor = factor.digits * 10n ** BigInt(bound.scale);
  if (dividend % divisor !== 0n) return undefined;

  const limit = formatDecimal({ digits: dividend / divisor, scale: MAX_DECIMALS });
  return { fields, relation: divisor > 0n ? "at-least" : "at-most", limit, unit };
}
