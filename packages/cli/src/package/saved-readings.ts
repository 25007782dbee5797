// The mappings that this user confirmed in a terminal, by their headings.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { shellWord } from "@quorate/core/internal";
import { normalizeName } from "@quorate/programs/internal";
import { parseTableMapping } from "@quorate/sdk/internal";
import type { FileReport } from "@quorate/sdk/internal/node";
import type { TableMapping } from "@quorate/tables/internal";
import { readJsonFile } from "../input/json-file.ts";
import type { ProgramOptions } from "./load-package.ts";

type SavedMapping = { readonly path: string; readonly mapping: TableMapping };

/** @param key Sorted headings for the mapping that is reused, or else the mapping itself. */
export function getMappingPath(home: string, program: string, key: unknown): string {
  return join(home, "mappings", `${getName(program)}-${hashKey(key)}.json`);
}

/** Finds the mapping that is reused for these headings, in any letter case. */
export function findDefaultMapping(
  home: string,
  program: string,
  headings: readonly string[],
): SavedMapping | undefined {
  const exact = getMappingPath(home, program, headings.toSorted());
  if (existsSync(exact)) return { path: exact, mapping: readRoles(exact) };

  const isDefault = ({ path, mapping }: SavedMapping): boolean =>
    path === getMappingPath(home, program, listHeadings(mapping, headings));
  return listMappings(home, program, headings).find(isDefault);
}

/** Says how to apply a confirmed reading that differs from this one. Undefined if there is none, or options replace it. */
export function findOtherReading(
  home: string,
  program: string,
  table: FileReport,
  options: ProgramOptions,
): string | undefined {
  const path = findOtherMapping(home, program, table, options);
  if (path === undefined) return undefined;

  const action = (options.where ?? options.column) === undefined ? "add" : "leave out --where and --column, and add";
  return (
    `You confirmed another reading of ${table.file}, and it isn't applied here. To apply it, ${action}: --mapping ${shellWord(path)}\n` +
    `To forget it, delete ${path}`
  );
}

function findOtherMapping(
  home: string,
  program: string,
  table: FileReport,
  options: ProgramOptions,
): string | undefined {
  const { mapping, used } = table;
  if (mapping === undefined || options.mapping !== undefined) return undefined;

  const isOther = ({ mapping: saved }: SavedMapping): boolean => {
    const has = (name: keyof TableMapping): boolean => isDeepStrictEqual(fold(saved[name]), fold(mapping[name]));
    const hasRows = options.where !== undefined || (has("where") && has("unique") && has("time"));
    const hasColumns = options.column !== undefined || (has("columns") && has("ranking"));
    return !hasRows || !hasColumns;
  };

  const headings = listHeadings(
    mapping,
    used.map(({ column }) => column),
  );
  const [latest] = listMappings(home, program, headings);
  return [latest, findDefaultMapping(home, program, headings)].find((saved) => saved && isOther(saved))?.path;
}

/** Lists a program's mappings for these headings, the latest first. */
function listMappings(home: string, program: string, headings: readonly string[]): readonly SavedMapping[] {
  const folder = join(home, "mappings");
  const toKey = (names: readonly string[]): string => JSON.stringify(names.map(normalizeName).sort());

  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => name.replace(/-[0-9a-f]{12}\.json$/, "") === getName(program))
    .map((name) => join(folder, name))
    .sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs)
    .map((path) => ({ path, mapping: readRoles(path) }))
    .filter(({ mapping }) => toKey(listHeadings(mapping, headings)) === toKey(headings));
}

/** @param known Headings that may contain a plus sign, which otherwise joins two. */
function listHeadings(
  { columns, ranking, unique, time, where = {}, ignore }: TableMapping,
  known: readonly string[],
): readonly string[] {
  const isKnown = (name: string): boolean => known.some((one) => normalizeName(one) === normalizeName(name));
  const read = Object.values(columns)
    .filter((name) => name !== "" && !(ranking && /^ranked \d+$/.test(name)))
    .flatMap((name) => (isKnown(name) ? name : name.split("+").map((part) => part.trim())));
  return [
    ...new Set([read, ranking?.columns ?? [], unique ?? [], time ?? [], Object.keys(where), ignore].flat()),
  ].sort();
}

/** Another file with the same headings may have another format. */
function readRoles(path: string): TableMapping {
  const { encoding, delimiter, sheet, header, decimal, decimalExample, dates, hiddenRows, ...roles } = readJsonFile(
    path,
    "mapping",
    parseTableMapping,
  );
  return roles;
}

/** Drops letter case, and the roles that no column has. */
function fold(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value ?? {}).toLowerCase(), (_, item: unknown) => (item === "" ? undefined : item));
}

function getName(program: string): string {
  return basename(program).split("@")[0] as string;
}

function hashKey(key: unknown): string {
  return createHash("sha256").update(JSON.stringify(key)).digest("hex").slice(0, 12);
}
