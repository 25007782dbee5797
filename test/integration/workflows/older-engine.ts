// Preloaded into a process, this makes it a build that lacks the default version of the WebAssembly engine.
import assert from "node:assert/strict";
import { registerHooks } from "node:module";

const NEWEST = /^ *Object\.freeze\(\{ name: "wasi-p1".*$/m;

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!url.endsWith("/sandbox/src/internal/engines.ts")) return loaded;

    assert.match(String(loaded.source), NEWEST);
    return { ...loaded, source: String(loaded.source).replace(NEWEST, "") };
  },
});
