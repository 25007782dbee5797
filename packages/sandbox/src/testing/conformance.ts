import type { Package } from "@quorate/core";
import { EXTENDED_ENGINES, engines } from "../internal/engines.ts";
import { exportsModule, longImportModule } from "./binary.ts";
import { command, type PackageOptions, quickjsPackage, wasiPackage } from "./build.ts";

type Case = readonly [name: string, make: () => Package];

const PAGE = 65_536;

const js = (name: string, source: string, options?: PackageOptions): Case => [
  `js: ${name}`,
  () => quickjsPackage(source, options),
];
const wasi = (name: string, body: string, rest = "", memory?: string, options?: PackageOptions): Case => [
  `wasi: ${name}`,
  () => wasiPackage(command(body, rest, memory), options),
];

/** Declares additional host imports. It must come before the memory. */
const importing = (functions: Readonly<Record<string, string>>, memory = '(memory (export "memory") 4)'): string =>
  `${Object.entries(functions)
    .map(
      ([name, params]) => `(import "wasi_snapshot_preview1" "${name}" (func $${name} (param ${params}) (result i32)))`,
    )
    .join("")}${memory}`;

const READ = { fd_read: "i32 i32 i32 i32" };
const OPEN = { ...READ, path_open: "i32 i32 i32 i32 i32 i64 i64 i32 i32" };
/** Copies a descriptor to the output, 1,000 bytes at a time. */
const copy = (descriptor: string): string => `(loop $more
  (i32.store (i32.const 16) (i32.const 1024)) (i32.store (i32.const 20) (i32.const 1000))
  (drop (call $fd_read ${descriptor} (i32.const 16) (i32.const 1) (i32.const 24)))
  (if (i32.load (i32.const 24)) (then (call $write (i32.const 1024) (i32.load (i32.const 24))) (br $more))))`;
/** Opens the file whose name is at 512. The descriptor goes to 32, and the error number to 36. */
const open = (name: string, rights = 2, descriptorFlags = 0): string =>
  `(i32.store (i32.const 36) (call $path_open (i32.const 3) (i32.const 0) (i32.const 512) (i32.const ${name.length})
    (i32.const 0) (i64.const ${rights}) (i64.const 0) (i32.const ${descriptorFlags}) (i32.const 32)))`;

/** Bytes with a long period that cover every value. */
const content = (size: number): Uint8Array =>
  Uint8Array.from({ length: size }, (_, at) => (at * 167 + (at >> 8)) % 256);

function filesOfEachSize(): readonly Case[] {
  const sum =
    "(bytes) => [bytes.length, bytes.buffer.byteLength, bytes.reduce((a, b) => (a * 31 + b) >>> 0, 7)].join()";
  return [0, 1, 355, 4_096, 65_537].flatMap((size) => {
    const files = { "a/b.bin": content(size), z: "last" };
    const letters = "grüß ".repeat(Math.ceil(size / 7)).slice(0, size);
    const given = { files, stdin: "a/b.bin" };
    return [
      js(`input.bytes() of ${size}`, `export default (${sum})(quorate.input.bytes())`, given),
      js(`files.bytes() of ${size}`, `export default (${sum})(quorate.files.bytes("a/b.bin"))`, given),
      js(`files.text() of ${size}`, `export default quorate.files.text("a/b.bin")`, given),
      js(`input.text() of ${size} letters`, "const t = quorate.input.text(); export default t.length + t", {
        files: { t: letters },
        stdin: "t",
      }),
      js(`its own copy of ${size}`, "quorate.input.bytes().fill(1); export default quorate.input.bytes()", given),
      js(
        `write() of ${size}`,
        `quorate.write(quorate.input.bytes()); quorate.write(quorate.input.bytes().buffer)`,
        given,
      ),
      wasi(`standard input of ${size}`, copy("(i32.const 0)"), "", importing(READ), given),
      wasi(
        `a file of ${size}`,
        `${open("a/b.bin")} ${copy("(i32.load (i32.const 32))")}`,
        '(data (i32.const 512) "a/b.bin")',
        importing(OPEN),
        given,
      ),
      wasi(
        `size and middle of a file of ${size}`,
        `${open("a/b.bin")}
        (drop (call $fd_filestat_get (i32.load (i32.const 32)) (i32.const 100)))
        (call $write (i32.const 100) (i32.const 64))
        (i32.store (i32.const 16) (i32.const 1024)) (i32.store (i32.const 20) (i32.const 999))
        (drop (call $fd_pread (i32.load (i32.const 32)) (i32.const 16) (i32.const 1) (i64.const ${size >> 1}) (i32.const 24)))
        (call $write (i32.const 1024) (i32.load (i32.const 24)))`,
        '(data (i32.const 512) "a/b.bin")',
        importing({ ...OPEN, fd_filestat_get: "i32 i32", fd_pread: "i32 i32 i32 i64 i32" }),
        given,
      ),
    ];
  });
}

