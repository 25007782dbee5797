import assert from "node:assert/strict";
import { test } from "node:test";
import { readSnapshot } from "../../node/read-snapshot.ts";
import type { PreludeSnapshot } from "../engine.ts";
import { newestEngine } from "../engines.ts";
import { loadPrelude } from "./load-prelude.ts";
import { splitMemoryLimit } from "./memory-limit.ts";
import { startInterpreter } from "./module.ts";
import { preludeOf } from "./prelude.ts";

const engine = newestEngine("quickjs");

async function load(source: string, memoryBytes: number, snapshot?: PreludeSnapshot) {
  const limits = splitMemoryLimit({ engine, limits: { memoryBytes } } as Parameters<typeof splitMemoryLimit>[0]);
  const interpreter = await startInterpreter(limits.memoryBytes, false);
  const fuel = interpreter.fuel.value;
  const { build } = loadPrelude(interpreter, source, limits.stackBytes, snapshot);
  return { build: build.value, heap: interpreter.heap(), spent: fuel - interpreter.fuel.value };
}

test("a snapshot leaves every byte of memory as compiling the prelude does, whatever the memory limit", async () => {
  const source = preludeOf(engine, []);
  for (const memoryBytes of [2 ** 24, 2 ** 26, 2 ** 31]) {
    const compiled = await load(source, memoryBytes);
    const restored = await load(source, memoryBytes, await readSnapshot());

    assert.equal(Buffer.compare(restored.heap, compiled.heap), 0);
    assert.equal(restored.build, compiled.build);
    assert.ok(restored.spent < compiled.spent, "the snapshot wasn't used");
  }
});

test("any other prelude is compiled", async () => {
  const source = preludeOf(engine, ["data/own.csv"]);
  const [compiled, offered] = [await load(source, 2 ** 24), await load(source, 2 ** 24, await readSnapshot())];
  assert.equal(Buffer.compare(offered.heap, compiled.heap), 0);
});
