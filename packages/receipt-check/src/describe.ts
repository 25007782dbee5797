import type { AttributeDefinition } from "./dataset.ts";
import { type Wording, wordStatement, wordValue } from "./internal/word-statement.ts";
import { dateOf, type Statement } from "./statement.ts";
import { formatDecimal, parseDecimal } from "./value.ts";
import { questionPhrases } from "./words.ts";

/** The thousands separator. Half the world would read a comma or period as a decimal mark. */
const GAP = "\u202f";

/** Programs store and compare these sentences, so they don't change. */
const wording: Wording = {
  ...questionPhrases,
  relations: (name, first, second) => ({
    ...questionPhrases.relations(name, first, second),
    "not-equal": `${name} is not ${first}`,
    between: `${name} is from ${first} to ${second}`,
    outside: `${name} is below ${first} or above ${second}`,
  }),
  asOf: (claim, day) => `${claim} on ${day}`,
  allOf: (scorecard, rules) => `in ${scorecard}, ${rules}`,
  someOf: (scorecard, needed, rules) => `in ${scorecard}, ${needed === 1 ? "one" : needed} or more of ${rules} hold`,
  pointsFor: (points, rule) => `${points} for ${rule}`,
  score: (scorecard, needed, points) => `in ${scorecard}, the points ${points} add up to ${needed} or more`,
  name: (name) => name,
  amount: (decimal, unit) => (unit === "" ? grouped(decimal) : `${grouped(decimal)} ${unit}`),
  day: dateOf,
};

/**
 * A statement in plain words, for example `yearly income is at least 100 000 EUR on 2026-11-22`.
 *
 * @throws FatalError `VALUE_INVALID`, `STATEMENT_INVALID` when it has no meaning.
 */
export function describeStatement(statement: Statement): string {
  return wordStatement(statement, wording);
}

/** Formats an encoded value with its unit, such as `52 000.5 EUR`. */
export function describeValue(value: bigint, definition: AttributeDefinition): string {
  return wordValue(value, definition, wording);
}

function grouped(text: string): string {
  const parsed = parseDecimal(text);
  return parsed === undefined ? text : formatDecimal(parsed, GAP);
}