function textsOfEachEncoding(): readonly Case[] {
  const utf8 = new TextEncoder();
  const utf16 = (text: string, littleEndian: boolean): Uint8Array => {
    const view = new DataView(new ArrayBuffer(text.length * 2));
    for (let at = 0; at < text.length; at += 1) view.setUint16(at * 2, text.charCodeAt(at), littleEndian);
    return new Uint8Array(view.buffer);
  };
  const texts: Readonly<Record<string, Uint8Array>> = {
    ASCII: utf8.encode("Pier 9, 12:30\r\n"),
    "UTF-8": utf8.encode("Zoë Günther, Ærø, 東京, 👩‍👩‍👧\n"),
    "UTF-8 with a mark": utf8.encode("\ufeffname;Größe\n"),
    "UTF-16LE": utf16("\ufeffZoë 👋", true),
    "UTF-16BE": utf16("\ufeffZoë 👋", false),
    "Windows-1252": Uint8Array.of(0x5a, 0x6f, 0xeb, 0x20, 0x80, 0x31, 0x30, 0x0a),
    "NUL inside": utf8.encode("a\0b\0\0c"),
    "UTF-8 cut short": Uint8Array.of(0x61, 0xe6, 0x9d),
    "surrogates as UTF-8": Uint8Array.of(0xed, 0xa0, 0xbd, 0xed, 0xb0, 0x80),
    "overlong UTF-8": Uint8Array.of(0xc0, 0xaf, 0xf8, 0x88, 0x80, 0x80, 0x80),
  };
  return Object.entries(texts).flatMap(([name, bytes]) => {
    const given = { files: { t: bytes }, stdin: "t" };
    return [
      js(`${name} as text`, "export default quorate.input.text()", given),
      js(
        `${name}, letter by letter`,
        "export default [...quorate.input.text()].map((c) => c.codePointAt(0).toString(16)).join()",
        given,
      ),
      js(
        `${name} to capitals and normal forms`,
        "const t = quorate.input.text(); export default [t.toUpperCase(), t.normalize('NFD'), t.localeCompare('m')]",
        given,
      ),
      wasi(`${name} as it is`, copy("(i32.const 0)"), "", importing(READ), given),
    ];
  });
}

const FLOATS =
  "[0, -0, 1, -1.5, 0.1, 0.7, 1e-7, 123.456, 1e10, 4503599627370497.5, 1e21, 1e308, 5e-324, Infinity, -Infinity, NaN]";
const MATH =
  "abs acos acosh asin asinh atan atan2 atanh cbrt ceil clz32 cos cosh exp expm1 floor fround hypot imul log log10 log1p log2 max min pow round sign sin sinh sqrt tan tanh trunc";

