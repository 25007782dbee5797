import { shellWord } from "@quorate/core";
import type { DatasetDefinition } from "@quorate/proofs";
import { isCurrency } from "@quorate/tables";
import type { RowProblem } from "./mapper.ts";
import type { Row } from "./row.ts";

/** Detects an unmapped column that names another currency than the dataset's. */
export function createUnmappedCheck(
  { attributes, scorecards }: DatasetDefinition,
  mapped: ReadonlySet<string>,
): {
  see(row: Row): void;
  /** The first row whose amount is in another currency. */
  problem(): RowProblem | undefined;
} {
  const units = new Set([...attributes, ...scorecards.flatMap(({ fields }) => fields)].map(({ unit }) => unit));
  const own = [...units].filter(isCurrency);
  /** Per column, the first line with another currency. Undefined for a column that also holds unrelated data. */
  const found = new Map<string, number | undefined>();

  return {
    see({ line, values }) {
      for (const [column, text] of own.length === 0 ? [] : values) {
        if (mapped.has(column) || (found.has(column) && found.get(column) === undefined)) continue;
        if (!isCurrency(text.trim())) found.set(column, undefined);
        else if (!units.has(text.trim()) && !found.has(column)) found.set(column, line);
      }
    },
    problem() {
      const [column, line] = [...found].find(([, first]) => first !== undefined) ?? [];
      if (column === undefined || line === undefined) return undefined;

      const message =
        `The column "${column}" names another currency than ${own.join(", ")}. Name it in the mapping, "unit": ` +
        `{ "column": "${column}" }, or add --ignore-column ${shellWord(column)} if it's about something else.`;
      return { line, rule: "UNIT_DIFFERS", message };
    },
  };
}
