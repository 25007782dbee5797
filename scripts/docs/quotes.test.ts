import assert from "node:assert/strict";
import { test } from "node:test";
import { root } from "../lib/workspace.ts";
import { findStaleQuotes } from "./quotes.ts";

const check = (file: string, quote: string): readonly string[] =>
  findStaleQuotes("page.md", `\n<!-- quote: ${file} -->\n\`\`\`json\n${quote}\n\`\`\`\n`, root);

test("a quote must be whole, consecutive lines of its file", () => {
  assert.deepEqual(check("package.json", '"workspaces": [\n  "packages/*",'), []);

  for (const quote of ['"workspaces": [\n"packages/*",', '"workspaces": [\n  "scripts"', '"workspaces"', ""])
    assert.deepEqual(check("package.json", quote), ["page.md:2: this isn't in package.json"]);
  assert.equal(check("missing.json", "{").length, 1);
});
