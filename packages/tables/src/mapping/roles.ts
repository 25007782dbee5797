// A mapping, seen column by column. A role is a program's column, a layout of ballots, `unique`, `time` or `ignore`.
import { normalizeName } from "@quorate/programs/internal";
import { parseJoined } from "../internal/columns/full-names.ts";
import { isRankedColumn } from "../internal/columns/ranking-grid.ts";
import { TableProblem } from "../internal/formats/split-csv.ts";
import type { Ranking, TableMapping } from "./types.ts";

export const LAYOUTS: readonly Ranking["layout"][] = ["ranks", "reversed", "list"];

/** Lists the columns that a mapping reads, with their roles. */
export function listRoles(
  { columns, ranking, unique, time }: Omit<TableMapping, "ignore">,
  names: readonly string[],
): readonly { readonly column: string; readonly role: string }[] {
  const isOfFile = (name: string): boolean => name !== "" && !(ranking !== undefined && isRankedColumn(name));
  const plain = Object.entries(columns)
    .filter(([, name]) => isOfFile(name))
    .flatMap(([role, name]) => (parseJoined(names, name) ?? [name]).map((column) => ({ column, role })));

  return [
    ...(ranking?.columns.map((column) => ({ column, role: ranking.layout })) ?? []),
    ...plain,
    ...(unique === undefined ? [] : [{ column: unique, role: "unique" }]),
    ...(time === undefined ? [] : [{ column: time, role: "time" }]),
  ];
}

/** Lists the columns that a mapping reads or filters by. */
export function listDeciding(mapping: Omit<TableMapping, "ignore">, names: readonly string[]): readonly string[] {
  return [...listRoles(mapping, names).map(({ column }) => column), ...Object.keys(mapping.where ?? {})];
}

/** Completes a mapping by ignoring all other columns. */
export function ignoreRest(mapping: Omit<TableMapping, "ignore">, names: readonly string[]): TableMapping {
  const deciding = new Set(listDeciding(mapping, names));
  return { ...mapping, ignore: names.filter((name) => !deciding.has(name)) };
}

/** Finds the heading that is this one in other letter case. Otherwise, the name stays as it is. */
export function matchHeading(name: string, names: readonly string[]): string {
  const [match = name, other] = names.filter((one) => normalizeName(one) === normalizeName(name));
  return other === undefined ? match : name;
}

/** Spells a mapping's headings as a table does. */
export function respell(mapping: TableMapping, names: readonly string[]): TableMapping {
  const { columns, ranking, unique, time, where, ignore } = mapping;
  const match = (name: string): string => matchHeading(name, names);
  const matchJoined = (name: string): string => {
    const isOfFile = parseJoined(names, name) === undefined && !(ranking !== undefined && isRankedColumn(name));
    if (!isOfFile) return name;
    return names.includes(match(name)) ? match(name) : name.split("+").map(match).join("+");
  };

  return {
    ...mapping,
    columns: Object.fromEntries(Object.entries(columns).map(([own, name]) => [own, matchJoined(name)])),
    ...(ranking && { ranking: { ...ranking, columns: ranking.columns.map(match) } }),
    ...(unique !== undefined && { unique: match(unique) }),
    ...(time !== undefined && { time: match(time) }),
    ...(where && { where: Object.fromEntries(Object.entries(where).map(([name, filter]) => [match(name), filter])) }),
    ignore: ignore.map(match),
  };
}

/** Names the columns that a table has gained or lost since it was mapped. Undefined if it has the same. */
export function describeColumnChanges(known: readonly string[], found: readonly string[]): string | undefined {
  const describe = (these: readonly string[], those: readonly string[], what: string): readonly string[] => {
    const unmatched = those.filter((name) => !these.includes(name));
    const isKnown = (name: string): boolean =>
      those.includes(name) || unmatched.includes(matchHeading(name, unmatched));
    const names = [...new Set(these)].filter((name) => !isKnown(name)).map((name) => `"${name}"`);
    if (names.length === 0) return [];
    return [names.length === 1 ? `the column ${names} is ${what}` : `the columns ${names.join(", ")} are ${what}`];
  };
  return [...describe(found, known, "new"), ...describe(known, found, "missing")].join(", and ") || undefined;
}

/** @throws TableProblem unless a mapping names exactly these columns. */
export function requireSameColumns(mapping: TableMapping, names: readonly string[]): void {
  const deciding = listDeciding(mapping, names);
  const changes = describeColumnChanges([...deciding, ...mapping.ignore], names);
  if (changes !== undefined) throw new TableProblem(`${changes}; update the mapping, or confirm a new one`);

  const both = mapping.ignore.find((name) => deciding.includes(name));
  if (both !== undefined) throw new TableProblem(`the mapping both uses and ignores "${both}"; remove one of the two`);
}

/** @throws TableProblem if a mapping has filters for two spellings of one heading, because only one would apply. */
export function requireDistinctFilters({ where = {} }: TableMapping, names: readonly string[]): void {
  const columns = Object.keys(where).map((name) => matchHeading(name, names));
  const repeated = columns.find((column, place) => columns.indexOf(column) !== place);
  if (repeated !== undefined)
    throw new TableProblem(`the mapping has two filters on "${repeated}"; merge them into one`);
}

/** Gives a column a role, which its previous holder loses. `+name` joins it to the column that has that role. */
export function assignRole(
  mapping: TableMapping,
  names: readonly string[],
  column: string,
  role: string,
  isElection = false,
): TableMapping {
  // Another program may have a column of that name.
  const isTime = isElection && role === "time";
  const layout = LAYOUTS.find((one) => one === role);
  const isRank = (name: string): boolean => /^\d+$/.test(name);

  // Ballots have either a column per rank, or a ranking.
  const columns = new Map<string, string>();
  for (const [own, name] of Object.entries(mapping.columns)) {
    const parts = (parseJoined(names, name) ?? [name]).filter((part) => part !== column && names.includes(part));
    if (parts.length > 0 && !(layout !== undefined && isRank(own))) columns.set(own, parts.join("+"));
  }

  const previous = isRank(role) ? undefined : mapping.ranking;
  const others = previous?.columns.filter((name) => name !== column) ?? [];
  let ranking = previous && others.length > 0 ? { ...previous, columns: others } : undefined;
  let unique = mapping.unique === column ? undefined : mapping.unique;
  let time = mapping.time === column ? undefined : mapping.time;

  if (layout !== undefined) {
    const isAlone = layout === "list" || previous?.layout === "list";
    ranking = { layout, columns: names.filter((name) => name === column || (!isAlone && others.includes(name))) };
  } else if (role === "unique") unique = column;
  else if (isTime) time = column;
  else if (role.startsWith("+"))
    columns.set(role.slice(1), [columns.get(role.slice(1)) ?? [], column].flat().join("+"));
  else if (role !== "ignore") columns.set(role, column);

  const roles = {
    columns: Object.fromEntries(columns),
    ranking,
    unique,
    ...((time ?? mapping.time) !== undefined && { time }),
  };
  return ignoreRest({ ...mapping, ...roles }, names);
}
