import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { FailureCause, ReportCode, readProgramResult } from "@quorate/core/internal";
import fc from "fast-check";
import type { RunResult } from "../../result.ts";
import { runPackage } from "../../run-package.ts";
import { exportsModule, longImportModule } from "../../testing/binary.ts";
import { command, type PackageOptions, wasiPackage, wasm } from "../../testing/build.ts";

const run = (text: string | Uint8Array, options: PackageOptions = {}): Promise<RunResult> =>
  runPackage(wasiPackage(text, options));

function output(result: RunResult): Uint8Array {
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return result.output;
}

function assertFailed(result: RunResult, cause: FailureCause, exitCode = 0): void {
  assert.deepEqual(
    result.kind === "failed" ? { kind: result.kind, cause: result.cause, exitCode: result.exitCode } : result,
    { kind: "failed", cause, exitCode },
  );
}

describe("how a command ends", () => {
  it("returning from _start is Ok with the bytes that were written", async () => {
    const text = command("(call $write (i32.const 16) (i32.const 5))", '(data (i32.const 16) "hello")');
    assert.equal(new TextDecoder().decode(output(await run(text))), "hello");
  });

  it("exit code 0 is Ok, any other is Failed with that code as an unsigned number", async () => {
    assert.equal((await run(command("(call $proc_exit (i32.const 0))"))).kind, "ok");
    assertFailed(await run(command("(call $proc_exit (i32.const 3))")), FailureCause.NonZeroExit, 3);
    assertFailed(await run(command("(call $proc_exit (i32.const -1))")), FailureCause.NonZeroExit, 0xffff_ffff);
  });

  for (const [name, body] of [
    ["unreachable", "unreachable"],
    ["a division by zero", "(drop (i32.div_s (i32.const 1) (i32.const 0)))"],
    ["an address out of bounds", "(drop (i32.load (i32.const -4)))"],
    ["an empty entry of a table", "(call_indirect (i32.const 0))"],
  ] as const) {
    it(`${name} is a trap`, async () => {
      assertFailed(await run(command(body, "(table 1 funcref)")), FailureCause.Trap);
    });
  }

  it("a crash or fuel exhaustion lists the functions on the stack, if the module has names", async () => {
    const section = (id: number, ...content: number[]): number[] => [id, content.length, ...content];
    const text = (words: string): number[] => [words.length, ...new TextEncoder().encode(words)];
    const names = section(0, ...text("name"), ...section(1, 2, 2, ...text("crash"), 4, ...text("_start")));
    for (const [body, limits, words] of [
      ["unreachable", {}, "unreachable\n    at crash\n    at _start\n"],
      ["(loop $again (br $again))", { fuel: 1_000 }, "    at crash\n    at _start\n"],
    ] as const) {
      const module = wasm(command("(call $crash)", `(func $crash ${body})`));
      for (const [bytes, expected] of [
        [Uint8Array.of(...module, ...names), words],
        [Uint8Array.of(...module, ...section(0, ...text("name"), 1, 9)), words.replaceAll(/ {4}.*\n/g, "")],
      ] as const) {
        const result = await run(bytes, { limits });
        assert.equal(result.kind === "failed" && result.diagnostics, expected);
      }
    }
  });

  it("a data segment out of bounds is a trap", async () => {
    assertFailed(await run(command("", '(data (i32.const 65535) "too long")')), FailureCause.Trap);
  });

  it("the byte that exceeds the output limit ends the run, the byte that meets it does not", async () => {
    const text = command("(call $write (i32.const 16) (i32.const 5))");
    assert.equal(output(await run(text, { limits: { outputBytes: 5 } })).length, 5);
    assertFailed(await run(text, { limits: { outputBytes: 4 } }), FailureCause.OutputExceeded);
  });

  it("a program can't continue after exceeding its output limit, even if it ignores errors", async () => {
    const text = command("(loop $again (call $write (i32.const 16) (i32.const 5)) (br $again))");
    assertFailed(await run(text, { limits: { outputBytes: 1_000 } }), FailureCause.OutputExceeded);
  });

  it("a host stack overflow is a report, never a failure", async () => {
    const text = command("(call $deep)", "(func $deep (call $deep) (drop (i32.load (i32.const 0))))");
    const result = await run(text, { limits: { fuel: Number.MAX_SAFE_INTEGER } });
    assert.ok(result.kind === "report", JSON.stringify(result));
    assert.equal(result.code, ReportCode.HostFailure);
  });

  it("a host stack overflow inside a call is a report, whatever the program does next", async () => {
    // Opens a file at each depth, returns when the result changes, and writes the depth.
    const text = command(
      `(i32.store8 (i32.const 100) (i32.const 97)) (call $deep (i32.const 1))
       (i32.store (i32.const 16) (global.get $found)) (call $write (i32.const 16) (i32.const 4))`,
      `(global $found (mut i32) (i32.const 0))
       (func $deep (param $depth i32)
         (if (i32.ne (call $stat (i32.const 3) (i32.const 0) (i32.const 100) (i32.const 1) (i32.const 200)) (i32.const 44))
           (then (global.set $found (local.get $depth)) (return)))
         (call $deep (i32.add (local.get $depth) (i32.const 1))))`,
      `(import "wasi_snapshot_preview1" "path_filestat_get" (func $stat (param i32 i32 i32 i32 i32) (result i32)))
       (memory (export "memory") 1)`,
    );
    for (let time = 0; time < 5; time += 1) {
      const result = await run(text, { limits: { fuel: Number.MAX_SAFE_INTEGER } });
      assert.ok(result.kind === "report", JSON.stringify(result));
      assert.match(result.detail, /call stack/);
    }
  });

  it("a reason is never longer than other diagnostics", async () => {
    const result = await run(longImportModule());
    assertFailed(result, FailureCause.ProgramInvalid);
    assert.ok(result.kind === "failed" && result.diagnostics.length <= 8_192);
  });

  it("an unknown engine version is a report", async () => {
    const pkg = wasiPackage(command(""));
    const manifest = { ...pkg.manifest, engine: { name: "wasi-p1", version: "0.9.9" } as const };
    const result = await runPackage({ ...pkg, manifest });
    assert.ok(result.kind === "report");
    assert.equal(result.code, ReportCode.EngineUnavailable);
  });

  it("an aborted signal rejects with its reason", async () => {
    const reason = new Error("enough");
    await assert.rejects(runPackage(wasiPackage(command("")), { signal: AbortSignal.abort(reason) }), reason);
  });
});

