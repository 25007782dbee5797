import type { AttributeDefinition } from "../dataset.ts";
import type { Clause } from "../statement.ts";
import { type Decimal, formatDecimal, parseDecimal } from "../value.ts";

/** A clause as a limit on one field: an amount in its unit, or a percentage of another field. */
export type PlainClause = {
  readonly field: AttributeDefinition;
  readonly relation: "at-least" | "at-most";
  /** A decimal. */
  readonly limit: string;
  readonly percentOf?: AttributeDefinition;
};

const MAX_DECIMALS = 6;

/** Solves a clause for one field. Undefined unless that says exactly the same, without rounding. */
export function toPlainClause(clause: Clause, fields: readonly AttributeDefinition[]): PlainClause | undefined {
  const coefficients = new Map(Object.entries(clause.coefficients));
  const terms = fields.flatMap((field) => {
    const factor = parseDecimal(coefficients.get(field.name) ?? "0");
    return factor === undefined || factor.digits === 0n ? [] : [{ field, factor }];
  });
  const bound = parseDecimal(clause.atLeast);
  const [first, second] = terms;
  if (bound === undefined || first === undefined || terms.length > 2) return undefined;

  if (second === undefined) return solve(first, bound);

  const [less, more] = first.factor.digits < 0n ? [first, second] : [second, first];
  const isRatio = bound.digits === 0n && less.factor.digits < 0n && more.factor.digits > 0n;
  if (!isRatio || less.field.unit !== more.field.unit) return undefined;
  return solveRatio(less, more) ?? solveRatio(more, less);
}

type Term = { readonly field: AttributeDefinition; readonly factor: Decimal };

function solveRatio(term: Term, other: Term): PlainClause | undefined {
  const solved = solve(term, { ...other.factor, digits: -100n * other.factor.digits });
  return solved && { ...solved, percentOf: other.field };
}

function solve({ field, factor }: Term, bound: Decimal): PlainClause | undefined {
  const dividend = bound.digits * 10n ** BigInt(factor.scale + MAX_DECIMALS);
  const divisor = factor.digits * 10n ** BigInt(bound.scale);
  if (dividend % divisor !== 0n) return undefined;

  const limit = formatDecimal({ digits: dividend / divisor, scale: MAX_DECIMALS });
  return { field, relation: divisor > 0n ? "at-least" : "at-most", limit };
}
