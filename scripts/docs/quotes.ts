import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

const QUOTE = /^<!-- quote: (\S+) -->$(?:\n```\w*\n([\s\S]*?)\n```)?/gm;

/** Finds a page's code blocks that are marked as quotes, but aren't lines of that file in the repository `at`. */
export function findStaleQuotes(page: string, text: string, at: string): readonly string[] {
  return Array.from(text.matchAll(QUOTE))
    .filter(([, source = "", quote]) => !quote || !hasLines(join(at, source), quote))
    .map(({ 1: source, index }) => `${page}:${text.slice(0, index).split("\n").length}: this isn't in ${source}`);
}

/** A quote may leave out the indentation that all its lines share. */
function hasLines(file: string, quote: string): boolean {
  if (!existsSync(file)) return false;

  const source = `\n${readFileSync(file, "utf8")}`;
  const indents = [...new Set(source.match(/^ */gm))];
  return indents.some((indent) => source.includes(`\n${quote.replaceAll(/^(?=.)/gm, indent)}\n`));
}
