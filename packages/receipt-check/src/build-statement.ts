import { FatalError, isSameUnit, localDay, numberReadings, readDay, readNumber } from "@quorate/core/internal";
import { asOfDay } from "./as-of-day.ts";
import type { AttributeDefinition, DatasetDefinition } from "./dataset.ts";
import { parseStatement, type ScorecardStatement, type Statement } from "./statement.ts";

/** A decimal in the attribute's unit, such as `100_000` or `"100000.50 USD"`. */
export type StatementValue = string | number | bigint;

/** The day that a statement is about: `YYYY-MM-DD` or unix seconds. Default: today, in this machine's time zone. */
type AsOf = { readonly asOf?: string | number | undefined };

/** An attribute by its name, and exactly one comparison. Ranges include both ends. */
export type Comparison = AsOf & {
  readonly attribute: string;
  readonly atLeast?: StatementValue | undefined;
  readonly atMost?: StatementValue | undefined;
  readonly lessThan?: StatementValue | undefined;
  readonly greaterThan?: StatementValue | undefined;
  readonly equal?: StatementValue | undefined;
  readonly notEqual?: StatementValue | undefined;
  readonly between?: readonly StatementValue[] | undefined;
  readonly outside?: readonly StatementValue[] | undefined;
};

/** What to ask. Attributes and scorecards can be given by their name in the dataset. */
export type StatementInput =
  | Comparison
  | (AsOf & Omit<ScorecardStatement, "scorecard" | "asOf"> & { readonly scorecard: string })
  | Statement;

const RELATIONS = {
  atLeast: "at-least",
  atMost: "at-most",
  lessThan: "less-than",
  greaterThan: "greater-than",
  equal: "equal",
  notEqual: "not-equal",
  between: "between",
  outside: "outside",
} as const;

/**
 * Completes a statement with a dataset's definitions and its day.
 *
 * @param now Unix seconds.
 * @throws FatalError `STATEMENT_UNCLEAR`, `STATEMENT_INVALID`, `VALUE_INVALID`
 */
export function buildStatement(input: StatementInput, definition: DatasetDefinition, now: number): Statement {
  if (typeof input !== "object" || input === null) throw unclear("it has to name an attribute and a comparison");
  const asOf = parseAsOf(input.asOf ?? localDay(now), now);
  if (!("kind" in input)) return parseStatement({ ...expand(input, definition), asOf });
  const statement: Record<string, unknown> = { ...input, asOf };
  const { attribute, scorecard } = statement;
  if (typeof attribute === "string") statement.attribute = findByName(definition.attributes, attribute, "attribute");
  if (typeof scorecard === "string") statement.scorecard = findByName(definition.scorecards, scorecard, "scorecard");
  return parseStatement(statement);
}

function expand({ attribute: name, asOf: _asOf, ...comparisons }: Comparison, definition: DatasetDefinition): object {
  const [first, ...others] = Object.entries(comparisons).filter(([, value]) => value !== undefined);
  if (typeof name !== "string" || first === undefined || others.length > 0 || !Object.hasOwn(RELATIONS, first[0])) {
    throw unclear(`it needs an attribute and exactly one of ${Object.keys(RELATIONS).join(", ")}`);
  }
  const typed = [first[1] as StatementValue].flat();
  const attribute = findAttribute(definition, name, typed);
  const relation = RELATIONS[first[0] as keyof typeof RELATIONS];
  const values = typed.map((value) => parseValue(value, attribute));
  const isRange = relation === "between" || relation === "outside";
  if (values.length !== (isRange ? 2 : 1)) {
    throw unclear(`"${first[0]}" takes ${isRange ? "two values, the lower one first" : "one value"}`);
  }
  const [low, high] = values;
  return { kind: "attribute", attribute, relation, ...(isRange ? { low, high } : { value: low }) };
}

/** Where attributes share a name, the unit of the values chooses. */
function findAttribute(
  { attributes }: DatasetDefinition,
  name: string,
  values: readonly StatementValue[],
): AttributeDefinition {
  const named = attributes.filter((attribute) => attribute.name === name);
  const known = [...new Set(named.map(({ unit }) => unit))];
  if (known.length < 2) return findByName(attributes, name, "attribute");

  const typed = values.map((value) => numberReadings(String(value)).unit).filter((unit) => unit !== "");
  const [unit, other] = known.filter((one) => typed.length > 0 && typed.every((text) => isSameUnit(text, one)));
  if (unit === undefined || other !== undefined) {
    const units = known.map((one) => `"${one}"`).join(", ");
    throw unclear(`the dataset has "${name}" in several units. Write your value with one of them: ${units}`);
  }
  const candidates = named.filter((attribute) => attribute.unit === unit);
  return findByName(candidates, name, "attribute");
}

function parseValue(input: StatementValue, { unit }: AttributeDefinition): string {
  if (typeof input === "number" && !(Math.abs(input) <= Number.MAX_SAFE_INTEGER)) {
    throw new FatalError("VALUE_INVALID", `${input} isn't an exact number. Pass the value as a string.`);
  }
  // Only text can be ambiguous, as "1.500" is.
  if (typeof input !== "string") return String(input);
  const { value, problem } = readNumber(input, unit);
  if (problem === undefined) return value;
  throw new FatalError("VALUE_INVALID", `The value can't be taken as a number: "${input}" ${problem}`);
}

function parseAsOf(input: string | number, now: number): number {
  if (typeof input !== "string" || /^\d{1,12}$/.test(input)) return typeof input === "string" ? Number(input) : input;
  const { value, problem } = readDay(input);
  if (problem !== undefined) throw unclear(`the day ${input} ${problem.replace(/\.$/, "")}`);
  if (value < "1970") throw unclear(`the day ${input} is before 1970`);
  return asOfDay(value, now);
}

function findByName<T extends { readonly name: string }>(items: readonly T[], name: string, what: string): T {
  const [found, ...others] = items.filter((item) => item.name === name);
  if (found !== undefined && others.length === 0) return found;
  const known = items.map((item) => `"${item.name}"`).join(", ") || "none";
  throw unclear(
    found === undefined
      ? `the dataset has no ${what} "${name}". It has: ${known}`
      : `the dataset has ${others.length + 1} ${what}s called "${name}". Write a statement with the full definition`,
  );
}

function unclear(why: string): FatalError {
  return new FatalError("STATEMENT_UNCLEAR", `The statement is not clear: ${why}.`);
}
