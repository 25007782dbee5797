import type { ProgramColumn } from "@quorate/programs/internal";
import type { ColumnChoice } from "../../columns.ts";
import { listCells } from "../../mapping/row-filter.ts";
import type { Cells } from "../../read-table.ts";
import { isSameColumn } from "../cells/cell-shapes.ts";
import { type Derived, replaceColumns } from "./derived-columns.ts";
import { describeColumns } from "./describe-columns.ts";

const GIVEN_NAME = /^(?:(?:first|given)[ _-]?name|forename|vorname|prénom|voornaam)$/i;
const FAMILY_NAME = /^(?:(?:last|family)[ _-]?name|surname|(?:nach|familien)?name|nom|achternaam)$/i;

/** Finds the other half of a column of first or last names, and returns both in that order. `Name` can be either. */
export function pairNames(column: string, others: readonly string[]): readonly [string, string] | undefined {
  const given = others.find((other) => GIVEN_NAME.test(other));
  if (given !== undefined && FAMILY_NAME.test(column)) return [given, column];

  const family = others.find((other) => FAMILY_NAME.test(other));
  const mayBeGiven = GIVEN_NAME.test(column) || isSameColumn(column, "name");
  return family !== undefined && mayBeGiven ? [column, family] : undefined;
}

/** The columns that a name such as `First Name+Last Name` joins. Undefined for any other name. */
export function parseJoined(columns: readonly string[], name: string): readonly string[] | undefined {
  const parts = name.split("+").map((part) => part.trim());
  const isJoined = parts.length > 1 && !columns.includes(name) && parts.every((part) => columns.includes(part));
  return isJoined ? parts : undefined;
}

/** Joins the columns that a choice such as `First+Last` names. */
export function joinNames(table: Cells, needed: readonly ProgramColumn[], chosen: ColumnChoice): Derived {
  const names = needed.filter(({ holds, seriesUpTo }) => holds === "name" && seriesUpTo === undefined);

  let derived: Derived = { cells: table, chosen, sources: [] };
  for (const { name } of names) {
    const joined = chosen[name] ?? "";
    const parts = parseJoined(derived.cells.columns, joined);
    if (parts === undefined) continue;

    const cells = replaceColumns(derived.cells, parts, [joined], (texts) => [texts.filter(Boolean).join(" ")]);
    derived = { cells, chosen, sources: [...derived.sources, ...parts.map((column) => ({ column, as: name }))] };
  }
  return derived;
}

/** Proposes joining first and last names, where nothing else is plausible. */
export function findFullName(table: Cells, needed: readonly ProgramColumn[], chosen: ColumnChoice): ColumnChoice {
  const [wanted, ...others] = needed.filter(({ holds }) => holds === "name");
  if (wanted === undefined || others.length > 0) return {};

  const labels = describeColumns(table).filter(({ shape }) => shape !== "number" && shape !== "empty");
  const free = labels.map(({ name }) => name).filter((name) => !Object.values(chosen).includes(name));
  const hasAmounts = needed.some(({ holds }) => holds === "number");

  const own = table.columns.find((column) => isSameColumn(column, wanted.name));
  if (own !== undefined) {
    // Names that are distinct by themselves stay as they are, since others may know the list's hash.
    const pair = pairNames(
      own,
      free.filter((name) => name !== own),
    );
    const isNeeded = pair !== undefined && !hasAmounts && new Set(listCells(table, own)).size < table.rows.length;
    return isNeeded ? { [wanted.name]: pair.join("+") } : {};
  }

  // A heading may say whose they are, as in `Attendee first name`.
  const getEnd = (name: string): string => /\p{L}+[ _-]name$/iu.exec(name)?.[0] ?? name;
  const parts = [GIVEN_NAME, FAMILY_NAME].map((pattern) => free.filter((name) => pattern.test(getEnd(name))));
  if (parts.some(({ length }) => length !== 1)) return {};

  // Amounts may just as well belong to a department or a day.
  return hasAmounts && labels.length > 2 ? {} : { [wanted.name]: parts.flat().join("+") };
}
