import assert from "node:assert/strict";
import { test } from "node:test";
import { assertSameAsNode, runScript } from "../../testing/compare-with-node.ts";
import { builtinModule } from "./builtin-modules.ts";

test("util, assert and events work as in Node", async () => {
  await assertSameAsNode(`
    const util = require("node:util"), assert = require("assert"), strict = require("node:assert/strict"), EventEmitter = require("events");
    console.log(util.format("%s=%d", "a", 1), util.inspect({ a: { b: 1n } }, { depth: 0 }), util.types.isDate(new Date()), util.types.isUint8Array([]));
    console.log(util.isDeepStrictEqual([new Set([1n])], [new Set([1n])]), util.isDeepStrictEqual([1], ["1"]), new util.TextDecoder().decode(Uint8Array.of(97)));

    for (const check of [
      () => assert(1), () => assert(0), () => assert.equal(1, "1"), () => strict.equal(1, "1"), () => assert.match("a", /b/),
      () => assert.deepStrictEqual({ a: new Map([[1, 2]]) }, { a: new Map([[1, 2]]) }), () => assert.deepStrictEqual({ a: 1n }, { a: 2n }),
      () => assert.throws(() => { throw new TypeError("x") }, TypeError), () => assert.throws(() => {}),
    ]) try { check(); console.log("holds") } catch (error) { console.log(error.name, error.code) }

    const emitter = new (class extends EventEmitter {})();
    emitter.on("row", (row) => console.log("on", row)).once("row", (row) => console.log("once", row));
    console.log(emitter.emit("row", 1), emitter.emit("row", 2), emitter.emit("other"));

    (async () => {
      setTimeout(() => emitter.emit("end", 3));
      console.log(await EventEmitter.once(emitter, "end"), await util.promisify((a, done) => done(null, a + 1))(1));
      await assert.rejects(Promise.reject(new Error("no")), /no/);
      console.log(await util.promisify(setTimeout)(5, "waited"));
    })();`);
});

test("every name that can be imported from a built-in module exists", async () => {
  const names = ["assert", "assert/strict", "crypto", "events", "fs", "fs/promises", "util"];
  const source = `for (const name of ${JSON.stringify(names)})
    for (const [key, value] of Object.entries(await import(name))) if (value === undefined) print(name, key);`;
  assert.equal(await runScript(source), "");
  assert.equal(builtinModule({ name: "quickjs", version: "0.32.0+8" }, "util"), undefined);
});
