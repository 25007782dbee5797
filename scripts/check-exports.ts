// The public entry points have only what the manual shows. Their names are snapshotted, so that one is only added or
// removed on purpose.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { checkMain, keepFiles, prettyJson } from "./lib/check.ts";
import { repositoryFiles } from "./lib/files.ts";
import { exportsOf, loadProgram, publicEntries } from "./lib/program.ts";
import { root } from "./lib/workspace.ts";

const SNAPSHOT = "test/vectors/exports.json";

/** The guides, the references that show calls, the templates and each package's README. */
const USER_DOCS =
  /^(README\.md|docs\/(start|use|integrate|operate|concepts)\/.*\.md|docs\/reference\/(errors|settings|data-provider-api)\.md|examples\/.*\.(md|ts)|packages\/[^/]+\/README\.md)$/;

/** The manual shows these as a kind: one name for each contract. */
const GENERATED = /^abi\b/;

/** Exported names by entry point, such as `sdk/node`. Types start with `type `. */
export type Surface = Readonly<Record<string, readonly string[]>>;

function readSurface(): Surface {
  const entries = publicEntries();
  const program = loadProgram(entries.map(({ file }) => file));
  const listNames = (file: string): readonly string[] =>
    exportsOf(program, file).map(({ name, symbol }) => (symbol.flags & ts.SymbolFlags.Value ? name : `type ${name}`));

  return Object.fromEntries(entries.map((entry) => [entry.package + entry.subpath.slice(1), listNames(entry.file)]));
}

/** Reports the exported values that a text doesn't name. */
export function findUnshown(surface: Surface, text: string): readonly string[] {
  const shown = new Set(text.match(/\w+/g));
  return Object.entries(surface)
    .filter(([entry]) => !GENERATED.test(entry))
    .flatMap(([entry, names]) =>
      names
        .filter((name) => !name.startsWith("type ") && !shown.has(name))
        .map((name) => `${entry}: no user doc shows ${name}, so export it from an internal entry point`),
    );
}

/** Reports exports that no user doc shows or that differ from the snapshot, or updates the snapshot. */
export function checkExports(write: boolean): readonly string[] {
  const surface = readSurface();
  const docs = repositoryFiles()
    .filter((file) => USER_DOCS.test(file))
    .map((file) => readFileSync(join(root, file), "utf8"));

  return [
    ...findUnshown(surface, docs.join("\n")),
    ...keepFiles({ [SNAPSHOT]: prettyJson(surface) }, write, "node scripts/check-exports.ts --write"),
  ];
}

await checkMain(import.meta.url, `Compares the public exports with the manual and ${SNAPSHOT}.`, checkExports);
