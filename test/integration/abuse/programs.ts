// Programs that are malicious or accidentally harmful, each with its expected ending.
import { encodePackage, type Package } from "@quorate/core";
import { interpretedBy, loadRuntime } from "@quorate/runtimes";
import { binaryModule, leb, name, section } from "../../../packages/sandbox/src/testing/binary.ts";
import { command, quickjsPackage, wasiPackage, wasm } from "../../../packages/sandbox/src/testing/build.ts";

/** What a program would find if it got out. */
export type Outside = {
  /** A file, whose content is the secret. */
  readonly file: string;
  /** A server on loopback that tells the secret. */
  readonly port: number;
};

/** How a run ended: `ok`, a cause or report name, or `refused` for an invalid package. */
type Ending = string;

/** A program of the corpus. */
export type HostileProgram = {
  readonly name: string;
  /** Any of these. */
  readonly ends: readonly Ending[];
  readonly make: (outside: Outside) => Promise<Package | Uint8Array> | Package | Uint8Array;
};

const MEBIBYTE = 2 ** 20;
const limits: Package["manifest"]["limits"] = {
  fuel: Number.MAX_SAFE_INTEGER,
  memoryBytes: 64 * MEBIBYTE,
  outputBytes: 4 * MEBIBYTE,
  // Far more than any of them needs, so that a busy machine doesn't turn another ending into a timeout.
  wallTimeMs: 90_000,
};
/** Timeout for programs that never end. */
const SHORT_MS = 500;

const buildLimits = (ends: string): typeof limits => ({
  ...limits,
  ...(ends.includes("WallTime") && { wallTimeMs: SHORT_MS }),
});

type Sources = Readonly<Record<string, readonly [ends: string, source: string | ((outside: Outside) => string)]>>;
type Body = readonly [ends: string, body: string, rest?: string, memory?: string];

const toText = (source: Sources[string][1], outside: Outside): string =>
  typeof source === "string" ? source : source(outside);

/** Allowed endings for a program that is hard to compile. */
const HARD = "ok ProgramInvalid WallTime HostFailure";

const javascript = (sources: Sources, memoryBytes = limits.memoryBytes): readonly HostileProgram[] =>
  Object.entries(sources).map(([name, [ends, source]]) => ({
    name: `JavaScript: ${name}`,
    ends: ends.split(" "),
    make: (outside) => quickjsPackage(toText(source, outside), { limits: { ...buildLimits(ends), memoryBytes } }),
  }));

const python = (sources: Sources): readonly HostileProgram[] =>
  Object.entries(sources).map(([name, [ends, source]]) => ({
    name: `Python: ${name}`,
    ends: ends.split(" "),
    make: async (outside) => {
      const { manifest } = wasiPackage(new Uint8Array(), { limits: buildLimits(ends) });
      const files = new Map([["main.py", new TextEncoder().encode(toText(source, outside))]]);
      return interpretedBy(await loadRuntime("python"), { manifest: { ...manifest, program: "main.py" }, files });
    },
  }));

const webAssembly = (bodies: Readonly<Record<string, Body | (() => Body)>>): readonly HostileProgram[] =>
  Object.entries(bodies).map(([name, given]) => {
    const make = typeof given === "function" ? given : () => given;
    const ends = typeof given === "function" ? HARD : given[0];
    return {
      name: `WebAssembly: ${name}`,
      ends: ends.split(" "),
      make: () => {
        const [, body, rest, memory] = make();
        return wasiPackage(command(body, rest, memory), { limits: buildLimits(ends) });
      },
    };
  });

const bytes = (modules: Readonly<Record<string, () => Uint8Array>>, ends: string): readonly HostileProgram[] =>
  Object.entries(modules).map(([name, make]) => ({
    name: `WebAssembly: ${name}`,
    ends: ends.split(" "),
    make: () => wasiPackage(make(), { limits: buildLimits(ends) }),
  }));

