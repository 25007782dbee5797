import type { Package } from "@quorate/core";
import { signatures } from "../../packages/sandbox/src/internal/wasi/abi.ts";
import { command, quickjsPackage, wasiPackage } from "../../packages/sandbox/src/testing/build.ts";

/** A program that repeats one operation until it runs out of fuel. */
export type FuelCase = { readonly name: string; readonly make: (fuel: number) => Package };

const MEMORY = '(memory (export "memory") 40)';
const MEBIBYTE = 2 ** 20;

const limited = (fuel: number): { readonly limits: Package["manifest"]["limits"] } => ({
  limits: { fuel, memoryBytes: 2 ** 28, outputBytes: 2 ** 26, wallTimeMs: 60_000 },
});

/** The baseline: loops without calls. */
export const plainLoops: { readonly wasi: FuelCase; readonly quickjs: FuelCase } = {
  wasi: instructions("plain loop", "(local.set $i (i32.add (local.get $i) (i32.const 1)))"),
  quickjs: script("plain loop", "for (;;);"),
};

function instructions(name: string, body: string, rest = ""): FuelCase {
  const text = command(`(local $i i32) (loop $again ${body} (br $again))`, rest, MEMORY);
  return { name, make: (fuel) => wasiPackage(text, limited(fuel)) };
}

/** Calls a host function in a loop; `before` prepares the memory. */
function calls(name: string, args: readonly (number | bigint)[], what = "", before = ""): FuelCase {
  const signature = signatures[name] as string;
  const types = [...signature].map((letter) => (letter === "i" ? "i32" : "i64"));
  const given = types.map((type, index) => `(${type}.const ${args[index] ?? 0})`).join(" ");
  const imported = `(import "wasi_snapshot_preview1" "${name}" (func $f (param ${types.join(" ")}) (result i32)))`;
  const text = command(
    `${before} (loop $again (drop (call $f ${given})) (br $again))`,
    "",
    `${imported} ${MEMORY} (data (i32.const 100) "f1")`,
  );
  const files = Object.fromEntries(Array.from({ length: 1_000 }, (_, index) => [`f${index}`, ""]));
  return {
    name: what === "" ? name : `${name}, ${what}`,
    make: (fuel) =>
      wasiPackage(text, {
        ...limited(fuel),
        files: { ...files, input: new Uint8Array(MEBIBYTE) },
        stdin: "input",
        args: Array.from({ length: 100 }, String),
      }),
  };
}

/** Calls several host functions in turn. A file that they open gets descriptor 5. */
function turns(name: string, steps: readonly (readonly [call: string, ...args: number[]])[], before = ""): FuelCase {
  const types = (call: string): string[] =>
    [...(signatures[call] as string)].map((letter) => (letter === "i" ? "i32" : "i64"));
  const imports = [...new Set(steps.map(([call]) => call))]
    .filter((call) => call !== "fd_write")
    .map(
      (call) =>
        `(import "wasi_snapshot_preview1" "${call}" (func $${call} (param ${types(call).join(" ")}) (result i32)))`,
    );
  const calls = steps.map(
    ([call, ...args]) =>
      `(drop (call $${call} ${types(call)
        .map((type, at) => `(${type}.const ${args[at] ?? 0})`)
        .join(" ")}))`,
  );
  const text = command(
    `${before} (loop $again ${calls.join(" ")} (br $again))`,
    "",
    `${imports.join("")} ${MEMORY} (data (i32.const 100) "new1")`,
  );
  const files = Object.fromEntries(Array.from({ length: 1_000 }, (_, index) => [`f${index}`, ""]));
  return { name, make: (fuel) => wasiPackage(text, { ...limited(fuel), files }) };
}

/** Creates `new1` and opens it for writing. */
const OPEN_NEW = ["path_open", 4, 0, 100, 4, 1, 66, 0, 0, 8] as const;

function script(name: string, source: string, content: Uint8Array = new Uint8Array(8 * MEBIBYTE).fill(0x41)): FuelCase {
  return {
    name,
    make: (fuel) => quickjsPackage(source, { ...limited(fuel), files: { input: content }, stdin: "input" }),
  };
}

const vectors = (count: number, length: number): string =>
  `(local $i i32) (loop $fill (i32.store (i32.add (i32.const 8196) (i32.shl (local.get $i) (i32.const 3))) (i32.const ${length})) (br_if $fill (i32.lt_u (local.tee $i (i32.add (local.get $i) (i32.const 1))) (i32.const ${count}))))`;
const path =
  "(local $i i32) (loop $fill (i32.store16 (i32.add (i32.const 200) (local.get $i)) (i32.const 0x2f2e)) (br_if $fill (i32.lt_u (local.tee $i (i32.add (local.get $i) (i32.const 2))) (i32.const 4000))))";