describe("fuel", () => {
  const endless = [
    ["a loop", "(loop $again (br $again))", ""],
    ["a loop with a conditional branch", "(loop $again (br_if $again (i32.const 1)))", ""],
    ["a loop through a table branch", "(loop $again (br_table $again (i32.const 0)))", ""],
    ["calls that return", "(loop $again (call $nothing) (br $again))", "(func $nothing)"],
    ["bulk copies", "(loop $a (memory.fill (i32.const 0) (i32.const 7) (i32.const 65536)) (br $a))", ""],
  ] as const;
  for (const [name, body, rest] of endless) {
    it(`ends ${name}, at the same count each time`, async () => {
      const limits = { fuel: 1_000_000 };
      const first = await run(command(body, rest), { limits });
      assertFailed(first, FailureCause.FuelExhausted);
      assert.equal(first.usage.fuel, 1_000_000);
      assert.deepEqual(
        { ...(await run(command(body, rest), { limits })).usage, elapsedMs: 0 },
        {
          ...first.usage,
          elapsedMs: 0,
        },
      );
    });
  }

  it("is exact: one unit less than a run uses exhausts it", async () => {
    const text = command(
      "(local $i i32) (loop $a (br_if $a (i32.lt_u (local.tee $i (i32.add (local.get $i) (i32.const 1))) (i32.const 1000))))",
    );
    const { usage } = await run(text);
    assert.equal((await run(text, { limits: { fuel: usage.fuel } })).kind, "ok");
    assertFailed(await run(text, { limits: { fuel: usage.fuel - 1 } }), FailureCause.FuelExhausted);
  });

  it("counts an instruction as a unit", async () => {
    const base = (await run(command(""))).usage.fuel;
    const more = (await run(command("(drop (i32.const 1)) (drop (i32.const 2))"))).usage.fuel;
    assert.equal(more - base, 4);
  });

  it("isn't needed to reject a function that is too large to compile", async () => {
    const body = "(loop $again (br_if $again (i32.const 0)))".repeat(1_000);
    const result = await run(command(`(call $many)`, `(func $many (local ${"i64 ".repeat(20_000)}) ${body})`));
    assertFailed(result, FailureCause.ProgramInvalid);
  });

  it("charges nothing for blocks, except in versions that did", async () => {
    const fuelOf = async (version: string, body: string): Promise<number> => {
      const { manifest, files } = wasiPackage(command(body));
      return (await runPackage({ manifest: { ...manifest, engine: { name: "wasi-p1", version } }, files })).usage.fuel;
    };
    const blocks = "(block $a (block $b (br_if $a (i32.const 0)) (br_if $b (i32.const 0))))";
    assert.equal((await fuelOf("1.1.0", blocks)) - (await fuelOf("1.1.0", "")), 4);
    assert.equal((await fuelOf("1.0.0", blocks)) - (await fuelOf("1.0.0", "")), 8);
  });

  it("charges bulk operations by their size", async () => {
    const fill = (size: number): string => command(`(memory.fill (i32.const 0) (i32.const 1) (i32.const ${size}))`);
    const [small, large] = [await run(fill(0)), await run(fill(65_536))];
    assert.equal(large.usage.fuel - small.usage.fuel, 65_536 / 8);
  });

  it("charges what the host writes", async () => {
    const write = (size: number): string => command(`(call $write (i32.const 16) (i32.const ${size}))`);
    const [small, large] = [await run(write(0)), await run(write(8_000))];
    assert.equal(large.usage.fuel - small.usage.fuel, 1_000);
  });
});

