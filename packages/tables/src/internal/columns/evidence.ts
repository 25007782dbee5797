import type { ColumnKind, Doubt } from "../../types.ts";
import { type DateOrder, dateReadings, hasDots } from "../cells/dates.ts";
import { type DecimalMark, numberIn } from "../cells/numbers.ts";
import type { RawRow } from "../formats/split-csv.ts";

type Place = { readonly line: number; readonly text: string };

/** The evidence from a column's cells. */
type Column = {
  readonly name: string;
  filled: number;
  numbers: number;
  dates: number;
  /** It contains text, so no cell is treated as a number or date. */
  isText: boolean;
  readonly units: Set<string>;
  /** The first unambiguous cell for each decimal mark. */
  readonly marks: Partial<Record<DecimalMark, Place>>;
  readonly orders: Partial<Record<DateOrder, Place>>;
  /** The first whole amount of money that has three digits. */
  hundreds?: Place;
  /** The first ambiguous number. */
  twoNumbers?: Place;
  twoDays?: Place;
  /** The first one with dots, which has the day first unless others show the month there. */
  dotted?: Place;
};

/** The notation that was specified, or that all of a table's cells agree on. */
export type Notation = {
  /** By column. Undefined if both marks occur, or there is no evidence. */
  readonly decimal: readonly (DecimalMark | undefined)[];
  readonly dates: readonly (DateOrder | undefined)[];
  readonly kinds: readonly ColumnKind[];
  readonly doubts: readonly Doubt[];
  readonly evidence: { readonly decimal?: string; readonly dates?: string };
};

/**
 * Collects evidence for the decimal mark and date order from every cell of a table.
 *
 * @param names The column names.
 * @param places Their indexes in a row. Default: the first ones.
 */
export function createEvidence(
  names: readonly string[],
  places: readonly number[] = [...names.keys()],
): {
  see(row: RawRow): void;
  end(specified: { readonly decimal?: DecimalMark | undefined; readonly dates?: DateOrder | undefined }): Notation;
} {
  const columns = names.map(
    (name): Column => ({
      name,
      filled: 0,
      numbers: 0,
      dates: 0,
      isText: false,
      units: new Set(),
      marks: {},
      orders: {},
    }),
  );
  return {
    see({ line, cells, typed }) {
      for (let n = 0; n < columns.length; n += 1) {
        const column = columns[n] as Column;
        const place = places[n] as number;
        const text = cells[place] ?? "";
        if (column.isText || text === "") continue;
        look(column, { line, text }, typed?.[place] === true);
      }
    },
    end(specified) {
      const marks = decide<DecimalMark>(columns, specified.decimal, getDecimalMarks, [".", ","]);
      const orders = decide<DateOrder>(columns, specified.dates, getDateOrders, ["dmy", "mdy"]);
      const kinds = columns.map(getColumnKind);
      const doubts = columns.flatMap((column, n) => {
        const { name, twoNumbers, twoDays } = column;
        if (kinds[n]?.kind === "number" && twoNumbers !== undefined && marks.by[n] === undefined)
          return [numberDoubt(name, twoNumbers)];
        return kinds[n]?.kind === "date" && twoDays !== undefined && orders.by[n] === undefined
          ? [dateDoubt(name, twoDays)]
          : [];
      });
      return {
        decimal: marks.by,
        dates: orders.by,
        kinds,
        doubts,
        evidence: {
          ...(marks.why === undefined ? {} : { decimal: marks.why }),
          ...(orders.why === undefined ? {} : { dates: orders.why }),
        },
      };
    },
  };
}

