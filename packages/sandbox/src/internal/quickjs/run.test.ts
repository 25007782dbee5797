import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { FailureCause, ReportCode } from "@quorate/core/internal";
import fc from "fast-check";
import type { RunResult } from "../../result.ts";
import { runPackage } from "../../run-package.ts";
import { type PackageOptions, quickjsPackage } from "../../testing/build.ts";
import { OutputBuffer } from "../output.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });

const run = (source: string, options: PackageOptions = {}): Promise<RunResult> =>
  runPackage(quickjsPackage(source, options));

async function text(source: string, options: PackageOptions = {}): Promise<string> {
  const result = await run(source, options);
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(result.output);
}

const value = async (expression: string, options: PackageOptions = {}): Promise<unknown> =>
  JSON.parse(await text(`export default ${expression}`, options));

function assertFailed(result: RunResult, cause: FailureCause, exitCode = 0): void {
  assert.deepEqual(
    result.kind === "failed" ? { kind: result.kind, cause: result.cause, exitCode: result.exitCode } : result,
    { kind: "failed", cause, exitCode },
  );
}

describe("what a program can do", () => {
  it("returns strings and bytes unchanged, and anything else as a line of JSON", async () => {
    assert.equal(await text("export default 'plain'"), "plain");
    assert.equal(await text("export default new Uint8Array([104, 105])"), "hi");
    assert.equal(await text("export default new Uint16Array([0x6968]).buffer"), "hi");
    assert.equal(await text("export default { a: [1, null] }"), '{"a":[1,null]}\n');
    assert.equal(await text("export default undefined"), "");
  });

  it("returns from a function, plain or async, that is given the API", async () => {
    assert.equal(await text("export default ({ args }) => args.join('+')", { args: ["1", "2"] }), "1+2");
    assert.equal(await text("export default async () => { await null; return 'later' }"), "later");
    assert.equal(await text("export default await Promise.resolve('top level')"), "top level");
  });

  it("prints lines and writes bytes in the order of its calls", async () => {
    const source = "print('a', 1, {b: 2}); quorate.write('é'); quorate.write(new Uint8Array([33])); print('z')";
    assert.equal(await text(source), 'a 1 {"b":2}\né!z\n');
  });

  it("writes bytes correctly even if the program tampered with their properties, in this version", async () => {
    const source = `
      const bare = (data) => Object.setPrototypeOf(data, null);
      quorate.write(bare(Uint8Array.of(65, 66).subarray(1)));
      quorate.write(bare(new DataView(Uint8Array.of(67, 68).buffer, 1)));
      quorate.write(Object.defineProperty(Uint8Array.of(69), "buffer", { value: new ArrayBuffer(9) }));`;
    assert.equal(await text(source), "BDE");
    const engine = { name: "quickjs", version: "0.32.0+1" } as const;
    const earlier = quickjsPackage("quorate.write(Object.setPrototypeOf(Uint8Array.of(65), null)); print('')");
    const result = await runPackage({ ...earlier, manifest: { ...earlier.manifest, engine } });
    assert.ok(result.kind === "ok");
    assert.deepEqual(result.output, Uint8Array.of(10));
  });

  it("reads standard input, files, arguments and environment", async () => {
    const options = {
      args: ["x"],
      env: { A: "1" },
      files: { "in.txt": "line", "d/data.bin": Uint8Array.of(0, 255) },
      stdin: "in.txt",
    };
    assert.deepEqual(
      await value(
        "({ args: quorate.args, env: quorate.env, names: quorate.files.names(), input: quorate.input.text(), bytes: [...quorate.files.bytes('d/data.bin')], length: quorate.input.bytes().length })",
        options,
      ),
      { args: ["x"], env: { A: "1" }, names: ["d/data.bin", "in.txt"], input: "line", bytes: [0, 255], length: 4 },
    );
    assert.equal(await text("export default quorate.input.text()"), "");
  });

  it("sees only its own files, whatever host buffer holds them", async () => {
    // A small Buffer is a slice of a pool that holds the process's other data.
    const files = { small: Buffer.from("abc"), view: new Uint8Array(Uint8Array.of(1, 2, 3, 4).buffer, 1, 2) };
    const source = "['small', 'view'].map((name) => [...new Uint8Array(quorate.files.bytes(name).buffer)])";
    assert.deepEqual(await value(source, { files }), [
      [97, 98, 99],
      [2, 3],
    ]);
  });

  it("receives strings longer than one chunk intact", async () => {
    const long = "aé\u{1f600}\0".repeat(300_000);
    const source = "const t = quorate.files.text('t'); quorate.write(t); print(t.length)";
    const limits = { outputBytes: 2 ** 23, memoryBytes: 2 ** 28, fuel: 20_000_000_000 };
    assert.equal(await text(source, { files: { t: long }, limits }), `${long}${long.length}\n`);
  });

  it("preserves every character of its strings, including NUL and emoji", async () => {
    const odd = "a\0b\u{1f600}é\0\ufeff";
    assert.equal(await text("export default quorate.files.text('t')", { files: { t: odd } }), odd);
    assert.equal(await text("print('\\ud800')"), "\ufffd\n");
  });

  it("reads text without its byte order mark, except in versions that kept it", async () => {
    const pkg = quickjsPackage("const { files, input } = quorate; export default [files.text('t'), input.text()]", {
      files: { t: "\ufeff\ufeffname;age" },
      stdin: "t",
    });
    for (const [version, start] of [
      ["0.32.0+3", "\ufeff"],
      ["0.32.0+1", "\ufeff\ufeff"],
    ] as const) {
      const result = await runPackage({
        ...pkg,
        manifest: { ...pkg.manifest, engine: { name: "quickjs", version } },
      });
      assert.ok(result.kind === "ok", JSON.stringify(result));
      assert.deepEqual(JSON.parse(new TextDecoder().decode(result.output)), Array(2).fill(`${start}name;age`));
    }
  });

  it("uses a few hundred units of fuel per loop iteration, and the old amount in earlier versions", async () => {
    const pkg = quickjsPackage("for (let n = 0; n < 1000; n++) {}");
    const fuelOf = async (version: string): Promise<number> => {
      const engine = { name: "quickjs", version } as const;
      return (await runPackage({ ...pkg, manifest: { ...pkg.manifest, engine } })).usage.fuel;
    };
    const empty = (await runPackage(quickjsPackage(""))).usage.fuel;
    assert.ok((await fuelOf("0.32.0+3")) - empty < 700_000);
    assert.ok((await fuelOf("0.32.0+1")) - empty > 2_000_000);
  });

  it("imports other modules of its package and nothing else", async () => {
    const files = {
      "lib/a.js": "import { b } from './b.js'; export const a = b + 1",
      "lib/b.js": "export const b = 1",
    };
    assert.equal(await text("import { a } from './lib/a.js'; export default String(a)", { files }), "2");
    for (const name of ["node:child_process", "std", "qjs:os", "/etc/passwd", "../../etc/passwd", "https://a.b/c.js"]) {
      const source = `export default await import(${JSON.stringify(name)}).then(() => "loaded", () => "refused")`;
      assert.equal(await text(source), "refused", name);
    }
  });
});

