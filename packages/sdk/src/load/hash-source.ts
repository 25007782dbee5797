// Saved runs hold these hashes. Never change the hash of a source that was valid before.
import { createHash } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { isQuorateError, MAX_PACKAGE_BYTES, type Package } from "@quorate/core/internal";
import { extraFiles, findProgram, type Program } from "@quorate/programs";
import { hashFiles, hashJson } from "../jobs/engine/identity.ts";
import { expandData, parseNamedFile } from "./read-files.ts";
import { resolveSettingAliases } from "./setting-aliases.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { LoadOptions, ProgramSource } from "./types.ts";

/**
 * Hashes a program and its inputs as they were given, with the bytes of every file that they name. Nothing is parsed,
 * renamed or filled in, and a ready program counts by its name.
 *
 * @returns Undefined if the files can't be read, which `loadProgram` then explains.
 */
export async function hashSource(
  source: ProgramSource,
  options: Pick<LoadOptions, "findProgram"> = {},
): Promise<string | undefined> {
  if (source.project) return await hashProject(source);

  const { program, localFiles = true } = source;
  const ready = await (options.findProgram ?? findProgram)(program);
  const onDisk = localFiles ? hashLocalFiles(source, ready) : [];

  // A program that the user added can be replaced under its name.
  return onDisk && hashWithFiles(source, onDisk, findProgram(program) === undefined ? ready?.sha256 : undefined);
}

/**
 * The same, given the files on disk.
 *
 * @param added The hash of a program that the user added.
 */
export function hashWithFiles(source: ProgramSource, onDisk: readonly (readonly string[])[], added?: string): string {
  const { program, stdin, runtime, data = [], args = [], files = {} } = source;

  // A new member doesn't compile until it's here. It has to be undefined for a call that leaves it out.
  const given: Record<keyof ProgramSource, unknown> = {
    program,
    project: source.project || undefined,
    data: [data].flat(),
    files: mapValues(files instanceof Map ? Object.fromEntries(files) : files, hashContent),
    localFiles: onDisk,
    stdin,
    args,
    env: { ...source.env },
    runtime,
    limits: { ...source.limits },
    settings: { ...source.settings },
    // As text, because the order of a mapping's columns can matter.
    table: mapValues({ ...source.table }, (value) => JSON.stringify(value)),
  };
  return hashJson({ ...given, added });
}

/** A project's files include all that it imports. */
async function hashProject(source: ProgramSource): Promise<string | undefined> {
  const { collectProject } = await import("./project/collect-project.ts");
  try {
    return hashWithFiles(source, collectProject(source, SOURCE_SPELLING).fileHashes);
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return undefined;
  }
}

function hashLocalFiles(source: ProgramSource, ready: Program | undefined): (readonly string[])[] | undefined {
  try {
    const paths = [...new Set(listPaths(source, ready))].filter((path) => existsSync(path) && statSync(path).isFile());
    const bytes = paths.reduce((sum, path) => sum + statSync(path).size, 0);
    if (bytes > 2 * MAX_PACKAGE_BYTES) return undefined;

    return paths.sort().map((path) => [path, hashContent(readFileSync(path))]);
  } catch {
    return undefined;
  }
}

/** The paths that a source names, with the files of its folders. */
export function listPaths(source: ProgramSource, ready: Program | undefined): string[] {
  const { program, stdin, data = [], files = {}, settings = {}, table } = source;
  const isPath = (name: string | undefined): name is string => name !== undefined && !Object.hasOwn(files, name);

  const named = [...[program, stdin].filter(isPath), ...[data].flat().flatMap(expandData)];
  const inSettings = ready === undefined ? [] : extraFiles(ready, resolveSettingAliases(ready, settings));
  return [
    ...named.map((text) => parseNamedFile(text).path),
    ...inSettings.map(({ file }) => file).filter(isPath),
    ...(typeof table?.mapping === "string" ? [table.mapping] : []),
  ];
}

/**
 * Adds what else a direct caller of `loadProgram` can vary. No schema has checked their source, so one with members
 * that a hash could miss gets none.
 */
export async function hashLoad(
  inputsHash: string,
  source: ProgramSource,
  options: LoadOptions,
): Promise<string | undefined> {
  const { program, files = {}, settings = {}, table = {}, limits = {} } = source;
  const isPlain = (value: object): boolean => [Object.prototype, null].includes(Object.getPrototypeOf(value));
  if (![files, settings, table, limits].every(isPlain)) return undefined;

  return hashJson({
    inputsHash,
    order: [Object.keys(files), Object.keys(settings)],
    previews: options.preview !== false,
    tasks: options.tasks?.map((task) => ({ ...task, files: hashFiles(task.files) })),
    origins: options.origins?.map(({ bytes }) => hashContent(bytes)),
    program: (await options.findProgram?.(program))?.sha256,
  });
}

/** Shows whether a package was modified. This hash isn't saved. */
export function hashPackage({ manifest, files }: Package): string {
  return hashJson([manifest, mapValues(Object.fromEntries(files), hashContent)]);
}

export function hashContent(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}

function mapValues<Value>(record: Readonly<Record<string, Value>>, map: (value: Value) => unknown): object {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value)]));
}
