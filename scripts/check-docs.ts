// Checks that every export is documented, every link resolves, and no working notes are left behind.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type ts from "typescript";
import { slugify } from "./docs/markdown.ts";
import { findStaleQuotes } from "./docs/quotes.ts";
import { checkMain } from "./lib/check.ts";
import { isTestFile, repositoryFiles } from "./lib/files.ts";
import { exportsOf, loadProgram, packedEntries } from "./lib/program.ts";
import { root } from "./lib/workspace.ts";

/** Text that must not appear in the repository, written so that this file doesn't match. */
const FORBIDDEN: readonly { readonly pattern: RegExp; readonly what: string }[] = [
  { pattern: /\b(TO[D]O|FIX[M]E|HA[C]K|XX[X])\b/, what: "an unfinished note" },
  { pattern: /@deprecate[d]\b/, what: "a deprecated name, which has to go with its upgrade step" },
  { pattern: /(^|[\s"'`(=])\/(root|home\/[a-z]+)\/[\w.]/, what: "a path in someone's home directory" },
];
const TEXT = /\.(md|ts|tsx|mjs|js|sol|json|jsonc|sh|yml|yaml|html|css|svg|circom)$/;
/** Third-party output and data files. */
const UNCHECKED = /(^|\/)(package-lock\.json|generated\/|test\/vectors\/.*\.json|packages\/abi\/src\/)/;

/** Forbidden words of a file, with their lines. */
export function findForbidden(file: string, text: string): readonly string[] {
  return text.split("\n").flatMap((line, index) => {
    const broken = FORBIDDEN.filter(({ pattern }) => pattern.test(line));
    return broken.map(({ what }) => `${file}:${index + 1}: ${what}: ${line.trim().slice(0, 120)}`);
  });
}

const withoutCode = (text: string): string =>
  text.replaceAll(/^(```|~~~)[\s\S]*?^\1/gm, (block) => block.replaceAll(/[^\n]/g, " "));

/** A Markdown page's anchors, as code hosts derive them from headings. */
export function listAnchors(text: string): readonly string[] {
  const slugs = Array.from(withoutCode(text).matchAll(/^#{1,6}\s+(.*?)\s*#*$/gm), ([, heading = ""]) =>
    slugify(heading.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1")),
  );
  const numbered = slugs.map((slug, index) => {
    const before = slugs.slice(0, index).filter((other) => other === slug).length;
    return before === 0 ? slug : `${slug}-${before}`;
  });
  return [...numbered, ...Array.from(text.matchAll(/<a (?:id|name)="([^"]+)"/g), ([, name = ""]) => name)];
}

function hasTarget(page: string, anchor: string | undefined): boolean {
  if (!existsSync(page)) return false;
  return anchor === undefined || !page.endsWith(".md") || listAnchors(readFileSync(page, "utf8")).includes(anchor);
}

/**
 * The pages and headings that a source file's errors refer to (`docsPath`), and that the repository `at` doesn't have.
 */
export function findDeadDocsPaths(file: string, at: string): readonly string[] {
  const text = readFileSync(join(at, file), "utf8");
  // The two that servers send are fixed names. The command line maps them to pages, and its tests check that.
  const references = /(?:docsPath:|const (?!(?:RELAY|DOMAIN)_DOCS_PATH)\w+ =) "(([a-z/-]+\.md)(?:#([\w-]+))?)"/g;
  return Array.from(text.matchAll(references))
    .filter(([, , page = "", anchor]) => !hasTarget(join(at, "docs", page), anchor))
    .map(([, target]) => `${file}: docs/${target} leads nowhere`);
}

/** Finds a page's broken links within the repository `at`. External URLs aren't checked. */
export function findDeadLinks(file: string, at: string): readonly string[] {
  const lines = withoutCode(readFileSync(join(at, file), "utf8")).split("\n");
  return lines.flatMap((line, index) => {
    const links = [
      ...line.matchAll(/\]\(<?([^)\s>]+)>?(?:\s+"[^"]*")?\)/g),
      ...line.replaceAll(/`[^`]*`/g, "").matchAll(/(?:src|href)="([^"]+)"/g),
    ];
    return links.flatMap(([, target = ""]) => {
      if (/^[a-z][a-z0-9+.-]*:/i.test(target)) return [];
      const [path = "", anchor] = target.split("#");
      const folder = path.startsWith("/") ? at : join(at, dirname(file));
      const page = path === "" ? join(at, file) : join(folder, decodeURIComponent(path));
      return hasTarget(page, anchor) ? [] : [`${file}:${index + 1}: ${target} leads nowhere`];
    });
  });
}

/** Exported names without a doc comment. */
export function findUndocumented(program: ts.Program, files: readonly string[]): readonly string[] {
  const checker = program.getTypeChecker();
  const symbols = new Set(files.flatMap((file) => exportsOf(program, file)).map(({ symbol }) => symbol));
  return [...symbols].flatMap((symbol) => {
    const declaration = symbol.valueDeclaration ?? symbol.declarations?.[0];
    const source = declaration?.getSourceFile();
    // Re-exports are documented by the package that declares them.
    if (declaration === undefined || source === undefined || source.fileName.includes("/node_modules/")) return [];
    const line = source.getLineAndCharacterOfPosition(declaration.getStart()).line + 1;
    const where = `${relative(root, source.fileName)}:${line}: ${symbol.name}`;
    return symbol.getDocumentationComment(checker).length > 0 ? [] : [`${where} has no doc comment`];
  });
}

/** Reports undocumented exports, broken links, stale quotes and forbidden text. */
export function checkDocs(): readonly string[] {
  const entries = packedEntries().map(({ file }) => file);
  const files = repositoryFiles().filter((file) => TEXT.test(file) && !UNCHECKED.test(file));
  const pages = files.filter((file) => file.endsWith(".md"));
  const program = loadProgram(entries);

  return [
    ...findUndocumented(program, entries),
    ...files.flatMap((file) => findForbidden(file, readFileSync(join(root, file), "utf8"))),
    ...pages.flatMap((file) => findDeadLinks(file, root)),
    ...pages.flatMap((file) => findStaleQuotes(file, readFileSync(join(root, file), "utf8"), root)),
    ...files
      .filter((file) => /^packages\/.*\.tsx?$/.test(file) && !isTestFile(file))
      .flatMap((file) => findDeadDocsPaths(file, root)),
  ];
}

await checkMain(import.meta.url, "Checks documentation of exports, links, and forbidden words.", checkDocs);
