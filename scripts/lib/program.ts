// The packages as TypeScript sees them, for the checks of documentation, exports and errors. TypeScript 5.9 carries the
// compiler API; 7.0, which checks the types, has none.
import { existsSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { entriesOf, isInternal, packageNames, readManifest, root } from "./workspace.ts";

/** An entry point: its package's folder under `packages/`, its subpath (`.` or `./node`) and its absolute path. */
export type Entry = { readonly package: string; readonly subpath: string; readonly file: string };

/** The entry points of all packages that are packed, with the internal ones. */
export function packedEntries(): readonly Entry[] {
  return packageNames().flatMap((name) => {
    const folder = join(root, "packages", name);
    const manifest = readManifest(folder);
    const entries = manifest.private === true ? [] : entriesOf(manifest);
    return entries
      .map(({ subpath, file }) => ({ package: name, subpath, file: join(folder, file) }))
      .filter(({ file }) => /\.m?tsx?$/.test(file) && existsSync(file));
  });
}

/** The entry points that users can import. */
export function publicEntries(): readonly Entry[] {
  return packedEntries().filter(({ subpath }) => !isInternal(subpath));
}

let loaded: ts.Program | undefined;

/** Loads files (absolute paths) and their imports, reusing the previous program if it contains them. */
export function loadProgram(files: readonly string[]): ts.Program {
  if (loaded !== undefined && files.every((file) => loaded?.getSourceFile(file) !== undefined)) return loaded;
  const { config } = ts.readConfigFile(join(root, "tsconfig.base.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root);
  loaded = ts.createProgram({ rootNames: files, options });
  return loaded;
}

/** An exported name. `symbol` is its declaration, and `exported` may be a re-export. */
export type Export = { readonly name: string; readonly symbol: ts.Symbol; readonly exported: ts.Symbol };

/** Names that an entry point exports, sorted, with their symbols followed to the declaration. */
export function exportsOf(program: ts.Program, file: string): readonly Export[] {
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  return (module === undefined ? [] : checker.getExportsOfModule(module))
    .map((symbol) => ({
      name: symbol.name,
      exported: symbol,
      symbol: symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol,
    }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