function scripts(): readonly Case[] {
  const values: Readonly<Record<string, string>> = {
    "numbers as text": `${FLOATS}.map(String)`,
    "numbers in other bases": `${FLOATS}.map((x) => [2, 7, 16, 36].map((base) => x.toString(base)))`,
    "numbers with digits": `${FLOATS}.map((x) => [x.toFixed(3), x.toExponential(5), x.toPrecision(17)])`,
    "text as numbers": `["1.000", "10,50", " 7 ", "0x1f", "1e400", "-0", ".5", "5.", "1_000", ""].map((t) => [Number(t), parseFloat(t), parseInt(t)].map(String))`,
    "bits of numbers": `[...new Uint8Array(new Float64Array(${FLOATS}).buffer)]`,
    remainders: `${FLOATS}.map((x) => String(x % 0.3))`,
    "sums in order": "Array.from({ length: 1000 }, (_, i) => 1 / (i + 1)).reduce((a, b) => a + b)",
    "large integers": "[3n ** 200n, -(7n ** 31n) / 10n ** 9n, BigInt.asIntN(64, 2n ** 63n)].map(String)",
    "sorting numbers": "Array.from({ length: 999 }, (_, i) => (i * 7919) % 1009).sort((a, b) => a - b)",
    "sorting by default": "[10, 9, 1, undefined, 'b', 'B', 'ä', 'a', null].sort()",
    "sorting with ties": "Array.from({ length: 300 }, (_, i) => [i % 7, i]).sort((a, b) => a[0] - b[0])",
    "sorting with a comparison that lies":
      "(() => { let n = 0; return Array.from({ length: 500 }, (_, i) => i).sort(() => (n += 1) % 3 - 1) })()",
    "sorting words": "['zebra', 'Äpfel', 'apple', 'Zoo', 'éclair'].sort((a, b) => a.localeCompare(b))",
    "order of keys": "Object.keys({ b: 1, 2: 1, a: 1, 1: 1, [Symbol.iterator]: 1 })",
    "order of a map": "[...new Map([[3, 1], [1, 2], [NaN, 3], [NaN, 4]]).entries()].map(String)",
    "the clock": "[Date.now(), Date.now(), new Date().toISOString()]",
    "a clock that is waited for":
      "(() => { const end = Date.now() + 1; let n = 0; while (Date.now() < end) n += 1; return n })()",
    "dates as text":
      "[0, 951782400000, -1e12, 8.64e15].map((t) => [new Date(t).toString(), new Date(t).toISOString(), new Date(t).toUTCString()])",
    "dates for people":
      "[new Date(86400000).toLocaleString(), new Date(0).toLocaleDateString(), new Date(0).toLocaleTimeString()]",
    "dates from text":
      "['2024-02-29', '2023-02-30', '2024-02-29T12:00', '2024-02-29T12:00+05:30', 'Feb 29 2024 10:00', '29.02.2024'].map((t) => String(Date.parse(t)))",
    "dates of parts":
      "[new Date(2020, 1, 30, 25).getTime(), new Date(99, 0).getFullYear(), new Date(2020, 6, 1).getTimezoneOffset(), Date.UTC(2038, 0, 19, 3, 14, 8)]",
    "days of a year":
      "(() => { const d = new Date(2024, 0, 1); const out = []; while (d.getFullYear() === 2024) { out.push(d.getDay()); d.setDate(d.getDate() + 1) } return out.join('') })()",
    "random numbers": "Array.from({ length: 600 }, Math.random)",
    "a random walk":
      "(() => { let x = 0; for (let i = 0; i < 5000; i += 1) x += Math.random() < 0.5 ? -1 : 1; return x })()",
    "regular expressions":
      "['a1b22', 'Straße', '日本語'].map((t) => [t.replace(/\\d+/g, (n) => n * 2), /\\p{L}+/u.exec(t)?.[0], t.split(/(?<=a)/)])",
    JSON: "JSON.parse(JSON.stringify({ a: [1.10, -0, 1e21, null], 'ключ': '\\u2028\\ud800', t: new Date(0) }))",
    "bytes in both orders":
      "(() => { const v = new DataView(new ArrayBuffer(16)); v.setFloat32(0, 1.1); v.setFloat64(4, -1.1, true); v.setInt16(12, -2); return [...new Uint8Array(v.buffer)] })()",
    "errors in words":
      "[() => null.x, () => undefined(), () => x, () => new Array(-1), () => 1n + 1].map((f) => { try { f() } catch (e) { return String(e) } })",
    "depth of recursion":
      "(() => { let depth = 0; const f = () => { depth += 1; f() }; try { f() } catch (e) { return [depth, e.name, e.message] } })()",
    "depth of nested text":
      "(() => { try { JSON.parse('['.repeat(100000)) } catch (e) { return [e.name, e.message] } })()",
    // This has the highest ratio of native stack to interpreter stack.
    "depth of a nested program":
      "(() => { try { (0, eval)('a||('.repeat(100000)) } catch (e) { return [e.name, e.message] } })()",
    "timers and text":
      "await (async () => { const said = []; for (const ms of [5, 1, 5]) setTimeout(() => said.push(ms), ms); await new Promise((done) => setTimeout(done, 9)); return [said, Date.now(), new TextDecoder('latin1').decode(new TextEncoder().encode('é')), (1234.5).toLocaleString()] })()",
    "a file that is written": "(() => { quorate.files.write('a/y', 'é'); return quorate.files.names() })()",
    globals: "Object.getOwnPropertyNames(globalThis).sort()",
    "arguments and environment": "[quorate.args, quorate.env, quorate.files.names()]",
    "weak references": "(() => { const r = new WeakRef({}); return [typeof r.deref(), new Error('x').stack] })()",
    "typed results": "new Uint16Array([1, 256, 65535])",
  };
  const options = { args: ["ä", "", "-x"], env: { B: "2", A: "1=1" }, files: { "a/x": "1", b: "2" } };
  return [
    ...MATH.split(" ").map((name) =>
      js(`Math.${name}`, `export default ${FLOATS}.map((x) => [x, 0.3, 2].map((y) => String(Math.${name}(x, y))))`),
    ),
    ...Object.entries(values).map(([name, value]) => js(name, `export default ${value}`, options)),
    js(
      "hashes",
      `import { createHash, createHmac } from "node:crypto";
      for (const name of ["md5", "ripemd160", "sha1", "sha256", "sha512", "sha3-256", "keccak-256"])
        print(createHash(name).update("é").update(new Uint8Array(200000)).copy().digest("hex"), createHmac(name, "k").digest("base64"))`,
    ),
    js("a log as the result", "console.log('%d%%', 5, { a: [1n, new Map([[1, 'é']])] }); console.table([{ a: 1 }])"),
    js(
      "time zones",
      `const zones = ["America/Vancouver", "Africa/Casablanca", "Asia/Kolkata", "Europe/Dublin", "America/Asuncion"];
      for (const year of [1900, 1975, 2026, 2040, 2500]) {
        const date = new Date(year, 2, 29, 2, 30);
        print(String(date), ...zones.map((timeZone) => date.toLocaleString("en", { timeZone, timeZoneName: "long" })));
      }`,
      { env: { TZ: "Europe/Berlin" } },
    ),
    js(
      "util, assert and events",
      `import assert from "node:assert"; import { EventEmitter } from "node:events"; import { format } from "node:util";
      new EventEmitter().on("row", (row) => print(format("%o", row))).emit("row", [1]);
      try { assert.deepStrictEqual({ a: 1 }, { a: 2 }) } catch (error) { print(error.message) }`,
    ),
    js("a function", "export default async ({ args }) => { await null; return args.length }", options),
    js("modules", "import { two } from './lib/two.js'; export default two", {
      files: {
        "lib/two.js": "import one from './one.js'; export const two = one + 1",
        "lib/one.js": "export default 1",
      },
    }),
    js("a chain of 100 modules", "import './m0.js'", {
      files: Object.fromEntries(
        Array.from({ length: 100 }, (_, at) => [`m${at}.js`, at < 99 ? `import './m${at + 1}.js'` : "print('end')"]),
      ),
    }),
    js("a module that is missing, caught", "export default await import('node:fs').catch(String)"),
    js("a module that is no text, caught", "export default await import('./b').catch(String)", {
      files: { b: Uint8Array.of(0xff, 0xfe) },
    }),
    js(
      "a rejection that is handled late",
      "const p = Promise.reject(1); await null; export default await p.catch(() => 'late')",
    ),
    js("memory that is refused, caught", "try { new Uint8Array(1e9) } catch (e) { print(e.name, e.message) }"),
    js(
      "logs",
      "console.log({ a: 1n }, new Error('x')); console.table([1]); console.assert(false); export default 'done'",
    ),
    js(
      "prototypes that were changed",
      "Array.prototype.join = () => 'no'; Object.prototype.toJSON = () => 1; print('a', 'b'); export default { a: 1 }",
    ),
  ];
}

