// Bundles programs for Node.
import { copyFileSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { type Plugin, rolldown } from "rolldown";
import { root } from "./workspace.ts";

/** What is bundled, and how. */
export type BundleOptions = {
  /** Sources by the name of the file that is made of each. */
  readonly entries: Readonly<Record<string, string>>;
  /** Where the files go. */
  readonly folder: string;
  /** Imports that stay imports. */
  readonly external: RegExp;
  /** Points a module of a package to the files that lie beside it: in the bundle `import.meta.url` is that of the bundle. */
  readonly place: (text: string, name: string, inside: string) => string;
  /** Told the path of each source of this repository before it is read. */
  readonly note?: (path: string) => void;
  /** One file an entry, with nothing shared. */
  readonly whole?: boolean;
  /** Writes a source map beside each file. */
  readonly sourcemap?: boolean;
  readonly plugins?: readonly Plugin[];
};

/** Sources of this repository, with package and path in it if they belong to one. */
const SOURCE = /^(?!.*node_modules).*[\\/](?:packages[\\/](\w+)[\\/]src|test)[\\/](.*)\.ts$/;

/**
 * Bundles programs, with what several of them use in files of its own; what a program imports when it needs it, it loads then. Returns
 * the paths of all modules that are in the bundle.
 */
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
    transform: { target: "node20.19" },
    logLevel: "silent",
    plugins: [...plugins, ownFiles],
  });
  // Errors are called by their classes, so these keep their names.
  const { output } = await build.write({
    dir: folder,
    sourcemap,
    // The sources are in the checkout, and Node parses every map at startup.
    sourcemapExcludeSources: true,
    keepNames: true,
    minify: false,
    comments: { legal: true, annotation: false, jsdoc: false },
    chunkFileNames: "[name]-[hash].js",
    // What a program shares with an `import()` alone would else lie in the program's own file, and whoever needs it would start the program.
    codeSplitting: !whole && {
      groups: [{ name: "web-config", test: /packages[\\/]web[\\/]src[\\/]config\.ts$/ }],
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
