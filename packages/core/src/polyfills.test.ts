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
