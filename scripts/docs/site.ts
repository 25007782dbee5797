// The documentation site: the repository's Markdown, copied to a folder of its own and built with VitePress.
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { build } from "vitepress";
import { renderAttackIndex } from "../check-attacks.ts";
import { writeFiles } from "../lib/emit.ts";
import { repositoryFiles } from "../lib/files.ts";
import { root } from "../lib/workspace.ts";
import { renderLlmsIndex } from "./llms.ts";
import { relocateLinks } from "./markdown.ts";
import { buildTypeDoc } from "./typedoc.ts";

/** Where the built site is. */
export const siteFolder: string = join(root, "dist", "docs");

/** Only the site has this page. */
const ATTACK_INDEX = "docs/security/attacks.md";

/** Addresses that links may still have, and where their topics are now. */
const MOVED_PAGES = {
  "guides/domain.html": "operate/data-provider.html",
  "guides/relay.html": "operate/servers.html#run-a-relay",
  "operate/relay.html": "operate/servers.html#run-a-relay",
  "integrate/proofs.html": "integrate/sdk-steps.html#proof-library",
  "integrate/replicas.html": "integrate/sdk.html#replicas-on-postgresql",
};

const readPage = (file: string): string =>
  file === ATTACK_INDEX ? renderAttackIndex() : readFileSync(join(root, file), "utf8");

/** A file's path on the site: all of docs/, and the pages at the top of the repository and of each package. */
function getSitePath(file: string): string | undefined {
  if (file.startsWith("docs/")) return file.slice("docs/".length);
  if (/^[A-Z]+\.md$/.test(file)) return `project/${file.toLowerCase()}`;
  return /^packages\/[\w-]+\/README\.md$/.test(file) ? file.replace("/README", "") : undefined;
}

/** Builds the site. Throws if a link is dead. */
export async function buildSite(): Promise<void> {
  const source = join(root, ".cache", "docs");
  rmSync(source, { recursive: true, force: true });
  const paths = new Map([...repositoryFiles(), ATTACK_INDEX].map((file) => [file, getSitePath(file)]));
  // A link to a file that doesn't exist stays a link, for VitePress to report.
  const locate = (path: string): string | undefined =>
    path.endsWith(".md") && !paths.has(path) ? path : paths.get(path);
  const pages = new Map<string, string>();
  for (const [file, path] of paths) {
    if (path === undefined) continue;
    if (file.endsWith(".md")) {
      const text = relocateLinks(readPage(file), file, locate);
      pages.set(path, text);
      writeFiles(source, [[path, text]]);
    } else {
      // Images are bundled from next to their page. Files that are only linked must be in public/.
      for (const folder of [source, join(source, "public")]) cpSync(join(root, file), join(folder, path));
    }
  }
  await buildTypeDoc(join(source, "public", "api"));

  // VitePress's own compiler is too old for the repository's tsconfig.json, so Node loads the settings instead.
  const config = `const url = ${JSON.stringify(import.meta.resolve("./site-config.ts"))};
export default (await import(url)).createConfig(${JSON.stringify(source)});\n`;
  writeFiles(source, [
    [".vitepress/config.mjs", config],
    ["tsconfig.json", "{}"],
  ]);
  await build(source, { outDir: siteFolder });

  writeFiles(siteFolder, [...pages, ["llms.txt", renderLlmsIndex(source)]]);
  for (const [from, to] of Object.entries(MOVED_PAGES))
    writeFiles(siteFolder, [[from, `<!doctype html><meta http-equiv="refresh" content="0; url=../${to}">\n`]]);
}