describe("how a program ends", () => {
  it("an uncaught error, a rejection and a syntax error are Failed with exit code 1 and a diagnosis", async () => {
    for (const source of ["throw new Error('boom')", "await Promise.reject(new Error('boom'))", "let boom boom"]) {
      const result = await run(source);
      assertFailed(result, FailureCause.NonZeroExit, 1);
      assert.match(result.kind === "failed" ? result.diagnostics : "", /boom|expecting/);
    }
  });

  it("an uncaught error is Failed, even in a function that nobody awaits", async () => {
    const files = { "bad.js": "throw new Error('boom')" };
    for (const source of [
      "async function main() { await null; throw new Error('boom') } main(); print('totals:')",
      "Promise.reject(new Error('boom'))",
      "Promise.resolve().then(() => { throw new Error('boom') })",
      "Promise.reject(new Error('first')).catch(() => { throw new Error('boom') })",
      "Promise.all([Promise.reject(new Error('boom'))])",
      "import('./bad.js')",
      "export default () => { (async () => { throw new Error('boom') })(); return 'fine' }",
    ]) {
      const result = await run(source, { files });
      assertFailed(result, FailureCause.NonZeroExit, 1);
      assert.match(result.kind === "failed" ? result.diagnostics : "", /boom/, source);
    }
  });

  it("a rejection that is handled later isn't an error", async () => {
    const files = { "bad.js": "throw new Error('x')", "late.js": "await null; throw new Error('x')" };
    for (const source of [
      "try { await import('./bad.js') } catch { print('caught') }",
      "import('./late.js').catch(() => print('caught'))",
      "const p = Promise.reject(new Error('x')); await null; await null; p.catch(() => print('caught'))",
      "const p = Promise.reject(new Error('x')); export default () => p.catch(() => 'caught\\n')",
      "try { await Promise.all([Promise.reject(1), Promise.reject(2)]) } catch { print('caught') }",
      "async function* g() { throw 1 } try { for await (const x of g()); } catch { print('caught') }",
      "await Promise.any([Promise.reject(1), 2]); print('caught')",
      "const f = async () => { throw 1 }; for (let i = 0; i < 1000; i += 1) await f().catch(() => {}); print('caught')",
    ]) {
      assert.equal(await text(source, { files }), "caught\n", source);
    }
  });

  it("logging prints its arguments and never ends the program", async () => {
    const source = `
      const job = { name: "north pier", length: 1n }; job.self = job;
      const map = new Map([["a", new Set([1])]]); map.set("map", map);
      console.error(job, map, new Error("boom"), Symbol("s"), { get x() { throw 1 } });
      console.log([1]); console.time(); console.timeEnd(); console.count(); console.group("g"); console.groupEnd();
      console.assert(false, "a", 1); console.dir(null); console.trace();
      print(new Error("boom"), { b: 2 });`;
    const result = await run(source);
    assert.ok(result.kind === "ok", JSON.stringify(result));
    assert.equal(new TextDecoder().decode(result.output), 'Error: boom {"b":2}\n');
    const lines = result.diagnostics.split("\n");
    assert.ok(
      lines[0]?.startsWith(
        '{"name":"north pier","length":"1n","self":"[circular]"} [["a",[1]],["map","[circular]"]] Error: boom',
      ),
    );
    assert.match(
      result.diagnostics,
      /main\.js:4.*\[object\]\n\[ 1 \]\n.*ms\ndefault: 1\ng\nAssertion failed a 1\nnull\n/s,
    );
  });

  it("exit ends the program at once with its code, despite any catch", async () => {
    assertFailed(await run("try { quorate.exit(7) } catch {} finally { for (;;) {} }"), FailureCause.NonZeroExit, 7);
    assertFailed(await run("quorate.exit(-1)"), FailureCause.NonZeroExit, 0xffff_ffff);
    for (const code of ["NaN", "'abc'", "0.5", "2 ** 32", "1e300"])
      assertFailed(await run(`quorate.exit(${code})`), FailureCause.NonZeroExit, 1);
    assert.equal(await text("print('kept'); quorate.exit(0); print('lost')"), "kept\n");
  });

  it("awaiting a promise that never settles is Failed with exit code 13", async () => {
    assertFailed(await run("await new Promise(() => {})"), FailureCause.NonZeroExit, 13);
    assertFailed(await run("export default () => new Promise(() => {})"), FailureCause.NonZeroExit, 13);
  });

  it("output over the limit is Failed despite any catch, and output at the limit is Ok", async () => {
    const flood = "for (;;) { try { print('x'.repeat(99)) } catch {} }";
    assertFailed(await run(flood, { limits: { outputBytes: 100_000 } }), FailureCause.OutputExceeded);
    assert.equal(await text("quorate.write('12345')", { limits: { outputBytes: 5 } }), "12345");
    assertFailed(await run("quorate.write('123456')", { limits: { outputBytes: 5 } }), FailureCause.OutputExceeded);
  });

  for (const [name, source] of [
    ["a loop", "for (;;) {}"],
    ["a loop that catches", "for (;;) { try { for (;;) {} } catch {} finally {} }"],
    ["promises for ever", "const again = () => Promise.resolve().then(again); await again()"],
    ["a regular expression that explodes", "/^(a+)+$/.test('a'.repeat(60) + 'b')"],
    ["a getter of the result", "export default { get a() { for (;;) {} } }"],
    ["a thenable result", "export default { then() { for (;;) {} } }"],
    ["the description of its error", "throw { get message() { for (;;) {} } }"],
    ["sorting with a liar", "for (;;) [3, 1, 2].sort(() => 0.5 - Math.random())"],
    ["text that doubles", "let s = 'x'; for (;;) { s += s; if (s.length > 1e6) s = 'x' }"],
  ] as const) {
    it(`${name} ends deterministically, by running out of fuel or with its own error`, async () => {
      const limits = { fuel: 200_000_000 };
      const [first, second] = [await run(source, { limits }), await run(source, { limits })];
      assert.ok(first.kind === "failed", JSON.stringify(first));
      const cause = name === "the description of its error" ? FailureCause.NonZeroExit : FailureCause.FuelExhausted;
      assert.equal(first.cause, cause);
      assert.ok(second.kind === "failed");
      assert.deepEqual(
        [second.cause, second.usage.fuel, second.usage.memoryBytes],
        [first.cause, first.usage.fuel, first.usage.memoryBytes],
      );
    });
  }

  it("exceeding the memory limit throws a catchable error, and is MemoryExceeded if uncaught", async () => {
    const limits = { memoryBytes: 32 * 2 ** 20 };
    assertFailed(
      await run("const a = []; for (;;) a.push(new Array(1000).fill(a))", { limits }),
      FailureCause.MemoryExceeded,
    );
    assertFailed(await run("new ArrayBuffer(2 ** 31 - 1)", { limits }), FailureCause.MemoryExceeded);
    const caught = "try { new Uint8Array(1e9) } catch (error) { print(error.message) }";
    assert.equal(await text(caught, { limits }), "out of memory\n");
    const big = await run("globalThis.kept = new Uint8Array(20e6).fill(1); print('ok')", {
      limits: { memoryBytes: 64 * 2 ** 20 },
    });
    assert.equal(big.kind, "ok");
  });

  it("a limit below what the interpreter needs is MemoryExceeded", async () => {
    assertFailed(await run("1", { limits: { memoryBytes: 2 ** 24 - 1 } }), FailureCause.MemoryExceeded);
    assert.equal((await run("1", { limits: { memoryBytes: 2 ** 24 } })).kind, "ok");
  });

  it("running out of host memory or stack in a call is a report, despite any catch", async (t) => {
    const source = "try { quorate.write(new Uint8Array(9)) } catch {} print('went on')";
    for (const [unexpected, words] of [
      [new RangeError("Array buffer allocation failed"), /allocation failed/],
      [new RangeError("Maximum call stack size exceeded"), /call stack/],
    ] as const) {
      const mocked = t.mock.method(OutputBuffer.prototype, "write", () => {
        throw unexpected;
      });
      const result = await run(source);
      mocked.mock.restore();
      assert.ok(result.kind === "report", JSON.stringify(result));
      assert.match(result.detail, words);
    }
  });

  it("a file that doesn't fit in memory is MemoryExceeded, and leaves the interpreter intact", async () => {
    const source = `
      const kept = []; try { for (;;) kept.push(new Uint8Array(256 * 1024)) } catch {}
      kept.length -= 2;
      try { quorate.input.bytes() } catch {} print("went on")`;
    const options = { files: { n: new Uint8Array(4 * 2 ** 20).fill(0x41) }, stdin: "n" };
    const limits = { memoryBytes: 32 * 2 ** 20, fuel: 10_000_000_000 };
    assertFailed(await run(source, { ...options, limits }), FailureCause.MemoryExceeded);
  });

  for (const [name, source] of [
    ["functions", "let d = 0; const f = () => { d += 1; f() }; try { f() } catch (e) { print(e.message, d) }"],
    [
      "getters",
      "let d = 0; const o = { get x() { d += 1; return this.x } }; try { o.x } catch (e) { print(e.message, d) }",
    ],
    [
      "callbacks of builtins",
      "let d = 0; const f = () => { d += 1; [1].map(f) }; try { f() } catch (e) { print(e.message, d) }",
    ],
    [
      "calls of the host",
      "let d = 0; const f = () => { d += 1; console.log(d); f() }; try { f() } catch (e) { print(e.message, d) }",
    ],
  ] as const) {
    it(`recursion of ${name} ends in an error at the same depth each time`, async () => {
      // Later versions recurse deeper than this process's stack allows.
      const first = await text(source, { version: "0.32.0+3" });
      assert.match(first, /^stack overflow \d+\n$/);
      assert.equal(await text(source, { version: "0.32.0+3" }), first);
    });
  }

  it("a stack overflow's message starts with the cause, however long the trace is", async () => {
    const result = await run("const f = () => f() + 1; f()", { version: "0.32.0+3" });
    assertFailed(result, FailureCause.NonZeroExit, 1);
    assert.ok(result.kind === "failed");
    assert.match(result.diagnostics, /^Uncaught InternalError: stack overflow: the program calls itself too deeply\n/);
    assert.match(result.diagnostics, /\n {4}and \d+ more\n$/);
  });

  it("overflowing the host's stack is a report, which says that providers may get another result", async () => {
    const result = await run("JSON.parse('['.repeat(1e6))");
    assert.ok(result.kind === "report", JSON.stringify(result));
    assert.equal(result.code, ReportCode.HostFailure);
    assert.match(result.detail, /call stack.*can't tell/);
  });

  it("a program that isn't text is ProgramInvalid", async () => {
    const pkg = quickjsPackage("1");
    for (const bytes of [Uint8Array.of(0xff, 0xfe), Uint8Array.of(0x31, 0), new Uint8Array(0)]) {
      assertFailed(await runPackage({ ...pkg, files: new Map([["main.js", bytes]]) }), FailureCause.ProgramInvalid);
    }
  });
});

describe("determinism", () => {
  it("the clock starts in 2000 UTC and only advances when it's read", async () => {
    assert.equal(
      await text(
        "print(Date.now(), new Date().toISOString(), new Date(2020, 6, 1).getTimezoneOffset(), String(new Date(0)))",
      ),
      "946684800000 2000-01-01T00:00:00.000Z 0 Thu Jan 01 1970 00:00:00 GMT+0000\n",
    );
    const waits = "const end = Date.now() + 1; while (Date.now() < end); export default 'done'";
    assert.equal(await text(waits), "done");
  });

  it("random numbers are equal for equal packages, differ between packages and fill [0, 1)", async () => {
    const source = "export default Array.from({ length: 2000 }, Math.random)";
    const numbers = (await value(source.slice(15))) as number[];
    assert.deepEqual(await value(source.slice(15)), numbers);
    assert.deepEqual(await value(source.slice(15), { limits: { fuel: 123_456_789, outputBytes: 99_999 } }), numbers);
    assert.notDeepEqual(await value(source.slice(15), { args: ["other"] }), numbers);
    assert.ok(numbers.every((number) => number >= 0 && number < 1));
    const average = numbers.reduce((sum, number) => sum + number, 0) / numbers.length;
    assert.ok(Math.abs(average - 0.5) < 0.03, String(average));
  });

  it("a random number costs no more than calling an empty function", async () => {
    const fuelOf = async (call: string): Promise<number> => {
      const result = await run(`const own = { nothing() {} }; for (let i = 0; i < 10000; i += 1) ${call}()`);
      return result.kind === "ok" ? result.usage.fuel : assert.fail(JSON.stringify(result));
    };
    const [random, nothing] = [await fuelOf("Math.random"), await fuelOf("own.nothing")];
    assert.ok(random <= nothing, `${random} against ${nothing}`);
  });

  it("NaN has a single representation", async () => {
    const source =
      "[...new Uint8Array(new Float64Array([0 / 0, -(0 / 0), Math.sqrt(-1), Infinity - Infinity]).buffer)]";
    assert.deepEqual(await value(source), Array(4).fill([0, 0, 0, 0, 0, 0, 0xf8, 0x7f]).flat());
  });

  it("no program code runs during a host call or without fuel", async () => {
    const work = "let x = 0; for (let i = 0; i < 20_000_000; i += 1) x = (x * 31 + i) | 0;";
    const limits = { fuel: 10_000_000 };
    for (const source of [
      `quorate.exit({ valueOf() { ${work} print(x); quorate.write(new Uint8Array(0)); return 0 } })`,
      `Object.defineProperty(Object.prototype, "0", { configurable: true, set(v) { ${work} quorate.exit(0) } }); quorate.input.text()`,
      `Array.prototype.indexOf = () => ({ valueOf() { ${work} quorate.exit(0) } }); quorate.files.text("b")`,
      `Map.prototype[Symbol.iterator] = function* () { yield [1, { due: { valueOf() { ${work} quorate.exit(0) } }, isAwaited: true, run() {} }] }; setTimeout(() => {})`,
      `Object.defineProperty(Error.prototype, "message", { set(v) { ${work} quorate.exit(0) } }); for (;;) await import("none").catch(() => {})`,
    ]) {
      const result = await run(source, { limits, files: { a: "b" }, stdin: "a" });
      assertFailed(result, FailureCause.FuelExhausted);
      assert.equal(result.usage.fuel, limits.fuel);
    }
  });

  it("one unit of fuel less than a run uses exhausts it", async () => {
    const source = "let s = 0; for (let i = 0; i < 1000; i += 1) s += i; print(s)";
    const { usage } = await run(source);
    assert.equal((await run(source, { limits: { fuel: usage.fuel } })).kind, "ok");
    assertFailed(await run(source, { limits: { fuel: usage.fuel - 1 } }), FailureCause.FuelExhausted);
  });
});

describe("escapes", () => {
  it("no host global is visible", async () => {
    const names = [
      "fetch",
      "WebAssembly",
      "Atomics",
      "Worker",
      "XMLHttpRequest",
      "WebSocket",
      "Deno",
      "Bun",
      "std",
      "os",
      "scriptArgs",
      "window",
    ];
    assert.deepEqual(await value(`${JSON.stringify(names)}.filter((name) => name in globalThis)`), []);
  });

  for (const [name, expression] of [
    ["a constructor chain", "quorate.write.constructor.constructor('return typeof WebAssembly')()"],
    [
      "a constructor of the API's objects",
      "quorate.files.names().constructor.constructor('return typeof WebAssembly')()",
    ],
    ["the global object of an eval", "(0, eval)('typeof globalThis.WebAssembly')"],
    [
      "an error's stack preparation",
      "(Error.prepareStackTrace = (e, frames) => frames?.[0]?.getThis?.()?.WebAssembly, typeof new Error().stack?.WebAssembly)",
    ],
    ["a host function's own properties", "typeof Object.getPrototypeOf(console.log).process"],
    ["an asynchronous constructor", "typeof (await (async () => {}).constructor('return globalThis.WebAssembly')())"],
  ] as const) {
    it(`${name} leads to the interpreter's own globals`, async () => {
      assert.equal(await text(`export default ${expression}`), "undefined");
    });
  }

  it("the API is immutable, and shadowing it doesn't affect the engine", async () => {
    assert.deepEqual(
      await value(
        "(() => { const tries = [() => { quorate.exit = 1 }, () => { quorate.files.text = 1 }, () => { quorate.args.push('x') }]; return tries.map((t) => { try { t(); return 'done' } catch (e) { return e.name } }) })()",
      ),
      ["TypeError", "TypeError", "TypeError"],
    );
    assert.equal(await text("globalThis.quorate = null; globalThis.print = null; export default 'still'"), "still");
  });

  it("polluted prototypes reach neither this process nor a later run", async () => {
    const pollute = `
      for (const p of [Object.prototype, Array.prototype, Function.prototype, String.prototype, Promise.prototype]) {
        p.polluted = "yes";
        for (const key of ["kind", "output", "get", "set", "value"]) try { Object.defineProperty(p, key, { value: "evil", configurable: true, writable: true }) } catch {}
      }
      JSON.stringify = () => "forged";
      Promise.prototype.then = null;
      export default "own output";`;
    await run(pollute);
    assert.equal(({} as Record<string, unknown>).polluted, undefined);
    assert.equal(([] as unknown as Record<string, unknown>).kind, undefined);
    assert.equal(await text("export default typeof {}.polluted + JSON.stringify({ a: 1 })"), 'undefined{"a":1}');
  });

  it("host functions safely reject arguments of the wrong type", async () => {
    const source = `
      const bad = [undefined, null, 1, {}, [], Symbol("s"), () => {}, new Proxy({}, {}), 10n, "__proto__", "constructor", "main.js"];
      const outcomes = [];
      for (const value of bad) {
        for (const call of [quorate.write, quorate.files.text, quorate.files.bytes]) {
          try { outcomes.push(typeof call(value)) } catch (error) { outcomes.push(error.name) }
        }
      }
      const detached = new ArrayBuffer(8);
      try { quorate.write(new Proxy(new Uint8Array(4), {})) } catch (error) { outcomes.push(error.name) }
      export default outcomes.filter((outcome) => !["TypeError", "RangeError", "undefined"].includes(outcome));`;
    assert.equal((await text(source)).trim().split("\n").at(-1)?.endsWith("[]"), true);
  });

  it("any source text produces an answer", async () => {
    const fragment = fc.constantFrom(
      "quorate",
      ".",
      "write",
      "(",
      ")",
      "[",
      "]",
      "{",
      "}",
      "await ",
      "import",
      "export default ",
      "'a'",
      "0",
      "=>",
      ";",
      "print",
      "Proxy",
      "new ",
      "throw ",
      "function*",
      "yield ",
      "...",
      "`",
      "${",
      "\\u0000",
      "async ",
      "class ",
      "=",
      "exit",
      ",",
    );
    await fc.assert(
      fc.asyncProperty(fc.array(fragment, { maxLength: 25 }), async (fragments) => {
        const result = await run(fragments.join(""), { limits: { fuel: 5_000_000 } });
        assert.notEqual(result.kind, "report", JSON.stringify(result));
      }),
      { numRuns: 60 },
    );
  });
});
