// llms.txt: an index of the site's pages in Markdown, for coding assistants.
import { joinBlocks } from "./markdown.ts";
import { createSidebar, DESCRIPTION } from "./site-config.ts";

/** Lists the pages in a folder as the sidebar does. Its collapsed sections go under "Optional", which readers may skip. */
export function renderLlmsIndex(source: string): string {
  const sections = Map.groupBy(createSidebar(source), ({ text, collapsed }) => (collapsed ? "Optional" : text));

  const lists = [...sections].flatMap(([heading, groups]) => {
    const links = groups.flatMap(({ items = [] }) => items).map(({ text, link }) => `- [${text}](${link})`);
    return links.length === 0 ? [] : [`## ${heading}`, links.join("\n")];
  });
  return joinBlocks("# Quorate", `> ${DESCRIPTION}.`, ...lists);
}
