// Writing Markdown, and moving it to where some of the files that it links to are missing.
import { posix } from "node:path";

/** The first line of a generated page. */
export const banner = (source: string): string =>
  `<!-- Generated from ${source} by \`npm run docs -- --write\`. Do not edit. -->`;

/** Text as inline code. */
export const code = (text: string): string => `\`${text}\``;

const ESCAPES: Readonly<Record<string, string>> = { "<": "&lt;", "*": "\\*" };

/** Text on one line, with whatever would read as HTML escaped outside of inline code. */
export function inline(text: string): string {
  return text
    .replaceAll(/\s+/g, " ")
    .trim()
    .replaceAll(/`[^`]*`|[<*]/g, (found) => ESCAPES[found] ?? found);
}

/** The cells of one line in a table. */
export type Row = readonly string[];

/** A table, or nothing if it has no rows. */
export function table(header: Row, rows: readonly Row[]): string {
  if (rows.length === 0) return "";
  const line = (cells: Row): string => `| ${cells.map((cell) => inline(cell).replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(header), `|${"---|".repeat(header.length)}`, ...rows.map(line)].join("\n");
}

/** The rows that occur at least `times` times. Of those with the same first cell, only the commonest counts. */
export function findCommonRows(rows: readonly Row[], times: number): readonly Row[] {
  const groups = [...Map.groupBy(rows, (row) => row.join()).values()].filter(({ length }) => length >= times);
  const commonestLast = groups.sort((a, b) => a.length - b.length).flatMap((same) => same.slice(0, 1));
  const byName = new Map(commonestLast.map((row) => [row[0] ?? "", row]));
  return [...byName].sort(([a], [b]) => a.localeCompare(b, "en")).map(([, row]) => row);
}

/** Whether `rows` has one with the same cells. */
export const hasRow = (rows: readonly Row[], row: Row): boolean => rows.some((each) => each.join() === row.join());

/** Joins paragraphs, tables and headings, and skips the empty ones. */
export const joinBlocks = (...blocks: readonly string[]): string =>
  `${blocks
    .map((block) => block.trim())
    .filter((block) => block !== "")
    .join("\n\n")}\n`;

/** A heading's anchor, as code hosts derive it. */
export const slugify = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
    .replaceAll(/\s/g, "-");

/**
 * A code block, inline code, a Markdown link or image (groups 2 and 3), or the address in an HTML attribute (group 4).
 */
const LINK = /^(```|~~~)[\s\S]*?^\1|`[^`\n]*`|\[((?:[^[\]`]|`[^`\n]*`)*)\]\(([^)\s]+)\)|(?<= (?:src|href)=")([^"]+)/gm;

/**
 * Rewrites the links of a page for a copy of the documentation. A link to a file that the copy lacks becomes that
 * file's path in the repository, so the sentence still says where to look.
 *
 * @param page - Its path in the repository.
 * @param locate - Maps a path in the repository to the path in the copy, or to undefined if the copy lacks it.
 */
export function relocateLinks(text: string, page: string, locate: (path: string) => string | undefined): string {
  const folder = posix.dirname(locate(page) ?? page);
  return text.replaceAll(LINK, (found, _fence, words?: string, link?: string, attribute?: string, offset = 0) => {
    const target = link ?? attribute;
    if (target === undefined || /^([a-z][a-z0-9+.-]*:|#)/i.test(target)) return found;
    const [relative = "", anchor] = target.split("#");
    const path = posix.join(posix.dirname(page), relative);
    const copy = locate(path);
    if (copy !== undefined) {
      const moved = `${posix.relative(folder, copy) || "."}${anchor === undefined ? "" : `#${anchor}`}`;
      return words === undefined ? moved : `[${words}](${moved})`;
    }
    if (words === undefined) return found;
    const namesFile = /[./]/.test(words) && `/${path}`.endsWith(`/${words.replaceAll("`", "")}`);
    if (!namesFile) return `${words} (${code(path)} in the repository)`;
    return text.endsWith("repository's ", offset) ? code(path) : `${code(path)} in the repository`;
  });
}
