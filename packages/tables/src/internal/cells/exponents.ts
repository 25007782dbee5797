import type { Cells } from "../../read-table.ts";
import { type RawRow, TableProblem } from "../formats/split-csv.ts";
import { EXPONENT } from "./numbers.ts";

/** From this many digits on, a spreadsheet saves a rounded number with an exponent. */
const ROUNDED_DIGITS = 12;
/** Scripts write a round number such as `1.5e+18` with a lowercase letter, and spreadsheets with a capital. */
const ROUND_NUMBER = /^\d(?:\.\d\d?)?e/;

/**
 * Writes out numbers such as `1e-05`, digit for digit.
 *
 * @param names The columns of numbers.
 * @param isPayout Whether they're paid out as they are.
 * @throws TableProblem for a payout that may have lost its last digits.
 */
export function expandExponents(table: Cells, names: readonly string[], isPayout: boolean): Cells {
  const places = names.map((name) => table.columns.indexOf(name));

  function expandRow(row: RawRow): RawRow {
    const found = places.filter((n) => EXPONENT.test(row.cells[n]?.trim() ?? ""));
    if (found.length === 0) return row;

    const cells = [...row.cells];
    const typed = cells.map((_, n) => found.includes(n) || row.typed?.[n] === true);
    for (const n of found) {
      const written = (cells[n] as string).trim();
      const { text, isPadded } = expand(written);
      if (isPayout && isPadded && text.length >= ROUNDED_DIGITS && !ROUND_NUMBER.test(written))
        throw new TableProblem(
          `line ${row.line} has an exponent in the column "${table.columns[n]}", so the amount may have lost its last digits; export it again with all of them`,
        );
      cells[n] = text;
    }
    return { ...row, cells, typed };
  }

  const hasExponents = places.some((n) => table.rows.some(({ cells }) => EXPONENT.test(cells[n]?.trim() ?? "")));
  return hasExponents ? { ...table, rows: table.rows.map(expandRow) } : table;
}

function expand(number: string): { readonly text: string; readonly isPadded: boolean } {
  const [, sign = "", whole = "", fraction = "", exponent] = EXPONENT.exec(number) ?? [];
  const digits = whole + fraction;
  const point = 1 + Number(exponent);

  const padded = "0".repeat(Math.max(0, 1 - point)) + digits.padEnd(point, "0");
  const before = padded.slice(0, Math.max(1, point)).replace(/^0+(?=\d)/, "");
  const after = padded.slice(Math.max(1, point)).replace(/0+$/, "");
  return { text: `${sign.replace("+", "")}${before}${after && `.${after}`}`, isPadded: point > digits.length };
}