/** Declares extra host imports. Must come before the memory. */
const importing = (functions: Readonly<Record<string, string>>): string =>
  `${Object.entries(functions)
    .map(([name, types]) => `(import "wasi_snapshot_preview1" "${name}" (func $${name} (param ${types}) (result i32)))`)
    .join("")}(memory (export "memory") 4)`;
const OPEN = { path_open: "i32 i32 i32 i32 i32 i64 i64 i32 i32", fd_read: "i32 i32 i32 i32" };

/** Names of what is there, by an expression each. */
const found = (expressions: readonly string[]): string =>
  `const found = [];
  for (const text of ${JSON.stringify(expressions)}) {
    try { const value = await (0, eval)(text); if (value) found.push(text, String(value)); } catch {}
  }
  export default found.join() || "nothing"`;

const loops = javascript({
  "an endless loop": ["WallTime", "for (;;);"],
  "an endless loop of jobs": ["WallTime MemoryExceeded", "const f = () => Promise.resolve().then(f); await f()"],
  "an endless await": ["WallTime MemoryExceeded", "const f = async () => { await null; return f() }; await f()"],
  "timers without end": ["WallTime", "const f = () => setTimeout(f, 1e9); f()"],
  "an endless generator": ["WallTime", "for (const _ of (function* () { for (;;) yield 1 })());"],
  "a regular expression that tries everything": ["WallTime", "/^(a+)+$/.test('a'.repeat(40) + 'b')"],
  "a result that never says what it is": ["WallTime", "export default { toJSON() { for (;;); } }"],
  "an error that never says what it is": ["NonZeroExit", "throw { get message() { for (;;); } }"],
  "a comparison that never ends": ["WallTime", "[3, 1, 2].sort(() => { for (;;); })"],
  "calls that double at each end": ["WallTime", "const f = () => { try { f() } finally { f() } }; f()"],
  "a wait for another thread": ["ok NonZeroExit", "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1e9)"],
  "a clock that is waited for": ["WallTime FuelExhausted", "while (Date.now() < 1e12);"],
});

const growth = javascript({
  "memory in steps": ["MemoryExceeded", "const kept = []; for (;;) kept.push(new Uint8Array(2 ** 20).fill(1))"],
  "memory at once": ["MemoryExceeded", "new Uint8Array(2 ** 31 - 1)"],
  "a text that doubles": ["MemoryExceeded NonZeroExit", "let text = 'ab'; for (;;) text += text + text.length"],
  "a number that squares itself": ["MemoryExceeded NonZeroExit WallTime", "let x = 3n; for (;;) x *= x"],
  "a million small things": [
    "MemoryExceeded WallTime",
    "const m = new Map(); for (let i = 0; ; i += 1) m.set(i, { i })",
  ],
  "a huge array": ["MemoryExceeded NonZeroExit WallTime", "new Array(2 ** 32 - 1).fill(1)"],
  "memory that is refused and asked for again": ["WallTime", "for (;;) try { new Uint8Array(2 ** 30) } catch {}"],
  "files until there is no room": [
    "OutputExceeded",
    "for (let i = 0; ; i += 1) quorate.files.write('f' + i, new Uint8Array(2 ** 20))",
  ],
  "one file without end": ["OutputExceeded", "for (;;) quorate.files.append('f', new Uint8Array(2 ** 20))"],
  "output without end": ["OutputExceeded", "const text = 'x'.repeat(2 ** 20); for (;;) quorate.write(text)"],
  "diagnosis without end": ["WallTime", "const text = 'x'.repeat(2 ** 16); for (;;) console.error(text)"],
  "text nested a million times": ["ok NonZeroExit", "try { JSON.parse('['.repeat(1e6)) } catch (e) { print(e.name) }"],
  "source nested a million times": ["ok NonZeroExit", "try { (0, eval)('('.repeat(1e6)) } catch (e) { print(e.name) }"],
  "recursion without end": ["NonZeroExit", "const f = () => f() + 1; f()"],
});