describe("files that a program writes", () => {
  const imports = `(import "wasi_snapshot_preview1" "path_open" (func $path_open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_filestat_set_size" (func $resize (param i32 i64) (result i32)))
    (memory (export "memory") 1)`;
  const make = (name: string, at: number): string =>
    `(drop (call $path_open (i32.const 4) (i32.const 0) (i32.const ${at}) (i32.const ${name.length})
      (i32.const 9) (i64.const 0x400042) (i64.const 0) (i32.const 0) (i32.const 32)))`;
  /** Creates a file of the given size, then runs more code. */
  const program = (name: string, size: number, body = ""): string =>
    command(
      `${make(name, 512)} (i32.store (i32.const 36) (call $resize (i32.load (i32.const 32)) (i64.const ${size}))) ${body}`,
      `(data (i32.const 512) "${name}")`,
      imports,
    );
  const say = "(call $write (i32.const 512) (i32.const 2))";

  it("are returned in an archive along with stdout", async () => {
    const long = `${"long/".repeat(25)}table.csv`;
    for (const [name, body, expected] of [
      ["a.csv", "", ""],
      ["b.csv", say, "b."],
    ] as const) {
      const { output: printed, files } = readProgramResult(output(await run(program(name, 3, body))));
      assert.deepEqual([new TextDecoder().decode(printed), [...files]], [expected, [[name, new Uint8Array(3)]]]);
    }
    const text = program(long, 3);
    const { files } = readProgramResult(output(await run(text, { files: { [long]: "a long name" } })));
    assert.deepEqual([...files], [[long, new Uint8Array(3)]]);
  });

  it("don't affect the result if they're temporary or the engine version is earlier", async () => {
    assert.deepEqual(output(await run(program("tmp/a", 3, say))), new TextEncoder().encode("tm"));
    const errno = "(call $write (i32.const 36) (i32.const 1))";
    assert.deepEqual([...output(await run(program("a", 3, errno), { version: "1.1.0" }))], [76]);
  });

  it("count as output, to the last byte", async () => {
    const text = program("a", 512);
    assert.equal(output(await run(text, { limits: { outputBytes: 2_048 } })).length, 2_048);
    const result = await run(text, { limits: { outputBytes: 2_047 } });
    assertFailed(result, FailureCause.OutputExceeded);
    assert.match(result.kind === "failed" ? result.diagnostics : "", /files/);
  });

  it("share the program's memory, whichever grows first", async () => {
    const limits = { memoryBytes: 4 * 65_536 };
    const grow = "(i32.store8 (i32.const 40) (memory.grow (i32.const 2))) (call $write (i32.const 36) (i32.const 5))";
    const outcome = async (size: number): Promise<readonly (number | undefined)[]> => {
      const bytes = output(await run(program("tmp/a", size, grow), { limits }));
      return [bytes[0], bytes[4]];
    };
    assert.deepEqual(await outcome(60_000), [0, 0xff]);
    assert.deepEqual(await outcome(0), [0, 1]);
    assert.deepEqual(await outcome(200_000), [51, 1]);
    const roomy = await run(program("tmp/a", 60_000, grow), { limits: { memoryBytes: 5 * 65_536 } });
    assert.deepEqual([...output(roomy)], [0, 0, 0, 0, 1]);
    assert.equal(roomy.usage.memoryBytes, 5 * 65_536);
    assertFailed(await run(program("tmp/a", 200_000, "unreachable"), { limits }), FailureCause.MemoryExceeded);
  });
});

