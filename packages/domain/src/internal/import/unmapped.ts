import type { DatasetDefinition } from "@quorate/proofs";
import { isCurrency } from "@quorate/tables";
import type { RowProblem } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import { detectPeriod, listPeriods } from "./measures.ts";
import type { Row } from "./row.ts";

/** Whether a cell says that the row's amounts are in the dataset's unit (`true`) or in another (`false`). */
type Judge = (cell: string) => boolean | undefined;

/** Detects an unmapped column that changes the meaning of the amounts, such as a currency or pay period column. */
export function createUnmappedCheck(
  definition: DatasetDefinition,
  mapping: ImportMapping,
  mapped: ReadonlySet<string>,
): {
  see(row: Row): void;
  /** The first row whose amount is in another unit. */
  problem(): RowProblem | undefined;
} {
  const checks = [currencies(definition), periods(definition, mapping)].flatMap((check) =>
    check === undefined
      ? []
      : // Per column, the first line with another unit. Undefined for a column that also holds unrelated data.
        [{ ...check, found: new Map<string, number | undefined>() }],
  );
  return {
    see({ line, values }) {
      for (const { found, judge } of checks)
        for (const [column, text] of values) {
          if (mapped.has(column) || (found.has(column) && found.get(column) === undefined)) continue;
          const isOwn = judge(text.trim());
          if (isOwn === undefined) found.set(column, undefined);
          else if (!isOwn && !found.has(column)) found.set(column, line);
        }
    },
    problem() {
      for (const { found, messageOf } of checks) {
        const [column, line] = [...found].find(([, first]) => first !== undefined) ?? [];
        if (column !== undefined && line !== undefined)
          return { line, rule: "UNIT_DIFFERS", message: messageOf(column) };
      }
      return undefined;
    },
  };
}

type Check = { readonly judge: Judge; readonly messageOf: (column: string) => string };

function currencies({ attributes, scorecards }: DatasetDefinition): Check | undefined {
  const units = new Set([...attributes, ...scorecards.flatMap(({ fields }) => fields)].map(({ unit }) => unit));
  const own = [...units].filter(isCurrency);
  if (own.length === 0) return undefined;
  return {
    judge: (cell) => (isCurrency(cell) ? units.has(cell) : undefined),
    messageOf: (column) =>
      `The column "${column}" names another currency than ${own.join(", ")}. Name it in the mapping, "unit": ` +
      `{ "column": "${column}" }, or leave it out if it is about something else.`,
  };
}

function periods({ attributes }: DatasetDefinition, { records }: ImportMapping): Check | undefined {
  const open = records.flatMap((record) => {
    if (!("attribute" in record) || record.value.times !== undefined) return [];
    const meant = attributes.filter(({ name }) => name === record.attribute).flatMap(listPeriods);
    // A column that names its own period needs no other: someone may be paid weekly and have a yearly salary.
    return meant.length === 0 || detectPeriod(record.value.column) !== undefined ? [] : [{ record, meant }];
  });
  const [first] = open;
  if (first === undefined) return undefined;
  const { meant, record } = first;
  const known = new Map<string, boolean | undefined>();
  return {
    judge(cell) {
      if (known.has(cell)) return known.get(cell);
      const period = cell.length > 30 ? undefined : detectPeriod(cell);
      const isOwn = period === undefined ? undefined : meant.includes(period);
      if (known.size < 100) known.set(cell, isOwn);
      return isOwn;
    },
    messageOf: (column) =>
      `The column "${column}" says that amounts are for another time than "${record.attribute}". Export them ` +
      'for the same time for everybody. If they are, say in the mapping how often each counts: "value": ' +
      `{ "column": "${record.value.column}", "times": 1 }.`,
  };
}