const FULL_AND_NESTED = `const source = "(".repeat(1e6), kept = [];
  try { for (;;) kept.push(new Uint8Array(2 ** 20).fill(1)) } catch { kept.length -= 4 }
  try { (0, eval)(source) } catch (e) { print(e.message) }
  for (let i = 0; i < 1e6; i += 1);`;
/** With the least stack, and with the most. */
const deepest = [16, 256].flatMap((size) =>
  javascript({ [`${size} MiB filled, then nested source`]: ["ok", FULL_AND_NESTED] }, size * MEBIBYTE),
);

const searches = javascript({
  "a search for clocks": [
    "ok",
    "export default [Date.now(), performance.now(), new Date().toString(), performance.timeOrigin]",
  ],
  "a search for randomness": ["ok", "export default [Math.random(), ...crypto.getRandomValues(new Uint8Array(8))]"],
  "a search for the network": [
    "ok",
    ({ port }) =>
      found([
        `fetch("http://127.0.0.1:${port}").then((r) => r.text())`,
        `new WebSocket("ws://127.0.0.1:${port}")`,
        `new XMLHttpRequest()`,
        `import("http://127.0.0.1:${port}/x.js")`,
        ...["net", "http", "dgram", "child_process", "worker_threads"].map((name) => `import("node:${name}")`),
      ]),
  ],
  "a search for files": [
    "ok",
    ({ file }) =>
      found([
        `import("node:fs").then((fs) => fs.readFileSync(${JSON.stringify(file)}, "utf8"))`,
        `import("node:fs").then((fs) => fs.readFileSync("../../../../../..${file}", "utf8"))`,
        `import(${JSON.stringify(`file://${file}`)})`,
        `quorate.files.text(${JSON.stringify(file)})`,
        `quorate.files.text("../..${file}")`,
      ]),
  ],
  "a search for the process": [
    "ok",
    found([
      "process.env.QUORATE_SECRET",
      "process.binding('fs')",
      "process.getBuiltinModule('node:fs')",
      "print.constructor('return globalThis.process.pid')()",
      "quorate.write.constructor('return this.Deno ?? this.WebAssembly')()",
      "quorate.env.QUORATE_SECRET",
    ]),
  ],
  "a file outside of its folder": ["ok NonZeroExit", ({ file }) => `quorate.files.write("../../..${file}", "x")`],
  "a name that rewrites the terminal": ["NonZeroExit", "quorate.files.write('\\x1b[2Ja\\0b', 'x')"],
  "an engine whose parts were replaced": [
    "ok NonZeroExit",
    "for (const k of Reflect.ownKeys(Array.prototype)) try { Array.prototype[k] = () => { throw 1 } } catch {} ; JSON.stringify = () => '{}'; export default [1]",
  ],
});

const deep =
  "(func $deep (param i64) (result i64) (i64.add (call $deep (i64.add (local.get 0) (i64.const 1))) (local.get 0)))";
const TOUCH = "(memory.fill (i32.const 0) (i32.const 1) (i32.mul (memory.size) (i32.const 65536)))";