/** Pointer chasing across 64 MiB, which defeats caching and pipelining. */
const chase = (fuel: number): Package =>
  wasiPackage(
    command(
      `(local $at i32) (local $next i32)
       (loop $link
         (i32.store (local.get $at)
           (i32.and (i32.add (i32.mul (local.get $at) (i32.const 1664525)) (i32.const 1013904320)) (i32.const ${64 * MEBIBYTE - 64})))
         (br_if $link (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 64))) (i32.const ${64 * MEBIBYTE}))))
       (loop $again (local.set $next (i32.load (local.get $next))) (br $again))`,
      "",
      '(memory (export "memory") 1025)',
    ),
    limited(fuel),
  );

/** Every WASI operation that is more than a single instruction. */
export const wasiCases: readonly FuelCase[] = [
  // Every call, with invalid arguments.
  ...Object.keys(signatures)
    .filter((name) => name !== "proc_exit")
    .map((name) => calls(name, [77, -1, -1, -1, -1, -1, -1, -1, -1], "refused")),
  calls("fd_read", [0, 8192, 1, 8], "at the end", vectors(1, 0)),
  calls("fd_read", [0, 8192, 1024, 8], "1,024 empty buffers"),
  calls("fd_pread", [0, 8192, 1, 0, 8], "1 MiB", vectors(1, MEBIBYTE)),
  calls("fd_write", [2, 8192, 1, 8], "8 KiB of standard error", vectors(1, 8_192)),
  calls("fd_write", [2, 8192, 1024, 8], "1,024 small buffers", vectors(1_024, 1)),
  calls("fd_write", [1, 8192, 1, 8], "a byte of output", vectors(1, 1)),
  calls("fd_seek", [0, 0, 0, 8]),
  calls("fd_readdir", [3, 0, 0, 0, 8], "no buffer"),
  calls("fd_readdir", [3, 16_384, 65_536, 0, 8], "1,000 entries"),
  calls("fd_filestat_get", [3, 16_384]),
  calls("fd_fdstat_get", [3, 16_384]),
  calls("fd_prestat_get", [3, 16_384]),
  calls("path_filestat_get", [3, 0, 100, 2, 16_384]),
  calls("path_filestat_get", [3, 0, 200, 4_000, 16_384], "2,000 parts", path),
  calls("path_open", [3, 0, 100, 2, 0, 0, 0, 0, 8], "until there is none left"),
  calls("args_get", [16_384, 65_536], "100 arguments"),
  calls("args_sizes_get", [8, 16]),
  calls("clock_time_get", [0, 0, 8]),
  calls("poll_oneoff", [65_536, 262_144, 1_024, 8], "1,024 timers"),
  calls("random_get", [65_536, MEBIBYTE], "1 MiB"),
  calls("random_get", [65_536, 8], "8 bytes"),
  turns("a file made and removed", [[...OPEN_NEW], ["fd_close", 5], ["path_unlink_file", 4, 100, 4]]),
  turns("a folder made and removed", [
    ["path_create_directory", 4, 100, 4],
    ["path_remove_directory", 4, 100, 4],
  ]),
  turns("a folder of 1,000 entries read after a change", [
    ["path_create_directory", 4, 100, 4],
    ["path_remove_directory", 4, 100, 4],
    ["fd_readdir", 4, 16_384, 0, 0, 8],
  ]),
  turns("a file moved", [
    [...OPEN_NEW],
    ["fd_close", 5],
    ["path_rename", 4, 100, 4, 4, 100, 3],
    ["path_rename", 4, 100, 3, 4, 100, 4],
  ]),
  turns("a file of 1 MiB that is emptied", [
    [...OPEN_NEW],
    ["fd_filestat_set_size", 5, MEBIBYTE],
    ["fd_filestat_set_size", 5, 0],
    ["fd_close", 5],
  ]),
  turns("a file of a byte that is emptied", [
    [...OPEN_NEW],
    ["fd_filestat_set_size", 5, 1],
    ["fd_filestat_set_size", 5, 0],
    ["fd_close", 5],
  ]),
  turns("a byte written to a file", [[...OPEN_NEW], ["fd_pwrite", 5, 8192, 1, 0, 8], ["fd_close", 5]], vectors(1, 1)),
  turns(
    "1 MiB written to a file",
    [[...OPEN_NEW], ["fd_pwrite", 5, 8192, 1, 0, 8], ["fd_close", 5]],
    vectors(1, MEBIBYTE),
  ),
  turns("a file that grows by a byte", [[...OPEN_NEW], ["fd_write", 5, 8192, 1, 8]], vectors(1, 1)),
  instructions("memory.grow by a page, until there is none left", "(drop (memory.grow (i32.const 1)))"),
  instructions("memory.grow by none", "(drop (memory.grow (i32.const 0)))"),
  instructions("memory.grow beyond the limit", "(drop (memory.grow (i32.const 60000)))"),
  instructions(
    "table.grow by none",
    "(drop (table.grow $t (table.get $t (i32.const 0)) (i32.const 0)))",
    "(table $t 1 funcref)",
  ),
  { name: "reads that wait for each other", make: chase },
  instructions("memory.copy of 1 MiB", `(memory.copy (i32.const 0) (i32.const 1) (i32.const ${MEBIBYTE}))`),
  instructions("memory.copy of none", "(memory.copy (i32.const 0) (i32.const 1) (i32.const 0))"),
  instructions("memory.fill of 1 MiB", `(memory.fill (i32.const 0) (i32.const 1) (i32.const ${MEBIBYTE}))`),
  instructions(
    "table.fill",
    "(table.fill $t (i32.const 0) (table.get $t (i32.const 0)) (i32.const 100000))",
    "(table $t 100000 funcref)",
  ),
  instructions(
    "table.copy",
    "(table.copy $t $t (i32.const 0) (i32.const 1) (i32.const 90000))",
    "(table $t 100000 funcref)",
  ),
  instructions("table.get", "(drop (table.get $t (i32.const 0)))", "(table $t 1 funcref) (elem (i32.const 0) $write)"),
  instructions(
    "table.set",
    "(table.set $t (i32.const 0) (ref.func $write))",
    "(table $t 1 funcref) (elem declare func $write)",
  ),
];

