import assert from "node:assert/strict";
import { test } from "node:test";
import { FailureCause } from "@quorate/core/internal";
import { runPackage } from "../../run-package.ts";
import { quickjsPackage } from "../../testing/build.ts";
import { assertSameAsNode, runScript } from "../../testing/compare-with-node.ts";

test("the log is the result only if the script has no other", async () => {
  for (const [rest, output] of [
    ["", "logged\n"],
    ["quorate.exit(0)", "logged\n"],
    ["quorate.files.write('tmp/scratch', 'x')", "logged\n"],
    ["print('printed')", "printed\n"],
    ["export default 'exported'", "exported"],
    ["export default ''", ""],
    ["quorate.files.write('out.txt', 'x')", ""],
  ]) {
    assert.equal(await runScript(`console.log("logged"); ${rest}`), output, rest);
  }
  assert.equal(await runScript("console.log(1)", { version: "0.32.0+8" }), "");
});

test("the log is in the diagnostics unless it's the result", async () => {
  for (const [rest, diagnostics] of [
    ["", "warned\n"],
    ["print(1)", "logged\nwarned\n"],
    ["quorate.exit(2)", "logged\nwarned\n"],
  ]) {
    const result = await runPackage(quickjsPackage(`console.log("logged"); console.error("warned"); ${rest}`));
    assert.equal(result.kind !== "report" && result.diagnostics, diagnostics, rest);
  }
});

test("a log above the output limit fails only if it's the result", async () => {
  const options = { limits: { outputBytes: 10 } };
  assert.equal(await runScript("console.log('123456789')", options), "123456789\n");
  assert.equal(await runScript("console.log('1234567890'); print(1)", options), "1\n");

  const result = await runPackage(quickjsPackage("console.log('1234567890'); console.log()", options));
  assert.equal(result.kind === "failed" && result.cause, FailureCause.OutputExceeded);
});

test("console formats values as Node does", async () => {
  await assertSameAsNode(`
    class Point { x = 1; get far() { throw 1 } }
    const circle = { name: "a" }; circle.self = circle;
    console.log(); console.log("a", 1, true, null, undefined, 1e21); console.log(-0, 2n, Symbol("s"), "100%");
    console.log("%s has %d of %j, %i%% %o", "Ada", 3.5, { a: 1 }, 4.7, "x", "more");
    console.log({ a: [1, "two", { b: { c: { d: 1 } } }], "x-y": null }, new Point(), circle, Point, function f() {}, () => 1);
    console.log(new Map([["a", new Set([1])]]), new Date(0), /a/g, new Uint8Array(3), Object.create(null), [, 1], new Number(1));
    console.log(Array.from({ length: 120 }, (_, n) => n * n), Array.from({ length: 9 }, (_, n) => ({ id: n, name: "Zoë " + n })));
    console.log(Array.from({ length: 30 }, (_, n) => "é" + n), Buffer.from("hi"), new ArrayBuffer(2));
    console.info("i"); console.debug("d"); console.error("e"); console.dir({ a: { b: { c: { d: 1 } } } }, { depth: null });
    console.group("g"); console.log("a\\nb"); console.count(); console.count(); console.groupEnd(); console.countReset(); console.count();
    console.table([{ a: 1, b: "é" }, { a: [1, 2, 3, 4], c: "日本" }, 5]); console.table({ x: { a: 1, b: 2 } }, ["b"]);
    console.table([[1, 2], [3]]); console.table(new Map([["k", { a: 1 }]])); console.table(new Set([1])); console.table([]); console.table("t");`);
});

test("a logged error shows its message", async () => {
  const output = await runScript("console.log(new RangeError('outer')); console.log({ cause: new Error('inner') })");
  assert.match(output, /^RangeError: outer\n.*main\.js.*cause: Error: inner\n/s);
});

test("import.meta.main is true only in the program", async () => {
  const files = { "library.js": 'if (import.meta.main) print("library");' };
  const program = 'import "./library.js"; print(import.meta.main);';

  assert.equal(await runScript(program, { files }), "true\n");
  assert.equal(await runScript(`#!/usr/bin/env node\r\n${program}`, { files }), "true\n");
  assert.equal(await runScript(program, { files, version: "0.32.0+8" }), "undefined\n");
});

test("require.main is the program's module, whose exported function then runs once", async () => {
  const files = { "lib.js": "console.log(require.main === module, typeof require.main.exports);" };
  await assertSameAsNode(
    `require("./lib.js");
    function main() { console.log("main") }
    module.exports = main;
    if (require.main === module) main();`,
    { files },
  );
});
