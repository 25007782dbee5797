import assert from "node:assert/strict";
import { test } from "node:test";
import { installPolyfills } from "./polyfills.ts";

test("polyfills URL.canParse and AbortSignal.any, only where they're missing", (t) => {
  const [{ canParse }, { any }] = [URL, AbortSignal];
  t.after(() => {
    URL.canParse = canParse;
    AbortSignal.any = any;
  });
  installPolyfills();
  assert.deepEqual([URL.canParse, AbortSignal.any], [canParse, any]);

  Reflect.deleteProperty(URL, "canParse");
  Reflect.deleteProperty(AbortSignal, "any");
  installPolyfills();
  assert.deepEqual([URL.canParse("/a"), URL.canParse("/a", "https://example.com")], [false, true]);

  const source = new AbortController();
  const combined = AbortSignal.any([new AbortController().signal, source.signal]);
  assert.equal(combined.aborted, false);

  source.abort("first");
  assert.equal(combined.reason, "first");
  assert.equal(AbortSignal.any([source.signal, AbortSignal.abort("second")]).reason, "first");
});

test("the polyfills of Map.groupBy and Array.fromAsync give what the real ones give", async (t) => {
  const [{ groupBy }, { fromAsync }] = [Map, Array];
  t.after(() => {
    Map.groupBy = groupBy;
    Array.fromAsync = fromAsync;
  });
  async function* count() {
    yield* [1, 2];
  }
  const run = async () => [
    Map.groupBy(["a", "bb", "c"], (text, index) => `${text.length}${index % 2}`),
    await Array.fromAsync(count(), async (item, index) => item + index),
    await Array.fromAsync([Promise.resolve(1), 2]),
  ];
  const expected = await run();

  Reflect.deleteProperty(Map, "groupBy");
  Reflect.deleteProperty(Array, "fromAsync");
  installPolyfills();
  assert.deepEqual(await run(), expected);
});
