// What this user confirmed about tables in a terminal: mappings by their headings, and totals by their file and line.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { shellWord } from "@quorate/core/internal";
import { normalizeName } from "@quorate/programs/internal";
import { parseTableMapping } from "@quorate/sdk/internal";
import type { FileReport } from "@quorate/sdk/internal/node";
import { LEFT_OUT_REASONS, type TableMapping } from "@quorate/tables/internal";
import * as z from "zod";
import { readJsonFile } from "../input/json-file.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import type { ProgramOptions } from "./load-package.ts";

type SavedMapping = { readonly path: string; readonly mapping: TableMapping };

const linesSchema = z.object({ version: z.literal(1), keep: z.array(z.int()), skip: z.array(z.int()) });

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

/** Remembers which of a file's lines the user said are data, and which aren't. */
export function saveLineAnswers(home: string, { file, keptLines, leftOut }: FileReport): void {
  const skip = leftOut.flatMap(({ line, why }) => (why === LEFT_OUT_REASONS.filtered ? [] : line));
  safeWriteFile(getLinesPath(home, file), `${JSON.stringify({ version: 1, keep: keptLines, skip })}\n`);
}

/** Says how to apply a confirmed reading that differs from this one. Undefined if there is none, or options replace it. */
export function findOtherReading(
  home: string,
  program: string,
  table: FileReport,
  options: ProgramOptions,
): string | undefined {
  const lines = listOtherLineAnswers(home, table);
  const path = findOtherMapping(home, program, table, options);
  const flags = [...(path === undefined ? [] : [`--mapping ${shellWord(path)}`]), ...lines];
  if (flags.length === 0) return undefined;

  const isReplacing = path !== undefined && (options.where ?? options.column) !== undefined;
  const action = isReplacing ? "leave out --where and --column, and add" : "add";
  return (
    `You confirmed another reading of ${table.file}, and it isn't applied here. To apply it, ${action}: ${flags.join(" ")}\n` +
    `To forget it, delete ${path ?? getLinesPath(home, table.file)}`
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

function listOtherLineAnswers(home: string, { file, guessedLines = [], leftOut }: FileReport): readonly string[] {
  const path = getLinesPath(home, file);
  if (guessedLines.length === 0 || !existsSync(path)) return [];

  const saved = readJsonFile(path, "answers", (json) => linesSchema.parse(json));
  const dropped = new Set(leftOut.map(({ line }) => line));
  return (["keep", "skip"] as const).flatMap((answer) => {
    const lines = guessedLines.filter(
      (line) => saved[answer].includes(line) && dropped.has(line) === (answer === "keep"),
    );
    return lines.length === 0 ? [] : `--${answer}-lines ${lines.join()}`;
  });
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

function getLinesPath(home: string, file: string): string {
  return join(home, "mappings", "lines", `${hashKey(resolve(file))}.json`);
}

function getName(program: string): string {
  return basename(program).split("@")[0] as string;
}

function hashKey(key: unknown): string {
  return createHash("sha256").update(JSON.stringify(key)).digest("hex").slice(0, 12);
}
