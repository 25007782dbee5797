import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { wasm } from "../../testing/build.ts";
import { FUEL_EXPORT, instrumentModule } from "./instrument.ts";

/** Generates nested blocks whose branches the host controls. */
function code(depth: number): fc.Arbitrary<string> {
  const label = fc.nat(depth);
  const plain = [
    fc.constantFrom("nop", "(drop (call $next))", "(call $other)", "return"),
    fc.constant("(memory.fill (i32.const 0) (i32.const 0) (i32.shl (call $next) (i32.const 4)))"),
    label.map((target) => `(br ${target})`),
    label.map((target) => `(br_if ${target} (call $next))`),
    // No call here, since that would write the count back.
    label.map((target) => `(br_if ${target} (i32.and (global.get $last) (i32.const 1)))`),
    fc
      .array(label, { minLength: 1, maxLength: 4 })
      .map((targets) => `(br_table ${targets.join(" ")} (global.get $last))`),
  ];
  const inner = depth < 4 ? code(depth + 1) : fc.constant("nop");
  const nested = fc.oneof(
    inner.map((body) => `(block ${body})`),
    inner.map((body) => `(loop (global.set $last (call $next)) ${body})`),
    inner.map((body) => `(if (global.get $last) (then ${body}))`),
    fc.tuple(inner, inner).map(([one, other]) => `(if (global.get $last) (then ${one}) (else ${other}))`),
  );
  return fc.array(fc.oneof(...plain, { arbitrary: nested, weight: 6 }), { maxLength: 4 }).map((all) => all.join(" "));
}

/** Runs with the given fuel, and returns what happened. */
function run(module: WebAssembly.Module, choices: readonly number[], given: bigint): object {
  const seen: bigint[] = [];
  const next = (): number => choices[seen.push(fuel.value) % choices.length] as number;
  const { exports } = new WebAssembly.Instance(module, { host: { next } });
  const fuel = exports[FUEL_EXPORT] as WebAssembly.Global<"i64">;
  fuel.value = given;
  try {
    (exports.run as () => void)();
    return { seen, left: fuel.value };
  } catch (error) {
    assert.ok(error instanceof WebAssembly.RuntimeError && fuel.value < 0n, error as Error);
    return { seen };
  }
}

test("counting in a local matches the global at every call, and ends a run at the same point", () => {
  const choices = fc.array(fc.nat(3), { minLength: 1, maxLength: 7 });
  fc.assert(
    fc.property(code(0), choices, (body, choices) => {
      const source = wasm(`(module (import "host" "next" (func $next (result i32)))
        (memory 1) (global $last (mut i32) (i32.const 0))
        (func $pair (result i32 i32) (loop (br_if 0 (i32.eqz (call $next)))) (call $next) (i32.const 1))
        (func $other (global.set $last (i32.mul (call $pair))))
        (func (export "run") (global.set $last (call $next)) ${body}))`);
      const [local, global] = [true, false].map(
        (inLocals) =>
          new WebAssembly.Module(
            instrumentModule(source, { maxMemoryPages: 1, inLocals }).bytes as Uint8Array<ArrayBuffer>,
          ),
      ) as [WebAssembly.Module, WebAssembly.Module];
      for (const given of [0n, 1n, 5n, 6n, 7n, 8n, 20n, 21n, 22n, 400n])
        assert.deepEqual(run(local, choices, given), run(global, choices, given));
    }),
    { seed: 17, numRuns: 100 },
  );
});
