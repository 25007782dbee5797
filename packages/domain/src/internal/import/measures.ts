import { FatalError, isSameUnit, oneLine, shellWord } from "@quorate/core/internal";
import type { AttributeDefinition, DatasetDefinition } from "@quorate/proofs/internal";
import { isCurrency } from "@quorate/tables/internal";
import type { FromValue, ImportMapping } from "./mapping.ts";
import { toWords } from "./vocabulary.ts";

/**
 * Words in column names that indicate a unit or period, in common languages. A word that matched isn't matched again.
 */
const WORDS: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  period: {
    year: /\b(?:twelve|12|zwolf) (?:months?|monate)\b|year|annual|annum|annuel|anual|annuo|\bp ?a\b|jahr|jaar|\bansal\b/g,
    "half a month": /(?:semi|half) ?month(?:ly)?/g,
    "two weeks": /bi ?week(?:ly)?|fortnight(?:ly)?/g,
    month: /month|monat|\bmtl\b|mensuel|mensual|mensil|maand|\bp ?m\b/g,
    week: /week|woche|wochentlich|hebdo|semanal|settimana/g,
    day: /\bdaily\b|per day|taglich|\btages|journalier/g,
    hour: /hour|stunde|stundl|horaire|\borari|\buur/g,
    "a pay period": /pay period|per pay\b|per payroll/g,
  },
  pay: {
    net: /\bnett?\b|netto|\bneto\b|take ?home|auszahlung|payout/g,
    gross: /gross|brutto|\bbrut\b|bruto|lordo/g,
  },
  multiple: {
    thousands:
      /thousand|tausend|\bt(?:sd|eur|usd|chf|gbp)\b|\bk(?:eur|usd|chf|gbp)\b|\b[tk] ?\p{Sc}|\b1 ?000s?\b|\bmilliers\b|\bmiles de\b/gu,
    millions: /million|\bmio\b|\bm(?:eur|usd|chf|gbp)\b/g,
    cents: /\bcents?\b|\bct\b|\bpence\b|\brappen\b|\bcentimes\b|\bcentimos\b/g,
  },
};

/** Periods that only raise doubts. Most contain a word of {@link WORDS}, so they're matched first. */
const COMPOUND_PERIODS: Readonly<Record<string, RegExp>> = {
  "half a year": /(?:semi|half) ?(?:annual|year)|twice (?:a |per )?year|halbjahr/,
  quarter: /quarter|quartal|vierteljahr|trimest/,
  "half a month": /twice (?:a |per )?month/,
  "four weeks": /\b(?:4|four) ?week/,
  "two weeks": /\b(?:2|two|other) ?week/,
};

