// Compiles numpy-kernel.cpp into src/generated/numpy-patch.ts. Needs Debian 12's clang-14 and lld-14.
// The patch decides how much fuel a product takes, so a released engine's patch never changes.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import binaryen from "binaryen";
import { ByteReader, ByteWriter } from "../src/internal/wasm/bytes.ts";

const INTERPRETER = join(import.meta.dirname, "../../runtimes/runtimes/python-pandas/python-pandas-1.5.3.wasm.br");
const SOURCE = join(import.meta.dirname, "numpy-kernel.cpp");
const TARGET = join(import.meta.dirname, "../src/generated/numpy-patch.ts");

/**
 * Where the interpreter calls the kernel: a function's index, an offset in its body, and the locals that it passes. The
 * interpreter has no names, so they come from its table of ufunc loops and from its disassembly.
 */
const HOOKS = [
  // The first instructions of FLOAT_matmul and DOUBLE_matmul.
  { index: 11_451, offset: 5, callee: "matmulFloats", locals: [0, 1, 2], mayReturn: true },
  { index: 11_452, offset: 5, callee: "matmulDoubles", locals: [0, 1, 2], mayReturn: true },
  // The outer loop of PyArray_MatrixProduct2.
  { index: 10_313, offset: 1_515, callee: "dot", locals: [6, 7, 9, 4], mayReturn: false },
] as const;

const Section = { Types: 1, Imports: 2, Functions: 3, Exports: 7, Code: 10, Data: 11 } as const;
const [LOCAL_GET, CALL, BR_IF] = [0x20, 0x10, 0x0d];

/** Compiles the kernel. Like the interpreter, it has its stack pointer in global 0. */
function compileKernel(): Uint8Array {
  const target = ["--target=wasm32", "-msimd128", "-mbulk-memory"];
  const options = [
    "-std=c++17",
    "-O2",
    "-ffp-contract=off",
    "-fno-strict-aliasing",
    "-fno-vectorize",
    "-Wall",
    "-Werror",
  ];
  // Strength reduction would turn the constant offsets of loads into additions, which cost time and fuel.
  options.push("-mllvm", "-disable-lsr");

  const folder = mkdtempSync(join(tmpdir(), "quorate-kernel-"));
  try {
    execFileSync("clang-14", [...target, ...options, "-c", SOURCE, "-o", "kernel.o"], { cwd: folder });
    execFileSync("wasm-ld-14", ["--no-entry", "kernel.o", "-o", "kernel.wasm"], { cwd: folder });
    return readFileSync(join(folder, "kernel.wasm"));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Renumbers a module's functions by importing placeholders, which come first. */
function shiftFunctions(bytes: Uint8Array, firstIndex: number): Uint8Array {
  const module = binaryen.readBinary(bytes);
  for (let index = 0; index < firstIndex; index += 1) {
    module.addFunctionImport(`placeholder${index}`, "", "", binaryen.none, binaryen.none);
  }
  return module.emitBinary();
}

function readSection<T>(module: Uint8Array, id: number, readEntry: (reader: ByteReader) => T): readonly T[] {
  const reader = new ByteReader(module, 8);
  while (!reader.done) {
    const [found, size] = [reader.byte(), reader.u32()];
    if (found === id) return Array.from({ length: reader.u32() }, () => readEntry(reader));
    reader.skip(size);
  }
  return [];
}

function readBytes(reader: ByteReader): number[] {
  return Array.from({ length: reader.u32() }, () => reader.byte());
}

function readSignatures(module: Uint8Array): readonly string[] {
  return readSection(module, Section.Types, (reader) =>
    JSON.stringify([reader.byte(), readBytes(reader), readBytes(reader)]),
  );
}

function countEntries(module: Uint8Array, id: number): number {
  return readSection(module, id, () => undefined).length;
}

const interpreter = brotliDecompressSync(readFileSync(INTERPRETER));
const functionCount = countEntries(interpreter, Section.Imports) + countEntries(interpreter, Section.Functions);
const kernel = shiftFunctions(compileKernel(), functionCount);
assert.equal(countEntries(kernel, Section.Data), 0, "The kernel has no memory of its own.");

const [signatures, kernelSignatures] = [readSignatures(interpreter), readSignatures(kernel)];
const bodies = readSection(kernel, Section.Code, readBytes);
const functions = readSection(kernel, Section.Functions, (reader) => reader.u32()).map((kernelType, index) => {
  const type = signatures.indexOf(kernelSignatures[kernelType] as string);
  assert.notEqual(type, -1, "The kernel needs a function type that the interpreter lacks.");
  return { type, body: Buffer.from(bodies[index] as number[]).toString("base64") };
});

const exported = readSection(kernel, Section.Exports, (reader) => ({
  name: reader.name(),
  kind: reader.byte(),
  index: reader.u32(),
}));
const insertions = HOOKS.map(({ index, offset, callee, locals, mayReturn }) => {
  const code = new ByteWriter();
  for (const local of locals) code.raw([LOCAL_GET, local]);
  code.byte(CALL);
  code.u32(exported.find(({ name }) => name === callee)?.index ?? assert.fail(callee));
  if (mayReturn) code.raw([BR_IF, 0]);
  return { index, offset, code: Buffer.from(code.view()).toString("base64") };
});

writeFileSync(
  TARGET,
  `// Generated by scripts/build-numpy-patch.ts. Do not edit.
import type { ModulePatch } from "../internal/wasm/patch.ts";

/** The SHA-256 of the only interpreter that the patch fits. */
export const NUMPY_INTERPRETER = "${createHash("sha256").update(interpreter).digest("hex")}";

/** Makes that interpreter multiply matrices with scripts/numpy-kernel.cpp. */
export const NUMPY_PATCH: ModulePatch = ${JSON.stringify({ insertions, functions }, undefined, 2)};
`,
);
