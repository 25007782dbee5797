import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { wasm } from "../../testing/build.ts";
import { type InstrumentPolicy, instrumentModule } from "./instrument.ts";

const local = fc.constantFrom("$a", "$b", "$c", "$given");

/** A float that is often a non-canonical NaN. */
function float(depth: number): fc.Arbitrary<string> {
  const leaves = [
    local.map((name) => `(local.get ${name})`),
    fc.constantFrom("(f64.const 1)", "(f64.const -nan:0x123)", "(f64.div (f64.const 0) (f64.const 0))"),
    fc.constant("(f64.add (f64.load (i32.const 0)) (f64.const 1))"),
  ];
  if (depth === 0) return fc.oneof(...leaves);
  const inner = float(depth - 1);
  const forms = fc.constantFrom<(one: string, other: string, name: string) => string>(
    (one) => `(f64.neg ${one})`,
    (one) => `(f64.promote_f32 (local.tee $short (f32.demote_f64 ${one})))`,
    (one) => `(block (result f64) ${one})`,
    (one) => `(call $same ${one})`,
    (one) => `(f64.convert_i64_s (i64.reinterpret_f64 ${one}))`,
    (one, _, name) => `(local.tee ${name} ${one})`,
    (one, other) => `(f64.mul ${one} ${other})`,
    (one, other) => `(f64.copysign ${one} ${other})`,
    (one, other) => `(f64.copysign (f64.const 1) (select ${one} ${other} (i32.const 1)))`,
    (one, other, name) => `(select (result f64) ${one} ${other} (f64.lt (local.get ${name}) (f64.const 2)))`,
  );
  const nested = fc.tuple(forms, inner, inner, local).map(([form, ...parts]) => form(...parts));
  return fc.oneof(...leaves, { arbitrary: nested, weight: 4 });
}

const statement = fc.oneof(
  { arbitrary: fc.tuple(local, float(2)).map(([name, value]) => `(local.set ${name} ${value})`), weight: 4 },
  float(1).map((value) => `(f64.store (call $place) ${value})`),
  float(1).map((value) => `(global.set $kept ${value})`),
  fc.constant("(f32.store (call $place) (local.get $short))"),
);

function metered(body: string, policy: Partial<InstrumentPolicy>): Uint8Array<ArrayBuffer> {
  const source = wasm(`(module (memory (export "memory") 1) (data (i32.const 0) "\\01\\02\\00\\00\\00\\00\\f8\\ff")
    (global $at (mut i32) (i32.const 0)) (global $kept (mut f64) (f64.const 0))
    (func $place (result i32) (global.set $at (i32.add (global.get $at) (i32.const 8))) (global.get $at))
    (func $same (param f64) (result f64) (local.get 0))
    (func $inner (param $given f64) (result f64) (local $a f64) (local $round i32) (local $b f64) (local $c f64) (local $short f32)
      ${body})
    (func (export "run")
      (f64.store (call $place) (call $inner (f64.const 1))) (f64.store (call $place) (global.get $kept))))`);
  return instrumentModule(source, { maxMemoryPages: 1, ...policy }).bytes as Uint8Array<ArrayBuffer>;
}

const twice = (statements: string): string =>
  `(loop ${statements} (br_if 0 (local.tee $round (i32.eqz (local.get $round)))))`;

test("a program sees the same bits as with a canonical NaN after every instruction", () => {
  fc.assert(
    fc.property(fc.array(statement, { minLength: 2, maxLength: 5 }), float(1), (statements, last) => {
      const [followed, everywhere] = [{ inLocals: true }, { isEarlier: true }].map((policy) => {
        const module = new WebAssembly.Module(metered(`${twice(statements.join(" "))} ${last}`, policy));
        const { run, memory } = new WebAssembly.Instance(module).exports;
        (run as () => void)();
        return new BigUint64Array((memory as WebAssembly.Memory).buffer, 0, 16);
      });
      assert.deepEqual(followed, everywhere);
    }),
    { seed: 17, numRuns: 200 },
  );
});

test("a sum that is only compared gets no canonical NaN, and one that is returned does", () => {
  const sum = twice("(local.set $a (f64.add (local.get $a) (local.get $given)))");
  const hasNan = (last: string): boolean =>
    Buffer.from(metered(`${sum} ${last}`, { inLocals: true })).includes("44000000000000f87f", 0, "hex");
  assert.equal(hasNan("(f64.convert_i32_u (f64.gt (local.get $a) (f64.const 1)))"), false);
  assert.equal(hasNan("(local.get $a)"), true);
});
