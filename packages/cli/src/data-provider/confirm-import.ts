import { isQuorateError } from "@quorate/core";
import type { ColumnCounts, ImportInspection, ImportMapping } from "@quorate/domain/internal";
import { groupByReason } from "@quorate/tables/internal";
import type { Context } from "../framework/context.ts";
import type { Screen } from "../input/format-mapping.ts";
import { confirmOnScreen } from "../input/mapping-screen.ts";
import { loadDataProvider } from "./access.ts";
import { describeDoubt } from "./column-roles.ts";
import { completeMapping, listRoles, setFilter, setOption, setRole } from "./edit-mapping.ts";
import { doRecordsExpire, NO_LAST_DAY } from "./mapping.ts";

/** Reads the source of an import. */
type Reader = {
  readonly file: string;
  count(mapping: ImportMapping): Promise<ColumnCounts>;
  inspect(mapping: ImportMapping): Promise<ImportInspection>;
};

const HELP = [
  "  period: from, until, year, or times Monthly:12|Annual:1. For all rows: times=12, from=DATE, until=DATE",
  "  with --source: login, for what each person signs in as",
  "  full-time pay: fte, for each person's share of it",
  "  leavers: last-day, rehire-date, or left A|B with the values that mark them",
  "  missing people: lists=everyone ends their records, and lists=changes keeps them",
];

const MISSING_PEOPLE = {
  everyone: "each file lists everyone, so the records of people without a row end",
  changes: "a file lists only some people, so the others keep their records",
} as const;

/** Shows an import's mapping, and returns it as the user accepts it. */
export async function confirmImport(context: Context, reader: Reader, proposal: ImportMapping): Promise<ImportMapping> {
  let counts = await reader.count(proposal);
  let countedWhere = proposal.where;

  const show = async (draft: ImportMapping): Promise<Screen> => {
    if (draft.where !== countedWhere) counts = await reader.count(draft);
    countedWhere = draft.where;

    const mapping = completeMapping(draft, counts.columns);
    const { leftOut = [] } = counts;
    const roles = listRoles(draft);
    const attributes = draft.records.flatMap((record) => ("attribute" in record ? record.attribute : []));
    return {
      ...counts,
      rows: counts.rows + leftOut.length,
      leftOut: groupByReason(leftOut),
      file: reader.file,
      columns: counts.columns.map((column) => ({
        ...column,
        role: roles.get(column.name) ?? "ignore",
        keep: draft.where?.[column.name]?.keep,
      })),
      notes: describeMapping(mapping),
      help: [`Roles: ${["reference", ...attributes].join(", ")}, name, +name, born, document, ignore`, ...HELP],
      problem: await findProblem(reader, mapping, counts),
    };
  };

  const expires = doRecordsExpire(context.home);
  const changeRole: typeof setRole = (draft, column, typed) => setRole(draft, column, typed, expires);
  const accepted = await confirmOnScreen(context, { show, setRole: changeRole, setFilter, setOption }, proposal);
  return completeMapping(accepted, counts.columns);
}

async function findProblem(
  { inspect }: Reader,
  mapping: ImportMapping,
  counts: ColumnCounts,
): Promise<string | undefined> {
  const { listAmountColumns, needsMultiplier } = await loadDataProvider();
  if (mapping.subject.column === "") return 'No column is the "reference", your number for each person. Choose one.';

  for (const record of mapping.records) {
    if (!("attribute" in record)) continue;
    const { attribute, value } = record;
    if (value.column === "") {
      const getNumber = (column: string): number => counts.columns.findIndex(({ name }) => name === column) + 1;
      const amounts = listAmountColumns(counts, mapping).map((column) => `${getNumber(column)} "${column}"`);
      const offer = amounts.length === 0 ? "" : ` Columns with amounts: ${amounts.join(", ")}.`;
      return `No column is "${attribute}".${offer} Choose one.`;
    }

    const isOpen =
      value.times === undefined && mapping.records.length === 1 && needsMultiplier(value.column, attribute);
    if (isOpen)
      return `Which period does "${value.column}" cover? Type times=12 to turn a month into a year, or times=1 if it's right as it is.`;
  }

  try {
    const [doubt] = (await inspect(mapping)).columnDoubts ?? [];
    if (doubt === undefined) return undefined;

    const advice =
      doubt.kind === "amounts"
        ? "Change the multiplier, or give it the role confirmed."
        : "Type its role, even if that's ignore, or filter by it.";
    return `${describeDoubt(doubt)} ${advice}`;
  } catch (error) {
    if (!isQuorateError(error, "MAPPING_INVALID")) throw error;
    return error.message;
  }
}

/** Says whom the records are about, which period they cover, whether pay is actual, and what marks a leaver. */
export function describeMapping({
  subject,
  papers,
  records,
  columns = {},
  fte,
  year,
  lists,
}: ImportMapping): readonly string[] {
  const from = (where: string | { column: string } | { columns: readonly string[] }): string => {
    if (typeof where === "string") return where;
    const names = "column" in where ? where.column : where.columns.join('" and "');
    return names === "" ? "no column yet" : `"${names}"`;
  };

  const periods = records.flatMap((record) => {
    if (!("attribute" in record)) return [];
    const { attribute, value, validFrom, validUntil, budget } = record;
    const factor = describeMultipliers(columns) ?? value.times;
    const times = factor === undefined ? "" : ` times ${factor}`;
    const until = validUntil === NO_LAST_DAY ? "on" : `until ${from(validUntil)}`;
    const period = year === undefined ? `from ${from(validFrom)} ${until}` : `in the year of ${from(year)}`;
    return `Period of ${attribute}: ${from(value)}${times}, valid ${period}, for up to ${budget} answers`;
  });

  const isMark = (role: (typeof columns)[string]): boolean =>
    role === "last-day" || (typeof role === "object" && Boolean(role.former?.length));
  const marks = new Set([
    ...records.flatMap(({ validUntil }) => (typeof validUntil === "string" ? [] : from(validUntil))),
    ...Object.entries(columns).flatMap(([column, role]) => (isMark(role) ? from({ column }) : [])),
  ]);

  return [
    `Reference: ${from(subject)}`,
    papers === undefined
      ? "ID details: none, because a name, birth date or document number is missing"
      : `ID details: ${from(papers.name)}, ${from(papers.birthDate)}, ${from(papers.documentNumber)}`,
    ...periods,
    fte === undefined
      ? "Amounts: actual, not full-time equivalents"
      : `Amounts: full-time, so multiplied by ${from(fte)}`,
    marks.size === 0
      ? "Leavers: no column marks them, so everyone counts as current"
      : `Leavers: marked by ${[...marks].join(" and ")}`,
    `Missing people: ${MISSING_PEOPLE[lists ?? "everyone"]}`,
  ];
}

/** Such as `12 or 52, depending on "Frequency"`. Undefined without multipliers by pay period. */
export function describeMultipliers(columns: ImportMapping["columns"] = {}): string | undefined {
  for (const [column, role] of Object.entries(columns)) {
    if (typeof role === "string" || role.times === undefined) continue;
    return `${[...new Set(Object.values(role.times))].join(" or ")}, depending on "${column}"`;
  }
  return undefined;
}
