import { dirname, resolve } from "node:path";
import { type Package, stripComments } from "@quorate/core/internal";

type Language = Parameters<typeof stripComments>[1];

/** Where a package's files are on this computer. All paths are absolute. */
export type LocalLayout = {
  /** The folder that the program would be started in. */
  readonly root: string;
  /** The program's name in the package. */
  readonly program: string;
  /** By their names in the package. A bundle has the path of its entry. */
  readonly paths: ReadonlyMap<string, string>;
  readonly isBundle: boolean;
};

/** One of the user's source files, without its comments. */
export type LocalSource = {
  /** The name in the package of the file that holds it. */
  readonly name: string;
  readonly path: string | undefined;
  readonly language: Language;
  readonly code: string;
};

/** esbuild puts a module's path above its code. */
const MODULE_HEADING = /^\/\/ (\S.*\.\w+|absent:\S+)$/m;
/** Anything longer is data, such as an SQL dump, and would take long to search. */
const MAX_SOURCE_BYTES = 1_000_000;

/** Lists the scripts among a program's files. A bundle counts as its modules, without those from npm. */
export function listSources(files: Package["files"], { program, paths, isBundle }: LocalLayout): LocalSource[] {
  return [...files].flatMap(([name, bytes]) => {
    const language = getLanguage(name);
    const isSplit = isBundle && name === program;
    if (language === undefined || (bytes.length > MAX_SOURCE_BYTES && !isSplit)) return [];

    const [text, path] = [new TextDecoder().decode(bytes), paths.get(name)];
    const modules = isSplit && path ? splitBundle(text, dirname(path)) : [{ path, text }];
    return modules.map(({ path, text }) => ({ name, path, language, code: stripComments(text, language) }));
  });
}

function getLanguage(name: string): Language | undefined {
  return /\.[cm]?(js|py|rb|lua|sql)$/.exec(name.toLowerCase())?.[1] as Language | undefined;
}

/** Whether `project` can run this file. */
export function canBeProject(name: string): boolean {
  return /\.([cm]?js|py)$/i.test(name);
}

function splitBundle(bundle: string, folder: string): { path: string; text: string }[] {
  const [, ...parts] = bundle.split(MODULE_HEADING);
  return parts.flatMap((heading, at) =>
    at % 2 === 1 || /(^|\/)node_modules\/|^absent:/.test(heading)
      ? []
      : { path: resolve(folder, heading), text: parts[at + 1] ?? "" },
  );
}