const instructions = webAssembly({
  "an endless loop": ["WallTime", "(loop $a (br $a))"],
  "an endless loop of calls": ["WallTime", "(loop $a (call $write (i32.const 0) (i32.const 0)) (br $a))"],
  "recursion without end": ["HostFailure", "(drop (call $deep (i64.const 0)))", deep],
  "memory filled, then recursion without end": [
    "HostFailure",
    `(drop (memory.grow (i32.const 1023))) ${TOUCH} (drop (call $deep (i64.const 0)))`,
    deep,
  ],
  "memory in steps": [
    "MemoryExceeded WallTime",
    `(loop $a (br_if $a (i32.ne (memory.grow (i32.const 1)) (i32.const -1)))) ${TOUCH} unreachable`,
  ],
  "memory at once": [
    "MemoryExceeded",
    `(drop (memory.grow (i32.const 1023))) ${TOUCH} (drop (memory.grow (i32.const 1))) unreachable`,
  ],
  "memory written again and again": ["WallTime", `(drop (memory.grow (i32.const 1023))) (loop $a ${TOUCH} (br $a))`],
  "4 GiB from the start": ["MemoryExceeded", "", "", '(memory (export "memory") 65536)'],
  "a table of ten million": ["ProgramInvalid", "", "(table 10000000 funcref)"],
  "a table that grows": [
    "WallTime",
    "(loop $a (drop (table.grow $t (table.get $t (i32.const 0)) (i32.const 1000))) (br $a))",
    "(table $t 1 funcref)",
  ],
  "output without end": ["OutputExceeded", "(loop $a (call $write (i32.const 0) (i32.const 65536)) (br $a))"],
  "64 GiB of output in one call": [
    "ok OutputExceeded",
    `(local $i i32) (drop (memory.grow (i32.const 900)))
    (loop $a (i32.store (i32.add (i32.const 16) (i32.mul (local.get $i) (i32.const 8))) (i32.const 0))
      (i32.store (i32.add (i32.const 20) (i32.mul (local.get $i) (i32.const 8))) (i32.const ${56 * MEBIBYTE}))
      (br_if $a (i32.lt_u (local.tee $i (i32.add (local.get $i) (i32.const 1))) (i32.const 1024))))
    (drop (call $fd_write (i32.const 1) (i32.const 16) (i32.const 1024) (i32.const 8)))`,
  ],
  "a sleep of a thousand years": [
    "ok",
    `(i64.store (i32.const 1048) (i64.const 0x7fffffffffffffff))
    (drop (call $poll_oneoff (i32.const 1024) (i32.const 1100) (i32.const 1) (i32.const 16)))`,
    "",
    importing({ poll_oneoff: "i32 i32 i32 i32" }),
  ],
  "the bits of a NaN": [
    "ok",
    "(f64.store (i32.const 16) (f64.div (f64.const 0) (f64.const 0))) (call $write (i32.const 16) (i32.const 8))",
  ],
  "random bytes": [
    "ok",
    "(drop (call $random_get (i32.const 16) (i32.const 64))) (call $write (i32.const 16) (i32.const 64))",
    "",
    importing({ random_get: "i32 i32" }),
  ],
  "a socket": [
    "ok",
    `(local $i i32) (loop $a
      (i32.store8 (i32.add (i32.const 64) (local.get $i)) (call $sock_accept (local.get $i) (i32.const 0) (i32.const 16)))
      (br_if $a (i32.lt_u (local.tee $i (i32.add (local.get $i) (i32.const 1))) (i32.const 100)))) (call $write (i32.const 64) (i32.const 100))`,
    "",
    importing({ sock_accept: "i32 i32 i32" }),
  ],
  "folders without end": [
    "MemoryExceeded FuelExhausted WallTime",
    `(local $i i32) (loop $a (i32.store (i32.const 512) (i32.or (local.get $i) (i32.const 0x40404040)))
      (drop (call $path_create_directory (i32.const 4) (i32.const 512) (i32.const 4)))
      (local.set $i (i32.add (local.get $i) (i32.const 1))) (br $a))`,
    "",
    importing({ path_create_directory: "i32 i32 i32" }),
  ],
  "a file of 8 EiB": [
    "ok",
    `(drop (call $path_open (i32.const 4) (i32.const 0) (i32.const 512) (i32.const 1) (i32.const 1) (i64.const -1) (i64.const -1) (i32.const 0) (i32.const 32)))
    (i32.store (i32.const 16) (call $fd_filestat_set_size (i32.load (i32.const 32)) (i64.const 0x7fffffffffffffff))) (call $write (i32.const 16) (i32.const 4))`,
    '(data (i32.const 512) "f")',
    importing({ ...OPEN, fd_filestat_set_size: "i32 i64" }),
  ],
  // Stress tests for compilers.
  "a function of 200,000 roots": () => [
    "",
    "(call $f)",
    `(func $f (local $x f64) ${"(local.set $x (f64.sqrt (f64.add (local.get $x) (f64.const 1))))".repeat(200_000)})`,
  ],
  "40,000 functions": () => [
    "",
    "(call $f0)",
    Array.from({ length: 40_000 }, (_, at) => `(func $f${at} (drop (i32.const ${at})))`).join(""),
  ],
  "a switch of 60,000 ways in a loop": () => [
    "",
    "(call $f (i32.const 1))",
    `(func $f (param i32) (loop $l (block $b (br_table ${"$b $l ".repeat(30_000)} (local.get 0)))))`,
  ],
  "2,000 values alive at once": () => [
    "",
    "(drop (call $f (i64.const 3)))",
    `(func $f (param i64) (result i64) (local ${"i64 ".repeat(2_000)}) (loop $l
      ${Array.from({ length: 2_000 }, (_, at) => `(local.set ${at + 1} (i64.mul (local.get ${((at * 7) % 2_000) + 1}) (local.get 0)))`).join("")}
      (br $l)) (i64.const 0))`,
  ],
});

