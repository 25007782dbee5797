import { isSameUnit } from "@quorate/core/internal";
import type { DatasetDefinition } from "@quorate/proofs/internal";
import { isCurrency } from "@quorate/tables/internal";
import type { ColumnDoubt, ColumnEvidence } from "./column-evidence.ts";
import type { ImportMapping } from "./mapping.ts";
import { classifyHeading, isPlaceholder } from "./vocabulary.ts";

/** A column with more distinct cells is free text, and its further cells aren't looked at. */
const MAX_CELLS = 200;
const NAME_LANGUAGES = ["en", "de", "fr", "es"];

/** Finds unused columns that name another currency than the mapped attributes have. */
export function createCurrencyEvidence(
  { records }: ImportMapping,
  { attributes, scorecards }: DatasetDefinition,
  isUnused: (column: string) => boolean,
): ColumnEvidence {
  const datasetUnits = [...attributes, ...scorecards.flatMap(({ fields }) => fields)].map(({ unit }) => unit);
  const fields = records.flatMap((record) =>
    "scorecard" in record
      ? scorecards.filter(({ name }) => name === record.scorecard).flatMap((scorecard) => scorecard.fields)
      : attributes.filter(
          ({ name, unit }) => name === record.attribute && (typeof record.unit !== "string" || unit === record.unit),
        ),
  );
  const own = [...new Set(fields.map(({ unit }) => unit))].filter(isCurrency);
  const isOwn = (text: string): boolean => own.some((unit) => isSameUnit(findCurrency(text) ?? text, unit));
  /** Per column, the first line of each distinct cell. */
  const columns = new Map<string, Map<string, number>>();

  function judge(column: string, lines: ReadonlyMap<string, number>): ColumnDoubt | undefined {
    const cells = [...lines.keys()];
    const labels = cells.filter((text) => !isPlaceholder(text));
    const doubt = (text: string | undefined, why: string): ColumnDoubt | undefined =>
      text === undefined ? undefined : { kind: "currency", column, line: lines.get(text) ?? 1, why, labels };
    const why = `names another currency than ${own.join(", ")}`;

    const foreignCode = cells.every(isCurrency) ? cells.find((code) => !datasetUnits.includes(code)) : undefined;
    const certain = doubt(foreignCode, why);
    if (certain !== undefined) return { ...certain, isCertain: true };

    const others = labels.filter((text) => !isOwn(text));
    if (classifyHeading(column) === "currency") {
      // Amounts and exchange rates aren't currencies, but three digits are an ISO 4217 number.
      const unknown = others.find((text) => /[\p{L}\p{Sc}]|^\d{3}$/u.test(text));
      return doubt(unknown, `${why}, or one that isn't recognized`);
    }

    // Departments and initials can spell a currency code by chance.
    const foreign = others.filter((text) => findCurrency(text) !== undefined || /^\p{Sc}$/u.test(text));
    const areCurrencies = others.length < labels.length || foreign.length * 2 > labels.length;
    return areCurrencies ? doubt(foreign[0], why) : undefined;
  }

  return {
    see({ line, values }) {
      for (const [column, cell] of own.length === 0 ? [] : values) {
        if (!isUnused(column)) continue;
        const lines = columns.get(column) ?? new Map<string, number>();
        columns.set(column, lines);
        if (lines.size < MAX_CELLS && !lines.has(cell.trim())) lines.set(cell.trim(), line);
      }
    },
    doubts: () => [...columns].flatMap(([column, lines]) => judge(column, lines) ?? []),
  };
}

/** Reads the code in `INR`, `inr`, `Indian Rupee`, `INR - Rupee` or `Rupee (INR)`. `Ron` and `Bob` are people. */
function findCurrency(text: string): string | undefined {
  const [, first, last] = /^([A-Z]{3}) ?[-–:(]|\(([A-Z]{3})\)$/.exec(text) ?? [];
  const code = first ?? last ?? (/^[a-z]{3}$/.test(text) ? text.toUpperCase() : text);
  if (isCurrency(code)) return code;
  return /\d/.test(text) ? undefined : getCodesByName().get(toKey(text));
}

let codesByName: ReadonlyMap<string, string> | undefined;

function getCodesByName(): ReadonlyMap<string, string> {
  codesByName ??= new Map(
    NAME_LANGUAGES.flatMap((language) => {
      const names = new Intl.DisplayNames(language, { type: "currency", fallback: "none" });
      return Intl.supportedValuesOf("currency").flatMap((code) => {
        const name = names.of(code);
        return name === undefined ? [] : [[toKey(name), code] as const];
      });
    }),
  );
  return codesByName;
}

function toKey(name: string): string {
  return name.toLowerCase().replace(/\P{L}|s$/gu, "");
}