/** Floating-point edge cases, as bits. */
const BITS = {
  f32: ["0", "80000000", "3f800000", "bfc00000", "7f800000", "ffc00001", "7fa00000", "1", "4b800001"],
  f64: [
    "0",
    "8000000000000000",
    "3ff0000000000000",
    "bff8000000000000",
    "7ff0000000000000",
    "fff8000000000001",
    "7ff4000000000000",
    "1",
    "4340000000000001",
  ],
} as const;

function instructions(): readonly Case[] {
  const binary = ["add", "sub", "mul", "div", "min", "max", "copysign"];
  const unary = ["abs", "neg", "ceil", "floor", "trunc", "nearest", "sqrt"];
  const scalar = (["f32", "f64"] as const).flatMap((type) => {
    const size = type === "f32" ? 4 : 8;
    const integer = type === "f32" ? "i32" : "i64";
    const table = BITS[type].map((bits) => `(${type}.reinterpret_${integer} (${integer}.const 0x${bits}))`);
    const all = (values: readonly string[]): string =>
      `${values.map((value, at) => `(${type}.store (i32.const ${1024 + at * size}) ${value})`).join("")}
      (call $write (i32.const 1024) (i32.const ${values.length * size}))`;
    return [
      ...binary.map((name) =>
        wasi(`${type}.${name}`, all(table.flatMap((a) => table.map((b) => `(${type}.${name} ${a} ${b})`)))),
      ),
      ...unary.map((name) => wasi(`${type}.${name}`, all(table.map((a) => `(${type}.${name} ${a})`)))),
    ];
  });
  const lanes = (["f32x4", "f64x2"] as const).flatMap((shape) =>
    [...binary.filter((name) => name !== "copysign"), "pmin", "pmax"].map((name) => {
      const vectors = [
        "(v128.const i32x4 0x7fa00000 0x80000000 0x3f800000 0x7f800000)",
        "(v128.const i32x4 0 0x7ff40000 0xffffffff 0xfff80000)",
        "(v128.const f64x2 -1.5 0.1)",
        "(v128.const f32x4 0 -0 1e30 0.1)",
      ];
      const results = vectors.flatMap((a) => vectors.map((b) => `(${shape}.${name} ${a} ${b})`));
      return wasi(
        `${shape}.${name}`,
        `${results.map((value, at) => `(v128.store (i32.const ${1024 + at * 16}) ${value})`).join("")}
        (call $write (i32.const 1024) (i32.const ${results.length * 16}))`,
      );
    }),
  );
  // The result goes through a local, so its NaN is canonical only if something can see the bits.
  const laneUses = Object.entries({
    "that is only compared": "(f32x4.ne (local.get $v) (local.get $v))",
    "in a sum": "(f32x4.add (local.get $v) (local.get $v))",
    "read as f64x2": "(f64x2.add (local.get $v) (v128.const f64x2 0 0))",
    "compared as f64x2": "(f64x2.lt (local.get $v) (v128.const f64x2 0 0))",
    "with its sign flipped": "(f32x4.neg (local.get $v))",
    "as a minimum": "(f32x4.pmin (local.get $v) (v128.const f32x4 1 1 1 1))",
  }).map(([name, use]) =>
    wasi(
      `f32x4 NaN ${name}`,
      "(call $use (v128.const i32x4 0 0 0xffa00123 0x3f800000)) (call $write (i32.const 1024) (i32.const 16))",
      `(func $use (param $given v128) (local $v v128)
        (local.set $v (f32x4.div (local.get $given) (local.get $given))) (v128.store (i32.const 1024) ${use}))`,
    ),
  );
  const integers = ["i32.trunc_sat_f64_s", "i32.trunc_sat_f64_u", "i64.trunc_sat_f64_s", "i64.trunc_sat_f64_u"].map(
    (name) =>
      wasi(
        name,
        `${BITS.f64.map((bits, at) => `(${name.slice(0, 3)}.store (i32.const ${1024 + at * 8}) (${name} (f64.reinterpret_i64 (i64.const 0x${bits}))))`).join("")}
        (call $write (i32.const 1024) (i32.const ${BITS.f64.length * 8}))`,
      ),
  );
  const show = (at: number, length: number): string => `(call $write (i32.const ${at}) (i32.const ${length}))`;
  return [
    ...scalar,
    ...lanes,
    ...laneUses,
    ...integers,
    wasi(
      "random bytes",
      `(drop (call $random_get (i32.const 1024) (i32.const 9000))) ${show(1024, 9000)}`,
      "",
      importing({ random_get: "i32 i32" }),
    ),
    wasi(
      "clocks",
      `${[0, 1, 2, 3, 4].map((clock) => `(i32.store (i32.const ${1100 + clock * 4}) (call $clock_time_get (i32.const ${clock}) (i64.const 0) (i32.const ${1024 + clock * 8})))`).join("")} ${show(1024, 96)}`,
      "",
      importing({ clock_time_get: "i32 i64 i32" }),
    ),
    wasi(
      "arguments and environment",
      `(drop (call $args_sizes_get (i32.const 1024) (i32.const 1028))) (drop (call $environ_sizes_get (i32.const 1032) (i32.const 1036)))
      (drop (call $args_get (i32.const 1100) (i32.const 1200))) (drop (call $environ_get (i32.const 1300) (i32.const 1400))) ${show(1024, 600)}`,
      "",
      importing({
        args_sizes_get: "i32 i32",
        environ_sizes_get: "i32 i32",
        args_get: "i32 i32",
        environ_get: "i32 i32",
      }),
      { args: ["ä", "", "-x"], env: { B: "2", A: "1=1" } },
    ),
    wasi(
      "entries of a folder",
      `(drop (call $fd_readdir (i32.const 3) (i32.const 1024) (i32.const 2000) (i64.const 0) (i32.const 16))) ${show(1024, 2000)}`,
      "",
      importing({ fd_readdir: "i32 i32 i32 i64 i32" }),
      { files: { b: "1", "a/x": "2", Z: "3", "a/b/c": "4" } },
    ),
    wasi(
      "a file that is not there",
      `${open("none")} ${show(36, 4)}`,
      '(data (i32.const 512) "none")',
      importing(OPEN),
    ),
    wasi("a file to be written", `${open("f", 64)} ${show(36, 4)}`, '(data (i32.const 512) "f")', importing(OPEN), {
      files: { f: "1" },
    }),
    wasi("a file to be added to", `${open("f", 2, 1)} ${show(36, 4)}`, '(data (i32.const 512) "f")', importing(OPEN), {
      files: { f: "1" },
    }),
    wasi(
      "a file that is written, in a folder that is made",
      `(drop (call $path_create_directory (i32.const 4) (i32.const 512) (i32.const 4)))
      (drop (call $path_open (i32.const 4) (i32.const 0) (i32.const 512) (i32.const 9) (i32.const 1) (i64.const 66) (i64.const 0) (i32.const 0) (i32.const 32)))
      (i32.store (i32.const 16) (i32.const 512)) (i32.store (i32.const 20) (i32.const 9))
      (drop (call $fd_pwrite (i32.load (i32.const 32)) (i32.const 16) (i32.const 1) (i64.const 70000) (i32.const 24)))
      (drop (call $fd_readdir (i32.const 3) (i32.const 1024) (i32.const 2000) (i64.const 0) (i32.const 16))) ${show(1024, 2000)}`,
      '(data (i32.const 512) "made/file")',
      importing({
        ...OPEN,
        path_create_directory: "i32 i32 i32",
        fd_pwrite: "i32 i32 i32 i64 i32",
        fd_readdir: "i32 i32 i32 i64 i32",
      }),
      { files: { b: "1" } },
    ),
    wasi(
      "a way out of the folder",
      `${open("../etc")} ${show(36, 4)}`,
      '(data (i32.const 512) "../etc")',
      importing(OPEN),
    ),
    wasi(
      "sleep",
      `(i64.store (i32.const 1048) (i64.const 5000000000)) (drop (call $poll_oneoff (i32.const 1024) (i32.const 1100) (i32.const 1) (i32.const 16)))
      (drop (call $clock_time_get (i32.const 1) (i64.const 0) (i32.const 1200))) ${show(1100, 108)}`,
      "",
      importing({ poll_oneoff: "i32 i32 i32 i32", clock_time_get: "i32 i64 i32" }),
    ),
    wasi(
      "wild pointers",
      `(i32.store (i32.const 16) (call $fd_write (i32.const 1) (i32.const -1) (i32.const -1) (i32.const -1))) ${show(16, 4)}`,
    ),
    wasi("memory that is refused", `(i32.store (i32.const 16) (memory.grow (i32.const 60000))) ${show(16, 4)}`),
    wasi(
      "a deep call",
      "(drop (call $down (i32.const 2000)))",
      "(func $down (param i32) (result i32) (if (result i32) (local.get 0) (then (i32.add (i32.const 1) (call $down (i32.sub (local.get 0) (i32.const 1))))) (else (i32.const 0))))",
    ),
  ];
}