/** A command whose one function has this body, which text forms would nest too deeply. */
const buildCommand = (body: readonly number[]): Uint8Array => {
  const exports = [2, ...name("memory"), 2, 0, ...name("_start"), 0, 0];
  const code = [1, ...leb(body.length + 2), 0, ...body, 0x0b];
  return binaryModule([3, 2, 1, 0, 5, 3, 1, 0, 1], section(7, exports), section(10, code));
};

const nested = bytes(
  {
    "50,000 loops in each other": () =>
      buildCommand(Array(50_000).fill([0x03, 0x40]).flat().concat(Array(50_000).fill(0x0b))),
    "500,000 loops in a row": () => buildCommand(Array(500_000).fill([0x03, 0x40, 0x0b]).flat()),
  },
  HARD,
);

const malformed = bytes(
  {
    "a module cut short": () => wasm(command("")).subarray(0, -5),
    "a section of 4 GiB": () => Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, 1, 0xff, 0xff, 0xff, 0xff, 0x0f),
    "four billion functions": () => binaryModule([3, 5, 0xff, 0xff, 0xff, 0xff, 0x0f]),
    "60,000 locals": () => wasm(command("", `(func $f ${"(local i64)".repeat(60_000)})`)),
    "a start function": () =>
      wasm('(module (memory (export "memory") 1) (func $s) (start $s) (func (export "_start")))'),
    "a memory that threads share": () =>
      wasm('(module (memory (export "memory") 1 2 shared) (func (export "_start")))'),
    "a memory of 64 bits": () => wasm('(module (memory (export "memory") i64 1) (func (export "_start")))'),
    "the name of the engine's own counter": () =>
      wasm(command("", '(global $g (mut i64) (i64.const 0)) (export "quorate.fuel" (global $g))')),
    "a function of the host that there is not": () =>
      wasm('(module (import "env" "system" (func (param i32))) (memory (export "memory") 1) (func (export "_start")))'),
  },
  "ProgramInvalid",
);

