import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { renderPage } from "../../documentation.ts";
import { type HelpPageName, helpPages } from "./help-pages.ts";

const docs = new URL("../../../../docs/", import.meta.url);

function read(name: string): string {
  const base = { concepts: "overview", domain: "data-provider" }[name] ?? name;
  const files = ["start", "concepts", "use", "operate"].map((part) => new URL(`${part}/${base}.md`, docs));
  const file = files.find((url) => existsSync(url));
  assert.ok(file !== undefined, `${name} is a page of the documentation`);
  return readFileSync(file, "utf8");
}

test("each link of the help leads to a page of it, and to a heading that is there", () => {
  const pages = new Map(Object.keys(helpPages).map((name) => [name, renderPage(name, read(name), (path) => path)]));
  let links = 0;
  for (const [name, { title, html }] of pages) {
    assert.notEqual(title, "", name);
    for (const [, page = "", heading] of html.matchAll(/href="#\/help\/([^"/]+)(?:\/([^"]+))?"/g)) {
      const target = pages.get(page as HelpPageName);
      assert.ok(target !== undefined, `${name} leads to ${page}`);
      if (heading !== undefined) assert.ok(target.html.includes(`id="${heading}"`), `${name}: ${page} has ${heading}`);
      links += 1;
    }
    assert.doesNotMatch(html, /href="[^#h]/, `${name} has no link out of the app but to sites`);
  }
  assert.ok(links > 10);
});

test("the terms that pages link to are in the glossary", () => {
  const { html } = renderPage("glossary", read("glossary"), (path) => path);
  for (const term of ["bond", "panel", "escrow", "quorum", "fuel", "shadow", "quarantine", "commitment", "reveal"])
    assert.match(html, new RegExp(`<h3 id="${term}">`), term);
});