function failures(): readonly Case[] {
  const thrown: Readonly<Record<string, string>> = {
    "an error": "throw new RangeError('too far')",
    "no error": "throw 7",
    null: "throw null",
    "a symbol": "throw Symbol('x')",
    "a proxy": "throw new Proxy({}, { get() { throw 1 } })",
    "an endless getter": "throw { get message() { for (;;); } }",
    "a rejection that nothing handles": "Promise.reject(new Error('lost')); export default 1",
    "an error in a job": "Promise.resolve().then(() => { throw 1 }); export default 1",
    "an error in the function": "export default () => { throw 1 }",
    "a promise that nothing settles": "await new Promise(() => {})",
    "a result without a form": "export default Symbol('x')",
    "a result that holds itself": "const a = []; a.push(a); export default a",
    "a syntax error": "const = 1",
    "an unknown name": "export default fetch('x')",
    "a missing module": "import 'node:fs'",
    "a module that throws": "import './t.js'",
    "a missing file": "quorate.files.text('none')",
    "a write of a number": "quorate.write(1)",
    "exit 0": "print('a'); quorate.exit(0); print('b')",
    "exit 3": "quorate.exit(3)",
    "exit -1": "quorate.exit(-1)",
    "exit with an object": "quorate.exit({ valueOf() { return 4 } })",
    "exit in a job": "Promise.resolve().then(() => quorate.exit(5)); await new Promise(() => {})",
  };
  const traps: Readonly<Record<string, string>> = {
    unreachable: "unreachable",
    "a division by zero": "(drop (i32.div_s (i32.const 1) (i32.const 0)))",
    "a division that overflows": "(drop (i64.div_s (i64.const 0x8000000000000000) (i64.const -1)))",
    "a conversion of NaN": "(drop (i32.trunc_f64_s (f64.const nan)))",
    "an address out of bounds": "(drop (i32.load (i32.const 65533)))",
    "a copy out of bounds": "(memory.copy (i32.const 65535) (i32.const 0) (i32.const 2))",
    "exit 1": "(call $proc_exit (i32.const 1))",
    "exit 4294967295": "(call $proc_exit (i32.const -1))",
    "exit 0 before the end": "(call $write (i32.const 0) (i32.const 4)) (call $proc_exit (i32.const 0)) unreachable",
    "an endless loop": "(loop $a (br $a))",
    "an endless loop of calls": "(loop $a (call $write (i32.const 0) (i32.const 0)) (br $a))",
    "a trap after refused memory": "(drop (memory.grow (i32.const 60000))) unreachable",
  };
  const invalid: Readonly<Record<string, () => Uint8Array>> = {
    "an empty file": () => new Uint8Array(0),
    text: () => new TextEncoder().encode("print('hello')"),
    "a module cut short": () => wasiPackage(command("")).files.get("main.wasm")?.subarray(0, -5) as Uint8Array,
    "an import of no such function": () => longImportModule(),
  };
  const files = { "t.js": "throw new Error('from t')" };
  return [
    ...Object.entries(thrown).map(([name, source]) => js(`${name}`, source, { files })),
    ...Object.entries(traps).map(([name, body]) => wasi(name, body, "", undefined, { limits: { fuel: 10_000_000 } })),
    ...Object.entries(invalid).map(([name, bytes]): Case => [`wasi: ${name}`, () => wasiPackage(bytes())]),
    wasi("an empty entry of a table", "(call_indirect (i32.const 0))", "(table 1 funcref)"),
    wasi(
      "a call of another type",
      "(drop (call_indirect (result i32) (i32.const 0)))",
      "(table 1 funcref) (elem (i32.const 0) $write)",
    ),
    wasi("data out of bounds", "", '(data (i32.const 65535) "ab")'),
    wasi("two memories", "", "(memory 1)"),
    ["js: an empty file", () => quickjsPackage("")],
    ["js: a file that holds NUL", () => quickjsPackage("print(1)\0")],
  ];
}

