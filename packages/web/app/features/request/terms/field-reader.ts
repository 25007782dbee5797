import { readAmount } from "@quorate/core/internal";
import type { Bounds } from "@quorate/sdk/internal/jobs";
import { formatDuration, type Unit, wholeNumber } from "../../../lib/format.ts";
import { parseAmount } from "../../../lib/parse-amount.ts";
import type { DraftTerms } from "../draft.ts";

/** The terms that are typed as text. */
export type TermsField = Exclude<keyof DraftTerms, "token" | "acceptProbation" | "welcomeNewcomers" | "setVotes">;

/** A text for some of the fields. */
export type FieldTexts = { [Field in TermsField]?: string };

/** Validates fields one by one. Each method takes the default for a field that wasn't typed in. */
export type FieldReader = {
  /** What each field shows. */
  readonly fields: FieldTexts;
  readonly problems: FieldTexts;
  integer(field: TermsField, fallback: number, bounds: Bounds, problem?: string): number;
  seconds(field: TermsField, fallback: number, bounds: Bounds): number;
  amount(field: TermsField, fallback: string): bigint;
  /** Typed as a percentage, returned in basis points. */
  percent(field: TermsField, fallbackBps: number, bounds: Bounds): number;
};

/** Creates a reader for the typed terms, with amounts in `unit`. */
export function createFieldReader(typed: DraftTerms, unit: Unit): FieldReader {
  const fields: FieldTexts = {};
  const problems: FieldTexts = {};
  const read = (field: TermsField, fallback: string | number): string => {
    fields[field] = typed[field] ?? String(fallback);
    return fields[field];
  };
  const integer: FieldReader["integer"] = (field, fallback, { min, max }, problem) => {
    const value = wholeNumber(read(field, fallback));
    if (!(value >= min && value <= max)) problems[field] = problem ?? `Enter a whole number from ${min} to ${max}.`;
    return value;
  };
  return {
    fields,
    problems,
    integer,
    seconds(field, fallback, { min, max }) {
      const problem = `Enter whole seconds, from ${formatDuration(min)} (${min}) to ${formatDuration(max)} (${max}).`;
      return integer(field, fallback, { min, max }, problem);
    },
    amount(field, fallback) {
      const { value = 0n, problem } = parseAmount(read(field, fallback), unit);
      if (problem !== undefined) problems[field] = problem;
      return value;
    },
    percent(field, fallbackBps, { max }) {
      const { value } = readAmount(read(field, fallbackBps / 100), { symbol: "%", decimals: 2 });
      if (value !== undefined && value <= BigInt(max)) return Number(value);
      problems[field] = `Enter a percentage from 0 to ${max / 100}, with at most two decimals.`;
      return Number.NaN;
    },
  };
}
