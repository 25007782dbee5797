// Builds the web app if its sources changed, and checks each page's size against the budget.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { listSources } from "../packages/web/source-archive.ts";
import { isMain, readOptions, reportFindings } from "./lib/check.ts";
import { digestOf, hashFiles } from "./lib/files.ts";
import { root } from "./lib/workspace.ts";

const USAGE = `usage: node scripts/web.ts [options]

Builds packages/web into packages/web/site, once for each state of the sources.

  --sizes   print what a first visit to each page downloads, gzipped, and exit with 1 if one is over the budget`;

/** The most that a first visit to any page may download, in KiB. */
const BUDGET_KIB = 590;

const web = join(root, "packages/web");

/** Builds the app unless the existing build is current. `say` receives progress messages. */
export async function ensureBuilt(say: (line: string) => void): Promise<void> {
  // The site carries its own source, which is every input except the generated modules.
  const generated = digestOf(["packages/abi/src", "packages/{programs,sandbox}/src/generated"]);
  const wanted = hashFiles(listSources()) + generated;
  const stamp = join(web, "site/.built-from");
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === wanted) return;

  say("Building the web app…");
  const { build } = await import("vite");
  await build({ configFile: join(web, "vite.config.ts"), logLevel: "error" });
  writeFileSync(stamp, wanted);
}

/** A part of Vite's manifest. */
type Chunk = {
  readonly file: string;
  readonly isDynamicEntry?: boolean;
  readonly imports?: readonly string[];
  readonly css?: readonly string[];
};

/** Gzipped code and styles of a first visit to each page, in the largest language, without what loads on demand. */
function pageSizes(): Readonly<Record<string, number>> {
  const manifest = JSON.parse(readFileSync(join(web, "site/chunks.json"), "utf8")) as Readonly<Record<string, Chunk>>;
  const filesOf = (name: string, seen: Set<string> = new Set()): ReadonlySet<string> => {
    const { file, css = [], imports = [] } = manifest[name] as Chunk;
    if (seen.has(file)) return seen;
    for (const each of [file, ...css]) seen.add(each);
    for (const imported of imports) filesOf(imported, seen);
    return seen;
  };
  const sum = (files: Iterable<string>): number =>
    [...files].reduce((bytes, file) => bytes + gzipSync(readFileSync(join(web, "site", file))).length, 0);
  const names = Object.keys(manifest);
  const entry = filesOf("index.html");
  // The entry loads the app in one language.
  const catalogues = names.filter((name) => name.endsWith(".po"));
  const apps = [
    ["app/main.tsx", ""],
    ...catalogues.map((name) => [name, `?language=${basename(name, ".po")}`] as const),
  ];
  const sizes = apps.flatMap(([main = "", mark = ""]) => {
    const start = filesOf(main, new Set(entry));
    const pages = names.filter((name) => name.endsWith(`-page.tsx${mark}`) && manifest[name]?.isDynamicEntry);
    return [
      ["home", sum(start)] as const,
      ...pages.map((name) => {
        const files = new Set([...start, ...filesOf(name)]);
        return [basename(name, `-page.tsx${mark}`), sum(files)] as const;
      }),
    ];
  });
  // For duplicate names, the last one wins.
  sizes.sort(([, a], [, b]) => a - b);
  return Object.fromEntries(sizes);
}

/** The pages that are over the budget. */
export function checkSizes(sizes: Readonly<Record<string, number>>): readonly string[] {
  return Object.entries(sizes)
    .filter(([, bytes]) => bytes > BUDGET_KIB * 1024)
    .map(([page, bytes]) => `${page} loads ${kib(bytes)} KiB, and the budget is ${BUDGET_KIB} KiB`);
}

const kib = (bytes: number): string => (bytes / 1024).toFixed(1);

if (isMain(import.meta.url)) {
  const { sizes } = readOptions(USAGE, { sizes: { type: "boolean" } });
  await ensureBuilt(console.error);
  if (sizes) {
    const found = pageSizes();
    for (const [page, bytes] of Object.entries(found)) console.log(`${page.padEnd(20)} ${kib(bytes).padStart(8)} KiB`);
    reportFindings(checkSizes(found));
  }
}
