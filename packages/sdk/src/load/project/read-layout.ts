// Finds what a call names on this computer.
import { existsSync, lstatSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import { FatalError, isSafeFileName } from "@quorate/core/internal";
import { isPattern, matching } from "@quorate/core/internal/node";
import { toStdinName } from "@quorate/sandbox/internal/project";
import { encodeFiles } from "../../common/encode-files.ts";
import { parseNamedFile, requirePackageSize } from "../read-files.ts";
import { isSecretFile, mayBeSecret, splitSecrets } from "../secrets.ts";
import type { LoadContext, OptionSpelling, ProgramSource } from "../types.ts";
import { THIS_COMPUTER } from "./computer.ts";
import { Disk, isInside, listAncestors, toRelative } from "./disk.ts";
import { findLanguage, type Language } from "./language.ts";
import { giveHelper, type Layout, listGivenFiles, listSearched } from "./layout.ts";
import { listNames, stat, toRealPath } from "./local-files.ts";

/** A file or folder, and where the program finds it. A secret that isn't named itself stays here. */
type Placed = { readonly path: string; readonly source: string; readonly isSecret?: boolean };

/** Where a program starts. */
type Start = Pick<Layout, "cwd" | "language">;

const SECRET = "it may hold a secret. To send it, name the file itself";

/** @throws FatalError `USAGE_FILE`, `USAGE_PROGRAM` */
export function readLayout(source: ProgramSource, context: Pick<LoadContext, "spelling" | "folder">): Layout {
  const { program, files: given = {} } = source;
  const language = findLanguage(source);
  const cwd = findStartFolder(source, language, context.folder);
  const start = { cwd, language };

  const disk = new Disk(THIS_COMPUTER);
  const inMemory = listGivenFiles(source, language).map(([name, bytes]) => [placeName(name, cwd), bytes] as const);
  const named = [source.data ?? []].flat().flatMap((text) => parseData(text, start, context.spelling));
  const typedEntry = Object.hasOwn(given, program) ? placeName(program, cwd) : placePath(program, start);
  const searchPath = listSearched(source, language).flatMap((text) => placeSearched(text, cwd));

  // A data link may only lead as far as the program and its data reach.
  const dataTop = findTop(cwd, [typedEntry, ...named.map((each) => each.path), ...inMemory.map(([each]) => each)]);
  const top = findTop(dataTop, searchPath);

  const leftOut = new Map<string, string>();
  const placed = named.flatMap((each) => expand(each, dataTop, leftOut));
  const isFolder = (each: Placed): boolean => stat(each.source)?.isDirectory() === true;
  // Without a launcher, some names have to change, also of a file that comes with its folder.
  const isRenamed = ({ path, source: file }: Placed): boolean =>
    language === "other" &&
    !isSafeFileName(toRelative(cwd, path)) &&
    named.some((other) => other.source === file && other.path !== path);
  const files = placed.filter((each) => !isFolder(each) && !isRenamed(each));
  const stdinPaths = source.stdin === undefined || Object.hasOwn(given, source.stdin) ? [] : [source.stdin];
  const read = [
    ...files.map((each) => each.source),
    typedEntry,
    ...stdinPaths.map((text) => parseNamedFile(text).path),
  ];
  requirePackageSize([...new Set(read.map((path) => toRelative(process.cwd(), path)))], encodeFiles(given));

  // A file can get the name that another one has here, so all are read before any is placed.
  const stdin = readStdin(source, disk, start);
  const contents = new Map(files.map((each) => [each.source, disk.read(each.source)]));

  const sources = new Map<string, string>();
  for (const { path, source: file } of files) {
    const isOtherEntry = path === typedEntry && toRealPath(file) !== toRealPath(path) && existsSync(path);
    if ((sources.get(path) ?? file) !== file || isOtherEntry || inMemory.some(([other]) => other === path)) {
      const advice = "Leave one out, or give it another path, as in name=path.";
      throw new FatalError("USAGE_FILE", `Two files would be ${toRelative(cwd, path)}. ${advice}`);
    }

    sources.set(path, file);
    disk.give(path, contents.get(file) as Uint8Array);
    leftOut.delete(path);
  }
  for (const [path, content] of inMemory) disk.give(path, content);

  // Python and Node both look for a script's neighbors where it really is.
  const entry = disk.toRealPath(typedEntry);
  if (!isInside(top, entry)) {
    const target = toRelative(process.cwd(), entry);
    throw new FatalError("USAGE_FILE", `${program} is a link out of the project. Name ${target} instead.`);
  }
  if (!disk.isFile(entry)) throw refuseProgram(program);

  const data = new Set([...sources.keys(), ...inMemory.map(([path]) => path)].sort());
  const namedFolders = new Set(placed.filter(isFolder).map(({ path }) => path));
  const parents = new Set([...data, ...namedFolders].flatMap((path) => listAncestors(dirname(path))));
  return {
    ...{ disk, language, cwd, top, entry, searchPath, data, leftOut },
    computer: THIS_COMPUTER,
    helper: source.project ? undefined : giveHelper(disk, language, entry),
    isAsNative: source.project === true,
    inMemory: new Set(inMemory.map(([path]) => path)),
    named: new Map(named.map((each) => [each.path, each.source])),
    folders: [...namedFolders].filter((folder) => !parents.has(folder)),
    stdin,
  };
}

/** Says which name a program's inputs get, before they exist. */
export function placeInputs(
  source: Pick<ProgramSource, "program" | "runtime">,
  folder?: string,
): Record<"data" | "stdin", (text: string) => string> {
  const language = findLanguage(source);
  const cwd = findStartFolder(source, language, folder);
  const data = (text: string): string => toRelative(cwd, placeFile(text, { cwd, language }).path);
  return { data, stdin: (text) => (language === "other" ? data(text) : toStdinName(data(text))) };
}

/** The working directory, unless the program lies where no path from there could reach it in the sandbox. */
function findStartFolder({ program, files = {} }: ProgramSource, language: Language, folder?: string): string {
  if (folder !== undefined) return toRealPath(resolve(folder));

  const path = inRealFolder(resolve(program));
  const isOutside = ![path, resolve(program)].some((each) => isInside(process.cwd(), each));
  const hasWayUp = language !== "other" && !isAbsolute(program);
  return isOutside && !hasWayUp && !Object.hasOwn(files, program) ? dirname(path) : process.cwd();
}

function refuseProgram(program: string): FatalError {
  const main = join(program, "__main__.py");
  if (existsSync(main)) return new FatalError("USAGE_PROGRAM", `${program} is a package. To run it, name ${main}.`);

  const problem = existsSync(program) ? `${program} isn't a file` : `There is no file ${program}`;
  return new FatalError("USAGE_FILE", `${problem}. Name the program that you would run.`);
}

function readStdin({ stdin, files = {} }: ProgramSource, disk: Disk, start: Start): Layout["stdin"] {
  if (stdin === undefined) return undefined;

  const given = encodeFiles(files).get(stdin);
  if (given !== undefined) return { path: resolve(start.cwd, stdin), content: given };

  const { path, source } = placeFile(stdin, start);
  return { path, content: disk.read(source) };
}

/** The nearest folder, from `start` up, that holds all of these paths. */
function findTop(start: string, paths: readonly string[]): string {
  return paths.every((path) => isInside(start, path)) || start === dirname(start)
    ? start
    : findTop(dirname(start), paths);
}

/** Python skips a folder of `PYTHONPATH` that isn't there. */
function placeSearched(text: string, cwd: string): readonly string[] {
  const path = resolve(cwd, text);
  if (isInside(cwd, path)) return [path];
  if (stat(path) === undefined) return [];
  if (!isAbsolute(text)) return [path];

  const advice = `To send what the program imports from it, write it as ${toRelative(cwd, realpathSync(path)) || "."}.`;
  throw new FatalError("USAGE_FILE", `PYTHONPATH has ${text}, which is outside the project. ${advice}`);
}

function parseData(text: string, start: Start, spelling: OptionSpelling): readonly Placed[] {
  const matches = isPattern(text) ? matching(text) : [];
  if (matches.length > 0) {
    const { secret } = splitSecrets(text, matches);
    return matches.flatMap((match) =>
      parseData(match, start, spelling).map((each) => ({ ...each, isSecret: secret.includes(match) })),
    );
  }

  const placed = placeFile(text, start);
  if ([process.cwd(), start.cwd].some((folder) => isInside(placed.source, folder))) {
    const advice = "Name the files and folders that the program reads.";
    throw new FatalError("USAGE_FILE", `${spelling.option("data", text)} would send the whole project. ${advice}`);
  }
  return [placed];
}

/** @param text A path, or `name=path`. */
function placeFile(text: string, start: Start): Placed {
  const { name, path } = parseNamedFile(text);
  return { path: path === text ? placePath(text, start) : placeName(name, start.cwd), source: resolve(path) };
}

/** A file keeps its path. One from elsewhere gets its last name, so that the package has none of this computer's. */
function placePath(text: string, { cwd, language }: Start): string {
  const [shell, path] = [process.cwd(), resolve(text)];
  const hasWayUp = cwd === shell && language !== "other" && !isAbsolute(text);
  if (hasWayUp || isInside(cwd, path)) return path;

  const real = inRealFolder(path);
  if (isInside(cwd, real)) return real;
  return join(cwd, isInside(shell, path) ? relative(shell, path) : basename(path));
}

function placeName(name: string, cwd: string): string {
  const path = resolve(cwd, name);
  if (!isAbsolute(name) || isInside(cwd, path)) return path;
  throw new FatalError("USAGE_FILE", `${name} is outside the project. Give the file a relative path.`);
}

function inRealFolder(path: string): string {
  return join(toRealPath(dirname(path)), basename(path));
}

/** Lists a folder with what it holds, except hidden files, Python's caches and what could be a secret. */
function expand(
  placed: Placed,
  top: string,
  leftOut: Map<string, string>,
  above: readonly string[] = [],
): readonly Placed[] {
  if (placed.isSecret) {
    leftOut.set(placed.path, SECRET);
    return [];
  }
  if (stat(placed.source)?.isDirectory() !== true) return [placed];

  const all = listNames(placed.source);
  // One checkout may have kept the cache of a deleted package.
  if (above.length > 0 && all.join() === "__pycache__") return [];

  const listed = [...above, realpathSync(placed.source)];
  const inner = all.flatMap((name) => {
    if (name.startsWith(".") || name === "__pycache__") return [];

    const each = { path: join(placed.path, name), source: join(placed.source, name) };
    const isStray = lstatSync(each.source).isSymbolicLink() && !isSafeLink(each.source, top, listed);
    if (!isStray) return expand({ ...each, isSecret: isSecretFile(name, each.source) }, top, leftOut, listed);

    leftOut.set(each.path, "it's a link to a place that you didn't name");
    return [];
  });
  return [placed, ...inner];
}

/** @param above The folders that are being listed. */
function isSafeLink(link: string, top: string, above: readonly string[]): boolean {
  if (stat(link) === undefined) return false;

  const target = realpathSync(link);
  const isLoop = above.some((folder) => isInside(target, folder));
  return isInside(top, target) && !mayBeSecret(toRelative(top, target)) && !isLoop;
}