describe("memory", () => {
  const limits = { memoryBytes: 4 * 65_536 };

  it("a module whose initial memory exceeds the limit is MemoryExceeded", async () => {
    const text = command("", "", '(memory (export "memory") 5)');
    assertFailed(await run(text, { limits }), FailureCause.MemoryExceeded);
    assert.equal((await run(command("", "", '(memory (export "memory") 4)'), { limits })).kind, "ok");
  });

  it("65,536 initial pages are refused by their number alone", async () => {
    assertFailed(await run(command("", "", '(memory (export "memory") 65536)')), FailureCause.MemoryExceeded);
  });

  it("growth within the limit works, beyond it gives -1 and the program goes on", async () => {
    const text = command(
      "(i32.store8 (i32.const 16) (memory.grow (i32.const 3))) (i32.store8 (i32.const 17) (memory.grow (i32.const 1))) (i32.store8 (i32.const 18) (memory.size)) (call $write (i32.const 16) (i32.const 3))",
    );
    assert.deepEqual([...output(await run(text, { limits }))], [1, 0xff, 4]);
  });

  it("a program that fails after it was refused memory is MemoryExceeded", async () => {
    const grow = "(drop (memory.grow (i32.const 100)))";
    assertFailed(await run(command(`${grow} unreachable`), { limits }), FailureCause.MemoryExceeded);
    assertFailed(
      await run(command(`${grow} (call $proc_exit (i32.const 1))`), { limits }),
      FailureCause.MemoryExceeded,
    );
  });

  it("the module's own maximum stays below the limit's", async () => {
    const text = command(
      "(i32.store8 (i32.const 16) (memory.grow (i32.const 2))) (call $write (i32.const 16) (i32.const 1))",
      "",
      '(memory (export "memory") 1 2)',
    );
    assert.deepEqual([...output(await run(text, { limits }))], [0xff]);
  });

  it("tables share one growth budget", async () => {
    const grow = (at: number, table: string, by: number): string =>
      `(i32.store (i32.const ${at}) (table.grow ${table} (table.get ${table} (i32.const 0)) (i32.const ${by})))`;
    const result = await run(
      command(
        `${grow(16, "$a", 499_999)} ${grow(20, "$b", 500_000)} (call $write (i32.const 16) (i32.const 8))`,
        "(table $a 1 funcref) (table $b 1 funcref)",
      ),
    );
    // The first grew from its one entry, the second did not.
    assert.deepEqual([...output(result)], [1, 0, 0, 0, 255, 255, 255, 255]);
  });

  it("a table cannot grow beyond the engine's ceiling", async () => {
    const text = command(
      "(i32.store (i32.const 16) (table.grow $t (table.get $t (i32.const 0)) (i32.const 2000000))) (call $write (i32.const 16) (i32.const 4))",
      "(table $t 1 funcref)",
    );
    assert.deepEqual([...output(await run(text))], [0xff, 0xff, 0xff, 0xff]);
  });
});

