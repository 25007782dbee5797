import type { Aside, LeftOut } from "../types.ts";
import { filledIn, type Layout } from "./layout.ts";
import { type RawRow, TableProblem } from "./splitCsv.ts";

const TOTAL =
  /^(grand |sub)?(total|totals|sum)\b|^(gesamt|zwischen|end)?(summe|summen|insgesamt|gesamt)\b|^(sous-)?total|^somme\b|^suma\b|^totale?\b|^totaal\b|^summa\b|^toplam\b|^razem\b|^celkem\b|^итого|^gesamtergebnis$/iu;
const TOTAL_ALONE =
  /^(grand |sub)?(totals?|sum|summe|gesamt|gesamtergebnis|insgesamt|somme|suma|totale|totaal|summa|toplam|razem|celkem)\s*:?$/i;

/** What spreadsheets call the subtotal of a group. */
const SUBTOTAL = /^(.+) (?:total|ergebnis|summe|totale|totaal)$/i;
/** No person or company is called so, as one may be called Total. */
const NAMED_SUBTOTAL = /^(sub-?total|grand total|sous-total|(zwischen|gesamt)?summe):? \S/i;

const MOST_ASIDES = 1_000;

/**
 * Keeps the rows of a table, and notes what stands among and below them: totals, remarks, names of columns once more.
 *
 * @param layout Of the file.
 */
export function createBody({ headerLine, names }: Layout): {
  /** @throws TableProblem for a row with too few or too many cells. */
  take(rows: readonly RawRow[]): RawRow[];
  /** Call it behind the last row. */
  end(): void;
  readonly leftOut: readonly LeftOut[];
  /** The last totals and remarks. */
  readonly asides: readonly Aside[];
} {
  const leftOut: LeftOut[] = [];
  const asides: Aside[] = [];
  const putAside = (row: RawRow, isTotal: boolean, why: string): void => {
    leftOut.push({ line: row.line, why });
    if (asides.push({ ...row, isTotal }) > MOST_ASIDES) asides.shift();
  };
  /** Remarks that are below the table unless another row follows. */
  let held: RawRow[] = [];
  let above: readonly string[] = [];
  const mostFilled = names.filter((name) => name !== "").length || names.length;
  const shapeOf = (cells: readonly string[]): "empty" | "names" | "total" | "remark" | "row" => {
    const filled = filledIn(cells);
    if (filled === 0) return "empty";
    if (headerLine > 0 && filled > 1 && names.every((name, n) => (cells[n] ?? "").trim() === name)) return "names";
    const first = cells.find((cell) => cell.trim() !== "")?.trim() ?? "";
    const [, group] = SUBTOTAL.exec(first) ?? [];
    if (mostFilled > 1 && group !== undefined && above.includes(group)) return "total";
    // SAP marks its totals with asterisks.
    if (/^\*+$/.test(first) && mostFilled > 1) return "total";
    if (filled < mostFilled && mostFilled > 1 && TOTAL.test(first)) return "total";
    if (mostFilled > 1 && NAMED_SUBTOTAL.test(first)) return "total";
    // Excel names a subtotal after its group.
    if (filled <= mostFilled / 2 && filled > 1 && / (Ergebnis|Total)$/.test(first)) return "total";
    // What could be a row after all is one if another row follows.
    if (mostFilled > 1 && (TOTAL_ALONE.test(first) || (filled === 1 && /\p{L}.*\s/u.test(first)))) return "remark";
    return "row";
  };
  return {
    leftOut,
    asides,
    take(rows) {
      const kept: RawRow[] = [];
      for (const row of rows) {
        if (row.line <= headerLine) {
          if (row.line < headerLine && filledIn(row.cells) > 0)
            leftOut.push({ line: row.line, why: "it stands above the names of the columns" });
          continue;
        }
        const shape = shapeOf(row.cells);
        if (shape === "empty") continue;
        if (shape === "names") leftOut.push({ line: row.line, why: "it repeats the names of the columns" });
        else if (shape === "total") putAside(row, true, "it's a total");
        else if (shape === "remark") held.push(row);
        else {
          for (const remark of held) kept.push(checked(remark));
          held = [];
          kept.push(checked(row));
          above = row.cells;
        }
      }
      return kept;
    },
    end() {
      for (const row of held) putAside(row, filledIn(row.cells) > 1, "it's a remark or a total below the table");
      held = [];
    },
  };

  function checked(row: RawRow): RawRow {
    const used = row.cells.findLastIndex((cell) => cell.trim() !== "") + 1;
    // A spreadsheet leaves out what is empty at the end; in text, a line may have broken.
    const isShort = row.typed === undefined && row.cells.length < names.length;
    if (!isShort && used <= names.length) return row;
    const count = isShort ? row.cells.length : used;
    const counted = (n: number, what: string): string => `${n} ${what}${n === 1 ? "" : "s"}`;
    throw new TableProblem(
      `line ${row.line} has ${counted(count, "cell")}, ${headerLine === 0 ? "the first row" : `line ${headerLine}`} names ${counted(names.length, "column")}`,
    );
  }
}
