import { basename, dirname, join } from "node:path";
import { shellWord } from "@quorate/core/internal";
import { type CodeFile, toText } from "@quorate/sandbox/internal/project";
import { unzipSync } from "fflate";
import type { OptionSpelling } from "../../types.ts";
import { byPath, COMPILED, type Collected, toContent } from "../collected.ts";
import { isInside, listAncestors, toRelative } from "../disk.ts";
import { type Layout, toSandboxPath } from "../layout.ts";
import { maySendPython } from "../may-send.ts";
import { chooseStart, type Start } from "./choose-start.ts";
import type { Distribution, Environment } from "./environment.ts";
import { findModule, findModules } from "./find-module.ts";
import { type Import, scanImports } from "./scan-imports.ts";
import { BUILT_IN_MODULES, STANDARD_MODULES } from "./standard-library.ts";

/** Where the sandbox has the dependencies. */
export const SITE_PACKAGES = "/.venv/site-packages";

/** Modules, and the metadata that names entry points. */
const CODE = /\.py$|\.(dist|egg)-info[\\/]/;
/** The larger interpreter has these. */
const SANDBOX_MODULES = ["numpy", "pandas"];
/** What pandas imports when it's asked for a workbook or for Markdown. */
const PANDAS_EXTRAS = ["odf", "openpyxl", "tabulate", "xlrd", "xlsxwriter"];
/** The launcher has these. */
const KECCAK = /^(Crypto(dome)?\.Hash\.keccak|sha3)(\.|$)/;
const TEST_FOLDERS = ["test", "tests", "SelfTest"];
/** Its other files differ between installers and between computers. */
const METADATA_FILES = ["METADATA", "entry_points.txt"];

/** Whose import is followed. Only the program's brings more of the project's files. */
type Importer = "program" | "data" | "dependency";

