import { basename, dirname, join } from "node:path";
import { stripComments } from "@quorate/core/internal";
import type { Disk } from "../disk.ts";
import { type Import, scanImports } from "./scan-imports.ts";

/** A module has a file, a namespace package has folders, and a regular package has both. */
export type FoundModule = { readonly file?: string; readonly folders: readonly string[] };

/** Finds one name in a search path, as Python's path finder does. */
export function findModule(disk: Disk, name: string, searchPath: readonly string[]): FoundModule | undefined {
  const portions: string[] = [];
  for (const base of searchPath.map((folder) => join(folder, name))) {
    if (disk.isFile(join(base, "__init__.py"))) return { file: join(base, "__init__.py"), folders: [base] };
    if (disk.isFile(`${base}.py`)) return { file: `${base}.py`, folders: [] };
    if (disk.isFolder(base)) portions.push(base);
  }
  return portions.length === 0 ? undefined : { folders: portions };
}

/** Follows a dotted name, and then the names after `import`. Returns each module that's found on the way. */
export function findModules(
  disk: Disk,
  parts: readonly string[],
  names: readonly string[],
  searchPath: readonly string[],
): readonly FoundModule[] {
  const [first, ...rest] = parts;
  if (first === undefined) return names.flatMap((name) => findModule(disk, name, searchPath) ?? []);

  const found = findModule(disk, first, searchPath);
  if (found === undefined) return [];

  const submodules = rest.length > 0 ? names : names.filter((name) => !defines(disk, found, name));
  return [found, ...findModules(disk, rest, submodules, found.folders)];
}

/** `from package import name` only loads a submodule if the package has no such attribute. */
function defines(disk: Disk, { file, folders }: FoundModule, name: string): boolean {
  if (file === undefined || folders.length === 0) return false;

  const source = disk.readText(file) as string;
  const isFromElsewhere = ({ module, names, when }: Import): boolean =>
    when === "load" && names.includes(name) && module.split(".").at(-1) !== basename(dirname(file));
  const definition = new RegExp(String.raw`^(${name} *(:[^=\n]+)?=(?!=)|(def|class) +${name}\b)`, "m");
  return scanImports(source).some(isFromElsewhere) || definition.test(stripComments(source, "py", () => "''"));
}
