import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const ENTRIES = ["index", "actions", "certificates", "draws", "jobs", "orders", "steps"];

test("the entry points for browsers bundle without any Node.js module", async () => {
  const result = await build({
    entryPoints: ENTRIES.map((entry) => fileURLToPath(new URL(`./${entry}.ts`, import.meta.url))),
    bundle: true,
    write: false,
    metafile: true,
    platform: "browser",
    format: "esm",
    splitting: true,
    outdir: "unused",
    logLevel: "silent",
  });
  const inputs = Object.keys(result.metafile.inputs);
  assert.ok(inputs.some((name) => name.endsWith("create-requester.ts")));
  assert.deepEqual(
    inputs.filter((name) => name.startsWith("node:") || name.endsWith("file-key-store.ts")),
    [],
  );
});