/** The API of a JavaScript program. */
export const quickjsCases: readonly FuelCase[] = [
  script("input.bytes() of 8 MiB", "for (;;) quorate.input.bytes()"),
  script("input.bytes() of none", "for (;;) quorate.input.bytes()", new Uint8Array(0)),
  script("input.text() of 8 MiB", "for (;;) quorate.input.text()"),
  script(
    "input.text() of 8 MiB that is no ASCII",
    "for (;;) quorate.input.text()",
    new Uint8Array(8 * MEBIBYTE).fill(0xff),
  ),
  script("input.text() of 8 MiB of NUL", "for (;;) quorate.input.text()", new Uint8Array(8 * MEBIBYTE)),
  script("input.text() of a byte", "for (;;) quorate.input.text()", new Uint8Array(1)),
  script("write() of a byte", "const byte = new Uint8Array(1); for (;;) quorate.write(byte)"),
  script("write() of a letter", "for (;;) quorate.write('a')"),
  script("console.log()", "for (;;) console.log('a')"),
  script("console.log() of 1 MiB", "const text = 'a'.repeat(2 ** 20); for (;;) console.log(text)"),
  script("console.log() of 1 MiB of bytes", "const text = '\\0'.repeat(2 ** 20); for (;;) console.log(text)"),
  script("Math.random()", "for (;;) Math.random()"),
  script("files.write() of a letter", "for (;;) quorate.files.write('a', 'b')"),
  script("files.append() of a letter", "for (;;) quorate.files.append('a', 'b')"),
  script("TextEncoder, a letter", "const e = new TextEncoder(); for (;;) e.encode('a')"),
  script("TextEncoder, 1 MiB", "const e = new TextEncoder(), t = 'é'.repeat(2 ** 19); for (;;) e.encode(t)"),
  script("TextDecoder, 1 MiB", "const d = new TextDecoder(), b = new Uint8Array(2 ** 20); for (;;) d.decode(b)"),
  script("createHash() of a letter", "const { hash } = require('crypto'); for (;;) hash('sha3-512', 'a')"),
  script("createHmac() of nothing", "const c = require('crypto'); for (;;) c.createHmac('sha512', 'k').digest('hex')"),
  ...["sha256", "sha512", "ripemd160", "keccak-256", "sha3-512"].map((name) =>
    script(
      `${name} of 1 MiB`,
      `const h = require('crypto').createHash('${name}'), b = new Uint8Array(2 ** 20); for (;;) h.update(b)`,
    ),
  ),
  script("timers", "const again = () => setTimeout(again, 1); again()"),
  script("new Date()", "for (;;) new Date()"),
  script("dates in local time", "for (;;) new Date(2020, 1, 1).getTimezoneOffset()"),
  script("an import that fails", "for (;;) await import('none').catch(() => {})"),
  script("a rejection that is caught", "const f = async () => { throw 1 }; for (;;) await f().catch(() => {})"),
  script("memory taken and left", "for (;;) new Uint8Array(2 ** 20)"),
];
