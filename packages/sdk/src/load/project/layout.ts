// What a call names: the program and its data, each at its own path.
import { dirname, join, resolve } from "node:path";
import { FatalError, utf8 } from "@quorate/core/internal";
import { toStdinName } from "@quorate/sandbox/internal/project";
import { encodeFiles } from "../../common/encode-files.ts";
import { JAVASCRIPT_ABI } from "../../orders/abi/javascript.ts";
import { PYTHON_ABI } from "../../orders/abi/python.ts";
import type { ProgramSource } from "../types.ts";
import type { Computer } from "./computer.ts";
import { Disk, isInside, toRelative } from "./disk.ts";
import type { Language } from "./language.ts";

/** Where the sandbox has the project. */
export const ROOT = "/project";

/** All paths are absolute, on this computer. */
export type Layout = {
  readonly disk: Disk;
  /** Undefined if the project is exactly the given files. */
  readonly computer?: Computer;
  readonly language: Language;
  /** Where the program starts: the caller's working directory, unless the program has a folder of its own. */
  readonly cwd: string;
  /** That folder, or the one above it that the call reaches with `..`. */
  readonly top: string;
  readonly entry: string;
  /** Where the entry finds the ABI helper of its language. */
  readonly helper: string | undefined;
  /** Whether the program gets only what `python` or `node` would give it. */
  readonly isAsNative: boolean;
  /** The folders of `PYTHONPATH`. */
  readonly searchPath: readonly string[];
  readonly data: ReadonlySet<string>;
  /** The data that the call gives by its content. */
  readonly inMemory: ReadonlySet<string>;
  /** The files and folders that the call names, by the path that the program has them at. */
  readonly named: ReadonlyMap<string, string>;
  /** The empty folders among the data. Any other is there anyway, so naming it doesn't change the package. */
  readonly folders: readonly string[];
  /** Standard input, and the path that it has if the program finds it among its files. */
  readonly stdin: { readonly path: string; readonly content: Uint8Array } | undefined;
  /** The files of data folders that aren't sent, with the reason. */
  readonly leftOut: ReadonlyMap<string, string>;
};

const HELPERS = { python: ["quorate_abi.py", PYTHON_ABI], javascript: ["quorate-abi.js", JAVASCRIPT_ABI] } as const;

/**
 * Lays out a project that is exactly the call's `files`, which have its program and its standard input.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function giveLayout(source: ProgramSource, language: Language): Layout {
  const cwd = resolve(ROOT);
  const disk = new Disk();
  const given = listGivenFiles(source, language).map(([name, content]) => [placeName(cwd, name), content] as const);
  for (const [path, content] of given) disk.give(path, content);

  const entry = placeName(cwd, source.program);
  const stdin = source.stdin === undefined ? undefined : encodeFiles(source.files ?? {}).get(source.stdin);
  return {
    ...{ disk, language, cwd, top: cwd, entry },
    helper: source.project ? undefined : giveHelper(disk, language, entry),
    isAsNative: source.project === true,
    searchPath: listSearched(source, language).map((name) => placeName(cwd, name)),
    data: new Set(given.map(([path]) => path).sort()),
    inMemory: new Set(given.map(([path]) => path)),
    named: new Map(),
    folders: [],
    stdin: stdin && { path: resolve(cwd, source.stdin as string), content: stdin },
    leftOut: new Map(),
  };
}

/** The call's `files`, without one that only stands for standard input. */
export function listGivenFiles(
  { files = {}, stdin }: ProgramSource,
  language: Language,
): readonly (readonly [name: string, content: Uint8Array])[] {
  const isOnlyStdin = (name: string): boolean => language !== "other" && name === stdin && name === toStdinName(name);
  return [...encodeFiles(files)].filter(([name]) => !isOnlyStdin(name));
}

/** The folders of `PYTHONPATH`, as they were stated. */
export function listSearched({ env }: ProgramSource, language: Language): readonly string[] {
  return language === "python" ? (env?.PYTHONPATH?.split(":").filter(Boolean) ?? []) : [];
}

/** Puts the ABI helper beside the entry, unless the project has its own. It's only sent if it's imported. */
export function giveHelper(disk: Disk, language: Language, entry: string): string | undefined {
  if (language === "other") return undefined;

  const [name, source] = HELPERS[language];
  const path = join(dirname(entry), name);
  if (disk.isFile(path)) return undefined;

  disk.give(path, utf8(source));
  return path;
}

/** A project file's path in the sandbox. */
export function toSandboxPath({ top }: Pick<Layout, "top">, path: string): string {
  return path === top ? ROOT : `${ROOT}/${toRelative(top, path)}`;
}

function placeName(cwd: string, name: string): string {
  const path = resolve(cwd, name);
  if (isInside(cwd, path) && !name.startsWith("/")) return path;
  throw new FatalError("USAGE_FILE", `${JSON.stringify(name)} leads out of the project. Use a path inside it.`);
}
