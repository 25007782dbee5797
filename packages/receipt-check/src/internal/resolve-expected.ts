import { FatalError, isQuorateError } from "@quorate/core";
import { buildStatement, type StatementInput } from "../build-statement.ts";
import type { DatasetDefinition } from "../dataset.ts";
import { describeStatement } from "../describe.ts";
import { dateOf, type Statement } from "../statement.ts";

/** Whether a question names its attribute or scorecard, instead of defining it. */
export function isByName(question: unknown): question is StatementInput {
  const { attribute, scorecard } = Object(question);
  return typeof (attribute ?? scorecard) === "string";
}

/**
 * Completes a question, written as for asking, with the definition that a receipt's proof is bound to.
 *
 * @param providers The trusted data providers. A name only identifies a unit if there's one of them.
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

  if (providers.length > 1 && !hasUnit(question, shown)) {
    throw refuse(
      "You accept several data providers, whose units may differ. " +
        'Write your value with its unit, such as "100000 USD", or accept only one provider.',
    );
  }
  return expected;
}

function toDefinition(shown: Statement): DatasetDefinition {
  const attributes = shown.kind === "attribute" ? [shown.attribute] : [];
  const scorecards = shown.kind === "scorecard" ? [shown.scorecard] : [];
  return { version: 1, name: "receipt", history: true, attributes, scorecards };
}

function hasUnit(question: StatementInput, shown: Statement): boolean {
  if (shown.kind === "scorecard") return shown.scorecard.fields.every(({ unit }) => unit === "");

  const { name, unit } = shown.attribute;
  const values = Object.values(question).flat();
  return unit === "" || values.some((value) => value !== name && String(value).endsWith(` ${unit}`));
}
