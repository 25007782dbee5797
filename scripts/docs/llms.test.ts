import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { writeFiles } from "../lib/emit.ts";
import { renderLlmsIndex } from "./llms.ts";

test("llms.txt links to each page's Markdown, in the order of the index", (t) => {
  const source = mkdtempSync(join(tmpdir(), "quorate-llms-"));
  t.after(() => rmSync(source, { recursive: true }));
  writeFiles(source, [
    ["index.md", "[jobs](use/jobs.md), [batches](use/batches.md)"],
    ["use/batches.md", "# Batches"],
    ["use/jobs.md", "# Jobs"],
    ["decisions/1.md", "# One package"],
  ]);

  const [title, summary = "", ...sections] = renderLlmsIndex(source).trimEnd().split("\n\n");
  assert.equal(title, "# Quorate");
  assert.match(summary, /^> An escrow/);
  assert.deepEqual(sections, [
    "## Use",
    "- [Jobs](/use/jobs.md)\n- [Batches](/use/batches.md)",
    "## Optional",
    "- [One package](/decisions/1.md)",
  ]);
});
