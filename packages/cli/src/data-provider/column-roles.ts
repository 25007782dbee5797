import { FatalError, readNumber } from "@quorate/core/internal";
import type { ImportInspection, ImportMapping } from "@quorate/domain/internal";
import { toRowFilter } from "@quorate/tables/internal";
import type { Command } from "commander";
import { parseWhere } from "../input/table-options.ts";

type Roles = NonNullable<ImportMapping["columns"]>;
type Doubt = NonNullable<ImportInspection["columnDoubts"]>[number];

const PLAIN_ROLES = {
  lastDay: "last-day",
  rehireDate: "rehire-date",
  ignoreColumn: "ignore",
  confirmAmounts: "confirmed",
} as const;

/** Options that say what a column means. */
export type RoleOptions = {
  readonly [O in keyof typeof PLAIN_ROLES | "current" | "former" | "timesFor" | "where"]?: readonly string[];
} & { readonly fte?: string; readonly payYear?: string; readonly login?: string };

/** Adds the options that say what a column means. */
export function withRoleOptions(command: Command): Command {
  return command
    .option("--where <name=value...>", "import only the rows with these values, such as Year=2026")
    .option("--fte <name>", "column with each person's share of full time, if the amounts are full-time pay")
    .option("--pay-year <name>", "column with the calendar year that each row is for")
    .option("--login <name>", "with --source: column with what each person signs in as (default: SOURCE/NUMBER)")
    .option("--last-day <name...>", "column of last days, which end records")
    .option("--rehire-date <name...>", "column of days on which people came back")
    .option("--current <name=value...>", "status of people who are still there, such as Status=Active")
    .option("--former <name=value...>", "status of people who have left, such as Status=Terminated")
    .option("--times-for <name=value...>", "multiplier by pay period, such as Basis=Monthly:12 Basis=Annual:1")
    .option("--ignore-column <name...>", "column that has no bearing on the records")
    .option("--confirm-amounts <name...>", "column whose amounts and multiplier are right, whatever its name says");
}

/** Adds the roles that options give to the saved ones. */
function addRoles(saved: Roles | undefined, options: RoleOptions): Roles | undefined {
  const roles = new Map(Object.entries(saved ?? {}));
  const getLabels = (column: string): Exclude<Roles[string], string> => {
    const role = roles.get(column);
    return typeof role === "object" ? role : {};
  };

  for (const [option, role] of Object.entries(PLAIN_ROLES))
    for (const column of options[option as keyof typeof PLAIN_ROLES] ?? []) roles.set(column, role);

  for (const option of ["current", "former"] as const)
    for (const typed of options[option] ?? []) {
      const [, column, label = ""] = /^(.+?)=(.*)$/s.exec(typed) ?? [];
      if (column === undefined)
        throw new FatalError("USAGE_FORMAT", `--${option} ${typed} isn't valid. Write COLUMN=VALUE.`);

      const { current = [], former = [] } = getLabels(column);
      const isOther = (other: string): boolean => other.toLowerCase() !== label.toLowerCase();
      const role = { current: current.filter(isOther), former: former.filter(isOther) };
      role[option].push(label);
      roles.set(column, role);
    }

  for (const typed of options.timesFor ?? []) {
    const [, column, label = "", factor = ""] = /^(.+?)=(.*):(.+)$/s.exec(typed) ?? [];
    const times = parseFactor(factor);
    if (column === undefined || times === undefined)
      throw new FatalError("USAGE_FORMAT", `--times-for ${typed} isn't valid. Write it like Basis=Monthly:12.`);
    roles.set(column, { times: { ...getLabels(column).times, [label.toLowerCase()]: times } });
  }

  return roles.size === 0 ? saved : Object.fromEntries(roles);
}

/** Applies all options about columns and rows to a mapping. */
export function applyRoleOptions(mapping: ImportMapping, options: RoleOptions): ImportMapping {
  const filters = Object.entries(parseWhere(options.where ?? [])).map(([column, keep]) => {
    const known = mapping.where?.[column];
    return [column, known?.skip === undefined ? { keep } : toRowFilter(keep, [...known.keep, ...known.skip])];
  });

  return {
    ...mapping,
    columns: addRoles(mapping.columns, options),
    ...(filters.length > 0 && { where: { ...mapping.where, ...Object.fromEntries(filters) } }),
    ...(options.fte !== undefined && { fte: { column: options.fte } }),
    ...(options.payYear !== undefined && { year: { column: options.payYear } }),
    ...(options.login !== undefined && { login: { column: options.login } }),
  };
}

/** Describes a doubt with the column's values, for the operator's terminal only. */
export function describeDoubt({ column, why, line, labels }: Doubt): string {
  return `The column "${column}" ${why} (${labels.length === 0 ? `line ${line}` : labels.map(showLabel).join(", ")}).`;
}

function showLabel(label: string): string {
  return label === "" ? "an empty cell" : JSON.stringify(label);
}

function parseFactor(typed: string): number | undefined {
  const { value, problem } = readNumber(typed);
  return problem === undefined && Number(value) > 0 ? Number(value) : undefined;
}