function limits(): readonly Case[] {
  const at = (name: string, edge: number, make: (limit: number) => Case): readonly Case[] =>
    [edge - 1, edge, edge + 1].map((limit) => {
      const [engine, build] = make(limit);
      return [`${engine.split(":")[0]}: ${name} of ${limit}`, build] as const;
    });
  const memory = (pages: number): string => `(memory (export "memory") ${pages})`;
  return [
    // The exact usage, and one unit more and less.
    ...at("fuel", 1_012, (fuel) =>
      wasi(
        "",
        "(local $i i32) (loop $a (br_if $a (i32.lt_u (local.tee $i (i32.add (local.get $i) (i32.const 1))) (i32.const 125))))",
        "",
        undefined,
        { limits: { fuel } },
      ),
    ),
    ...[1, 1_000, 100_000, 1_000_000].map((fuel) => js(`fuel of ${fuel}`, "for (;;);", { limits: { fuel } })),
    ...[1, 2_000, 2_001, 20_000].map((fuel) =>
      wasi(`fuel of ${fuel} for calls`, "(call $write (i32.const 0) (i32.const 8))", "", undefined, {
        limits: { fuel },
      }),
    ),
    ...at("output", 1_000, (outputBytes) =>
      wasi("", "(call $write (i32.const 0) (i32.const 1000))", "", undefined, { limits: { outputBytes } }),
    ),
    ...at("output", 1_000, (outputBytes) => js("", "quorate.write('x'.repeat(1000))", { limits: { outputBytes } })),
    ...at("output in two", 1_000, (outputBytes) =>
      js("", "print('x'.repeat(498)); quorate.write(new Uint8Array(501))", { limits: { outputBytes } }),
    ),
    ...at("output that is caught", 20, (outputBytes) =>
      js("", "try { for (let i = 0; i < 10; i += 1) quorate.write(new Uint8Array(2)) } catch {}", {
        limits: { outputBytes },
      }),
    ),
    ...at("memory", 3 * PAGE, (memoryBytes) => wasi("", "", "", memory(3), { limits: { memoryBytes } })),
    ...at("memory to grow to", 4 * PAGE, (memoryBytes) =>
      wasi(
        "",
        "(i32.store (i32.const 16) (memory.grow (i32.const 3))) (call $write (i32.const 16) (i32.const 4))",
        "",
        undefined,
        { limits: { memoryBytes } },
      ),
    ),
    ...at("memory", 256 * PAGE, (memoryBytes) => js("", "export default 1", { limits: { memoryBytes } })),
    ...[20, 24, 32, 48].map((mebibytes) =>
      js(`memory of ${mebibytes} MiB, filled`, "const kept = []; for (;;) kept.push(new Uint8Array(100000))", {
        limits: { memoryBytes: mebibytes * 2 ** 20 },
      }),
    ),
    js("memory that a file fills", "const kept = []; for (;;) kept.push(quorate.input.bytes())", {
      files: { f: content(3_000_000) },
      stdin: "f",
    }),
    ...[99_998, 99_999].map((count): Case => [`wasi: ${count} exports`, () => wasiPackage(exportsModule(count))]),
    ...[1_000_000, 1_000_001].map((entries) => wasi(`a table of ${entries} entries`, "", `(table ${entries} funcref)`)),
    ...[1_020, 1_100].map((count) =>
      wasi(
        `${count} open files`,
        `(local $i i32) (loop $a ${open("f")} (br_if $a (i32.lt_u (local.tee $i (i32.add (local.get $i) (i32.const 1))) (i32.const ${count})))) (call $write (i32.const 32) (i32.const 8))`,
        '(data (i32.const 512) "f")',
        importing(OPEN),
        { files: { f: "1" } },
      ),
    ),
  ];
}

