// VitePress's settings. The sidebar lists every page that exists, in the order in which docs/index.md links to them.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { DefaultTheme, UserConfig } from "vitepress";
import { slugify } from "./markdown.ts";

export const DESCRIPTION =
  "An escrow marketplace for replicated computing and zero-knowledge queries on EVM blockchains";

const SECTIONS: Readonly<Record<string, string>> = {
  Start: "start/*.md",
  Concepts: "concepts/*.md",
  Use: "use/*.md",
  Integrate: "integrate/*.md",
  Operate: "operate/*.md",
  Protocol: "protocol/*.md",
  Security: "{security/*,project/security}.md",
  Contribute: "{contribute/*,project/contributing}.md",
  Reference: "{reference/*,figures}.md",
  Releases: "{upgrading,project/changelog}.md",
  Packages: "packages/*.md",
  "Design decisions": "decisions/*.md",
};
const COLLAPSED = ["Packages", "Design decisions"];

/** VitePress sends these functions to the browser as text, so they can't use anything around them. */
const searchOptions = {
  // Otherwise "a" matches almost everything.
  prefix: (term: string) => term.length > 2,
  boost: { title: 4, titles: 2, text: 1 },
  // Guides come before internals, and before long lists that contain most words.
  boostDocument: (id: string) =>
    /^\/(decisions|packages|contribute|security\/attacks|reference\/(settings|contracts))/.test(id) ? 0.4 : 1,
};

export function createSidebar(source: string): DefaultTheme.SidebarItem[] {
  const read = (page: string): string => readFileSync(join(source, page), "utf8");
  const index = read("index.md");
  const rank = (page: string): number => (index.includes(`(${page})`) ? index.indexOf(`(${page})`) : index.length);
  return Object.entries(SECTIONS).map(([text, pattern]) => ({
    text,
    collapsed: COLLAPSED.includes(text),
    items: globSync(pattern, { cwd: source })
      .sort()
      .sort((a, b) => rank(a) - rank(b))
      .map((page) => ({ text: (/^# (.*)/m.exec(read(page))?.[1] ?? page).replaceAll("`", ""), link: `/${page}` })),
  }));
}

/** The settings for the pages in a folder. */
export function createConfig(source: string): UserConfig<DefaultTheme.Config> {
  return {
    title: "Quorate",
    description: DESCRIPTION,
    srcExclude: ["public/**"],
    // The guides link to the servers of a local market.
    ignoreDeadLinks: [/^http:\/\/(localhost|127\.0\.0\.1)/],
    markdown: {
      // The pages are written for code hosts: anchors are theirs, and braces are only text.
      anchor: { slugify },
      attrs: { disable: true },
      config(markdown) {
        const render = markdown.render.bind(markdown);
        markdown.render = (text, env) => render(text, env).replaceAll("<code>", "<code v-pre>");
      },
    },
    // The search index is one large chunk.
    vite: { build: { chunkSizeWarningLimit: 4096 } },
    themeConfig: {
      nav: [
        { text: "Get started", link: "/start/first-job" },
        { text: "CLI", link: "/reference/cli" },
        { text: "SDK", link: "/reference/sdk-calls" },
        // With a target, VitePress's router leaves the link to the browser.
        { text: "API", link: "/api/index.html", target: "_self" },
        { text: "Changelog", link: "/project/changelog" },
      ],
      sidebar: createSidebar(source),
      outline: [2, 3],
      search: { provider: "local", options: { miniSearch: { searchOptions } } },
    },
  };
}