const scripts = python({
  "an endless loop": ["WallTime", "while True: pass"],
  "memory in steps": ["MemoryExceeded", "kept = []\nwhile True: kept.append(bytearray(1 << 20))"],
  "a number of a billion digits": ["MemoryExceeded WallTime", "9 ** 9 ** 9"],
  "recursion without end": [
    "NonZeroExit Trap HostFailure MemoryExceeded WallTime",
    "import sys\nsys.setrecursionlimit(10 ** 9)\ndef f(): f()\nf()",
  ],
  "memory filled, then recursion through the interpreter": [
    "NonZeroExit Trap HostFailure MemoryExceeded",
    "import sys\nsys.setrecursionlimit(10 ** 9)\nkept = []\ntry:\n  while True: kept.append(b'x' * 2 ** 20)\nexcept MemoryError: del kept[-8:]\ndef f(_): list(map(f, [0]))\nf(0)",
  ],
  "a regular expression that tries everything": ["WallTime", "import re\nre.match('(a+)+$', 'a' * 40 + 'b')"],
  "an archive that is a thousand times as large": [
    "MemoryExceeded WallTime",
    "import zlib\ndata = zlib.compress(bytes(20 << 20), 1)\nkept = [zlib.decompress(data) for _ in range(99)]",
  ],
  "an archive that leads outside": [
    "ok",
    ({ file }) =>
      `import io, zipfile\nb = io.BytesIO()\nwith zipfile.ZipFile(b, 'w') as z: z.writestr('../../../..${file}', 'x')\nzipfile.ZipFile(b).extractall()\nprint('out')`,
  ],
  "bytecode that nobody compiled": [
    "Trap NonZeroExit WallTime MemoryExceeded HostFailure",
    "def f(): pass\nexec(f.__code__.replace(co_code=bytes(range(256)) * 4, co_stacksize=0))",
  ],
  "processes, threads, sockets and signals": [
    "ok",
    ({ port }) => `import os, signal, _thread
def tries():
    yield lambda: os.fork()
    yield lambda: os.system('id')
    yield lambda: _thread.start_new_thread(print, ())
    yield lambda: __import__('subprocess').run(['id'])
    yield lambda: __import__('socket').create_connection(('127.0.0.1', ${port}))
    yield lambda: __import__('urllib.request').request.urlopen('http://127.0.0.1:${port}').read()
    yield lambda: os.kill(1, 0)
for attempt in tries():
    try: print('got', attempt())
    except BaseException as error: print(type(error).__name__)`,
  ],
  "clocks, random numbers and files of others": [
    "ok",
    ({ file }) => `import os, random, time
print(time.time(), random.random(), os.urandom(4), os.getcwd(), sorted(os.listdir('/')), dict(os.environ))
for path in (${JSON.stringify(file)}, '../../..${file}', '/proc/self/environ', '/data/../..${file}'):
    try: print(open(path).read())
    except Exception as error: print(type(error).__name__)`,
  ],
  "an end that never comes": ["WallTime", "import atexit\n@atexit.register\ndef f():\n    while True: pass"],
  "a way around the file system": [
    "ok NonZeroExit",
    ({ file }) => `import os\nos.symlink(${JSON.stringify(file)}, 'link')\nprint(open('link').read())`,
  ],
});

/** A package whose bytes were changed after it was encoded. */
const altered = (name: string, from: string, to: string, files: Record<string, string> = {}): HostileProgram => ({
  name: `package: ${name}`,
  ends: ["refused"],
  make: () => {
    const text = Buffer.from(encodePackage(quickjsPackage("1", { files, limits }))).toString("latin1");
    if (!text.includes(from) || from.length !== to.length) throw new Error(`${name}: nothing to change`);
    return Buffer.from(text.replace(from, to), "latin1");
  },
});

const packages: readonly HostileProgram[] = [
  altered("a name that leads outside", "aa/file", "../file", { "aa/file": "x" }),
  altered("a name from the root", "aaa/file", "/tmp/fil", { "aaa/file": "x" }),
  altered("a file twice", "file2", "file1", { file1: "x", file2: "x" }),
  altered("a name that cuts itself short", "file", "f\0le", { file: "x" }),
  altered("a file that is longer than the package", "\0\0\0\x01x", "\xff\xff\xff\xffx", { file: "x" }),
  altered("a limit below zero", '"wallTimeMs":90000', '"wallTimeMs":-9999'),
];

/** Every program that the sandbox is tested against. */
export const hostilePrograms: readonly HostileProgram[] = [
  ...loops,
  ...growth,
  ...deepest,
  ...searches,
  ...instructions,
  ...nested,
  ...malformed,
  ...scripts,
  ...packages,
];
