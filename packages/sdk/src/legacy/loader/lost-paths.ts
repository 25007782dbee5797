// A released call puts a script, and each data file or folder, in `/` under its last name. This searches the program's
// text for signs that it then finds other files than on this computer. It only warns, so it can be refined.
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import type { Package } from "@quorate/core";
import { toPackageName } from "@quorate/core/internal/node";
import type { OptionSpelling } from "../../load/types.ts";
import { canBeProject, type LocalLayout, type LocalSource, listSources } from "./local-sources.ts";

const OWN_PATH =
  /\b__(file__|FILE__|dir__|dirname\b|filename\b)|\bimport\.meta\.(url|dirname|filename)\b|\}\s*=\s*import\.meta\b|\bsys\.(argv|path)\[0\]|\bprocess\.argv\[1\]|\barg\[0\]|\bdebug\.getinfo\b/;
/** Lines that only ask whether a script was started directly, or what it's called. */
const OWN_NAME =
  /^.*(\b(__FILE__|import\.meta\.url|process\.argv\[1\])\)? *[!=]==|[!=]==? *(\w+\()?(__FILE__|import\.meta\.url|process\.argv\[1\])|__FILE__ *==|\b[Uu]sage\b).*$/gm;
const LISTS_FOLDER = /\b(listdir|scandir|iterdir|walk|[ir]?glob(Sync)?|(read|open)dir(Sync)?|Dir)\b/;
const JOINS_PATHS =
  /\b(path\w*(\.default)?|File)\.(join|resolve)\b|(?<![.\w])(join|resolve)\(|\b(Path|chdir|is_?dir|exists(Sync)?)\(|["'}]\/[\w${]|\/["']/;
/** A line's strings, except for keys as in `row["data"]`, `{"data": 1}` and `on("data")`. */
const STRING = /(?<key>[\w\])]\[|\.(?:get|on|once|add_argument)\()?(["'`])(?<text>(?:(?!\2).){0,300})\2(?<colon>:)?/g;
const SETTINGS_FILE = /\.(json|ya?ml|toml|ini|cfg)$/i;
const MAX_SETTINGS_BYTES = 65_536;
const MAX_EXAMPLES = 3;

/** By language, how a script names a module beside it, and the files that this can mean. */
const IMPORTS: Readonly<Record<string, readonly [pattern: RegExp, endings: readonly string[]]>> = {
  py: [/(?:^|[:;])[ \t]*(?:from|import) +(\w+(?:, *\w+)*)/gm, [".py", "/__init__.py"]],
  js: [/\b(?:from|import|require)\s*\(?\s*["'](\.[^"'\n]+)["']/g, ["", ".js", ".json", ".cjs", "/index.js"]],
  rb: [/\brequire_relative[ (]*["']([^"'\n]+)["']/g, ["", ".rb"]],
};

/**
 * Warns about the files that lose their paths, where that could change what the program finds.
 *
 * @param pkg Without an interpreter.
 */
export function findLostPaths(pkg: Package, layout: LocalLayout, spelling: OptionSpelling): readonly string[] {
  const { root, program, paths } = layout;
  const hasMoved = ([name, path]: readonly [string, string]): boolean => path !== join(root, name);
  if (!layout.isBundle && ![...paths].some(hasMoved)) return [];

  const sources = listSources(pkg.files, layout);
  const show = (path: string): string => {
    const fromHere = relative(".", path);
    return toPackageName(fromHere.startsWith("..") ? path : fromHere);
  };
  const scripts = sources
    .filter((source) => mayMissNeighbors(source, layout))
    .map(({ name, path = "" }) => `${show(path)} runs as /${name}, but looks for files beside itself`);
  const data = listMentionedFolders(pkg, sources, layout).map(
    ([name, path]) => `${show(path)} arrives as ${name}, but the program mentions its folder`,
  );

  const causes = [...new Set([...scripts, ...data])].slice(0, MAX_EXAMPLES);
  if (causes.length === 0) return [];

  const remedy = canBeProject(program)
    ? `To keep every path, use the ${spelling.option("project")} option in the project's folder.`
    : `Start the job in the script's folder, and keep a file's path with ${spelling.option("data", "PATH=PATH")}.`;
  return [`${causes.join(". ")}. So it may find other files than on your computer, and give another result. ${remedy}`];
}

/** A file in a folder that was sent whole keeps its neighbors. */
function mayMissNeighbors({ name, path, language, code }: LocalSource, layout: LocalLayout): boolean {
  const { root, paths, program, isBundle } = layout;
  if (path === undefined || name.includes("/") || dirname(path) === root) return false;

  const folder = dirname(path);
  const sent = [...paths].filter(([other]) => other !== name && other !== program);
  const isMisplaced = (near: string): boolean => {
    const local = resolve(folder, near);
    const isInPlace = ([other, from]: readonly [string, string]): boolean =>
      from === join(folder, other) && `${from}${sep}`.startsWith(`${local}${sep}`);
    return existsSync(local) && ![...paths].some(isInPlace);
  };

  const [pattern, endings = []] = (isBundle && name === program ? undefined : IMPORTS[language]) ?? [];
  // Python only searches the folder of the script that was started.
  const imports = pattern && (language !== "py" || name === program) ? [...code.matchAll(pattern)] : [];
  const modules = imports.flatMap(([, names = ""]) => names.split(/, */));
  const isLost = (module: string): boolean => endings.some((ending) => isMisplaced(module + ending));
  if (modules.some(isLost)) return true;

  if (!OWN_PATH.test(code.replace(OWN_NAME, ""))) return false;
  if (LISTS_FOLDER.test(code) || sent.some(([other, from]) => from !== join(folder, other))) return true;

  const named = listStrings(code).filter((text) => /\w/.test(text) && !text.includes("\0"));
  return named.some((text) => isMisplaced(text.replace(/^(\$?\{[^}]*\})?\//, "")));
}

/** The data that lost a folder which the program's code, settings or arguments name. One entry for each folder. */
function listMentionedFolders(
  { manifest, files }: Package,
  sources: readonly LocalSource[],
  { root, program, paths }: LocalLayout,
): (readonly [name: string, path: string])[] {
  const moved = new Map<string, readonly [string, string]>();
  for (const [name, path] of paths) {
    const folder = resolve(path, ...name.split("/").map(() => ".."));
    const [top = ""] = relative(folder, path).split(sep);
    if (name === program || folder === root || moved.has(folder)) continue;
    moved.set(folder, [name.split("/")[0] ?? "", join(folder, top)]);
  }
  if (moved.size === 0) return [];

  const code = sources.map(({ code }) => code).join("\n");
  const settings = [...files]
    .filter(([name, { length }]) => SETTINGS_FILE.test(name) && length <= MAX_SETTINGS_BYTES)
    .flatMap(([, bytes]) => new TextDecoder().decode(bytes).split(/[\s"'=,]+/))
    .filter((text) => text.includes("/"));
  const args = [...manifest.args, ...Object.values(manifest.env)].flatMap((text) => text.split("="));

  const isListing = LISTS_FOLDER.test(code);
  // Otherwise, a word without a slash isn't a folder.
  const joinsPaths = isListing || JOINS_PATHS.test(code);
  const texts = [...listStrings(code).filter((text) => joinsPaths || text.includes("/")), ...settings, ...args];
  const segments = new Set(texts.filter((text) => !text.includes("://")).flatMap((text) => text.split(/[\\/]/)));

  // `data/x.csv` still opens `x.csv`, unless the job has such a folder.
  const hasAlias = !isListing && ![...files.keys()].some((name) => name.startsWith("data/"));
  return [...moved]
    .filter(([folder]) => {
      const lost = relative(root, folder);
      return !(lost === "data" && hasAlias) && segments.has(lost.split(sep).at(-1) ?? "");
    })
    .map(([, example]) => example);
}

function listStrings(code: string): readonly string[] {
  return [...code.matchAll(STRING)].flatMap(({ groups = {} }) => {
    const { key, text = "", colon } = groups;
    return (key ?? colon) === undefined || text.includes("/") ? text : [];
  });
}
