// Node's resolution of modules. TypeScript files also get what `tsx` adds to it.
import { basename, dirname, isAbsolute, join, resolve } from "node:path";
import { FatalError, utf8 } from "@quorate/core/internal";
import type { Kind } from "@quorate/sandbox/internal/compile";
import { exports as matchExports, imports as matchImports } from "resolve.exports";
import type { Computer, TypeScriptConfig } from "../computer.ts";
import { type Disk, listAncestors } from "../disk.ts";
import type { Layout } from "../layout.ts";

export type Manifest = {
  readonly name?: string;
  readonly version?: string;
  readonly type?: string;
  readonly main?: unknown;
  readonly exports?: unknown;
  readonly imports?: unknown;
  readonly dependencies?: object;
  readonly devDependencies?: object;
};

type Scope = { readonly folder: string; readonly manifest: Manifest };

/** How a specifier is completed. Without endings, it has to name a file exactly. */
type Request = { readonly kind: Kind; readonly endings: readonly string[]; readonly isTypeScript: boolean };

export const TYPESCRIPT: RegExp = /\.([cm]?ts|tsx)$/;
const ENDINGS = [".js", ".json", ".node"];
const PACKAGE_NAME = /^(@[^/]+\/)?[^/]+/;

export class Resolver {
  /** The names of packages that `node_modules` links to, by their real folder. */
  readonly linkedPackages: Map<string, string> = new Map();
  readonly #disk: Disk;
  readonly #computer: Computer | undefined;
  readonly #cwd: string;
  readonly #manifests = new Map<string, Manifest | undefined>();
  #config: { readonly found: TypeScriptConfig | undefined } | undefined;

  constructor({ disk, computer, cwd }: Layout) {
    this.#computer = computer;
    this.#disk = disk;
    this.#cwd = cwd;
  }

  /** Returns the real path of the file that a specifier names, or the name of one of Node's modules. */
  resolve(importer: string, kind: Kind, specifier: string): string | undefined {
    const isTypeScript = TYPESCRIPT.test(importer);
    const exact = kind === "import" ? [] : ENDINGS;
    const request = { kind, isTypeScript, endings: isTypeScript ? [".ts", ".tsx", ...ENDINGS] : exact };

    const found = this.#find(dirname(importer), specifier, request);
    return found !== undefined && isAbsolute(found) ? this.#disk.toRealPath(found) : found;
  }

  /** The nearest `package.json` from a folder up. */
  findScope(start: string): Scope | undefined {
    for (const folder of listAncestors(start)) {
      if (basename(folder) === "node_modules") break;
      const manifest = this.readManifest(folder);
      if (manifest !== undefined) return { folder, manifest };
    }
    return undefined;
  }

  /** @throws FatalError `USAGE_FILE` */
  readManifest(folder: string): Manifest | undefined {
    if (!this.#manifests.has(folder)) {
      const file = join(folder, "package.json");
      const text = this.#disk.readText(file);
      this.#manifests.set(folder, text === undefined ? undefined : readConfig(file, () => Object(JSON.parse(text))));
    }
    return this.#manifests.get(folder);
  }

  /**
   * As with `tsx`, the working directory's `tsconfig.json` counts, and no other.
   *
   * @throws FatalError `USAGE_FILE`
   */
  readTypeScriptConfig(): TypeScriptConfig | undefined {
    this.#config ??= {
      found: readConfig("The project's tsconfig.json", () => this.#computer?.findTypeScriptConfig(this.#cwd)),
    };

    // It belongs to the call's identity.
    const { found } = this.#config;
    if (found !== undefined) this.#disk.reads.set(resolve(found.path, "options"), utf8(found.json));
    return found;
  }

  #find(folder: string, specifier: string, request: Request): string | undefined {
    // On Windows, the drive's letter follows the third slash.
    if (request.kind === "import" && specifier.startsWith("file:///"))
      return this.#findPath(resolve(decodeUrl(specifier.replace(/^file:\/\/(\/(?=\w:))?/, ""))), request);

    if (/^(\.\.?(\/|$)|\/)/.test(specifier)) {
      const isUrl = request.endings.length === 0;
      return this.#findPath(resolve(folder, isUrl ? decodeUrl(specifier) : specifier), request, namesFolder(specifier));
    }