describe("floating point", () => {
  const zeros = "(f64.const 0)";
  const f64: readonly (readonly [string, string])[] = [
    ["div", `(f64.div ${zeros} ${zeros})`],
    ["sqrt", "(f64.sqrt (f64.const -1))"],
    ["sub", "(f64.sub (f64.const inf) (f64.const inf))"],
    ["add with payload", "(f64.add (f64.const nan:0x4000000000123) (f64.const 1))"],
    ["mul with negative payload", "(f64.mul (f64.const -nan:0x8000000000001) (f64.const 1))"],
    ["min", "(f64.min (f64.const nan:0xc000000000000) (f64.const 1))"],
    ["ceil", "(f64.ceil (f64.const -nan:0xdead))"],
    ["promote", "(f64.promote_f32 (f32.const -nan:0x12345))"],
  ];
  for (const [name, expression] of f64) {
    it(`f64 ${name} gives the canonical NaN`, async () => {
      const text = command(`(f64.store (i32.const 16) ${expression}) (call $write (i32.const 16) (i32.const 8))`);
      assert.deepEqual([...output(await run(text))], [0, 0, 0, 0, 0, 0, 0xf8, 0x7f]);
    });
  }

  it("f32 arithmetic and demotion give the canonical NaN", async () => {
    const text = command(
      "(f32.store (i32.const 16) (f32.div (f32.const 0) (f32.const 0))) (f32.store (i32.const 20) (f32.demote_f64 (f64.const -nan:0xdeadbeef)))  (call $write (i32.const 16) (i32.const 8))",
    );
    assert.deepEqual([...output(await run(text))], [0, 0, 0xc0, 0x7f, 0, 0, 0xc0, 0x7f]);
  });

  it("vector arithmetic gives the canonical NaN in each lane and leaves the others", async () => {
    const text = command(
      `(v128.store (i32.const 16) (f32x4.div (v128.const f32x4 0 1 -nan:0x1234 8) (v128.const f32x4 0 2 1 2)))
       (v128.store (i32.const 32) (f64x2.sqrt (v128.const f64x2 -1 16)))
       (call $write (i32.const 16) (i32.const 32))`,
    );
    const view = new DataView(output(await run(text)).buffer);
    assert.deepEqual(
      [0, 4, 8, 12].map((offset) => view.getUint32(offset, true)),
      [0x7fc00000, 0x3f000000, 0x7fc00000, 0x40800000],
    );
    assert.deepEqual(
      [16, 24].map((offset) => view.getBigUint64(offset, true)),
      [0x7ff8000000000000n, 0x4010000000000000n],
    );
  });

  it("a calculation gives the same bits whether or not its intermediate results are stored", async () => {
    /** Text of a calculation; `keep` gets that of each step. */
    type Calculation = (keep: (step: string) => string) => string;
    const numbers = ["0", "-1.5", "inf", "nan:0x123"].map(
      (number): Calculation =>
        () =>
          `(f64.const ${number})`,
    );
    const one = ["neg", "abs", "sqrt", "floor"].map((name) => `(f64.${name} A)`);
    const two = ["add", "sub", "mul", "div", "min", "max", "copysign"].map((name) => `(f64.${name} A B)`);
    const others = [
      "(f64.promote_f32 (f32.demote_f64 A))",
      "(f64.reinterpret_i64 (i64.xor (i64.reinterpret_f64 A) (i64.const 1)))",
      "(f64.convert_i32_u (f64.lt A B))",
      "(f64.convert_i64_s (i64.trunc_sat_f64_s A))",
      "(select A B (f64.eq A B))",
      "(f64.add A (f64.load (i32.wrap_i64 (i64.and (i64.reinterpret_f64 B) (i64.const 255)))))",
      "(call $same (f64.mul A B))",
      "(block (result f64) (f64.sub A B))",
    ];
    const { calculation } = fc.letrec<{ calculation: Calculation }>((tie) => ({
      calculation: fc.oneof({ maxDepth: 4 }, fc.constantFrom(...numbers), {
        weight: 5,
        arbitrary: fc
          .tuple(fc.constantFrom(...one, ...two, ...others), tie("calculation"), tie("calculation"))
          .map(([form, a, b]): Calculation => {
            return (keep) => keep(form.replaceAll(/[AB]\b/g, (name) => (name === "A" ? a : b)(keep)));
          }),
      }),
    }));
    const calculations = fc.sample(calculation, { seed: 5, numRuns: 400 });
    const bytesOf = async (keep: (step: string) => string): Promise<readonly number[]> => {
      const steps = calculations.map((each, at) => `(f64.store (i32.const ${1024 + at * 8}) ${each(keep)})`);
      const text = command(
        `(local $kept f64) ${steps.join(" ")} (call $write (i32.const 1024) (i32.const ${steps.length * 8}))`,
        "(func $same (param f64) (result f64) (local.get 0))",
      );
      return [...output(await run(text))];
    };
    assert.deepEqual(await bytesOf((step) => step), await bytesOf((step) => `(local.tee $kept ${step})`));
  });

  it("values that no arithmetic touched keep their bits", async () => {
    const text = command(
      "(f64.store (i32.const 16) (f64.neg (f64.const nan:0x123))) (call $write (i32.const 16) (i32.const 8))",
    );
    assert.deepEqual([...output(await run(text))], [0x23, 0x01, 0, 0, 0, 0, 0xf0, 0xff]);
  });
});