const current: readonly Case[] = [
  ...filesOfEachSize(),
  ...textsOfEachEncoding(),
  ...scripts(),
  ...instructions(),
  ...failures(),
  ...limits(),
];

/** The programs that exercise the most of an engine, run on every supported version. */
const KEPT = [
  "js: globals",
  "js: logs",
  "js: depth of recursion",
  "js: random numbers",
  "js: a missing module",
  "js: files.text() of 355",
  "js: UTF-8 with a mark as text",
  "js: dates for people",
  "js: exit with an object",
  "wasi: entries of a folder",
  "wasi: a file to be written",
  "wasi: random bytes",
  "wasi: f32x4.min",
];
function earlierVersions(): readonly Case[] {
  return current
    .filter(([name]) => KEPT.includes(name))
    .flatMap(([name, make]) =>
      engines
        .filter((engine) => engine.name === make().manifest.engine.name && engine !== EXTENDED_ENGINES[engine.name])
        .slice(1)
        .map(
          (engine): Case => [
            `${name}, ${engine.version}`,
            () => {
              const { manifest, files } = make();
              return { manifest: { ...manifest, engine }, files };
            },
          ],
        ),
    );
}

/** What the extended versions add. */
function extendedVersions(): readonly Case[] {
  const lines = `const input = require("fs").createReadStream(__dirname + "/a b.txt");
    for await (const line of require("readline").createInterface({ input })) print(line, import.meta.url);`;
  const listFolder = new Map(current).get("wasi: entries of a folder") as Case[1];
  const extend = ({ manifest, files }: Package): Package => ({
    manifest: { ...manifest, engine: EXTENDED_ENGINES[manifest.engine.name] },
    files: new Map(files).set("a b.txt", new TextEncoder().encode("é\r\nb")),
  });
  return [
    ["js: lines of a stream", () => extend(quickjsPackage(lines, { limits: { fuel: 5_000_000_000 } }))],
    ["wasi: a name with a space", () => extend(listFolder())],
  ];
}

/**
 * Packages with recorded answers, by name. They cover files, text, numbers, time, randomness, every failure and every
 * limit.
 */
export const conformancePackages: ReadonlyMap<string, () => Package> = new Map([
  ...current,
  ...earlierVersions(),
  ...extendedVersions(),
]);
