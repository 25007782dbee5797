// Pages of the documentation as modules of the app, so that its help needs no repository beside it.
import { readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { Marked } from "marked";
import type { Plugin } from "vite";
import { helpPages } from "./app/lib/help-pages.ts";

/** Name of a heading in an address, as code hosts make it. */
const nameOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
    .replaceAll(/\s/g, "-");

/**
 * Turns a page of the documentation into HTML. Links lead to pages of the app's help; where it has none, their words stay.
 *
 * @param name - Of the page, for links within it.
 * @param text - Markdown.
 * @param image - Address of a picture by its path.
 */
export function renderPage(
  name: string,
  text: string,
  image: (path: string) => string,
): { readonly title: string; readonly html: string } {
  const title = /^# (.*)$/m.exec(text)?.[1] ?? "";
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text: words }) {
        return depth === 1 ? "" : `<h${depth} id="${nameOf(words)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const words = this.parser.parseInline(tokens);
        const [path = "", heading] = href.split("#");
        const page = path === "" ? name : basename(path, ".md");
        if (/^https?:/.test(href)) return `<a href="${href}">${words}</a>`;
        return Object.hasOwn(helpPages, page)
          ? `<a href="#/help/${page}${heading === undefined ? "" : `/${heading}`}">${words}</a>`
          : words;
      },
      image: ({ href, text: words }) => `<img src="${image(href)}" alt="${words}">`,
    },
  });
  return { title, html: marked.parse(text, { async: false }) };
}

/** Lets the app import pages of the documentation. */
export const documentation: Plugin = {
  name: "documentation",
  transform(text, id) {
    if (!id.endsWith(".md")) return;
    const page = renderPage(basename(id, ".md"), text, (path) => {
      const file = resolve(dirname(id), path);
      this.addWatchFile(file);
      return `data:image/svg+xml;base64,${readFileSync(file).toString("base64")}`;
    });
    const code = Object.entries(page).map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};\n`);
    return { code: code.join(""), map: null, moduleType: "js" };
  },
};
