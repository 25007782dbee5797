// An import's mapping, seen and changed column by column. While it's edited, an open role has an empty column name.
import type { ImportMapping } from "@quorate/domain/internal";
import { type ReviewedColumn, toRowFilter } from "@quorate/tables/internal";
import { parseValues } from "../input/mapping-screen.ts";
import { applyRoleOptions } from "./column-roles.ts";
import { getFixedDates, parseTimes } from "./mapping.ts";

type MappedRecord = ImportMapping["records"][number];
type Identity = NonNullable<ImportMapping["papers"]>;

const OPEN = { column: "" };
const NO_IDENTITY: Identity = { name: OPEN, birthDate: OPEN, documentNumber: OPEN };

/** Lists the columns that a mapping reads, with their roles as they're typed. */
export function listRoles(mapping: ImportMapping): ReadonlyMap<string, string> {
  const { subject, papers, records, fte, year, login, columns = {} } = mapping;
  const roles = new Map<string, string>();
  const add = (role: string, from: Identity["name"] | string | number | undefined): void => {
    if (typeof from === "object") for (const column of listParts(from)) roles.set(column, role);
  };

  for (const [column, role] of Object.entries(columns)) {
    if (typeof role === "object")
      roles.set(column, role.times === undefined ? `left ${role.former?.join("|") ?? ""}` : "times");
    else if (role !== "ignore" && role !== "confirmed") roles.set(column, role);
  }

  add("name", papers?.name);
  add("born", papers?.birthDate);
  add("document", papers?.documentNumber);
  add("fte", fte);
  add("year", year);
  add("login", login);
  add("reference", subject);

  for (const record of records) {
    add("from", record.validFrom);
    add("until", record.validUntil);
    add("budget", record.budget);
    if ("attribute" in record) {
      add("unit", record.unit);
      add(record.attribute, record.value);
    } else for (const [field, value] of Object.entries(record.values)) add(field, value);
  }
  return roles;
}

/**
 * Gives a column a role in place of its own. Undefined for an unknown role.
 *
 * @param expires Whether the data provider's records expire.
 */
export function setRole(
  before: ImportMapping,
  reviewed: ReviewedColumn,
  typed: string,
  expires: boolean = false,
): ImportMapping | undefined {
  const column = reviewed.name;
  const from = { column };
  if (typed === "confirmed") return applyRoleOptions(before, { confirmAmounts: [column] });

  const mapping = clearRole(before, column, expires);
  const isValue = (record: MappedRecord): boolean => "attribute" in record && record.attribute === typed;
  if (mapping.records.some(isValue)) return mapRecords(mapping, (record) => (isValue(record) ? { value: from } : {}));

  const { papers = NO_IDENTITY } = mapping;
  const [, role, values = ""] = /^(\S+)\s*(.*)$/.exec(typed) ?? [];
  if ((role === "left" || role === "times") === (values === "")) return undefined;

  switch (role) {
    case "reference":
      return { ...mapping, subject: from };
    case "name":
      return { ...mapping, papers: { ...papers, name: from } };
    case "+name":
      return { ...mapping, papers: { ...papers, name: { columns: [...listParts(papers.name), column] } } };
    case "born":
      return { ...mapping, papers: { ...papers, birthDate: from } };
    case "document":
      return { ...mapping, papers: { ...papers, documentNumber: from } };
    case "from":
      return mapRecords(mapping, () => ({ validFrom: from }));
    case "until":
      return mapRecords(mapping, () => ({ validUntil: from }));
    case "fte":
    case "year":
    case "login":
      return { ...mapping, [role]: from };
    case "last-day":
    case "rehire-date":
    case "ignore":
      return { ...mapping, columns: { ...mapping.columns, [column]: role } };
    case "left": {
      const all = reviewed.values.map(({ value }) => value);
      const { keep: former, skip: current } = toRowFilter(parseValues(reviewed, values), all);
      return { ...mapping, columns: { ...mapping.columns, [column]: { current, former } } };
    }
    case "times": {
      const timesFor = values.split("|").map((text) => `${column}=${text.trim().replace("(empty)", "")}`);
      return setOption(applyRoleOptions(mapping, { timesFor }), "times", "1");
    }
    default:
      return undefined;
  }
}

