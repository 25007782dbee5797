// Each package's exports are snapshotted, so that names are only added or removed on purpose.
import ts from "typescript";
import { checkMain, keepFiles, prettyJson } from "./lib/check.ts";
import { exportsOf, loadProgram, publicEntries } from "./lib/program.ts";

/** Reports exports that differ from the snapshot, or updates the snapshot. */
export function checkExports(write: boolean): readonly string[] {
  const entries = publicEntries();
  const program = loadProgram(entries.map(({ file }) => file));
  const texts = [...Map.groupBy(entries, (entry) => entry.package)].map(([name, own]) => {
    // Type-only names are prefixed with `type `.
    const surface = own.map(({ subpath, file }) => {
      const names = exportsOf(program, file).map(({ name, symbol }) =>
        symbol.flags & ts.SymbolFlags.Value ? name : `type ${name}`,
      );
      return [subpath, names] as const;
    });
    return [`test/vectors/exports/${name}.json`, prettyJson(Object.fromEntries(surface))] as const;
  });
  return keepFiles(Object.fromEntries(texts), write, "node scripts/check-exports.ts --write");
}

await checkMain(import.meta.url, "Compares the exported names of packages with test/vectors/exports.", checkExports);
