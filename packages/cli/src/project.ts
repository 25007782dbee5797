import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { FatalError, shellWord } from "@quorate/core";
import { filesIn, isFolder } from "@quorate/core/node";
import * as z from "zod";
import { given } from "./given.ts";
import type { PackageOptions } from "./job-files.ts";
import { readJsonFile } from "./json-file.ts";

/** What makes a folder a package: the program, and what `quorate job run` would be told of it. */
export type Project = {
  /** What it does, for people. */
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
  /** The program is made of this JavaScript or TypeScript, with all that it imports. */
  readonly source?: string | undefined;
  /** The program is made by this command. */
  readonly build?: string | undefined;
  /** File with the result that it gives. */
  readonly expected?: string | undefined;
};

/** Name of the file that says so. */
export const PROJECT_FILE = "quorate.json";

/** Folder of the examples: beside the source, and beside what is installed. */
export const examples: string = fileURLToPath(new URL("../examples/", import.meta.url));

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
 * Reads what a folder says of its program.
 *
 * @param folder - Any path.
 * @returns Undefined when the path is no folder of a package.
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
 * The options that a folder stands for.
 *
 * @param folder - Of the package.
 * @param project - What it says.
 * @param typed - Options that count more.
 * @returns The path of the program, and its options.
 * @throws FatalError `USAGE_PROJECT` when a file lies elsewhere: whoever wrote the folder has no business there.
 */
export function optionsOfProject<Options extends PackageOptions>(
  folder: string,
  project: Project,
  typed: Options,
): { readonly program: string; readonly options: Options } {
  const { runtime, data, stdin, args, env, fuel, memory, output, wallTime } = project;
  const inside = (path: string): string => insideOf(folder, path);
  const dataOf = (path: string): string => {
    const whole = join(folder, path);
    if (!isFolder(whole)) return inside(path);
    for (const file of filesIn(whole)) inside(relative(folder, file));
    return whole;
  };
  const own = {
    runtime,
    data: data?.map(dataOf),
    stdin: stdin && inside(stdin),
    arg: args,
    env: env && Object.entries(env).map(([name, value]) => `${name}=${value}`),
    fuel: fuel && String(fuel),
    memory,
    output,
    wallTime,
  };
  return { program: inside(project.program), options: { ...given(own), ...given(typed) } as object as Options };
}

/** Extensions of what programs are built from. */
const SOURCE = /\.([cm]?[jt]s|[ch](pp)?|rs|go|zig)$/;
/** Files that were copied or checked out together are no further apart, milliseconds. */
const TOGETHER_MS = 2_000;

/**
 * Says so if a folder's source was changed after its program was built.
 *
 * @param folder - Of the package.
 * @param project - What it says.
 * @returns One warning, or none.
 */
export function staleBuild(folder: string, { program, source, build }: Project): readonly string[] {
  if (source === undefined && build === undefined) return [];
  const timeOf = (path: string): number => statSync(join(folder, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const changed = [".", "src", dirname(source ?? ".")]
    .filter((place) => isFolder(join(folder, place)))
    .flatMap((place) => readdirSync(join(folder, place)).map((name) => join(place, name)))
    .find((path) => SOURCE.test(path) && timeOf(path) > timeOf(program) + TOGETHER_MS);
  if (changed === undefined) return [];
  return [
    `${changed} is newer than ${program}, so this is the program without your changes. Build it first: quorate package build ${shellWord(folder)}`,
  ];
}

/**
 * Path of a file that a package names, by way of its folder.
 *
 * @param folder - Of the package.
 * @param path - As the package names it.
 * @param mayBeMissing - Whether it's still to be written.
 * @throws FatalError `USAGE_PROJECT` when it lies elsewhere, also by a link, or is missing.
 */
export function insideOf(folder: string, path: string, mayBeMissing: boolean = false): string {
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
