import {
  type AttributeDefinition,
  type AttributeStatement,
  attributeOf,
  ceilDivide,
  encodeStatement,
  evaluateStatement,
  SCORECARD_FIELDS,
  type Statement,
  VALUE_LIMIT,
} from "@quorate/receipt-check/internal/questions";

/** Encoded values from `low` to `high`, inclusive. */
export type Interval = { readonly low: bigint; readonly high: bigint };

/** An answer that someone has or may have. */
export type KnownAnswer = { readonly statement: AttributeStatement; readonly answer: boolean };

/** The full 64-bit range. */
export const ALL_VALUES: readonly Interval[] = [{ low: 0n, high: VALUE_LIMIT - 1n }];

/**
 * Computes the values that remain possible, given several answers about one attribute of one record.
 *
 * @param from The values that were possible before. Default: all.
 * @returns Disjoint intervals in ascending order. Empty if the answers contradict each other.
 */
export function remainingValues(
  answers: readonly KnownAnswer[],
  from: readonly Interval[] = ALL_VALUES,
): readonly Interval[] {
  return answers.reduce((left, { statement, answer }) => {
    const encoded = encodeStatement(statement);
    if (encoded.circuit !== "sealed-answer") return left;
    const { lo, hi, negate } = encoded;
    // The answer is (inside xor negate), so the value is inside exactly if answer and negate differ.
    return answer !== negate ? intersect(left, lo, hi) : subtract(left, lo, hi);
  }, from);
}

/** Lists the IDs of the attributes that an answer depends on. */
export function listAttributes(statement: Statement): ReadonlySet<bigint> {
  if (statement.kind === "attribute") return new Set([attributeOf(statement.attribute)]);
  const encoded = encodeStatement(statement);
  if (encoded.circuit !== "scorecard") return new Set();
  const clauses = encoded.clauses.filter(({ weight }) => weight !== 0n);
  const used = statement.scorecard.fields.filter((_, n) => clauses.some(({ coefficients }) => coefficients[n] !== 0n));
  return new Set(used.map(attributeOf));
}

/**
 * Finds the values of an attribute that give a statement a certain answer. A scorecard can test a single attribute just
 * as an attribute statement can.
 *
 * @returns Disjoint intervals in ascending order. Undefined if the answer also depends on another attribute.
 */
export function findMatchingValues(
  statement: Statement,
  attribute: AttributeDefinition,
  answer: boolean,
): readonly Interval[] | undefined {
  const number = attributeOf(attribute);
  const used = listAttributes(statement);
  if (used.size !== 1 || !used.has(number)) return undefined;
  if (statement.kind === "attribute") return remainingValues([{ statement, answer }]);

  const encoded = encodeStatement(statement);
  if (encoded.circuit !== "scorecard") return undefined;
  const at = statement.scorecard.fields.findIndex((field) => attributeOf(field) === number);

  // A clause flips once: c · v >= b holds from ⌈b / c⌉ up, or for a negative c up to ⌊b / c⌋.
  const changes = encoded.clauses.flatMap(({ coefficients, bound }) => {
    const coefficient = coefficients[at] ?? 0n;
    if (coefficient === 0n) return [];
    return [coefficient > 0n ? ceilDivide(bound, coefficient) : 1n - ceilDivide(bound, -coefficient)];
  });
  const starts = [...new Set([0n, ...changes.filter((value) => value > 0n && value < VALUE_LIMIT)])].sort((a, b) =>
    a < b ? -1 : 1,
  );

  const found: { low: bigint; high: bigint }[] = [];
  for (const [n, low] of starts.entries()) {
    const values = Array.from({ length: SCORECARD_FIELDS }, (_, field) => (field === at ? low : 0n));
    if (evaluateStatement(statement, values) !== answer) continue;
    const high = (starts[n + 1] ?? VALUE_LIMIT) - 1n;
    const last = found.at(-1);
    if (last?.high === low - 1n) last.high = high;
    else found.push({ low, high });
  }
  return found;
}

/** Intersects two lists of disjoint intervals. */
export function intersectIntervals(some: readonly Interval[], others: readonly Interval[]): readonly Interval[] {
  return others.flatMap(({ low, high }) => intersect(some, low, high));
}

/** Counts the values in disjoint intervals. */
export function countValues(intervals: readonly Interval[]): bigint {
  return intervals.reduce((sum, { low, high }) => sum + high - low + 1n, 0n);
}

function intersect(intervals: readonly Interval[], lo: bigint, hi: bigint): readonly Interval[] {
  return intervals.flatMap(({ low, high }) => span(low > lo ? low : lo, high < hi ? high : hi));
}

function subtract(intervals: readonly Interval[], lo: bigint, hi: bigint): readonly Interval[] {
  if (lo > hi) return intervals;
  return intervals.flatMap(({ low, high }) => [
    ...span(low, high < lo ? high : lo - 1n),
    ...span(low > hi ? low : hi + 1n, high),
  ]);
}

function span(low: bigint, high: bigint): readonly Interval[] {
  return low <= high ? [{ low, high }] : [];
}