/** Sets the multiplier, a fixed date, or whom the file lists. Undefined for anything else. */
export function setOption(mapping: ImportMapping, name: string, value: string): ImportMapping | undefined {
  if (name === "lists" && (value === "everyone" || value === "changes")) return { ...mapping, lists: value };

  // A column may have the same name.
  if (!/^\d/.test(value)) return undefined;

  if (name === "from") return mapRecords(mapping, () => ({ validFrom: getFixedDates({ from: value }).validFrom }));
  if (name === "until") return mapRecords(mapping, () => ({ validUntil: getFixedDates({ until: value }).validUntil }));
  if (name !== "times" || mapping.records.length > 1) return undefined;
  return mapRecords(mapping, (record) =>
    "value" in record ? { value: { ...record.value, times: parseTimes(value) } } : {},
  );
}

/** Sets or removes a column's filter. */
export function setFilter(
  mapping: ImportMapping,
  { name }: ReviewedColumn,
  keep: readonly string[] | undefined,
): ImportMapping {
  const filters = Object.entries(mapping.where ?? {}).filter(([column]) => column !== name);
  if (keep !== undefined) filters.push([name, { keep }]);
  return { ...mapping, where: filters.length === 0 ? undefined : Object.fromEntries(filters) };
}

/** Makes a mapping name all columns, and all values of those that it filters by. ID details need all three parts. */
export function completeMapping(draft: ImportMapping, columns: readonly Omit<ReviewedColumn, "role">[]): ImportMapping {
  const hasIdentity = Object.values(draft.papers ?? {}).every((part) => listParts(part).length > 0);
  const mapping = { ...draft, papers: hasIdentity ? draft.papers : undefined };

  const filters = Object.entries(mapping.where ?? {}).map(([name, { keep, skip = [] }]) => {
    const { values = [], isPartial } = columns.find((column) => column.name === name) ?? {};
    return [name, isPartial ? { keep } : toRowFilter(keep, [...skip, ...values.map(({ value }) => value)])];
  });

  const roles = listRoles(mapping);
  const ignore = columns.map(({ name }) => name).filter((name) => !roles.has(name) && !mapping.where?.[name]);
  return { ...mapping, where: mapping.where && Object.fromEntries(filters), ignore };
}

function clearRole(mapping: ImportMapping, column: string, expires: boolean): ImportMapping {
  const { subject, papers, fte, year, login, columns = {} } = mapping;
  const replace = <T extends Identity["name"] | string | undefined, U>(from: T, otherwise: U): T | U =>
    typeof from === "object" && listParts(from).includes(column) ? otherwise : from;

  const fixed = getFixedDates({}, expires);
  const cleared = mapRecords(mapping, (record) => ({
    validFrom: replace(record.validFrom, fixed.validFrom),
    validUntil: replace(record.validUntil, fixed.validUntil),
    ...("value" in record && { value: replace(record.value, OPEN) }),
  }));

  return {
    ...cleared,
    subject: replace(subject, OPEN),
    fte: replace(fte, undefined),
    year: replace(year, undefined),
    login: replace(login, undefined),
    columns: Object.fromEntries(Object.entries(columns).filter(([name]) => name !== column)),
    papers: papers && {
      name: replace(papers.name, { columns: listParts(papers.name).filter((part) => part !== column) }),
      birthDate: replace(papers.birthDate, OPEN),
      documentNumber: replace(papers.documentNumber, OPEN),
    },
  };
}

function mapRecords(mapping: ImportMapping, change: (record: MappedRecord) => Partial<MappedRecord>): ImportMapping {
  return { ...mapping, records: mapping.records.map((record) => ({ ...record, ...change(record) }) as MappedRecord) };
}

function listParts(from: Identity["name"]): readonly string[] {
  return ("columns" in from ? from.columns : [from.column]).filter(Boolean);
}
