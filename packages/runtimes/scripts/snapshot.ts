// Starts an interpreter in the sandbox and makes the memory that it writes the module's own: snapshot.ts ENGINE MODULE TARGET FILES…
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { runPackage } from "@quorate/sandbox";

/** Shorter gaps are cheaper to write than to leave out. */
const GAP_BYTES = 256;

const [version = "", source = "", target = "", ...files] = process.argv.slice(2);
const module = readFileSync(source);
// The sandbox's random bytes depend on the engine's version, and they end up in the memory.
const engine = { name: "wasi-p1", version } as const;
const limits = { fuel: 2 ** 40, memoryBytes: 2 ** 28, outputBytes: 2 ** 28, wallTimeMs: 600_000 };
const result = await runPackage({
  manifest: { version: 1, engine, program: "program.wasm", args: [], env: {}, limits },
  files: new Map([["program.wasm", module], ...files.map((file) => [basename(file), readFileSync(file)] as const)]),
});
if (result.kind !== "ok") throw new Error(result.kind === "failed" ? result.diagnostics : result.detail);
const base = Buffer.from(result.output).readUInt32LE(0);
const memory = result.output.subarray(4);
const filled = filledParts(memory);

const sections: Buffer[] = [module.subarray(0, 8)];
for (let at = 8; at < module.length; ) {
  const id = module[at] as number;
  const [size, start] = readUnsigned(at + 1);
  // Its pages are those that it had at the end; names and what others note about a module stay out.
  if (id === 5) sections.push(section(5, [1, 0], unsigned((base + memory.length) / 65_536)));
  else if (id === 12) sections.push(section(12, unsigned(filled.length)));
  else if (id === 11) sections.push(section(11, unsigned(filled.length), ...filled.flatMap(segment)));
  else if (id !== 0) sections.push(module.subarray(at, start + size));
  at = start + size;
}
writeFileSync(target, Buffer.concat(sections));

/** Where the memory has more than zeros. */
function filledParts(memory: Uint8Array): readonly (readonly [start: number, end: number])[] {
  const parts: [start: number, end: number][] = [];
  for (let at = 0; at < memory.length; at += 1) {
    if (memory[at] === 0) continue;
    const last = parts.at(-1);
    if (last !== undefined && at - last[1] < GAP_BYTES) last[1] = at + 1;
    else parts.push([at, at + 1]);
  }
  return parts;
}

function segment([start, end]: readonly [number, number]): readonly (Uint8Array | readonly number[])[] {
  return [[0, 0x41], signed(base + start), [0x0b], unsigned(end - start), memory.subarray(start, end)];
}

function section(id: number, ...parts: readonly (Uint8Array | readonly number[])[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Uint8Array.from(part)));
  return Buffer.concat([Uint8Array.of(id, ...unsigned(content.length)), content]);
}

function unsigned(value: number): readonly number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...unsigned(value >>> 7)];
}

function signed(value: number): readonly number[] {
  return value < 0x40 ? [value] : [(value & 0x7f) | 0x80, ...signed(value >>> 7)];
}

function readUnsigned(at: number): readonly [value: number, next: number] {
  const byte = module[at] as number;
  if (byte < 0x80) return [byte, at + 1];
  const [rest, next] = readUnsigned(at + 1);
  return [(byte & 0x7f) + rest * 128, next];
}
