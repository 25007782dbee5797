// Saved runs hold these hashes. Never change the hash of a source that was valid before.

import { createHash } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { isQuorateError, MAX_PACKAGE_BYTES, ownFiles, type Package } from "@quorate/core/internal";
import { extraFiles, findProgram, type Program } from "@quorate/programs";
import { hashFiles, hashJson } from "../jobs/engine/identity.ts";
import { readSettings } from "../programs/read-settings.ts";
import { resolveSettingAliases } from "../programs/setting-aliases.ts";
import type { CollectedProject } from "./project/collect-project.ts";
import { toRelative } from "./project/disk.ts";
import { toRealPath } from "./project/local-files.ts";
import { expandData, parseNamedFile } from "./read-files.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { LoadOptions, ProgramSource } from "./types.ts";

/**
 * Hashes a program and its inputs as they were given, with the bytes of every file that they name or import. Nothing is
 * renamed or filled in, and a ready program counts by its name.
 *
 * @returns Undefined if the files can't be read, which `loadProgram` then explains.
 */
export async function hashSource(
  source: ProgramSource,
  options: Pick<LoadOptions, "findProgram"> = {},
): Promise<string | undefined> {
  const named = await hashNamed(source, options);
  return await hashCollected(source, named, await collectOnDisk(source));
}

/** Hashes the files that a call names, before they're loaded. Undefined if they can't be read. */
export async function hashNamed(
  source: ProgramSource,
  options: Pick<LoadOptions, "findProgram">,
): Promise<string | undefined> {
  const { program, localFiles = true } = source;
  if (source.project && localFiles) return undefined;

  const ready = await (options.findProgram ?? findProgram)(program);
  const onDisk = localFiles ? hashLocalFiles(source, ready) : [];

  // A program that the user added can be replaced under its name.
  return onDisk && hashWithFiles(source, onDisk, findProgram(program) === undefined ? ready?.sha256 : undefined);
}

/** Makes a source's hash of that. If the call says `project`, or its names don't cover all, every file that was read counts. */
export async function hashCollected(
  source: ProgramSource,
  named: string | undefined,
  collected: CollectedProject | undefined,
): Promise<string | undefined> {
  if (collected === undefined) return named;

  const { hasUnnamedCode } = await import("./project/collect-project.ts");
  const isNamedEnough = !source.project && !hasUnnamedCode(collected) && isAllListed(source, collected);
  return isNamedEnough ? named : hashWithFiles(source, hashReads(collected));
}

/** Whether the hash of the named files covers all that was read, but the `package.json` that any folder may have. */
function isAllListed(source: ProgramSource, { layout }: CollectedProject): boolean {
  try {
    const listed = new Set(listPaths(source, undefined).flatMap((path) => [resolve(path), toRealPath(resolve(path))]));
    const isListed = (path: string): boolean =>
      listed.has(path) || (basename(path) === "package.json" && !layout.data.has(path));
    return layout.folders.length === 0 && [...layout.disk.reads.keys()].every(isListed);
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return false;
  }
}

/**
 * The same, given the files on disk.
 *
 * @param added The hash of a program that the user added.
 */
function hashWithFiles(source: ProgramSource, onDisk: readonly (readonly string[])[], added?: string): string {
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
    settings: readSettings(source),
    // As text, because the order of a mapping's columns can matter.
    table: mapValues({ ...source.table }, (value) => JSON.stringify(value)),
  };
  return hashJson({ ...given, added });
}

/** Undefined for a ready program, for given files alone, and for a call that `loadProgram` will refuse. */
async function collectOnDisk(source: ProgramSource): Promise<CollectedProject | undefined> {
  const { program, files = {}, localFiles } = source;
  if (localFiles === false || !(Object.hasOwn(files, program) || existsSync(program))) return undefined;

  const [{ collectProject }, { readLayout }] = await Promise.all([
    import("./project/collect-project.ts"),
    import("./project/read-layout.ts"),
  ]);
  try {
    return await collectProject(readLayout(source, { spelling: SOURCE_SPELLING }), SOURCE_SPELLING);
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return undefined;
  }
}

/** A link or a setting can change what the same files mean, so this also covers where each import leads. */
function hashReads({ layout: { disk, cwd }, project }: CollectedProject): readonly (readonly string[])[] {
  const read = [...disk.reads].map(([path, content]) => [toRelative(cwd, path), hashContent(content)] as const);
  const files = project.files.map((file) => [file.path, "links" in file ? file.links : undefined]);
  return [["", hashContent(JSON.stringify({ ...project, files }))], ...read.sort(([a], [b]) => (a < b ? -1 : 1))];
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
  const { program, stdin, data = [], files = {}, table } = source;
  const isPath = (name: string | undefined): name is string => name !== undefined && !Object.hasOwn(files, name);

  const named = [...[program, stdin].filter(isPath), ...[data].flat().flatMap(expandData)];
  const inSettings = ready === undefined ? [] : extraFiles(ready, resolveSettingAliases(ready, readSettings(source)));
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

/** Shows whether a package was modified. This hash isn't saved. The manifest has the hashes of shared files. */
export function hashPackage(pkg: Package): string {
  const own = ownFiles(pkg).map((name) => [name, hashContent(pkg.files.get(name) as Uint8Array)]);
  return hashJson([pkg.manifest, own]);
}

export function hashContent(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex");
}

function mapValues<Value>(record: Readonly<Record<string, Value>>, map: (value: Value) => unknown): object {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value)]));
}
