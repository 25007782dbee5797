// Turns the help's Markdown files into modules of the app, so that the browser needs no Markdown parser.
import { Marked } from "marked";
import type { Plugin } from "vite";

/** A page of the help. */
export type Article = {
  /** Its part of the address, the same in every language. */
  readonly name: string;
  readonly title: string;
  /** The paragraph below the title. */
  readonly summary: string;
  readonly html: string;
};

const marked = new Marked({
  renderer: {
    heading({ depth, text }) {
      const { title, name } = parseHeading(text);
      return `<h${depth} id="${name}">${title}</h${depth}>\n`;
    },
  },
  walkTokens(token) {
    if (token.type === "link") token.href = token.href.replace(/^app:/, "#");
  },
});

function parseHeading(text: string): Pick<Article, "name" | "title"> {
  const [, title, name] = /^(.+) \{#([a-z-]+)\}$/.exec(text) ?? [];
  if (title === undefined || name === undefined) throw new SyntaxError(`End the heading “${text}” with {#its-name}.`);
  return { name, title };
}

/** Renders the help of one language. Each `# Title {#name}` starts a page, and `app:/jobs` links to `#/jobs`. */
export function renderHelp(markdown: string): readonly Article[] {
  const [, ...pages] = markdown.replaceAll("\r\n", "\n").split(/^# /m);
  return pages.map((page) => {
    const [heading = "", summary = "", ...rest] = page.split("\n\n");
    return { ...parseHeading(heading), summary, html: marked.parse(rest.join("\n\n"), { async: false }) };
  });
}

/** Lets the app import its help. */
export const documentation: Plugin = {
  name: "documentation",
  transform: {
    filter: { id: /\.md$/ },
    handler: (text) => ({ code: `export default ${JSON.stringify(renderHelp(text))};`, map: null, moduleType: "js" }),
  },
};
