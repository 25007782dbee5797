import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { binaryModule, exportsModule, name, section } from "../../testing/binary.ts";
import { command, wasm } from "../../testing/build.ts";
import { ModuleRejected } from "./bytes.ts";
import { FUEL_EXPORT, type InstrumentedModule, instrumentModule } from "./instrument.ts";

const samples = [
  wasm(command("(call $write (i32.const 16) (i32.const 5))", '(data (i32.const 16) "hello")')),
  wasm(
    `(module (memory 1) (table $t 2 10 funcref) (global $g (mut i64) (i64.const 1)) (elem declare func $x) (func $x)
      (func (export "_start") (local v128 i32 f32)
        (drop (memory.grow (i32.const 1)))
        (table.set $t (i32.const 0) (ref.func $x))
        (drop (table.grow $t (ref.null func) (i32.const 1)))
        (memory.copy (i32.const 0) (i32.const 1) (i32.const 2))
        (local.set 0 (f32x4.add (local.get 0) (v128.const i32x4 1 2 3 4)))
        (local.set 2 (f32.add (local.get 2) (f32.const 1)))
        (loop $again (br_if $again (local.get 1)))
        (block (br_table 0 0 (i32.const 1)))
        (if (i32.const 1) (then (nop)) (else (unreachable)))))`,
  ),
  exportsModule(4),
];

function instrument(bytes: Uint8Array): InstrumentedModule | undefined {
  try {
    return instrumentModule(bytes, { maxMemoryPages: 100, inLocals: true });
  } catch (error) {
    assert.ok(error instanceof ModuleRejected, error as Error);
    return undefined;
  }
}

const isValid = (bytes: Uint8Array): boolean => WebAssembly.validate(bytes as Uint8Array<ArrayBuffer>);

test("a damaged module is rejected, or is as valid with instrumentation as without", () => {
  const damage = fc.record({ at: fc.nat(), cut: fc.nat(2), bytes: fc.uint8Array({ maxLength: 2 }) });
  const damaged = fc.record({ sample: fc.constantFrom(...samples), damages: fc.array(damage, { maxLength: 2 }) });
  fc.assert(
    fc.property(damaged, ({ sample, damages }) => {
      const source = damages.reduce((whole, { at, cut, bytes }) => {
        const place = at % whole.length;
        return Buffer.concat([whole.subarray(0, place), bytes, whole.subarray(place + cut)]);
      }, Buffer.from(sample));
      const metered = instrument(source);
      if (metered !== undefined) assert.equal(isValid(metered.bytes), isValid(source));
    }),
    { seed: 21, numRuns: 3_000 },
  );
});

/** Bodies of a function without parameters or results, by how it exits. */
const exitPaths: Readonly<Record<string, readonly number[]>> = {
  "its end": [0x01, 0x01, 0x0b],
  "a return": [0x01, 0x0f, 0x0b],
  "a branch": [0x01, 0x0c, 0, 0x0b],
  "a branch out of a block": [0x02, 0x40, 0x01, 0x0c, 1, 0x0b, 0x0b],
  "a branch out of a loop": [0x03, 0x40, 0x01, 0x0c, 1, 0x0b, 0x0b],
  "a condition that holds": [0x41, 1, 0x0d, 0, 0x01, 0x0b],
  "a condition that doesn't": [0x41, 0, 0x0d, 0, 0x01, 0x0b],
  "a table's entry": [0x02, 0x40, 0x41, 0, 0x0e, 1, 1, 0, 0x0b, 0x0b],
  "a table's default": [0x02, 0x40, 0x41, 9, 0x0e, 1, 0, 1, 0x0b, 0x0b],
};

for (const [way, code] of Object.entries(exitPaths)) {
  test(`a function that exits by ${way} writes its local fuel count back`, () => {
    const body = [0, ...code];
    const caller = [0, 0x10, 0, 0x10, 0, 0x0b];
    const source = binaryModule(
      [3, 3, 2, 0, 0],
      section(7, [1, ...name("run"), 0, 1]),
      section(10, [2, body.length, ...body, caller.length, ...caller]),
    );
    const used = (inLocals: boolean): bigint => {
      const { bytes } = instrumentModule(source, { maxMemoryPages: 0, inLocals });
      const { exports } = new WebAssembly.Instance(new WebAssembly.Module(bytes as Uint8Array<ArrayBuffer>));
      const fuel = exports[FUEL_EXPORT] as WebAssembly.Global<"i64">;
      fuel.value = 100n;
      (exports.run as () => void)();
      return 100n - fuel.value;
    };
    assert.ok(used(false) > 6n);
    assert.equal(used(true), used(false));
  });
}
