import { checkBirthDate, FatalError, isQuorateError } from "@quorate/core/internal";
import type { IdentityDocument } from "@quorate/proofs/internal";
import type { StatementInput } from "@quorate/sdk/internal/queries";
import type { Command } from "commander";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { readJsonFile } from "../input/json-file.ts";
import { parseDay } from "../input/units.ts";

export type StatementOptions = {
  readonly attribute?: string;
  readonly atLeast?: string;
  readonly atMost?: string;
  readonly lessThan?: string;
  readonly greaterThan?: string;
  readonly equal?: string;
  readonly notEqual?: string;
  readonly between?: readonly string[];
  readonly outside?: readonly string[];
  readonly statement?: string;
  readonly asOf?: string;
};

/** Adds the options that describe a statement. */
export function withStatementOptions(command: Command): Command {
  return command
    .option("--attribute <name>", 'what the query is about, such as "annual income"')
    .option("--at-least <value>", "is it at least this?")
    .option("--at-most <value>", "is it at most this?")
    .option("--less-than <value>", "is it less than this?")
    .option("--greater-than <value>", "is it greater than this?")
    .option("--equal <value>", "is it exactly this?")
    .option("--not-equal <value>", "is it anything but this?")
    .option("--between <values...>", "is it between two values, inclusive?")
    .option("--outside <values...>", "is it outside two values?")
    .option("--statement <file>", "statement about several numbers, as JSON")
    .option("--as-of <date>", "date it applies to, as YYYY-MM-DD or Unix seconds (default: today)");
}

/**
 * Builds the statement that the options describe.
 *
 * @param build - The SDK's `buildStatement`, bound to the dataset.
 * @throws FatalError `USAGE_STATEMENT`, `STATEMENT_INVALID`, `VALUE_INVALID`
 */
export function parseStatementOptions<T>(options: StatementOptions, build: (input: StatementInput) => T): T {
  const { attribute, atLeast, atMost, lessThan, greaterThan, equal, notEqual, between, outside, asOf } = options;
  const comparisons = omitUndefined({ atLeast, atMost, lessThan, greaterThan, equal, notEqual, between, outside });
  const count = Object.keys(comparisons).length;
  try {
    if (options.statement === undefined) {
      if (attribute !== undefined && count === 1) return build({ attribute, ...comparisons, asOf });
      throw misstated('name --attribute and one relation, for example: --attribute "annual income" --at-least 100000');
    }
    if (attribute !== undefined || count > 0) {
      throw misstated("--statement can't be combined with others. Leave out --attribute and the relation");
    }
    return readJsonFile(options.statement, "statement", (json) => build({ asOf, ...(json as StatementInput) }));
  } catch (error) {
    throw isQuorateError(error, "STATEMENT_UNCLEAR") ? new FatalError("USAGE_STATEMENT", error.message) : error;
  }
}

function misstated(why: string): FatalError {
  return new FatalError("USAGE_STATEMENT", `The statement is not clear: ${why}.`);
}

export type IdentityOptions = {
  readonly name?: string;
  readonly birthDate?: string;
  readonly document?: string;
};

/** Adds the options for an identity document. */
export function withIdentityOptions(command: Command): Command {
  return command
    .option("--name <text>", "name, as on the ID")
    .option("--birth-date <date>", "birth date, YYYY-MM-DD")
    .option("--document <number>", "number of the passport or ID card");
}

/**
 * Parses the identity document options, or returns undefined if none is given.
 *
 * @throws FatalError `USAGE_PAPERS` if a field is missing, `PAPERS_INVALID` for an impossible birth date.
 */
export function parseIdentityDocument({ name, birthDate, document }: IdentityOptions): IdentityDocument | undefined {
  if (name === undefined && birthDate === undefined && document === undefined) return undefined;
  if (name === undefined || birthDate === undefined || document === undefined) {
    throw new FatalError("USAGE_PAPERS", "ID details are a name, a birth date and a document number. Give all three.");
  }

  const day = parseDay(birthDate, "--birth-date");
  checkBirthDate(day, Date.now());
  return { name, birthDate: day, documentNumber: document };
}