function look(column: Column, place: Place, isTyped: boolean): void {
  const { text } = place;
  if (text.trim() === "") return;
  column.filled += 1;
  const number = numberIn(text);
  if (number !== undefined) {
    column.numbers += 1;
    column.units.add(number.unit);
    if (isTyped) return;
    const { ".": point, ",": comma } = number.readings;
    if (point === undefined) column.marks[","] ??= place;
    else if (comma === undefined) column.marks["."] ??= place;
    else if (point !== comma) column.twoNumbers ??= place;
    else if (isMoney(number.unit) && /^-?\d{3}$/.test(point)) column.hundreds ??= place;
    return;
  }
  const { dmy, mdy } = dateReadings(text);
  if (dmy !== undefined || mdy !== undefined) {
    column.dates += 1;
    if (isTyped) return;
    if (mdy === undefined) column.orders.dmy ??= place;
    else if (dmy === undefined) column.orders.mdy ??= place;
    else if (dmy !== mdy) {
      column.twoDays ??= place;
      if (hasDots(text)) column.dotted ??= place;
    }
    return;
  }
  // A placeholder such as "n/a" may appear among numbers, but text with digits may not.
  if (/\d/.test(text)) column.isText = true;
}

function getColumnKind({ filled, isText, numbers, dates, units }: Column): ColumnKind {
  if (filled === 0) return { kind: isText ? "text" : "empty" };
  if (isText || numbers + dates < filled / 2 || (numbers > 0 && dates > 0)) return { kind: "text" };
  if (dates > 0) return { kind: "date" };
  const [unit = "", ...others] = [...units].filter((one) => one !== "");
  return unit !== "" && others.length === 0 ? { kind: "number", unit } : { kind: "number" };
}

function isMoney(unit: string): boolean {
  return unit !== "" && unit !== "%";
}

/** Without other evidence, the mark groups thousands in `$1,200`, and in `1.200 €` beside `980 €`. */
function getDecimalMarks({ marks, twoNumbers, hundreds }: Column): Column["marks"] {
  if (twoNumbers === undefined || Object.keys(marks).length > 0) return marks;

  if (/^-?[$£¥₹]\d+,/.test(twoNumbers.text)) return { ".": twoNumbers };

  // A price per liter has three decimals too, but doesn't end in a zero.
  const isRoundAmount = /^-?\d+\.\d\d0 ?[^\d%]+$/.test(twoNumbers.text);
  return isRoundAmount && hundreds !== undefined ? { ",": twoNumbers } : marks;
}

function getDateOrders({ orders, dotted }: Column): Column["orders"] {
  return dotted === undefined || orders.mdy !== undefined ? orders : { dmy: dotted, ...orders };
}

/** Uses one notation for the whole table if there is no conflict, and otherwise one per column. */
function decide<K extends string>(
  columns: readonly Column[],
  specified: K | undefined,
  proofsOf: (column: Column) => Partial<Record<K, Place>>,
  choices: readonly [K, K],
): { readonly by: readonly (K | undefined)[]; readonly why?: string } {
  if (specified !== undefined) return { by: columns.map(() => specified), why: "as you said" };
  const own = columns.map((column) => {
    const proven =
      getColumnKind(column).kind === "text" ? [] : choices.filter((choice) => proofsOf(column)[choice] !== undefined);
    return { column, proven };
  });
  const all = new Set(own.flatMap(({ proven }) => proven));
  const [common] = all;
  const at = own.find(({ proven }) => proven.length > 0);
  const place = at === undefined || common === undefined ? undefined : proofsOf(at.column)[common];
  if (all.size === 1 && common !== undefined)
    return {
      by: columns.map(() => common),
      why: `line ${place?.line}, column "${at?.column.name}", has no other reading`,
    };
  return { by: own.map(({ proven }) => (proven.length === 1 ? proven[0] : undefined)) };
}

function numberDoubt(column: string, { line, text }: Place): Doubt {
  const { readings = {} } = numberIn(text) ?? {};
  return {
    option: "decimal",
    question: `Does a point or a comma mark decimals in the column "${column}"?`,
    line,
    column,
    text,
    readings: ([".", ","] as const).map((value) => ({ value, meaning: readings[value] ?? "" })),
  };
}

function dateDoubt(column: string, { line, text }: Place): Doubt {
  const readings = dateReadings(text);
  return {
    option: "dates",
    question: `Does the day or the month come first in the column "${column}"?`,
    line,
    column,
    text,
    readings: (["dmy", "mdy"] as const).map((value) => ({ value, meaning: readings[value] ?? "" })),
  };
}
