// What a call names: the program and its data, each at its own path.
import { lstatSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join, resolve } from "node:path";
import { FatalError, shellWord } from "@quorate/core/internal";
import { isPattern, matching } from "@quorate/core/internal/node";
import { toStdinName } from "@quorate/sandbox/internal/project";
import { encodeFiles } from "../../internal/encode-files.ts";
import { parseNamedFile, requirePackageSize } from "../read-files.ts";
import { isSecretFile, mayBeSecret } from "../secrets.ts";
import type { OptionSpelling, ProgramSource } from "../types.ts";
import { Disk, isInside, listAncestors, listNames, stat, toRelative } from "./disk.ts";

/** Where the sandbox has the project. */
export const ROOT = "/project";

/** All paths are absolute, on this computer. */
export type Layout = {
  readonly disk: Disk;
  readonly cwd: string;
  /** The working directory, or the folder above it that the call reaches with `..`. */
  readonly top: string;
  readonly entry: string;
  /** The folders of `PYTHONPATH`. */
  readonly searchPath: readonly string[];
  readonly data: ReadonlySet<string>;
  /** The empty folders among the data. Any other is there anyway, so naming it doesn't change the package. */
  readonly folders: readonly string[];
  readonly warnings: readonly string[];
};

/** A file or folder, and where the program finds it. */
type Placed = { readonly path: string; readonly source: string };

/**
 * @param searched The folders of `PYTHONPATH`, as they were stated.
 * @throws FatalError `USAGE_FILE`
 */
export function readLayout(source: ProgramSource, searched: readonly string[], spelling: OptionSpelling): Layout {
  const cwd = process.cwd();
  const disk = new Disk();
  const isOnlyStdin = (name: string): boolean => name === source.stdin && name === toStdinName(name);
  const inMemory = [...encodeFiles(source.files ?? {})]
    .filter(([name]) => !isOnlyStdin(name))
    .map(([name, content]) => [place(name, spelling), content] as const);
  const named = [source.data ?? []].flat().flatMap((text) => parseData(text, spelling));
  const typedEntry = place(source.program, spelling);
  const searchPath = searched.flatMap(placeSearched);

  // A data link may only lead as far as the program and its data reach.
  const dataTop = findTop(cwd, [typedEntry, ...named.map((each) => each.path), ...inMemory.map(([each]) => each)]);
  const top = findTop(dataTop, searchPath);

  const warnings: string[] = [];
  const placed = named.flatMap((each) => expand(each, dataTop, warnings));
  const isFolder = (each: Placed): boolean => stat(each.source)?.isDirectory() === true;
  const files = placed.filter((each) => !isFolder(each));
  requirePackageSize([...new Set(files.map(({ source }) => toRelative(process.cwd(), source)))]);

  const sources = new Map<string, string>();
  for (const { path, source: file } of files) {
    const name = toRelative(cwd, path);
    if ((sources.get(path) ?? file) !== file || inMemory.some(([other]) => other === path))
      throw new FatalError("USAGE_FILE", `Two files would be ${name}. Leave one out, or give it another path.`);

    sources.set(path, file);
    disk.give(path, disk.read(file));
  }
  for (const [path, content] of inMemory) disk.give(path, content);

  // Python and Node both look for a script's neighbors where it really is.
  const entry = disk.toRealPath(typedEntry);
  if (!isInside(top, entry)) {
    const target = toRelative(cwd, entry);
    throw new FatalError("USAGE_FILE", `${source.program} is a link out of the project. Name ${target} instead.`);
  }
  if (!disk.isFile(entry))
    throw new FatalError("USAGE_FILE", `There is no file ${source.program}. Name the script that you would run.`);

  const data = new Set([...sources.keys(), ...inMemory.map(([path]) => path)].sort());
  const namedFolders = new Set(placed.filter(isFolder).map(({ path }) => path));
  const parents = new Set([...data, ...namedFolders].flatMap((path) => listAncestors(dirname(path))));
  const folders = [...namedFolders].filter((folder) => !parents.has(folder));
  return { disk, cwd, top, entry, searchPath, data, folders, warnings };
}

/** A project file's path in the sandbox. */
export function toSandboxPath({ top }: Pick<Layout, "top">, path: string): string {
  return path === top ? ROOT : `${ROOT}/${toRelative(top, path)}`;
}

/** The nearest folder, from `start` up, that holds all of these paths. */
function findTop(start: string, paths: readonly string[]): string {
  return paths.every((path) => isInside(start, path)) || start === dirname(start)
    ? start
    : findTop(dirname(start), paths);
}

/** Python skips a folder of `PYTHONPATH` that isn't there. */
function placeSearched(text: string): readonly string[] {
  const path = resolve(text);
  if (isInside(process.cwd(), path)) return [path];
  if (stat(path) === undefined) return [];
  if (!isAbsolute(text)) return [path];

  const advice = `To send what the program imports from it, write it as ${toRelative(process.cwd(), realpathSync(path)) || "."}.`;
  throw new FatalError("USAGE_FILE", `PYTHONPATH has ${text}, which is outside the project. ${advice}`);
}

function parseData(text: string, spelling: OptionSpelling): readonly Placed[] {
  const matches = isPattern(text) ? matching(text) : [];
  if (matches.length > 0) return matches.flatMap((match) => parseData(match, spelling));

  const { name, path: source } = parseNamedFile(text);
  if (isInside(resolve(source), process.cwd())) {
    const advice = "Name the files and folders that the program reads.";
    throw new FatalError("USAGE_FILE", `${spelling.option("data", text)} would send the whole project. ${advice}`);
  }
  return [{ path: place(source === text ? text : name, spelling), source: resolve(source) }];
}

/** An absolute path would put this computer's folders into the package, unless it's inside the project. */
function place(text: string, spelling: OptionSpelling): string {
  const path = resolve(text);
  if (!isAbsolute(text) || isInside(process.cwd(), path)) return path;

  const real = stat(dirname(path)) === undefined ? path : join(realpathSync(dirname(path)), basename(path));
  if (isInside(process.cwd(), real)) return real;

  throw new FatalError(
    "USAGE_FILE",
    `${text} is outside the project, which is the working directory. Run this in the project's folder. ` +
      `Data can also get a path in it: ${spelling.option("data", shellWord(`${basename(text)}=${text}`))}`,
  );
}

/** Lists a folder with what it holds, except hidden files, Python's caches and what could be a secret. */
function expand(placed: Placed, top: string, warnings: string[], above: readonly string[] = []): readonly Placed[] {
  if (stat(placed.source)?.isDirectory() !== true) return [placed];

  const all = listNames(placed.source);
  // One checkout may have kept the cache of a deleted package.
  if (above.length > 0 && all.join() === "__pycache__") return [];

  const listed = [...above, realpathSync(placed.source)];
  const inner = all.flatMap((name) => {
    if (name.startsWith(".") || name === "__pycache__") return [];

    const each = { path: join(placed.path, name), source: join(placed.source, name) };
    const isStray = lstatSync(each.source).isSymbolicLink() && !isSafeLink(each.source, top, listed);
    if (!isStray && !isSecretFile(name, each.source)) return expand(each, top, warnings, listed);

    const reason = isStray ? "it's a link to a place that you didn't name" : "it may hold a secret";
    warnings.push(`${toRelative(process.cwd(), each.path)} isn't sent, because ${reason}.`);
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
