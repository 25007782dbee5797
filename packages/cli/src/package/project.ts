import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { FatalError, shellWord } from "@quorate/core/internal";
import { filesIn, isFolder } from "@quorate/core/internal/node";
import * as z from "zod";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { readJsonFile } from "../input/json-file.ts";
import { packageFolder } from "../paths.ts";
import type { PackageOptions } from "./package-options.ts";

/** A folder's `quorate.json`: its program, and the options for `quorate job run`. */
export type Project = {
  readonly title?: string | undefined;
  readonly program: string;
  readonly runtime?: string | undefined;
  readonly data?: readonly string[] | undefined;
  readonly stdin?: string | undefined;
  readonly args?: readonly string[] | undefined;
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly fuel?: number | undefined;
  readonly memory?: string | undefined;
  readonly output?: string | undefined;
  readonly wallTime?: string | undefined;
  /** The JavaScript or TypeScript entry point to bundle into the program. */
  readonly source?: string | undefined;
  /** The shell command that builds the program. */
  readonly build?: string | undefined;
  /** A file with the expected result. */
  readonly expected?: string | undefined;
};

export const PROJECT_FILE = "quorate.json";

/** The folder of example projects. */
export const examples: string = fileURLToPath(new URL("examples/", packageFolder));

const text = z.string().min(1);
const schema: z.ZodType<Project> = z.strictObject({
  title: text.optional(),
  program: text,
  runtime: text.optional(),
  data: z.array(text).optional(),
  stdin: text.optional(),
  args: z.array(z.string()).optional(),
  env: z.record(text, z.string()).optional(),
  fuel: z.int().positive().optional(),
  memory: text.optional(),
  output: text.optional(),
  wallTime: text.optional(),
  source: text.optional(),
  build: text.optional(),
  expected: text.optional(),
});

/**
 * Reads a folder's project file, or returns undefined if the path isn't a project.
 *
 * @throws FatalError `USAGE_PROJECT`, `USAGE_FILE`
 */
export function findProject(folder: string): Project | undefined {
  const file = join(folder, PROJECT_FILE);
  if (!existsSync(file)) return undefined;
  const { data, error } = schema.safeParse(readJsonFile(file, "description of a package"));
  if (data !== undefined) return data;
  throw new FatalError("USAGE_PROJECT", `${file} is not usable:\n${z.prettifyError(error)}\nCorrect these fields.`);
}

/**
 * The program path and options that a project stands for. Command-line options take precedence.
 *
 * @throws FatalError `USAGE_PROJECT` for a file outside the folder, which the project's author must not reach.
 */
export function getProjectOptions<Options extends PackageOptions>(
  folder: string,
  project: Project,
  typed: Options,
): { readonly program: string; readonly options: Options } {
  const { runtime, data, stdin, args, env, fuel, memory, output, wallTime } = project;
  const inside = (path: string): string => resolveInside(folder, path);
  const getData = (path: string): string => {
    const whole = join(folder, path);
    if (!isFolder(whole)) return inside(path);
    for (const file of filesIn(whole)) inside(relative(folder, file));
    return whole;
  };
  const own = {
    runtime,
    data: data?.map(getData),
    stdin: stdin && inside(stdin),
    arg: args,
    env: env && Object.entries(env).map(([name, value]) => `${name}=${value}`),
    fuel: fuel && String(fuel),
    memory,
    output,
    wallTime,
  };
  return {
    program: inside(project.program),
    options: { ...omitUndefined(own), ...omitUndefined(typed) } as object as Options,
  };
}

/** Extensions of source files. */
const SOURCE = /\.([cm]?[jt]s|[ch](pp)?|rs|go|zig)$/;
/** Files that were copied or checked out together have modification times at most this far apart. */
const MTIME_TOLERANCE_MS = 2_000;

/** Returns a warning if a project's source changed after its program was built. */
export function getStaleBuildWarnings(folder: string, { program, source, build }: Project): readonly string[] {
  if (source === undefined && build === undefined) return [];
  const getTime = (path: string): number => statSync(join(folder, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const changed = [".", "src", dirname(source ?? ".")]
    .filter((place) => isFolder(join(folder, place)))
    .flatMap((place) => readdirSync(join(folder, place)).map((name) => join(place, name)))
    .find((path) => SOURCE.test(path) && getTime(path) > getTime(program) + MTIME_TOLERANCE_MS);
  if (changed === undefined) return [];
  return [
    `${changed} is newer than ${program}, so this is the program without your changes. Build it first: ` +
      `quorate package build ${shellWord(folder)}`,
  ];
}

/**
 * Resolves a path relative to a project's folder.
 *
 * @param mayBeMissing - True for a file that is still to be written.
 * @throws FatalError `USAGE_PROJECT` if it's missing or outside the folder, including through a symlink.
 */
export function resolveInside(folder: string, path: string, mayBeMissing: boolean = false): string {
  const file = join(folder, path);
  const refuse = (why: string): never => {
    throw new FatalError("USAGE_PROJECT", `${join(folder, PROJECT_FILE)} names ${path}, ${why}`);
  };
  let there = file;
  while (!existsSync(there)) there = dirname(there);
  const way = relative(realpathSync(folder), realpathSync(there));
  if (/^\.\.([\\/]|$)/.test(way) || isAbsolute(way)) refuse("which is outside the folder. Copy it there.");
  if (isFolder(file)) refuse("which is a folder. Name the files in it.");
  if (there !== file && !mayBeMissing)
    refuse(`which isn't there. If it has to be built: quorate package build ${shellWord(folder)}`);
  return file;
}