/** A "thousand" that is a row count or part of a company name, not a unit. */
const COUNT = /(?<!\b(?:in|en|x) ?(?:\p{Sc}|[A-Z]{3})? ?)\b1[ .,']?000\b(?! ?(?:\p{Sc}|[A-Z]{3}\b))/gu;

type Aspect = "period" | "pay" | "multiple";

/** The unit and period that a text indicates. */
type Measures = { readonly [A in Aspect]: readonly string[] };

function detectMeasures(text: string): Measures {
  let rest = toWords(text);
  const found = (aspect: Aspect): readonly string[] =>
    Object.entries(WORDS[aspect] ?? {}).flatMap(([meaning, pattern]) => {
      const without = rest.replace(pattern, " ");
      const isMentioned = without !== rest;
      rest = without;
      return isMentioned ? [meaning] : [];
    });
  return { period: found("period"), pay: found("pay"), multiple: found("multiple") };
}

/** Whether a column's name indicates yearly amounts in whole units, so that there's no need to ask. */
export function isYearly(column: string): boolean {
  const { period, pay, multiple } = detectMeasures(column);
  return period.join() === "year" && pay.join() !== "net" && multiple.length === 0;
}

/** Multipliers for converting to yearly amounts in whole units. */
const TIMES: Readonly<Record<string, number>> = {
  "half a month": 24,
  "two weeks": 26,
  month: 12,
  week: 52,
  thousands: 1_000,
  millions: 1_000_000,
  cents: 0.01,
};

/** The plausible range of payments a year. Some countries pay a 13th and a 14th month. */
const PER_YEAR: Readonly<Record<string, readonly [number, number]>> = {
  year: [1, 1],
  "half a year": [2, 2],
  quarter: [4, 4],
  "four weeks": [13, 13],
  month: [12, 15],
  "half a month": [24, 24],
  "two weeks": [26, 27],
  week: [48, 53],
  day: [200, 366],
  hour: [1_000, 2_600],
  "a pay period": [12, 53],
};

/** Whether a multiplier turns amounts for `period` into amounts for one of the `meant` periods. */
export function fitsPeriod(period: string, meant: readonly string[], times: number | undefined): boolean {
  if (times === undefined) return meant.includes(period);

  const [least, most] = PER_YEAR[period] ?? [1, 1];
  return meant.some((target) => {
    const [low, high] = PER_YEAR[target] ?? [1, 1];
    return times >= least / high && times <= most / low;
  });
}

type Amounts = FromValue & { readonly attribute: AttributeDefinition; readonly hasOwnUnit: boolean };

/** Pairs the value columns that nobody has confirmed with their attributes. */
function listAmounts(
  { records, columns }: ImportMapping,
  { attributes, scorecards }: DatasetDefinition,
): readonly Amounts[] {
  const amounts = records.flatMap((record): readonly Amounts[] => {
    if ("attribute" in record)
      return attributes
        .filter(({ name }) => name === record.attribute)
        .map((attribute) => ({
          ...record.value,
          attribute,
          hasOwnUnit: (record.unit ?? attribute.unit) !== attribute.unit,
        }));

    return scorecards
      .filter(({ name }) => name === record.scorecard)
      .flatMap(({ fields }) => fields)
      .flatMap((attribute) => {
        const value = record.values[attribute.name];
        return value === undefined ? [] : [{ ...value, attribute, hasOwnUnit: false }];
      });
  });
  return amounts.filter(({ column }) => columns?.[column] !== "confirmed");
}

/**
 * Rejects a column that measures something other than its attribute, such as monthly pay, net pay or thousands.
 * {@link findMultiplierMismatches} checks the columns that have a multiplier.
 *
 * @param titles Text above and below the table.
 * @throws FatalError `MAPPING_INVALID`
 */
export function assertSameMeasures(
  mapping: ImportMapping,
  definition: DatasetDefinition,
  titles: readonly string[] = [],
): void {
  for (const { column, times, attribute, hasOwnUnit } of listAmounts(mapping, definition)) {
    const other =
      (times === 1 || hasOwnUnit ? undefined : findCurrencyMismatch(column, titles, attribute)) ??
      (times === undefined ? findMeasureMismatch(column, titles, attribute) : undefined);
    if (other === undefined) continue;

    const { why, factor } = other;
    const fix =
      factor === undefined
        ? "Name another column"
        : `Set a multiplier in the mapping: "value": { "column": "${column}", "times": ${factor} }`;
    const advice = `${fix}. If its numbers are right, add --confirm-amounts ${shellWord(column)}`;
    throw new FatalError(
      "MAPPING_INVALID",
      oneLine(`The mapping does not fit: the column "${column}" ${why}. ${advice}.`),
      {
        docsPath: "operate/import.md",
      },
    );
  }
}

/** Finds columns that still measure something other than their attribute once they're multiplied. */
export function findMultiplierMismatches(
  mapping: ImportMapping,
  definition: DatasetDefinition,
  titles: readonly string[],
): readonly { readonly column: string; readonly why: string }[] {
  const byLabel = Object.values(mapping.columns ?? {}).flatMap((role) =>
    typeof role === "string" ? [] : Object.entries(role.times ?? {}),
  );
  return listAmounts(mapping, definition).flatMap(({ column, times, attribute, hasOwnUnit }) => {
    // Multipliers by pay period replace the column's own.
    const multipliers: readonly Multiplier[] =
      byLabel.length > 0 || times === undefined
        ? byLabel.map(([label, factor]) => ({ times: factor, period: parsePeriod(label) }))
        : [{ times }];
    if (multipliers.length === 0) return [];

    const currency = hasOwnUnit ? undefined : findCurrencyMismatch(column, titles, attribute);
    const [other] = multipliers.flatMap((one) => currency ?? findMeasureMismatch(column, titles, attribute, one) ?? []);
    return other === undefined ? [] : { column, why: other.why };
  });
}

/** A multiplier, with the pay period of the rows that it's for. */
type Multiplier = { readonly times: number; readonly period?: string | undefined };

/** Describes a column's mismatch as the end of a sentence, with the multiplier if it's known. */
function findMeasureMismatch(
  column: string,
  titles: readonly string[],
  { name, unit, description }: AttributeDefinition,
  multiplier?: Multiplier,
): { readonly why: string; readonly factor: number | undefined } | undefined {
  const [own, meant] = [detectMeasures(column), detectMeasures(`${name} ${unit} ${description}`)];
  const differs = (aspect: Aspect): boolean =>
    own[aspect].length > 0 && meant[aspect].length > 0 && !own[aspect].some((one) => meant[aspect].includes(one));
  if (differs("pay")) return { why: `is ${own.pay[0]}, and "${name}" ${meant.pay[0]}`, factor: undefined };

  const [multiple] = [...own.multiple, ...titles.flatMap((title) => detectMeasures(title.replace(COUNT, "")).multiple)];
  if (multiplier !== undefined) {
    const { times } = multiplier;
    const named = detectAmountPeriod(column);
    const stated = named ?? multiplier.period;
    const scale = multiple === undefined ? 1 : (TIMES[multiple] ?? 1) / (TIMES[meant.multiple[0] ?? ""] ?? 1);
    const count = Number((times / scale).toPrecision(12));
    const statedPeriods = stated === undefined || own.period.includes(stated) ? own.period : [stated];
    const hasPeriods = statedPeriods.length > 0 && meant.period.length > 0;
    const periods = hasPeriods ? statedPeriods : ["year", "month", "two weeks", "week"];
    const fits = periods.some((period) => fitsPeriod(period, hasPeriods ? meant.period : ["year"], count));
    if (fits || (!hasPeriods && scale === 1)) return undefined;

    const where = named === undefined && stated !== undefined ? " in some rows" : "";
    const what = scale === 1 ? `for ${article(statedPeriods)}${where}` : `in ${multiple}`;
    return { why: `is ${what}, so multiplying it by ${times} doesn't give "${name}"`, factor: undefined };
  }

  if (differs("period"))
    return {
      why: `is for ${article(own.period)}, and "${name}" for ${article(meant.period)}`,
      factor: meant.period.includes("year") ? TIMES[own.period[0] ?? ""] : undefined,
    };
  if (multiple === undefined || meant.multiple.includes(multiple)) return undefined;
  return { why: `is in ${multiple}`, factor: TIMES[multiple] };
}

/** The same for a column whose name, or else a title, indicates another currency. */
function findCurrencyMismatch(
  column: string,
  titles: readonly string[],
  { name, unit }: AttributeDefinition,
): ReturnType<typeof findMeasureMismatch> {
  const currenciesIn = (text: string, pattern: RegExp): readonly string[] =>
    (text.match(pattern) ?? []).filter((word) => word.length === 1 || isCurrency(word));
  const own = currenciesIn(column, /(?<!\p{L})[A-Z]{3}(?!\p{L})|\p{Sc}/gu);
  // Company names can be three capital letters too.
  const named =
    own.length > 0
      ? own
      : currenciesIn(titles.join(" "), /(?<=\b[iIe][nN] |\(|(?:urrency|ährung):? )(?:[A-Z]{3}\b|\p{Sc})/gu);
  if (!isCurrency(unit) || named.length === 0 || named.some((one) => isSameUnit(one, unit))) return undefined;
  return { why: `is in ${named[0]}, and "${name}" in ${unit}`, factor: undefined };
}

function article([period = ""]: readonly string[]): string {
  if (period.includes(" ")) return period;
  return period === "hour" ? "an hour" : `a ${period}`;
}

/** Detects the period in a column name or cell, such as a month for `Monthly`. */
export function detectPeriod(text: string): string | undefined {
  return detectMeasures(text).period[0];
}

/** The period that a column of amounts names, unless it leaves that to each person's pay period. */
export function detectAmountPeriod(column: string): string | undefined {
  const words = toWords(column);
  const compound = Object.entries(COMPOUND_PERIODS).find(([, pattern]) => pattern.test(words));
  const period = compound?.[0] ?? detectPeriod(column);
  return period === "a pay period" ? undefined : period;
}

/** Reads a label that is exactly one period, such as `Per month`, but not `Bimonthly` or `Every 3 weeks`. */
export function parsePeriod(label: string): string | undefined {
  const words = toWords(label).replace(/^(?:(?:paid|once|every|each|per|pro|par|a|an) )+/, "");
  const periods = [...Object.entries(COMPOUND_PERIODS), ...Object.entries(WORDS.period ?? {})];
  // Only an ending may follow, as in "monat-lich".
  const isWhole = (text: string, pattern: RegExp): boolean =>
    text.search(pattern) === 0 && /^\p{L}*(?: salary| pay| rate)?$/u.test(text.replace(pattern, ""));
  return periods.find(([, pattern]) => isWhole(words, pattern) || isWhole(`per ${words}`, pattern))?.[0];
}

/** The periods that an attribute's definition mentions. */
export function listPeriods({ name, description }: AttributeDefinition): readonly string[] {
  return detectMeasures(`${name} ${description}`).period;
}