/**
 * Collects a program, what it imports, and the code among its data. A dependency comes whole, without its compiled
 * parts and its tests.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function collectPython(layout: Layout, spelling: OptionSpelling): Collected {
  const environment = layout.computer?.findEnvironment(layout);
  // A dependency is sent whole, so a source tree has to be found in its own place.
  for (const link of environment?.links ?? []) layout.disk.hide(link);

  const start = chooseStart(layout, environment?.editablePaths ?? []);
  return new Collector(layout, environment, start).collect(spelling);
}

class Collector {
  readonly #layout: Layout;
  readonly #environment: Environment | undefined;
  readonly #start: Start;
  readonly #code = new Set<string>();
  /** The dependencies' modules that are imported. */
  readonly #reached = new Set<string>();
  /** The dependencies' top-level names. */
  readonly #packages = new Set<string>();
  readonly #distributions = new Set<Distribution>();
  readonly #notFound = new Set<string>();
  readonly #libraries = new Set<string>();

  constructor(layout: Layout, environment: Environment | undefined, start: Start) {
    this.#layout = layout;
    this.#environment = environment;
    this.#start = start;
  }

  collect(spelling: OptionSpelling): Collected {
    const { disk, entry, cwd, data, folders } = this.#layout;
    const { module, searchPath, mayBeScript, warnings } = this.#start;

    this.#addOwn(entry, "program");
    if (module !== undefined) this.#follow(entry, { level: 0, module, names: [] }, "program");
    for (const file of data) if (CODE.test(file)) this.#addOwn(file, "data");

    const mentionsExtras = [...this.#code].some((file) => /excel|markdown/i.test(disk.readText(file) as string));
    if (this.#libraries.size > 0 && mentionsExtras) for (const name of PANDAS_EXTRAS) this.#addInstalled(name);

    // A package may ask for its own version.
    const { distributions = [], editablePaths = [] } = this.#environment ?? {};
    const hasCodeIn = (folder: string): boolean => [...this.#code].some((file) => isInside(folder, file));
    for (const each of distributions) if (each.paths.some(hasCodeIn)) this.#distributions.add(each);

    const inSandbox = (path: string): string => toSandboxPath(this.#layout, path);
    const own = [...this.#code].map((file) => ({ path: inSandbox(file), source: toContent(disk.read(file), true) }));
    const wheels = this.#listWheels();
    const installed = [...this.#listInstalledFiles(), ...wheels.flatMap((wheel) => listMetadata(disk.read(wheel)))];
    const notFound = [...this.#notFound];
    // Nothing here says which modules a wheel has.
    const mayBeDeclared = wheels.length === 0 ? notFound : [];
    return {
      project: {
        language: "python",
        entry: inSandbox(entry),
        module,
        cwd: inSandbox(cwd),
        searchPath: [
          ...new Set([
            ...searchPath.map(inSandbox),
            ...wheels.map(inSandbox),
            SITE_PACKAGES,
            ...editablePaths.map(inSandbox),
          ]),
        ],
        folders: folders.map(inSandbox).sort(),
        files: [...own.sort(byPath), ...installed.sort(byPath)],
      },
      code: this.#code,
      dependencies: this.#listDependencies(),
      missing: this.#layout.computer?.findMissing(this.#layout, this.#environment, mayBeDeclared, spelling) ?? [],
      notFound: notFound.map((imported) => ({ imported, message: this.#describeNotFound(imported) })),
      command: `python ${module === undefined ? shellWord(toRelative(cwd, entry)) : `-m ${shellWord(module)}`}`,
      warnings,
      mayBeScript,
      oneFile: installed.length + wheels.length === 0 ? this.#listOneFile() : undefined,
      mounts: new Map(this.#environment && [[SITE_PACKAGES, this.#environment.sitePackages]]),
      libraries: [...this.#libraries],
      needsPandas: this.#libraries.size > 0 || installed.some((file) => this.#importsSandboxModule(file)),
      installedVersions: new Map(distributions.map(({ name, version }) => [name, version])),
      plugins: this.#listPlugins([...own, ...installed]),
    };
  }

  /** The interpreter imports from these archives itself. Of numpy and pandas, only its own can run. */
  #listWheels(): readonly string[] {
    const { data, isAsNative } = this.#layout;
    return isAsNative ? [] : [...data].filter((file) => /^(?!numpy-|pandas-).*\.whl$/.test(basename(file)));
  }

  /** A script named like a standard module would replace that for its launcher. */
  #listOneFile(): Collected["oneFile"] {
    const { entry, helper, cwd, disk, searchPath } = this.#layout;
    const isAlone = [...this.#code].every((file) => file === entry || file === helper);
    const isPlain = this.#start.module === undefined && searchPath.length === 0;
    if (!isAlone || !isPlain || STANDARD_MODULES.has(basename(entry, ".py"))) return undefined;

    return new Map([...this.#code].map((file) => [toRelative(cwd, file), disk.read(file)]));
  }

  /** A package without a record of its installer only has its name. */
  #listDependencies(): readonly string[] {
    const distributions = [...this.#distributions];
    const unrecorded = [...this.#packages].filter(
      (name) => !distributions.some(({ modules }) => modules.includes(name)),
    );
    return [...distributions.map(({ name, version }) => `${name} ${version}`), ...unrecorded];
  }

  /** The packages that aren't sent, and that have entry points in a group which the sent code mentions. */
  #listPlugins(files: readonly CodeFile[]): readonly string[] {
    const texts = files.flatMap(({ path, source }) => (path.endsWith(".py") ? toText(source) : []));
    const isMentioned = (group: string): boolean => texts.some((text) => text.includes(group));

    return (this.#environment?.distributions ?? [])
      .filter((each) => !this.#distributions.has(each) && !SANDBOX_MODULES.includes(each.name))
      .flatMap(({ name, pluginGroups }) => (pluginGroups.some(isMentioned) ? name : []));
  }

  #describeNotFound(name: string): string {
    if (this.#layout.computer === undefined)
      return `${name} isn't among the program's files. Add its .py files, or its wheel if it's pure Python.`;

    const folder = this.#environment && toRelative(this.#layout.cwd, this.#environment.folder);
    return folder === undefined
      ? `${name} isn't in the project, which has no virtual environment. Activate one that has it, or make one in .venv.`
      : `${name} isn't in the project, or in its virtual environment ${folder}. Install it there.`;
  }

  #addOwn(file: string, importer: Importer): void {
    if (this.#code.has(file)) return;
    this.#code.add(file);

    const isEntry = file === this.#layout.entry;
    for (const each of isEntry || file.endsWith(".py") ? this.#scan(file) : [])
      if (each.when !== "main" || isEntry) this.#follow(file, each, importer);
  }

  /** What a library imports inside a function is mostly optional, and would bring all that is installed. */
  #addDependency(file: string): void {
    if (this.#reached.has(file)) return;
    this.#reached.add(file);

    const name = toRelative(this.#environment?.sitePackages as string, file).replace(/(\/.*)?\.py$/, "");
    this.#packages.add(name);
    for (const each of this.#scan(file)) if (each.when === "load") this.#follow(file, each, "dependency");
    for (const each of this.#environment?.distributions ?? [])
      if (each.modules.includes(name)) this.#addDistribution(each);
  }

  #addDistribution(distribution: Distribution): void {
    if (this.#distributions.has(distribution)) return;
    this.#distributions.add(distribution);

    const required = this.#environment?.distributions.filter(({ name }) => distribution.requires.includes(name)) ?? [];
    for (const name of required.flatMap(({ modules }) => modules)) this.#addInstalled(name);
  }

  #addInstalled(name: string): void {
    if (this.#environment === undefined || SANDBOX_MODULES.includes(name) || TEST_FOLDERS.includes(name)) return;

    const found = findModule(this.#layout.disk, name, [this.#environment.sitePackages]);
    if (found !== undefined) this.#packages.add(name);
    if (found?.file !== undefined) this.#addDependency(found.file);
  }

  #scan(file: string): readonly Import[] {
    return scanImports(this.#layout.disk.readText(file) as string);
  }

  #follow(from: string, statement: Omit<Import, "when">, importer: Importer): void {
    for (const file of this.#resolve(from, statement, importer)) {
      if (this.#environment !== undefined && isInside(this.#environment.sitePackages, file)) this.#addDependency(file);
      else if (maySendPython(this.#layout, file, importer === "program")) this.#addOwn(file, importer);
    }
  }

  /** The files that a statement loads. */
  #resolve(from: string, { level, module, names }: Omit<Import, "when">, importer: Importer): readonly string[] {
    const parts = module.split(".").filter((part) => part !== "");
    const find = (searchPath: readonly string[]) => findModules(this.#layout.disk, parts, names, searchPath);
    const toFiles = (found: ReturnType<typeof find>): string[] => found.flatMap(({ file }) => file ?? []);
    if (level > 0) return toFiles(find(listAncestors(dirname(from)).slice(level - 1, level)));

    const [name = ""] = parts;
    if (SANDBOX_MODULES.includes(name) && importer !== "dependency") this.#libraries.add("numpy").add(name);
    const isKeccak =
      KECCAK.test(module) || (names.length > 0 && names.every((each) => KECCAK.test(`${module}.${each}`)));
    if (SANDBOX_MODULES.includes(name) || BUILT_IN_MODULES.has(name)) return [];

    const { searchPath } = this.#start;
    if (STANDARD_MODULES.has(name) || isKeccak) {
      const own = find(searchPath);
      return own[0]?.file === undefined ? [] : toFiles(own);
    }

    const { sitePackages, editablePaths = [] } = this.#environment ?? {};
    const found = find([searchPath, sitePackages ?? [], editablePaths].flat());
    if (found.length === 0 && importer !== "dependency") this.#notFound.add(name);
    return toFiles(found);
  }

  /** A library that works without numpy only gets it if the project has it too. */
  #importsSandboxModule({ path, source }: CodeFile): boolean {
    const installed = SANDBOX_MODULES.filter((module) =>
      this.#environment?.distributions.some(({ name }) => name === module),
    );
    const isImported = (module: string): boolean =>
      new RegExp(`^\\s*(import|from) ${module}\\b`, "m").test(source as string);
    return path.endsWith(".py") && typeof source === "string" && installed.some(isImported);
  }

  #listInstalledFiles(): CodeFile[] {
    if (this.#environment === undefined) return [];
    const { sitePackages } = this.#environment;
    const { disk } = this.#layout;

    const listFiles = (path: string): readonly string[] => {
      if (!disk.isFolder(path)) return disk.isFile(path) && !COMPILED.test(path) ? [path] : [];
      const names = (this.#layout.computer?.listNames(path) ?? []).filter(
        (name) => !name.startsWith(".") && ![...TEST_FOLDERS, "__pycache__"].includes(name),
      );
      return names.flatMap((name) => listFiles(join(path, name)));
    };
    const packages = [...this.#packages].flatMap((name) =>
      [name, `${name}.py`].map((each) => join(sitePackages, each)),
    );
    const metadata = [...this.#distributions].flatMap((each) =>
      METADATA_FILES.map((name) => join(each.metadata, name)),
    );

    return [...new Set([...this.#reached, ...[...packages, ...metadata].flatMap(listFiles)])].map((file) => ({
      path: `${SITE_PACKAGES}/${toRelative(sitePackages, file)}`,
      isDependency: true,
      source: toContent(disk.read(file), false),
    }));
  }
}

/** A package may ask for its own version, which Python only finds among the installed ones. */
function listMetadata(wheel: Uint8Array): readonly CodeFile[] {
  const filter = ({ name, originalSize }: { name: string; originalSize: number }): boolean =>
    /^\w[\w.+!-]*\.dist-info\/[\w.]+$/.test(name) && METADATA_FILES.includes(basename(name)) && originalSize < 2 ** 20;

  try {
    return Object.entries(unzipSync(wheel, { filter })).map(([name, content]) => ({
      path: `${SITE_PACKAGES}/${name}`,
      isDependency: true,
      source: toContent(content, false),
    }));
  } catch {
    // Python skips a file that isn't an archive too.
    return [];
  }
}
