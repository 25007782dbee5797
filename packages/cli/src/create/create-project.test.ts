// The acceptance test creates and runs the projects.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Context } from "../framework/context.ts";
import { createProject } from "./create-project.ts";

test("create leaves a file, or a folder with files, as it is", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-create-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "README.md");
  writeFileSync(file, "mine");

  for (const path of [folder, file])
    await assert.rejects(createProject({} as Context, "lender", path), { code: "FILE_EXISTS" });

  assert.deepEqual(readdirSync(folder), ["README.md"]);
  assert.equal(readFileSync(file, "utf8"), "mine");
});
