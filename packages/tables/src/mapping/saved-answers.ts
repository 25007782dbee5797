// A mapping's answers about numbers and dates were given for one file. A spreadsheet can save the next one differently.
import type { AnyDoubt } from "../answers.ts";
import type { TableMapping } from "./types.ts";

/** What a file shows when it's read without those answers. */
type Found = {
  readonly decimal: readonly (string | undefined)[];
  readonly dates: readonly (string | undefined)[];
  readonly doubts: readonly AnyDoubt[];
  readonly delimiter: string | undefined;
};

type Saved = Pick<TableMapping, "decimal" | "decimalExample" | "dates" | "delimiter">;

/** The decimal mark of the spreadsheets that write each delimiter. */
const USUAL_MARKS: Readonly<Record<string, string>> = { ",": ".", ";": "," };

/** Compares saved answers with a file. Save `decimalExample` with a new answer about its decimal mark. */
export function checkSavedAnswers(
  saved: Saved,
  found: Found,
): { readonly stale: readonly ("decimal" | "dates")[]; readonly decimalExample: string | undefined } {
  const ambiguous = found.doubts.find(({ option }) => option === "decimal")?.text ?? "";
  const [, mark] = /\d([.,])\d/.exec(ambiguous) ?? [];
  const decimalExample = mark && `1${mark}234`;

  const fits = { decimal: fitsDecimal(saved, found, decimalExample), dates: fitsDates(saved, found) };
  return { stale: (["decimal", "dates"] as const).filter((name) => !fits[name]), decimalExample };
}

function fitsDecimal(
  { decimal, decimalExample, delimiter }: Saved,
  found: Found,
  example: string | undefined,
): boolean {
  if (decimal === undefined || found.decimal.includes(decimal)) return true;
  if (example !== undefined && decimalExample !== undefined) return example === decimalExample;

  const isContradicted = found.decimal.some(Boolean);
  if (example === undefined && !isContradicted) return true;
  if (delimiter !== undefined) return delimiter === found.delimiter;

  const usual = USUAL_MARKS[found.delimiter ?? ""];
  if (usual !== undefined) return usual === decimal;

  // Tabs go with either mark. Then only the commoner reading is safe, in which the mark groups thousands.
  const makesThreeDecimals = found.delimiter !== undefined && example?.includes(decimal) === true;
  return !isContradicted && !makesThreeDecimals;
}

function fitsDates({ dates }: Saved, found: Found): boolean {
  if (dates === undefined || found.dates.includes(dates) || !found.dates.some(Boolean)) return true;
  // Dots only suggest that the day comes first, and an American file may have them too.
  return dates === "mdy" && found.delimiter === ",";
}
