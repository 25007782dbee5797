import { dirname, join } from "node:path";
import { isInside, toRelative } from "../disk.ts";
import type { Layout } from "../layout.ts";
import { findModule } from "./find-module.ts";
import { scanImports } from "./scan-imports.ts";

/** How Python starts a program. */
export type Start = {
  /** The name for `-m`. Undefined for a script. */
  readonly module: string | undefined;
  /** The start of `sys.path`. */
  readonly searchPath: readonly string[];
  readonly mayBeScript: boolean;
  readonly warnings: readonly string[];
};

/**
 * A package's module runs as with `-m`: one with a relative import, or beside an `__init__.py`. The latter is still a
 * script if it imports a neighbor by its bare name, or if `PYTHONPATH` has its folder.
 *
 * @param editable The folders of editable installs.
 */
export function chooseStart({ disk, cwd, entry, searchPath: stated }: Layout, editable: readonly string[]): Start {
  const folder = dirname(entry);
  const imports = scanImports(disk.readText(entry) as string);
  const script = { module: undefined, searchPath: [folder, ...stated], mayBeScript: false, warnings: [] };

  const base = [...stated, ...editable, cwd].find((each) => each !== folder && isInside(each, folder));
  const name = base && toRelative(base, entry).replace(/\.py$/, "");
  if (name === undefined || name.includes(".") || !entry.endsWith(".py")) return script;

  const module = { module: name.replaceAll("/", "."), searchPath: [cwd, ...stated] };
  const hasRelativeImport = imports.some(({ level }) => level > 0);
  if (!hasRelativeImport && (stated.includes(folder) || !disk.isFile(join(folder, "__init__.py")))) return script;

  const findFile = (top: string, searchPath: readonly string[]): string | undefined =>
    findModule(disk, top, searchPath)?.file;
  const tops = new Set(
    imports.flatMap(({ level, module: dotted }) => (level > 0 ? [] : (dotted.split(".")[0] as string))),
  );
  const neighbors = hasRelativeImport
    ? []
    : [...tops].filter((top) => ![undefined, entry].includes(findFile(top, [folder])));
  if (neighbors.some((top) => findFile(top, module.searchPath) === undefined)) return script;

  const warnings = neighbors.map((top) => {
    const [used, other] = [module.searchPath, [folder]].map((path) => toRelative(cwd, findFile(top, path) as string));
    return `The program is a package's module, so "import ${top}" gives ${used}. Run as a script, it would get ${other}.`;
  });
  return { ...module, mayBeScript: !hasRelativeImport, warnings };
}
