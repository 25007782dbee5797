// Bundles programs for Node.
import { copyFileSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { type Plugin, rolldown } from "rolldown";
import { root } from "./workspace.ts";

export type BundleOptions = {
  /** Source files by output name. */
  readonly entries: Readonly<Record<string, string>>;
  /** Output folder. */
  readonly folder: string;
  /** Imports that stay imports. */
  readonly external: RegExp;
  /** Points a module to its sibling files, since `import.meta.url` refers to the bundle after bundling. */
  readonly place: (text: string, name: string, inside: string) => string;
  /** Called with the path of each repository source before it's read. */
  readonly note?: (path: string) => void;
  /** One file per entry, without shared chunks. */
  readonly whole?: boolean;
  /** Writes a source map beside each file. */
  readonly sourcemap?: boolean;
  readonly plugins?: readonly Plugin[];
};

/** Sources of this repository, with package and path in it if they belong to one. */
const SOURCE = /^(?!.*node_modules).*[\\/](?:packages[\\/](\w+)[\\/]src|test)[\\/](.*)\.ts$/;

/** Bundles programs with shared chunks, keeping dynamic imports lazy. Returns the paths of all bundled modules. */
export async function bundle(options: BundleOptions): Promise<readonly string[]> {
  const { entries, folder, external, place, note, whole = false, sourcemap = false, plugins = [] } = options;
  const ownFiles: Plugin = {
    name: "files beside sources",
    load: {
      filter: { id: SOURCE },
      handler(path) {
        note?.(relative(root, path));
        const text = readFileSync(path, "utf8");
        const [, name, inside = ""] = SOURCE.exec(path) ?? [];
        return { moduleType: "ts", code: name === undefined ? text : place(text, name, inside) };
      },
    },
  };
  const build = await rolldown({
    cwd: root,
    input: { ...entries },
    external,
    platform: "node",
    // Packages without `exports` have their ES modules here.
    resolve: { mainFields: ["module", "main"] },
    transform: { target: "node26" },
    logLevel: "silent",
    plugins: [...plugins, ownFiles],
  });
  // Errors are named after their classes, so class names must survive.
  const { output } = await build.write({
    dir: folder,
    sourcemap,
    // The sources are in the checkout, and Node parses every map at startup.
    sourcemapExcludeSources: true,
    keepNames: true,
    minify: false,
    comments: { legal: true, annotation: false, jsdoc: false },
    chunkFileNames: "[name]-[hash].js",
    // Otherwise code shared only with an `import()` would end up in the entry file, and loading it would start the
    // program.
    codeSplitting: !whole && {
      groups: [
        { name: "web-config", test: /packages[\\/]web[\\/]src[\\/]config\.ts$/ },
        // Every job command shows these defaults, and mustn't load the code that builds a request for that.
        { name: "job-defaults", test: /packages[\\/]sdk[\\/].*job-options\.ts$/ },
      ],
      includeDependenciesRecursively: false,
    },
  });
  await build.close();
  const programs = new Set(output.flatMap((part) => (part.type === "chunk" && part.isEntry ? part.fileName : [])));
  for (const part of output) {
    const started = part.type === "chunk" ? part.imports.find((file) => programs.has(file)) : undefined;
    if (started !== undefined)
      throw new Error(
        `${part.fileName} would start ${started}: give what they share a group of its own in ${import.meta.filename}.`,
      );
  }
  const modules = output.flatMap((part) => (part.type === "chunk" ? part.moduleIds : []));
  // It looks for its WebAssembly beside itself.
  const loader = modules.find((path) => /tiny-secp256k1.*wasm_loader/.test(path));
  if (loader !== undefined) copyFileSync(join(loader, "..", "secp256k1.wasm"), join(folder, "secp256k1.wasm"));
  return modules;
}
