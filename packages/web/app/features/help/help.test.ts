import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type Article, renderHelp } from "../../../documentation.ts";
import { routes } from "../../routes.ts";

const read = (pattern: string): readonly string[] =>
  globSync(pattern, { cwd: import.meta.dirname }).map((file) => readFileSync(join(import.meta.dirname, file), "utf8"));
const findAll = (text: string, pattern: RegExp): readonly string[] =>
  Array.from(text.matchAll(pattern), ([, found = ""]) => found);
const listAddresses = (articles: readonly Article[]): readonly string[] =>
  articles.flatMap(({ name, html }) => [
    routes.help(name),
    ...findAll(html, / id="([^"]+)"/g).map((heading) => routes.help(name, heading)),
  ]);
const listLinks = (articles: readonly Article[]): readonly string[] =>
  articles.flatMap(({ html }) => findAll(html, / href="([^"]+)"/g));

const english = read("en.md").flatMap(renderHelp);
const addresses = listAddresses(english);

test("every language has the same pages, anchors and links", () => {
  const languages = read("*.md").map(renderHelp);
  assert.ok(languages.length > 1);
  assert.equal(new Set(addresses).size, addresses.length);
  for (const articles of languages) {
    assert.deepEqual(listAddresses(articles), addresses);
    assert.deepEqual(listLinks(articles), listLinks(english));
  }
});

test("every link leads to a page of the app or of the help", () => {
  const known: readonly unknown[] = [...addresses, ...Object.values(routes)];
  assert.ok(listLinks(english).length > 10);
  for (const link of listLinks(english)) assert.ok(known.includes(link), link);
});

test("the help has every term and page that the app links to", () => {
  const source = read("../../**/*.tsx").join("\n");
  const terms = findAll(source, /<Term\b[^>]* of="([^"]+)"/g);
  assert.ok(terms.length > 0);
  // A job's page links each provider's role.
  for (const term of [...terms, "seat", "spare", "shadow"])
    assert.ok(addresses.includes(routes.help("glossary", term)), term);
  for (const [, page, heading] of source.matchAll(/routes\.help\("([^"]+)"(?:, "([^"]+)")?\)/g))
    assert.ok(addresses.includes(routes.help(page, heading)), `${page} ${heading}`);
});

test("rejects a heading without a name", () => {
  assert.throws(() => renderHelp("# Money\n\nWhat you pay."), /End the heading “Money”/);
});
