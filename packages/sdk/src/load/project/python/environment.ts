// A project's virtual environment, as its installer recorded it.
import { lstatSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { isInside, listAncestors } from "../disk.ts";
import { listNames, stat } from "../local-files.ts";

export type Distribution = {
  /** Normalized, such as `pyyaml`. */
  readonly name: string;
  readonly version: string;
  /** Its `.dist-info` folder. */
  readonly metadata: string;
  /** Its top-level modules and packages. */
  readonly modules: readonly string[];
  /** The distributions that it needs without any extra. */
  readonly requires: readonly string[];
  /** What it adds to `sys.path`, if it's an editable install. */
  readonly paths: readonly string[];
  /** The groups of its entry points, except commands. */
  readonly pluginGroups: readonly string[];
};

export type Environment = {
  readonly folder: string;
  readonly sitePackages: string;
  readonly distributions: readonly Distribution[];
  /** The project's folders that an editable install adds to `sys.path`. */
  readonly editablePaths: readonly string[];
  /** Such folders outside the project. */
  readonly outsidePaths: readonly string[];
  /** The links in `site-packages` that an editable install has made. */
  readonly links: readonly string[];
};

/** The active environment, or else the nearest `.venv`, `venv` or `env`, up to the repository's root. */
export function findEnvironment({ cwd, top }: Record<"cwd" | "top", string>): Environment | undefined {
  // biome-ignore lint/plugin: it says which `python` the caller's shell runs.
  const active = process.env.VIRTUAL_ENV;
  const repository = listAncestors(cwd).find((folder) => stat(join(folder, ".git")) !== undefined);
  const places = listAncestors(cwd).filter((folder) => repository === undefined || isInside(repository, folder));
  const own = places.flatMap((folder) => [".venv", "venv", "env"].map((name) => join(folder, name)));
  const folder = [...(active ? [resolve(active)] : []), ...own].find((each) => stat(join(each, "pyvenv.cfg")));
  if (folder === undefined) return undefined;

  const sitePackages = findSitePackages(folder);
  const names = listNames(sitePackages);
  const links = listSourceLinks(sitePackages);
  const linkedPaths = links.map((link) => findLinkRoot(sitePackages, link));
  const addedPaths = [...names.flatMap((name) => listAddedPaths(sitePackages, name)), ...linkedPaths].filter(
    (path) => !isInside(folder, path) && stat(path)?.isDirectory(),
  );

  return {
    folder,
    sitePackages,
    distributions: names
      .filter((name) => name.endsWith(".dist-info"))
      .map((name) => readDistribution(sitePackages, name)),
    editablePaths: addedPaths.filter((path) => isInside(top, path)),
    outsidePaths: addedPaths.filter((path) => !isInside(top, path)),
    links,
  };
}

/** An environment that was made again with another Python keeps the old one's folder. */
function findSitePackages(folder: string): string {
  const version = /^version(?:_info)? *= *(\d+\.\d+)/m.exec(readText(join(folder, "pyvenv.cfg")))?.[1];
  const names = listNames(join(folder, "lib"));
  const own = names.filter((name) => /\d+\.\d+/.exec(name)?.[0] === version);

  const found = (own.length > 0 ? own : names).map((name) => join(folder, "lib", name, "site-packages")).findLast(stat);
  return found ?? join(folder, "Lib", "site-packages");
}

/** PEP 503. */
export function normalizeName(name: string): string {
  return name.toLowerCase().replaceAll(/[-_.]+/g, "-");
}

/** The name at the start of a requirement, such as `pandas>=2`. */
export function parseRequirement(text: string): string | undefined {
  const name = /^\s*([A-Za-z0-9][\w.-]*)\s*(?:[[(<>=!~;@#\\]|$)/.exec(text)?.[1];
  return name && normalizeName(name);
}

function readDistribution(sitePackages: string, folder: string): Distribution {
  const metadata = join(sitePackages, folder);
  const [name = "", version = ""] = folder.replace(/\.dist-info$/, "").split("-");
  const record = readText(join(metadata, "RECORD"));
  const modules = record.match(/^(?!__editable__)\w+(?=\.py,|\/.*\.py,)/gm) ?? [];
  const paths = (record.match(/^[^\s/,]+(?=,)/gm) ?? []).flatMap((file) => listAddedPaths(sitePackages, file));

  const [headers = ""] = readText(join(metadata, "METADATA")).split(/\r?\n\r?\n/);
  const requirements = headers.match(/(?<=^Requires-Dist:).*/gm) ?? [];
  const requires = requirements.flatMap((text) => (/\bextra\s*==/.test(text) ? [] : (parseRequirement(text) ?? [])));
  const pluginGroups = readText(join(metadata, "entry_points.txt")).match(/(?<=^\[)(?!\w+_scripts\])[^\]\n]+/gm) ?? [];
  return {
    name: normalizeName(name),
    version,
    metadata,
    modules: [...new Set(modules)],
    requires,
    paths,
    pluginGroups,
  };
}

/** A `.pth` file lists folders, or starts setuptools' finder, which maps names to them. */
function listAddedPaths(sitePackages: string, name: string): readonly string[] {
  const read = (): string => readText(join(sitePackages, name));
  if (name.endsWith(".pth"))
    return (read().match(/^(?!import\s|#)\S.*/gm) ?? []).map((line) => resolve(sitePackages, line.trim()));
  if (!/^__editable__.*_finder\.py$/.test(name)) return [];

  const mapping = /^MAPPING\b.*/m.exec(read())?.[0] ?? "";
  return Array.from(mapping.matchAll(/'\w+': '([^']+)'/g), ([, path = ""]) => dirname(resolve(path)));
}

/** Finds the modules that are links into a source tree, as flit makes them, also inside namespace packages. */
function listSourceLinks(sitePackages: string, folder: string = sitePackages): readonly string[] {
  const modules = listNames(folder).filter((name) => /^(?!__)\w+(\.py)?$/.test(name));

  return modules.flatMap((name) => {
    const path = join(folder, name);
    if (stat(path) === undefined) return [];
    if (!lstatSync(path).isSymbolicLink())
      return stat(join(path, "__init__.py")) ? [] : listSourceLinks(sitePackages, path);

    // uv can link to its own store, which has each package's metadata.
    const isInStore = listNames(findLinkRoot(sitePackages, path)).some((each) => each.endsWith(".dist-info"));
    return isInStore ? [] : [path];
  });
}

/** The folder that is as far above a link's target as `site-packages` is above the link. */
function findLinkRoot(sitePackages: string, link: string): string {
  return join(realpathSync(link), relative(link, sitePackages));
}

function readText(file: string): string {
  return stat(file)?.isFile() ? readFileSync(file, "utf8") : "";
}
