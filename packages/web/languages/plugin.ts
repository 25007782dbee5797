import { readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import PO from "pofile";
import { normalizePath, type Plugin } from "vite";
import { rewriteTexts } from "./texts.ts";

/** With forward slashes on Windows too, like the ids of modules. */
const app: string = `${normalizePath(dirname(import.meta.dirname))}/app/`;
/** Ready programs describe themselves, so the modules that lead to their descriptions are translated too. */
const PROGRAMS = /\/programs\/src\/(index|internal|catalog|rounds|setting-warnings|summaries|descriptions\/.+)\.ts$/;
/** The verdicts on a receipt and on a certificate are worded once, for every checker. */
const VERDICT = /\/(receipt-check\/src\/(internal-questions|verdict|words)|sdk\/src\/verify\/wording\/\w+)\.ts$/;
/** A link's page shows its program, its table's rules and its verdict, so all modules that lead to them. */
const LINKS = /\/sdk\/src\/(links\/[\w-]+|verify\/(parse\/(link|link-file|announcement)|read\/read-link))\.ts$/;
/** Warnings about Python scripts, and the modules that lead to them. */
const WARNINGS = /\/runtimes\/src\/(index|internal|python\/(explain-run|header|wording))\.ts$/;
/** At the end of a module's id: in which language it is written. */
const MARK = /\?language=([\w-]+)$/;

/** Translations by their English words, by language. */
const catalogs: Readonly<Record<string, ReadonlyMap<string, string>>> = Object.fromEntries(
  readdirSync(import.meta.dirname)
    .filter((file) => file.endsWith(".po"))
    .map((file) => {
      const { items } = PO.parse(readFileSync(join(import.meta.dirname, file), "utf8"));
      const translations = items.flatMap(({ msgid, msgstr: [words = ""] }) =>
        words === "" ? [] : [[msgid, words] as const],
      );
      return [basename(file, ".po"), new Map(translations)];
    }),
);

const isTranslated = (id: string): boolean =>
  (id.startsWith(app) || [PROGRAMS, VERDICT, LINKS, WARNINGS].some((pattern) => pattern.test(id))) &&
  /\.tsx?$/.test(id);

/** The ids of a module of the app, one for each language. */
export function inEveryLanguage(file: string): readonly string[] {
  return [file, ...Object.keys(catalogs).map((language) => `${file}?language=${language}`)];
}

/** In which language a module is written; undefined if all share it. */
export function languageOf(id: string): string | undefined {
  return MARK.exec(id)?.[1] ?? (isTranslated(id) ? "en" : undefined);
}

/** Imported, a catalog is the app in its language. Both share what isn't the app's own. */
export const languages: Plugin = {
  name: "languages",
  enforce: "pre",
  config: () => ({ define: { "import.meta.env.LANGUAGES": JSON.stringify(["en", ...Object.keys(catalogs)]) } }),
  async resolveId(source, importer, options) {
    const [mark] = MARK.exec(importer ?? "") ?? [];
    if (mark === undefined) return;
    const resolved = await this.resolve(source, importer, { ...options, skipSelf: true });
    if (!resolved || !isTranslated(resolved.id)) return resolved;
    return { ...resolved, id: `${resolved.id}${mark}` };
  },
  load: {
    filter: { id: /\.po$/ },
    handler(id) {
      const main = JSON.stringify(`${app}main.tsx?language=${basename(id, ".po")}`);
      return { code: `export { mount } from ${main};`, map: null, moduleType: "js" };
    },
  },
  transform: {
    filter: { id: MARK },
    handler(code, id) {
      const [mark = "", language = ""] = MARK.exec(id) ?? [];
      const file = id.slice(0, -mark.length);
      return { code: rewriteTexts(file, code, ({ words }) => catalogs[language]?.get(words)), map: null };
    },
  },
};
