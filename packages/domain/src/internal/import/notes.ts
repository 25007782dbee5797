import type { DatasetDefinition } from "@quorate/proofs/internal";
import { readNumber } from "./cells.ts";
import { listMappedColumns } from "./columns.ts";
import type { MappedRow } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import { detectPeriod, fitsPeriod, listPeriods } from "./measures.ts";
import { isHireDate } from "./presets.ts";
import type { Row } from "./row.ts";

const MAX_LISTED = 10;
/** An amount whose thousands separator was mistaken for a delimiter. */
const SPLIT = /^\d{1,3},\d{3}(\.\d+)?$/;

/** Lists the first few lines or references, and how many more there are. */
export function listFirst(items: readonly (number | string)[]): string {
  return (
    items.slice(0, MAX_LISTED).join(", ") + (items.length > MAX_LISTED ? ` and ${items.length - MAX_LISTED} more` : "")
  );
}

/**
 * Collects warnings about things that may be fine, but may also mean that rows or values were lost. No warning contains
 * a value.
 */
export function createNotes(
  mapping: ImportMapping,
  { attributes, history }: DatasetDefinition,
): {
  /** Call it before the rows, or totals aren't checked. */
  seeAsides(remarks: readonly string[], totals: readonly Row[]): void;
  /** Excluded rows have no records, and only count toward totals. */
  see(row: Row, mapped?: MappedRow): void;
  end(): readonly string[];
} {
  const notes: string[] = [];
  for (const { validFrom } of history ? mapping.records : [])
    if (typeof validFrom === "object" && isHireDate(validFrom.column))
      notes.push(
        `These values count from "${validFrom.column}" on, and your dataset answers about the past. If somebody ` +
          "had a raise since, those answers are wrong. " +
          'Set "validFrom" in the mapping to the day that the values are from.',
      );
  const [empty, swallowing, hidden]: [number[], number[], number[]] = [[], [], []];
  const former: number[] = [];
  const { values } = listMappedColumns(mapping);
  /** Length of the shortest value so far in the last column. */
  let shortest: number | undefined;
  /** Lines where the value and the next cell look like one number, and whether that cell is always numeric. */
  const split = { lines: [] as number[], isUsual: true };
  const sums = new Map<string, number>();
  let totals: readonly Row[] = [];
  const amountIn = (row: Row, column: string): number =>
    row.flaws?.has(column) ? 0 : Number(readNumber(row, column, mapping.decimal)?.readings[0] ?? 0);
  return {
    seeAsides(remarks, found) {
      totals = found;
      if (found.length > 0) for (const column of values) sums.set(column, 0);
      const period = detectPeriod(remarks.join(" "));
      for (const record of mapping.records) {
        if (period === undefined || !("value" in record)) continue;
        const meant = attributes.filter(({ name }) => name === record.attribute).flatMap(listPeriods);
        if (
          meant.length > 0 &&
          !fitsPeriod(period, meant, record.value.times) &&
          detectPeriod(record.value.column) === undefined
        )
          notes.push(
            `A title or remark names another period (${period}) than "${record.attribute}" has (${meant[0]}). ` +
              "Check the amounts.",
          );
      }
    },
    see(row, mapped) {
      if (mapped?.records.length === 0) (mapped.leftAt === undefined ? empty : former).push(row.line);
      if (mapped !== undefined && row.hidden?.some((column) => values.has(column))) hidden.push(row.line);
      const last = row.columns.at(-1) ?? "";
      const length = values.has(last) ? row.values.get(last)?.length : undefined;
      if (length !== undefined) {
        if (row.unended === last && length < (shortest ?? 0))
          notes.push(
            `The file may be cut off: line ${row.line} has no line end, and its "${last}" is shorter than all ` +
              "others. Check that value.",
          );
        shortest = Math.min(length, shortest ?? length);
      }
      for (const column of values) {
        const next = row.values.get(row.columns[row.columns.indexOf(column) + 1] ?? "") ?? "";
        if (SPLIT.test(`${row.values.get(column)},${next}`)) split.lines.push(row.line);
        else split.isUsual &&= /^\d/.test(next);
      }
      for (const [column, sum] of sums) sums.set(column, sum + amountIn(row, column));
      for (const text of row.values.values()) {
        if (text.includes("\n") && text.split(/[,;\t|]/).length >= row.columns.length) swallowing.push(row.line);
      }
    },
    end() {
      for (const [column, sum] of sums) {
        const stated = totals.map((row) => amountIn(row, column)).filter((amount) => amount !== 0);
        // Either the last is a grand total, or each is a subtotal. They may be rounded.
        const candidates = [stated.at(-1) ?? sum, stated.reduce((all, amount) => all + amount, 0)];
        if (candidates.every((amount) => Math.abs(amount - sum) > stated.length))
          notes.push(
            `The column "${column}" doesn't add up to the total in line ${totals.at(-1)?.line}. Rows may be missing.`,
          );
      }
      if (former.length > 0)
        notes.push(`The people in these lines have left, so they get no record: ${listFirst(former)}.`);
      if (split.lines.length > 0 && !split.isUsual)
        notes.push(
          `A comma may have split an amount into two columns in these lines: ${listFirst(split.lines)}. ` +
            "Put it in quotes, or leave the comma out.",
        );
      if (empty.length > 0) notes.push(`These lines have no value, so they make no record: ${listFirst(empty)}.`);
      if (hidden.length > 0)
        notes.push(
          `The workbook hides the values in these lines, but they count: ${listFirst(hidden)}. ` +
            "Unhide its rows and columns to check them.",
        );
      if (swallowing.length > 0)
        notes.push(
          `A cell in these lines seems to hold whole rows: ${listFirst(swallowing)}. Look for a stray quotation mark.`,
        );
      return notes;
    },
  };
}
