// Maintains the web app's translations. Untranslated texts fall back to English, so they never block a change.
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import PO from "pofile";
import { findTexts, type Text } from "../packages/web/languages/texts.ts";
import { isMain, readOptions } from "./lib/check.ts";
import { isTestFile } from "./lib/files.ts";
import { root } from "./lib/workspace.ts";

const USAGE = `usage: node scripts/languages.ts [--write]

Lists the texts of the web app that have no translation, by catalog in packages/web/languages.

  --write   add them to the catalogs, to be filled in, and take out what the app no longer says`;

const app = join(root, "packages/web/app");

/** Texts of the app in the order of its files, each with the first file that has it. */
function collectTexts(): ReadonlyMap<string, Text & { readonly file: string }> {
  const texts = new Map<string, Text & { readonly file: string }>();
  for (const path of globSync(
    [
      "**/*.{ts,tsx}",
      "../../programs/src/descriptions/*.ts",
      "../../programs/src/{rounds,setting-warnings,summaries}.ts",
      "../../receipt-check/src/{verdict,words}.ts",
      "../../runtimes/src/{output-warnings,python/wording}.ts",
      "../../sdk/src/links/{organizer-wording,plan-result}.ts",
      "../../sdk/src/verify/{parse/link,parse/link-file,read/read-link}.ts",
      "../../sdk/src/verify/wording/*.ts",
    ],
    { cwd: app },
  ).sort()) {
    if (isTestFile(path) || path.endsWith(".d.ts")) continue;
    for (const text of findTexts(path, readFileSync(join(app, path), "utf8")))
      if (!texts.has(text.words)) texts.set(text.words, { ...text, file: path });
  }
  return texts;
}

if (isMain(import.meta.url)) {
  const { write } = readOptions(USAGE, { write: { type: "boolean" } });
  const texts = collectTexts();
  for (const path of globSync("packages/web/languages/*.po", { cwd: root })) {
    const catalog = PO.parse(readFileSync(join(root, path), "utf8"));
    const known = new Map(catalog.items.map((item) => [item.msgid, item]));
    const missing = [...texts.values()].filter(({ words }) => !known.get(words)?.msgstr[0]);
    for (const { file, words } of write ? [] : missing) console.log(`${file}: ${words}`);
    console.log(`${path}: ${texts.size - missing.length} of ${texts.size} texts are translated`);
    if (!write) continue;
    catalog.items = [...texts.values()].map(({ words, values, file }) => {
      const item = known.get(words) ?? new PO.Item();
      item.msgid = words;
      item.references = [file];
      item.extractedComments = [...values];
      return item;
    });
    catalog.headers = Object.fromEntries(Object.entries(catalog.headers).filter(([, value]) => value !== ""));
    writeFileSync(join(root, path), `${catalog}\n`);
  }
}
