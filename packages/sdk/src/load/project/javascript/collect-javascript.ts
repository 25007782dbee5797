import { basename, dirname, join } from "node:path";
import { FatalError, shellWord, utf8 } from "@quorate/core/internal";
import { type CompiledModule, compileModule, type Kind } from "@quorate/sandbox/internal/compile";
import { isNodeModule, type JavaScriptFile } from "@quorate/sandbox/internal/project";
import {
  byPath,
  COMPILED,
  CONFIG_FILE,
  type Collected,
  JAVASCRIPT,
  MAY_DIFFER,
  type MissingDependency,
  toContent,
} from "../collected.ts";
import { isInside, listAncestors, toRelative } from "../disk.ts";
import { type Layout, ROOT, toSandboxPath } from "../layout.ts";
import { maySendJavaScript } from "../may-send.ts";
import { getPackageName, Resolver, TYPESCRIPT } from "./resolver.ts";

const INSTALLERS = {
  "pnpm-lock.yaml": "pnpm",
  "yarn.lock": "yarn",
  "bun.lock": "bun",
  "bun.lockb": "bun",
  "package-lock.json": "npm",
};
/** Above the last line of any dependency, which has no offset. */
const FIRST_LINE_OFFSET = 100_000;
/** Shows which kind of module a file is. */
const MODULE_WORD = /^\s*(import|export)\b|\brequire\(|\bmodule\.exports\b/m;
/** The sandbox compiles a one-file script itself, and takes a third of a second for this much if it has to parse it. */
const MAX_PARSED_CHARACTERS = 16_384;
const NEEDS_PARSER = /^\s*export (?!default )|\bimport\s*[(.]/m;

type Module = Partial<CompiledModule> & {
  readonly error?: string;
  readonly links: (readonly [kind: Kind, specifier: string, target: string])[];
};

/**
 * Collects a program, what it imports by fixed names, and the code among its data.
 *
 * @throws FatalError `USAGE_FILE`, `PROGRAM_UNUSABLE`
 */
export function collectJavaScript(layout: Layout): Promise<Collected> {
  return new Collector(layout).collect();
}

class Collector {
  readonly #layout: Layout;
  readonly #resolver: Resolver;
  readonly #modules = new Map<string, Module>();
  /** Each package's folder in the sandbox. It doesn't depend on where an installer has put the package. */
  readonly #packages = new Map<string, string>();
  readonly #missing = new Map<string, MissingDependency>();
  readonly #notFound = new Map<string, MissingDependency>();

  constructor(layout: Layout) {
    this.#layout = layout;
    this.#resolver = new Resolver(layout);
  }

  async collect(): Promise<Collected> {
    const { entry, cwd, data, folders } = this.#layout;
    await this.#addAll([entry], true);
    const { error } = this.#modules.get(entry) as Module;
    if (error !== undefined)
      throw new FatalError("PROGRAM_UNUSABLE", `${error}. Nothing was requested or paid.`, {
        details: { reason: error },
      });

    // The program may catch such an error, and go on without the module.
    const warnings = [...this.#modules].flatMap(([file, module]) =>
      module.error === undefined || this.#findPackage(file) !== undefined ? [] : `${module.error}. ${MAY_DIFFER}`,
    );

    await this.#addAll(
      [...data].filter((file) => JAVASCRIPT.test(file) || CONFIG_FILE.test(basename(file))),
      false,
    );
    const manifests = [...this.#packages.keys()].map((folder) => join(folder, "package.json"));
    await this.#addAll(
      manifests.filter((file) => this.#layout.disk.isFile(file)),
      false,
    );

    const code = new Set(
      [...this.#modules.keys()].filter((file) => data.has(file) || this.#findPackage(file) === undefined),
    );
    const inSandbox = (path: string): string => toSandboxPath(this.#layout, path);
    return {
      project: {
        language: "javascript",
        entry: this.#locate(entry),
        cwd: inSandbox(cwd),
        folders: folders.map(inSandbox).sort(),
        files: this.#listFiles(),
      },
      code,
      dependencies: [...this.#packages.keys()].map((folder) => this.#describePackage(folder)),
      missing: [...this.#missing.values()],
      notFound: [...this.#notFound.values()],
      command: `${TYPESCRIPT.test(entry) ? "tsx" : "node"} ${shellWord(toRelative(cwd, entry))}`,
      warnings,
      oneFile: this.#listOneFile(),
      dataCopies: this.#listDataCopies(),
      mounts: new Map([...this.#packages].map(([folder, mount]) => [mount, folder])),
      resolve: (importer, kind, specifier) => {
        const path = this.#resolver.resolve(importer, kind, specifier);
        if (path === undefined || !this.#layout.disk.isFile(path)) return undefined;
        return { path, sandboxPath: this.#isSent(path) ? this.#locate(path) : undefined };
      },
    };
  }

  /**
   * @param isProgram Only the program's own imports bring more of the project's files. A script that merely lies in a
   *   data folder could import a secret.
   */
  async #addAll(roots: readonly string[], isProgram: boolean): Promise<void> {
    const waiting = [...roots];
    for (const file of waiting) {
      if (this.#modules.has(file)) continue;

      const module = await this.#read(file);
      this.#modules.set(file, module);
      this.#locate(file);

      const bringsOwnFiles = isProgram && this.#findPackage(file) === undefined;
      for (const [, , target] of module.links)
        if (maySendJavaScript(this.#layout, target, this.#findPackage(target), bringsOwnFiles)) waiting.push(target);
    }
  }

  /** Its launcher only finds a file by a relative path, and has no TypeScript. */
  #listOneFile(): Collected["oneFile"] {
    const { entry, helper, cwd, disk } = this.#layout;
    const { script = "", links, bindings } = this.#modules.get(entry) as Module;
    const others = [...this.#modules.keys()].filter((file) => file !== entry);
    const isAlone =
      others.every((file) => file === helper) && links.every(([, specifier]) => specifier.startsWith("."));
    if (!isAlone || (script.length > MAX_PARSED_CHARACTERS && NEEDS_PARSER.test(script))) return undefined;

    // The launcher has no package.json to tell it that the script is strict, which only such code can notice.
    // It does see a top-level await, but not the imports that TypeScript has erased.
    const mayLackSign = this.#findType(entry) === "module" || TYPESCRIPT.test(entry);
    const isStrictByType =
      mayLackSign && bindings !== undefined && !/\.m[jt]s$/.test(entry) && !MODULE_WORD.test(script);
    if (isStrictByType && /\b(arguments|catch|eval|this)\b/.test(script)) return undefined;

    const name = toRelative(cwd, entry).replace(/\.([cm]?)tsx?$/, ".$1js");
    const content = TYPESCRIPT.test(entry) ? utf8(script) : disk.read(entry);
    return new Map([[name, content], ...others.map((file) => [toRelative(cwd, file), disk.read(file)] as const)]);
  }

  #isSent(file: string): boolean {
    return this.#modules.has(file) || this.#layout.data.has(file);
  }

  async #read(file: string): Promise<Module> {
    if (file.endsWith(".json")) return { links: [] };
    if (COMPILED.test(file))
      return { error: `${this.#locate(file)} is compiled, so it can't run in the sandbox`, links: [] };

    const source = this.#layout.disk.readText(file) as string;
    const type = this.#findType(file);
    const translate = TYPESCRIPT.test(file) ? await this.#loadTypeScript(file) : undefined;

    let compiled: CompiledModule;
    try {
      compiled = compileModule(file, source, { type, translate });
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      return { error: `${this.#locate(file).slice(ROOT.length + 1)} can't run: ${error.message}`, links: [] };
    }
    return { ...compiled, links: this.#link(file, compiled.requests) };
  }

  /** A file from memory isn't part of the package that its caller happens to run in. */
  #findType(file: string): string | undefined {
    const { inMemory, isAsNative } = this.#layout;
    const scope = this.#resolver.findScope(dirname(file));
    const isForeign = scope !== undefined && inMemory.has(file) && !inMemory.has(join(scope.folder, "package.json"));
    return isForeign && !isAsNative ? undefined : scope?.manifest.type;
  }

  /** Its parser takes longer to load than a short script takes to run. */
  async #loadTypeScript(file: string): Promise<(text: string, isEsModule: boolean) => string> {
    const { stripTypes } = await import("./strip-types.ts");
    const options = this.#resolver.readTypeScriptConfig()?.getOptions(file) ?? {};
    return (text, isEsModule) => stripTypes(text, isEsModule, options);
  }

  #link(file: string, requests: CompiledModule["requests"]): Module["links"] {
    const distinct = new Map(requests.map((request) => [request.join(), request]));

    return [...distinct.values()].flatMap(([kind, specifier]) => {
      if (isNodeModule(specifier)) return [];

      const target = this.#resolver.resolve(file, kind, specifier);
      if (target !== undefined && (isNodeModule(target) || this.#layout.disk.isFile(target)))
        return [[kind, specifier, target] as const];

      if (this.#findPackage(file) !== undefined) return [];

      const importer = toRelative(this.#layout.cwd, file);
      const message = `${importer} imports ${specifier}, which isn't there. Check the name, or install it.`;
      this.#notFound.set(specifier, { imported: specifier, message });
      this.#noteIfDeclared(file, getPackageName(specifier));
      return [];
    });
  }

  #noteIfDeclared(importer: string, name: string): void {
    const { disk, cwd } = this.#layout;
    const folders = listAncestors(dirname(importer));
    const isInstalled = folders.some((folder) => disk.isFolder(join(folder, "node_modules", name)));
    const folder = folders.find((each) => {
      const { dependencies, devDependencies } = this.#resolver.readManifest(each) ?? {};
      return Object.hasOwn({ ...dependencies, ...devDependencies }, name);
    });
    if (isInstalled || folder === undefined) return;

    const listInstallers = (above: string): string[] =>
      Object.entries(INSTALLERS).flatMap(([lockfile, tool]) => (disk.isFile(join(above, lockfile)) ? tool : []));
    const [installer = "npm"] = listAncestors(folder).flatMap(listInstallers);
    const place = folder === cwd ? "" : `cd ${shellWord(toRelative(cwd, folder))} && `;
    const declaration = toRelative(cwd, join(folder, "package.json"));
    const message = `${name} is declared in ${declaration}, but isn't installed. Install it with: ${place}${installer} install`;
    this.#missing.set(name, { imported: name, message });
  }

  /** The folder of the dependency that a file belongs to. */
  #findPackage(file: string): string | undefined {
    const { top } = this.#layout;
    const start = isInside(top, file) ? top.length : 0;
    const installed = /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(file.slice(start))?.[0];
    if (installed !== undefined || start > 0) return installed && file.slice(0, start) + installed;

    return listAncestors(file).find((folder) => this.#resolver.linkedPackages.has(folder));
  }

  /** A file's path in the sandbox. A package's second copy goes into a numbered folder. */
  #locate(file: string): string {
    const folder = this.#findPackage(file);
    if (folder === undefined) return toSandboxPath(this.#layout, file);

    if (!this.#packages.has(folder)) {
      const name = this.#getInstalledName(folder);
      const copies = [...this.#packages.keys()].filter((other) => this.#getInstalledName(other) === name).length;
      this.#packages.set(folder, `${ROOT}/node_modules/${copies === 0 ? "" : `.${copies + 1}/`}${name}`);
    }
    return [this.#packages.get(folder), toRelative(folder, file)].filter(Boolean).join("/");
  }

  /** A dependency looks for its data where the sandbox has it, which needn't be where the installer has put it. */
  #listDataCopies(): ReadonlyMap<string, string> {
    const { data, top } = this.#layout;
    const inPackages = [...data].filter((file) => this.#packages.has(this.#findPackage(file) ?? ""));
    return new Map(inPackages.map((file) => [join(top, this.#locate(file).slice(ROOT.length)), file]));
  }

  #getInstalledName(folder: string): string {
    const installed = /.*[\\/]node_modules[\\/](.+)/.exec(folder)?.[1]?.replace("\\", "/");
    return installed ?? (this.#resolver.linkedPackages.get(folder) as string);
  }

  #describePackage(folder: string): string {
    return [this.#getInstalledName(folder), this.#resolver.readManifest(folder)?.version].filter(Boolean).join(" ");
  }

  #listFiles(): readonly JavaScriptFile[] {
    const modules = [...this.#modules]
      .map(([file, module]) => ({ ...module, file, path: this.#locate(file) }))
      .sort(byPath);
    let nextOffset = FIRST_LINE_OFFSET;

    return modules.map(({ file, path, code, bindings, error, links }): JavaScriptFile => {
      const isOwn = this.#findPackage(file) === undefined;
      const source = COMPILED.test(file) ? undefined : this.#readSource(file, isOwn);
      const isChanged = code !== undefined && code !== new TextDecoder("utf-8", { ignoreBOM: true }).decode(source);

      const lineOffset = isOwn && code !== undefined ? nextOffset : undefined;
      if (lineOffset !== undefined) nextOffset += (code as string).split("\n").length + 2;

      const sent = links.filter(([, , target]) => isNodeModule(target) || this.#isSent(target));
      return {
        path,
        isDependency: isOwn ? undefined : true,
        source:
          source === undefined || (isChanged && !isOwn && !this.#layout.data.has(file))
            ? undefined
            : toContent(source, isOwn),
        code: isChanged ? toContent(code, isOwn) : undefined,
        bindings,
        error,
        links: sent.map(([kind, specifier, target]) => [
          kind,
          specifier,
          isNodeModule(target) ? target : this.#locate(target),
        ]),
        lineOffset,
      };
    });
  }

  /** Until version 7, npm added the installation's own paths to each `package.json`. */
  #readSource(file: string, isOwn: boolean): Uint8Array {
    const manifest =
      !isOwn && basename(file) === "package.json" ? this.#resolver.readManifest(dirname(file)) : undefined;
    if (manifest === undefined || !("_where" in manifest)) return this.#layout.disk.read(file);

    return utf8(JSON.stringify(Object.fromEntries(Object.entries(manifest).filter(([key]) => !key.startsWith("_")))));
  }
}
