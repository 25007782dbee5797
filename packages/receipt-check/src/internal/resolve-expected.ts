import { FatalError, isQuorateError, numberReadings } from "@quorate/core/internal";
import { buildStatement, type StatementInput } from "../build-statement.ts";
import type { AttributeDefinition, DatasetDefinition } from "../dataset.ts";
import { describeStatement } from "../describe.ts";
import { dateOf, type ScorecardStatement, type Statement } from "../statement.ts";

/** Whether a question names its attribute or scorecard, instead of defining it. */
export function isByName(question: unknown): question is StatementInput {
  const { attribute, scorecard } = Object(question);
  return typeof (attribute ?? scorecard) === "string";
}

/**
 * Completes a question, written as for asking, with the definition that a receipt's proof is bound to.
 *
 * @param providers The trusted data providers.
 * @throws FatalError `RECEIPT_STATEMENT`
 */
export function resolveExpected(question: StatementInput, shown: Statement, providers: readonly string[]): Statement {
  const refuse = (advice: string, cause?: unknown): FatalError =>
    new FatalError(
      "RECEIPT_STATEMENT",
      `The receipt is refused: its question is whether ${describeStatement(shown)}. ${advice}`,
      { cause },
    );

  let expected: Statement;
  try {
    expected = buildStatement(question, toDefinition(shown), shown.asOf);
  } catch (cause) {
    if (!isQuorateError(cause)) throw cause;
    throw refuse(`Yours doesn't fit it. ${cause.message}`, cause);
  }

  const isOtherDay = question.asOf !== undefined && dateOf(expected.asOf) !== dateOf(shown.asOf);
  if (isOtherDay) throw refuse(`Yours is about ${dateOf(expected.asOf)}.`);

  // A receipt doesn't show whether its provider has the same name in another unit.
  if (expected.kind === "attribute" && !hasUnit(question, expected.attribute)) {
    throw refuse(
      "A name alone doesn't say the unit. " +
        'Write a comparison with the unit that you mean, such as atLeast: "100000 USD".',
    );
  }
  if (expected.kind === "scorecard" && dependsOnUnits(expected, providers)) {
    throw refuse(
      "A scorecard's name doesn't say its units. " +
        "Replace the name with the definition from your data provider's GET /v1/info.",
    );
  }
  return expected;
}

function toDefinition(shown: Statement): DatasetDefinition {
  const attributes = shown.kind === "attribute" ? [shown.attribute] : [];
  const scorecards = shown.kind === "scorecard" ? [shown.scorecard] : [];
  return { version: 1, name: "receipt", history: true, attributes, scorecards };
}

/** A sign such as `$` isn't enough, since currencies share it. */
function hasUnit(question: StatementInput, { name, unit }: AttributeDefinition): boolean {
  const values = Object.values(question).flat();
  const isInUnit = (text: string): boolean =>
    text.endsWith(` ${unit}`) || numberReadings(text).unit.toUpperCase() === unit.toUpperCase();
  return unit === "" || values.some((value) => value !== name && isInUnit(String(value)));
}

/** A ratio means the same in every currency, but an amount doesn't. Several providers may differ in any field. */
function dependsOnUnits({ scorecard, clauses }: ScorecardStatement, providers: readonly string[]): boolean {
  if (providers.length > 1) return scorecard.fields.some(({ unit }) => unit !== "");

  return clauses.some(({ coefficients, atLeast }) => {
    const used = scorecard.fields.filter(({ name }) => Object.hasOwn(coefficients, name));
    const units = new Set(used.filter(({ name }) => Number(coefficients[name]) !== 0).map(({ unit }) => unit));
    return units.size > 1 || (!units.has("") && Number(atLeast) !== 0);
  });
}
