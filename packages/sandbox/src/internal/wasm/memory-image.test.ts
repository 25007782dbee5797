import assert from "node:assert/strict";
import { it } from "node:test";
import { wasm } from "../../testing/build.ts";
import { extractMemoryImage } from "./memory-image.ts";

/** The first bytes of the memory that a module starts with. */
function readInitialMemory(module: Uint8Array, parts: ReturnType<typeof extractMemoryImage>["memory"] = []): string {
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(module as Uint8Array<ArrayBuffer>));
  const memory = new Uint8Array((exports.memory as WebAssembly.Memory).buffer);
  for (const { at, bytes } of parts) memory.set(bytes, at);
  return [0, 60, 65_532].map((at) => Buffer.from(memory.subarray(at, at + 4)).toString()).join();
}

it("the contents of a module's memory stand beside it, and in their order give the same memory", () => {
  const module = wasm(`(module (memory (export "memory") 1)
    (data (i32.const 60) "abcd") (data (i32.const 61) "X") (data (i32.const 65535) "z") (data (i32.const 1) "12"))`);
  const { code, memory } = extractMemoryImage(module);
  assert.deepEqual(
    memory.map(({ at, bytes }) => [at, bytes.length]),
    [
      [60, 4],
      [61, 1],
      [65_535, 1],
      [1, 2],
    ],
  );
  assert.equal(readInitialMemory(code), Array(3).fill("\0\0\0\0").join());
  assert.equal(readInitialMemory(code, memory), readInitialMemory(module));
});

it("a module whose contents may not fit its memory, or that puts them there itself, stays as it is", () => {
  for (const data of ['(data (i32.const 65533) "abcd")', '(data (i32.const -1) "a")', '(data "abcd")']) {
    const module = wasm(`(module (memory (export "memory") 1) ${data})`);
    assert.deepEqual(extractMemoryImage(module), { code: module, memory: [] });
  }
});