    const hasAliases = request.isTypeScript && !/[\\/]node_modules[\\/]/.test(folder);
    const aliases = hasAliases ? (this.readTypeScriptConfig()?.matchPaths(specifier) ?? []) : [];
    const aliased = aliases.map((path) => this.#findPath(resolve(path), request)).find((path) => path !== undefined);
    if (aliased !== undefined) return aliased;

    const scope = this.findScope(folder);
    if (specifier.startsWith("#")) return scope && this.#findMapped(scope, specifier, request);

    const isSelf = scope?.manifest.exports != null && scope.manifest.name === getPackageName(specifier);
    return isSelf ? this.#findMapped(scope, specifier, request) : this.#findPackage(folder, specifier, request);
  }

  #findPackage(start: string, specifier: string, request: Request): string | undefined {
    const name = getPackageName(specifier);

    for (const above of listAncestors(start).filter((each) => basename(each) !== "node_modules")) {
      const folder = join(above, "node_modules", name);
      const manifest = this.readManifest(folder);
      if (manifest !== undefined) this.linkedPackages.set(this.#disk.toRealPath(folder), name);
      if (manifest?.exports != null) return this.#findMapped({ folder, manifest }, specifier, request);

      const path = resolve(above, "node_modules", specifier);
      if (request.endings.length === 0 && this.#disk.isFolder(folder))
        return specifier === name
          ? this.#findMain(folder, { ...request, endings: ENDINGS })
          : this.#findPath(path, request);

      const found = this.#findPath(path, request, namesFolder(specifier));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Follows a package's `exports` or `imports`. */
  #findMapped({ folder, manifest }: Scope, specifier: string, request: Request): string | undefined {
    const target = match(manifest, specifier, request.kind);
    if (target === undefined || target.startsWith("node:")) return target;

    if (target.startsWith("./")) return this.#findPath(join(folder, target), { ...request, endings: [] });
    return specifier.startsWith("#") ? (this.#findPackage(folder, target, request) ?? target) : undefined;
  }

  #findPath(path: string, request: Request, isFolder = false): string | undefined {
    const file = isFolder ? undefined : this.#findFile(path, request);
    return file ?? (request.endings.length === 0 ? undefined : this.#findMain(path, request));
  }

  #findFile(path: string, { endings, isTypeScript }: Request): string | undefined {
    // TypeScript names a file as it will be called once it's compiled.
    const sources = isTypeScript ? [path.replace(/\.([cm]?)js$/, ".$1ts")] : [];
    return [...sources, path, ...endings.map((ending) => path + ending)].find((file) => this.#disk.isFile(file));
  }

  #findMain(folder: string, request: Request): string | undefined {
    const { main } = this.readManifest(folder) ?? {};
    const findIndex = (path: string): string | undefined =>
      request.endings.map((ending) => join(path, `index${ending}`)).find((file) => this.#disk.isFile(file));
    if (typeof main !== "string" || main === "") return findIndex(folder);

    const path = resolve(folder, main);
    return this.#findFile(path, { ...request, isTypeScript: false }) ?? findIndex(path) ?? findIndex(folder);
  }
}

export function getPackageName(specifier: string): string {
  return PACKAGE_NAME.exec(specifier)?.[0] ?? specifier;
}

function namesFolder(specifier: string): boolean {
  return /(^|\/)\.{0,2}$/.test(specifier);
}

function decodeUrl(specifier: string): string {
  const path = specifier.replace(/[?#].*/, "");
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

/** Undefined if the package doesn't offer it. */
function match({ name, exports, imports }: Manifest, specifier: string, kind: Kind): string | undefined {
  const conditions = ["node", "module-sync", kind];
  const options = { unsafe: true, conditions };
  const manifest = { name, exports: dropUnmatched(exports, conditions), imports: dropUnmatched(imports, conditions) };
  try {
    if (specifier.startsWith("#")) return matchImports(manifest, specifier, options)?.[0];
    return matchExports(manifest, `.${specifier.slice(getPackageName(specifier).length)}`, options)?.[0];
  } catch {
    return undefined;
  }
}

/** After a condition whose own conditions all fail, Node tries the next one. `resolve.exports` would give up. */
function dropUnmatched(target: unknown, conditions: readonly string[]): unknown {
  if (typeof target !== "object" || target === null) return target;
  if (Array.isArray(target)) return target.map((each) => dropUnmatched(each, conditions));

  const entries = Object.entries(target).map(([key, value]) => [key, dropUnmatched(value, conditions)] as const);
  if (entries.some(([key]) => /^[.#]/.test(key))) return Object.fromEntries(entries);
  return entries.find(([key, value]) => value !== undefined && ["default", ...conditions].includes(key))?.[1];
}

function readConfig<Config>(name: string, read: () => Config): Config {
  try {
    return read();
  } catch (cause) {
    throw new FatalError("USAGE_FILE", `${name} can't be read: ${(cause as Error).message}`, { cause });
  }
}
