import assert from "node:assert/strict";
import { it } from "node:test";
import { wasm } from "../../testing/build.ts";
import { extractMemoryImage } from "./memory-image.ts";

/** Returns the first bytes of a module's initial memory. */
function readInitialMemory(module: Uint8Array, parts: ReturnType<typeof extractMemoryImage>["memory"] = []): string {
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(module as Uint8Array<ArrayBuffer>));
  const memory = new Uint8Array((exports.memory as WebAssembly.Memory).buffer);
  for (const { at, bytes } of parts) memory.set(bytes, at);
  return [0, 60, 65_532].map((at) => Buffer.from(memory.subarray(at, at + 4)).toString()).join();
}

it("extracts the data segments, which rebuild the same memory in order", () => {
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

it("leaves a module unchanged if its data may not fit, or if it initializes memory itself", () => {
  for (const data of ['(data (i32.const 65533) "abcd")', '(data (i32.const -1) "a")', '(data "abcd")']) {
    const module = wasm(`(module (memory (export "memory") 1) ${data})`);
    assert.deepEqual(extractMemoryImage(module), { code: module, memory: [] });
  }
});
