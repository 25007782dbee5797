import assert from "node:assert/strict";
import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { temporaryFolder } from "./fixture.ts";
import { EXAMPLES, readExamples, runExamples } from "./guide.ts";

const modules = fileURLToPath(new URL("../../../node_modules", import.meta.url));
/** These need a data provider, so test/e2e/queries runs them. */
const QUESTION = ["ask.mjs", "answer.mjs"];

test("every example of the guide runs its job on a real relay and prints its result", {
  timeout: 600_000,
}, async (t) => {
  const names = Object.keys(EXAMPLES) as (keyof typeof EXAMPLES)[];
  assert.deepEqual(
    [...(await readExamples()).keys()].filter((name) => name.endsWith(".mjs") && !QUESTION.includes(name)),
    names,
  );
  const folder = await temporaryFolder(t);
  await symlink(modules, join(folder, "node_modules"));
  await runExamples(t, names, { folder, node: process.execPath, isScoped: true });
});