describe("rejected modules", () => {
  const refused: readonly (readonly [string, RegExp, string | Uint8Array])[] = [
    ["an empty file", /unexpected end/, new Uint8Array(0)],
    ["a component", /version 1/, Uint8Array.of(0, 0x61, 0x73, 0x6d, 0x0d, 0, 1, 0)],
    ["a reactor", /no function `_start`/, '(module (memory (export "memory") 1) (func (export "_initialize")))'],
    ["no exported memory", /no memory is exported/, '(module (memory 1) (func (export "_start")))'],
    [
      "_start that is no function",
      /no function `_start`/,
      '(module (memory (export "memory") 1) (global (export "_start") i32 (i32.const 0)))',
    ],
    [
      "_start with a parameter",
      /takes parameters/,
      '(module (memory (export "memory") 1) (func (export "_start") (param i32)))',
    ],
    [
      "shared memory",
      /shared memory .* without threads/,
      '(module (memory (export "memory") 1 2 shared) (func (export "_start")))',
    ],
    ["64-bit memory", /64-bit memory .* wasm32/, '(module (memory (export "memory") i64 1) (func (export "_start")))'],
    [
      "two memories",
      /more than one memory/,
      '(module (memory (export "memory") 1) (memory 1) (func (export "_start")))',
    ],
    ["atomics", /instruction 0xfe .*without threads/, command("(drop (i32.atomic.load (i32.const 0)))")],
    ["relaxed vectors", /relaxed/, command("(drop (i32x4.relaxed_trunc_f32x4_s (v128.const i32x4 0 0 0 0)))")],
    ["tail calls", /instruction 0x12 .*without tail calls/, command("(return_call $next)", "(func $next)")],
    ["exceptions", /exceptions are not accepted/, command("(throw $tag)", "(tag $tag)")],
    ["garbage collection", /instruction 0xfb .*without garbage collection/, command("(drop (ref.i31 (i32.const 1)))")],
    [
      "a null as garbage collection has it",
      /reference type 0x73 .*without garbage collection/,
      command("(drop (ref.is_null (ref.null func)))"),
    ],
    ["a start function", /start function/, command("", "(func $begin) (start $begin)")],
    [
      "an imported memory",
      /env\.memory is no function: .* the module's own/,
      '(module (import "env" "memory" (memory 1)) (export "memory" (memory 0)) (func (export "_start")))',
    ],
    [
      "an unknown import",
      /env\.f is not known/,
      command("", "", '(import "env" "f" (func)) (memory (export "memory") 1)'),
    ],
    [
      "an unknown function of WASI",
      /toString is not known/,
      command("", "", '(import "wasi_snapshot_preview1" "toString" (func)) (memory (export "memory") 1)'),
    ],
    [
      "a function of WASI with another signature",
      /fd_read has another signature than \(i32, i32, i32, i32\) -> i32/,
      command("", "", '(import "wasi_snapshot_preview1" "fd_read" (func (param i64))) (memory (export "memory") 1)'),
    ],
    [
      "an older WASI",
      /wasi_unstable\.sched_yield is not known/,
      command("", "", '(import "wasi_unstable" "sched_yield" (func (result i32))) (memory (export "memory") 1)'),
    ],
    [
      "an export with the engine's name",
      /reserved/,
      command("", '(global $g (export "quorate.fuel") i32 (i32.const 0))'),
    ],
    ["a table of two million entries", /table entries/, command("", "(table 2000000 funcref)")],
  ];
  for (const [name, why, text] of refused) {
    it(`${name} is ProgramInvalid`, async () => {
      const result = await run(text);
      assertFailed(result, FailureCause.ProgramInvalid);
      // Check that it's rejected for the intended reason.
      assert.match(result.kind === "failed" ? result.diagnostics : "", why);
    });
  }

  it("accepts as many exports as the oldest Node allows, including the engine's own", async () => {
    assert.equal((await run(exportsModule(99_998))).kind, "ok");
    assertFailed(await run(exportsModule(99_999)), FailureCause.ProgramInvalid);
  });

  it("a module cannot name the engine's own globals", async () => {
    // The module has one global. After instrumentation, index 1 would be the fuel.
    const valid = wasm(command("(global.set $own (i64.const 9))", "(global $own (mut i64) (i64.const 0))"));
    const at = valid.findIndex((byte, index) => byte === 0x42 && valid[index + 1] === 9 && valid[index + 2] === 0x24);
    assert.ok(at > 0);
    assert.equal((await run(valid)).kind, "ok");
    const hostile = valid.slice();
    hostile[at + 3] = 1;
    assertFailed(await run(hostile), FailureCause.ProgramInvalid);
  });

  it("a module cannot name a local of the instrumentation", async () => {
    const text = command("(local $x f64) (local.set $x (f64.add (f64.const 9) (f64.const 1)))");
    const valid = wasm(text);
    const at = valid.lastIndexOf(0x21);
    assert.equal(valid[at + 1], 0);
    const hostile = valid.slice();
    hostile[at + 1] = 1;
    assertFailed(await run(hostile), FailureCause.ProgramInvalid);
  });

  it("any damage to a module ends in an answer, never in a crash or a hang", async () => {
    const valid = wasm(
      command(
        "(local $i i32) (loop $a (drop (f64.sqrt (f64.const 2))) (br_if $a (i32.lt_u (local.tee $i (i32.add (local.get $i) (i32.const 1))) (i32.const 9)))) (drop (memory.grow (i32.const 1))) (call $write (i32.const 16) (i32.const 5))",
        '(data (i32.const 16) "hello") (table 2 funcref) (elem (i32.const 0) $write)',
      ),
    );
    const edit = fc.record({ at: fc.nat(valid.length - 1), byte: fc.nat(255) });
    await fc.assert(
      fc.asyncProperty(fc.array(edit, { minLength: 1, maxLength: 4 }), fc.nat(valid.length), async (edits, cut) => {
        const damaged = valid.slice(0, cut % 4 === 0 ? cut : valid.length);
        for (const { at, byte } of edits) if (at < damaged.length) damaged[at] = byte;
        const result = await run(damaged, { limits: { fuel: 100_000 } });
        const again = await run(damaged, { limits: { fuel: 100_000 } });
        assert.notEqual(result.kind, "report", JSON.stringify(result));
        assert.deepEqual(
          { ...again, usage: { ...again.usage, elapsedMs: 0 } },
          {
            ...result,
            usage: { ...result.usage, elapsedMs: 0 },
          },
        );
      }),
      { numRuns: 1_500 },
    );
  });
});
