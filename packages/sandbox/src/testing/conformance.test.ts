import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { conformancePackages } from "./conformance.ts";
import { runBatch, summarizeResult } from "./run-batch.ts";

const record = JSON.parse(
  readFileSync(new URL("../../../../test/vectors/answers.json", import.meta.url), "utf8"),
) as Readonly<Record<string, string>>;

test("the deepest JavaScript source gives its answer even when V8 has optimized the parser", async () => {
  const name = "js: depth of a nested program";
  const make = conformancePackages.get(name) ?? assert.fail(name);
  assert.deepEqual((await runBatch([make()], "process", ["--no-liftoff"])).map(summarizeResult), [record[name]]);
});

test("every recorded package gives its recorded answer, byte for byte", async () => {
  const packages = [...conformancePackages.values()].map((make) => make());
  const answers = (await runBatch(packages, "process")).map(summarizeResult);
  assert.deepEqual(Object.fromEntries([...conformancePackages.keys()].map((name, at) => [name, answers[at]])), record);
});
