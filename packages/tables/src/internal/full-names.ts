import type { ProgramColumn } from "@quorate/programs";
import type { ColumnChoice } from "../columns.ts";
import type { Cells } from "../read-table.ts";
import { isSameColumn } from "./cell-shapes.ts";
import { type Derived, replaceColumns } from "./derived-columns.ts";
import { describeColumns } from "./describe-columns.ts";

export const GIVEN_NAME: RegExp = /^(?:(?:first|given)[ _-]?name|forename|vorname|prénom|voornaam)$/i;
export const FAMILY_NAME: RegExp = /^(?:(?:last|family)[ _-]?name|surname|(?:nach|familien)?name|nom|achternaam)$/i;

/** The columns that a name such as `First Name+Last Name` joins. Undefined for any other name. */
export function parseJoined(columns: readonly string[], name: string): readonly string[] | undefined {
  const parts = name.split("+").map((part) => part.trim());
  const isJoined = parts.length > 1 && !columns.includes(name) && parts.every((part) => columns.includes(part));
  return isJoined ? parts : undefined;
}

/** Joins the columns that the user chose to join, or else first and last names where nothing else is plausible. */
export function joinNames(table: Cells, needed: readonly ProgramColumn[], given: ColumnChoice): Derived {
  const names = needed.filter(({ holds, seriesUpTo }) => holds === "name" && seriesUpTo === undefined);
  const chosen = { ...findFullName(table, needed, given), ...given };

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

function findFullName(table: Cells, needed: readonly ProgramColumn[], chosen: ColumnChoice): ColumnChoice {
  const [wanted, ...others] = needed.filter(({ holds }) => holds === "name");
  if (wanted === undefined || others.length > 0) return {};
  if (table.columns.some((column) => isSameColumn(column, wanted.name))) return {};

  const labels = describeColumns(table).filter(({ shape }) => shape !== "number" && shape !== "empty");
  const free = labels.map(({ name }) => name).filter((name) => !Object.values(chosen).includes(name));
  const parts = [GIVEN_NAME, FAMILY_NAME].map((pattern) => free.filter((name) => pattern.test(splitPrefix(name).rest)));
  if (parts.some(({ length }) => length !== 1)) return {};
  if (new Set(parts.flat().map((name) => splitPrefix(name).prefix)).size > 1) return {};

  // Amounts may just as well belong to a department or a day.
  const hasAmounts = needed.some(({ holds }) => holds === "number");
  return hasAmounts && labels.length > 2 ? {} : { [wanted.name]: parts.flat().join("+") };
}

/** Splits `Attendee first name` after `Attendee`. */
function splitPrefix(heading: string): { readonly prefix: string; readonly rest: string } {
  const [, prefix = "", rest = heading] = /^(.+)[ _-](\p{L}+[ _-]name)$/iu.exec(heading) ?? [];
  return { prefix, rest };
}
