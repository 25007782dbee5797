import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { wasm } from "../../testing/build.ts";
import { type InstrumentPolicy, instrumentModule } from "./instrument.ts";

type Shape = "f32x4" | "f64x2";

const local = fc.constantFrom("$a", "$b", "$c", "$given");

/** A vector that often has non-canonical NaNs. Most instructions have one shape, and a few have the other. */
function vector(usual: Shape, depth: number): fc.Arbitrary<string> {
  const shape = fc.constantFrom(usual, usual, usual, usual, "f32x4", "f64x2");
  const leaf = fc.oneof(
    local.map((name) => `(local.get ${name})`),
    fc.constantFrom(
      "(v128.const f32x4 1 -nan:0x123 0 2)",
      "(v128.const f64x2 -nan:0x123 0)",
      "(v128.load (i32.const 0))",
      "(f64x2.splat (local.tee $scalar (f64.div (f64.const 0) (f64.const 0))))",
    ),
    shape.map((each) => `(${each}.div (v128.const i64x2 0 0) (v128.const i64x2 0 0))`),
  );
  if (depth === 0) return leaf;

  const inner = vector(usual, depth - 1);
  const binary = fc.constantFrom("add", "mul", "div", "min", "max", "pmin", "pmax", "eq", "lt", "ge");
  const unary = fc.constantFrom("sqrt", "ceil", "nearest", "neg", "abs");
  const forms = fc.constantFrom<(one: string, other: string, name: string) => string>(
    (one) => `(f32x4.demote_f64x2_zero ${one})`,
    (one) => `(f64x2.promote_low_f32x4 ${one})`,
    (one) => `(block (result v128) ${one})`,
    (one) => `(f64x2.splat (f64x2.extract_lane 0 ${one}))`,
    (one, _, name) => `(local.tee ${name} ${one})`,
    (one, other) => `(i32x4.add ${one} ${other})`,
    (one, other) => `(select ${one} ${other} (local.get $round))`,
  );
  return fc.oneof(
    leaf,
    { arbitrary: fc.tuple(shape, binary, inner, inner).map(([s, op, a, b]) => `(${s}.${op} ${a} ${b})`), weight: 4 },
    fc.tuple(shape, unary, inner).map(([s, op, a]) => `(${s}.${op} ${a})`),
    fc.tuple(forms, inner, inner, local).map(([form, ...parts]) => form(...parts)),
  );
}

const bodies = fc.constantFrom<Shape>("f32x4", "f64x2").chain((shape) =>
  fc.tuple(
    fc.array(
      fc.tuple(local, vector(shape, 2)).map(([name, value]) => `(local.set ${name} ${value})`),
      { minLength: 1, maxLength: 3 },
    ),
    vector(shape, 1),
  ),
);

function meter(statements: string, last: string, policy: Partial<InstrumentPolicy>): Uint8Array<ArrayBuffer> {
  const source = wasm(`(module (memory (export "memory") 1) (data (i32.const 0) "\\01\\02\\c0\\ff\\00\\00\\f8\\ff")
    (func $inner (param $given v128) (result v128) (local $a v128) (local $round i32) (local $b v128) (local $c v128) (local $scalar f64)
      (block $exit (loop ${statements} (br_if 0 (local.tee $round (i32.eqz (local.get $round))))))
      ${last})
    (func (export "run") (v128.store (i32.const 16) (call $inner (v128.const f32x4 1 2 3 -nan:0x45)))))`);
  return instrumentModule(source, { maxMemoryPages: 1, ...policy }).bytes as Uint8Array<ArrayBuffer>;
}

function assertSameVectors(statements: readonly string[], last: string): void {
  const [followed, everywhere] = [{ inLocals: true }, { isEarlier: true }].map((policy) => {
    const module = new WebAssembly.Module(meter(statements.join(" "), last, policy));
    const { run, memory } = new WebAssembly.Instance(module).exports;
    (run as () => void)();
    return new Uint32Array((memory as WebAssembly.Memory).buffer, 16, 20);
  });
  assert.deepEqual(followed, everywhere);
}

test("a program sees the same vectors as with canonical NaNs after every instruction", () => {
  fc.assert(
    fc.property(bodies, ([statements, last]) => assertSameVectors(statements, last)),
    { seed: 23, numRuns: 400 },
  );
});

test("a loop's sums are the same, however the loop reads, replaces or leaves them", () => {
  const forms = fc.constantFrom<(name: string, value: string) => string>(
    (name) => `(local.set ${name} (f64x2.add (local.get ${name}) (v128.load (i32.const 0))))`,
    (name, value) => `(local.set ${name} (f64x2.mul (v128.load (i32.const 0)) ${value}))`,
    (name, value) => `(local.set ${name} (f32x4.add (local.get ${name}) ${value}))`,
    (name, value) => `(local.set $c (local.tee ${name} (f64x2.sqrt ${value})))`,
    (name, value) => `(local.set ${name} ${value})`,
    (name) => `(v128.store (i32.const 32) (local.get ${name}))`,
    () => "(br_if $exit (local.get $round))",
  );
  const statement = fc.tuple(forms, local, vector("f64x2", 1)).map(([form, ...parts]) => form(...parts));
  const showAll = `(v128.store (i32.const 48) (local.get $a)) (v128.store (i32.const 64) (local.get $b))
    (v128.store (i32.const 80) (local.get $c)) (local.get $given)`;

  fc.assert(
    fc.property(fc.array(statement, { minLength: 1, maxLength: 4 }), (body) => assertSameVectors(body, showAll)),
    { seed: 29, numRuns: 300 },
  );
});

test("a running sum gets its canonical NaN after the loop", () => {
  const sum = "(local.set $a (f64x2.add (local.get $a) (local.get $given)))";
  const code = Buffer.from(meter(sum, "(local.get $a)", { inLocals: true }));

  assert.ok(code.indexOf("fd0c000000000000f87f", 0, "hex") > code.lastIndexOf("0d00", "hex"));
});

test("in a sum of products, only the sum gets a canonical NaN, and only if its bits can be seen", () => {
  const sum = "(local.set $a (f64x2.add (local.get $a) (f64x2.mul (local.get $given) (v128.load (i32.const 0)))))";
  const countNans = (last: string): number =>
    Buffer.from(meter(sum, last, { inLocals: true }))
      .toString("hex")
      .split("fd0c000000000000f87f").length - 1;

  assert.equal(countNans("(f64x2.gt (local.get $a) (local.get $b))"), 0);
  assert.equal(countNans("(f32x4.gt (local.get $a) (local.get $b))"), 1);
  assert.equal(countNans("(local.get $a)"), 1);
});

test("a function with many locals gets guards without branches", () => {
  const hasBranch = (locals: number): boolean => {
    const source = wasm(`(module (func (param v128) (result v128) (local ${"v128 ".repeat(locals)})
      (f32x4.ceil (local.get 0))))`);
    return Buffer.from(instrumentModule(source, { maxMemoryPages: 1, inLocals: true }).bytes).includes(
      "fd530440",
      0,
      "hex",
    );
  };

  assert.deepEqual([hasBranch(10), hasBranch(1_000)], [true, false]);
});
