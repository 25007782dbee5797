// Loads a project's modules. Their fixed specifiers were resolved on the requester's disk. For a computed one, this
// reports what it found, and the requester checks that Node finds the same.
import { isNodeModule } from "../node-modules.ts";
import type { Content, JavaScriptFile, JavaScriptProject } from "../types.ts";
import { path, trace, withCode } from "./engine.ts";
import { EsModule, ForeignModule, type Linkable } from "./es-modules.ts";
import { decodeText, File, type FileTree } from "./file-tree.ts";

type Kind = "import" | "require";

type CommonJsModule = {
  exports: unknown;
  loaded: boolean;
  require?: unknown;
  readonly id: string;
  readonly filename: string;
  readonly path: string;
  readonly parent: CommonJsModule | null | undefined;
  readonly paths: string[];
  readonly children: CommonJsModule[];
};

export type Loader = {
  createRequire(file: string): unknown;
  /** Returns a promise if the program has a top-level `await`. */
  runEntry(): Promise<unknown> | undefined;
};

const ENDINGS = ["", ".js", ".json", ".ts", "/index.js", "/index.json", "/index.ts"];

export function createLoader(project: JavaScriptProject, tree: FileTree, getBuiltin: (name: string) => object): Loader {
  const files = new Map(project.files.map((file) => [file.path, file]));
  const cache: Record<string, CommonJsModule> = Object.create(null);
  const linkables = new Map<string, Linkable>();
  let main: CommonJsModule | undefined;

  /** Only JSON may come from the data, whose content the rules hash doesn't cover. */
  function isLoadable(file: string): boolean {
    return files.has(file) || (file.endsWith(".json") && tree.peek(file) instanceof File);
  }

  function findLink(file: JavaScriptFile | undefined, kind: Kind, specifier: string): string | undefined {
    return file?.links?.find((link) => link[0] === kind && link[1] === specifier)?.[2];
  }

  function search(importer: string, kind: Kind, specifier: string): string | undefined {
    const name = specifier.startsWith("file:")
      ? decodeURIComponent(specifier.replace(/^file:\/\/|\?.*/g, ""))
      : specifier;
    const isPath = /^(\.\.?(\/|$)|\/)/.test(name);
    const linked = isPath ? undefined : project.files.map((file) => findLink(file, kind, name)).find(Boolean);

    const base = path.resolve(isPath ? path.dirname(importer) : "/project/node_modules", name);
    return linked ?? ENDINGS.map((ending) => base + ending).find(isLoadable);
  }

  function resolve(importer: string, kind: Kind, specifier: string): string {
    if (isNodeModule(specifier)) return specifier;

    const linked = findLink(files.get(importer), kind, specifier);
    const file = linked ?? search(importer, kind, specifier);
    if (linked === undefined) trace("resolved", importer, kind, specifier, file ?? "");
    if (file !== undefined) return file;

    const code = kind === "import" ? "ERR_MODULE_NOT_FOUND" : "MODULE_NOT_FOUND";
    throw withCode(new Error(`Cannot find module '${specifier}' from ${importer}`), code);
  }

  function compile(file: JavaScriptFile, parameters: string): (...values: unknown[]) => unknown {
    if (file.error !== undefined) {
      if (file.isDependency) trace("missed", file.path);
      throw new SyntaxError(file.error);
    }

    const code = (file.code ?? file.source) as Exclude<Content, { base64: string }>;
    const text = typeof code === "string" ? code : code.join("\n");
    // The engine's stack traces have no file names, but they show this function's.
    const name = JSON.stringify(file.path.replace("/project/", ""));
    const offset = "\n".repeat(file.lineOffset ?? 0);
    return new Function(`return {${name}:function(${parameters}){${offset}${text}\n}}[${name}]`)();
  }

  function getLinkable(file: string): Linkable {
    const known = linkables.get(file);
    if (known !== undefined) return known;

    const found = files.get(file);
    const linkable =
      found?.bindings === undefined
        ? new ForeignModule(() => load(file, undefined), isNodeModule(file) ? file : undefined)
        : new EsModule(file, found.bindings, {
            find: (specifier) => getLinkable(resolve(file, "import", specifier)),
            compile: (hooks) => compile(found, "__quorate,require")({ ...hooks, ...createImports(file) }),
          });
    linkables.set(file, linkable);
    return linkable;
  }

  /** What `import()` and `import.meta` become. */
  function createImports(file: string): object {
    const meta = {
      ...{ url: toUrl(file), filename: file, dirname: path.dirname(file), main: file === project.entry },
      resolve: (specifier: string) => (isNodeModule(specifier) ? specifier : toUrl(resolve(file, "import", specifier))),
    };

    async function importModule(specifier: unknown): Promise<object> {
      // Node reads the file first, so the importer goes on.
      await new Promise((done) => setImmediate(done));
      const imported = getLinkable(resolve(file, "import", String(specifier)));
      await imported.run();
      return imported.getNamespace();
    }
    return { meta, import: importModule };
  }

  function requireEsModule(file: string): unknown {
    const imported = getLinkable(file);
    if (imported.run() !== undefined)
      throw withCode(new Error(`${file} has a top-level await, so it needs import().`), "ERR_REQUIRE_ASYNC_MODULE");

    const namespace = imported.getNamespace() as Record<string, unknown>;
    if ("module.exports" in namespace) return namespace["module.exports"];
    if (!("default" in namespace)) return namespace;
    return Object.create(null, {
      ...Object.getOwnPropertyDescriptors(namespace),
      __esModule: { value: true, enumerable: true },
    });
  }

  function load(file: string, parent: CommonJsModule | null | undefined): unknown {
    if (isNodeModule(file)) return getBuiltin(file);
    if (file in cache) return cache[file]?.exports;

    const found = files.get(file);
    if (found?.bindings !== undefined) return requireEsModule(file);

    const folder = path.dirname(file);
    const id = parent === null ? "." : file;
    const module: CommonJsModule = {
      id,
      path: folder,
      exports: {},
      filename: file,
      loaded: false,
      children: [],
      paths: [],
      parent,
    };
    if (parent === null) main = module;
    parent?.children.push(module);

    // It's registered first, so that circular imports find the exports so far.
    cache[file] = module;
    try {
      if (file.endsWith(".json"))
        module.exports = JSON.parse(decodeText((tree.peek(file) as File).read()).replace(/^\ufeff/, ""));
      else {
        module.require = createRequire(file, module);
        const run = compile(found as JavaScriptFile, "exports,require,module,__filename,__dirname,__quorate");
        run.call(module.exports, module.exports, module.require, module, file, folder, createImports(file));
      }
      module.loaded = true;
    } finally {
      if (!module.loaded) delete cache[file];
    }
    return module.exports;
  }

  function createRequire(file: string, module?: CommonJsModule): unknown {
    const find = (specifier: string): string => resolve(file, "require", specifier);
    const require = (specifier: string): unknown => load(find(specifier), module);
    return Object.assign(require, { resolve: find, main, cache, extensions: {} });
  }

  function runEntry(): Promise<unknown> | undefined {
    if (files.get(project.entry)?.bindings !== undefined) return getLinkable(project.entry).run();

    load(project.entry, null);
    return undefined;
  }

  return { createRequire, runEntry };
}

function toUrl(file: string): string {
  return `file://${encodeURI(file).replace(/[?#]/g, encodeURIComponent)}`;
}
