import type { EngineResult } from "../internal/engine.ts";
import { newestEngine } from "../internal/engines.ts";
import { runEngine } from "../internal/run-engine.ts";
import { ByteWriter } from "../internal/wasm/bytes.ts";

/** Enough functions for V8 to optimize the code that reads them. */
const FUNCTIONS = 120;
// V8 recompiles the instrumenter for each new kind of instruction, so this includes the common ones.
const BODY = [
  ...[0x02, 0x02, 0x7f, 0x01, 0x7c],
  // A long basic block with large constants, a global, stored floats and a select.
  ...Array.from({ length: 6 }, () => [0x42, 0xff, 0x80, 0x04, 0x1a, 0x23, 0x00, 0x24, 0x00, 0x3f, 0x00, 0x1a]).flat(),
  ...Array<number>(40).fill(0x01),
  ...[0x41, 0x00, 0x20, 0x02, 0x44, ...Array<number>(8).fill(0), 0xa0, 0x22, 0x02, 0x39, 0x03, 0x80, 0x01],
  ...[0x43, 0x00, 0x00, 0x00, 0x00, 0x8c, 0x43, 0x00, 0x00, 0x00, 0x00, 0x20, 0x00, 0x1b, 0xfc, 0x00, 0x1a],
  // A branch table, an indirect call, a copy, memory growth and exits.
  ...[0x02, 0x40, 0x20, 0x00, 0x0e, 0x01, 0x00, 0x01, 0x0b, 0x02, 0x7f, 0x20, 0x00, 0x0c, 0x00, 0x0b, 0x11, 0x00, 0x00],
  ...[0x20, 0x00, 0x20, 0x00, 0x20, 0x00, 0xfc, 0x0a, 0x00, 0x00, 0x20, 0x00, 0x40, 0x00, 0x04, 0x40, 0x0f, 0x00, 0x0b],
  // A loop with arithmetic, loads, stores and branches, then a call behind a condition.
  ...[0x02, 0x40, 0x03, 0x40, 0x20, 0x00, 0x41, 0x01, 0x6a, 0x22, 0x00, 0x28, 0x02, 0x00, 0x21, 0x01],
  ...[0x20, 0x01, 0x20, 0x00, 0x36, 0x02, 0x00, 0x20, 0x00, 0x45, 0x0d, 0x01, 0x0b, 0x0b],
  ...[0x20, 0x01, 0x04, 0x40, 0x10, 0x00, 0x05, 0x01, 0x0b, 0x0b],
];
const EMPTY_BODY = [0x00, 0x0b];

/** Runs a no-op program to warm up V8, which would otherwise take most of a small program's time. */
export function rehearse(): Promise<EngineResult> {
  const engine = newestEngine("wasi-p1");
  const limits = { fuel: 1_000_000, memoryBytes: 2 ** 20, outputBytes: 1, wallTimeMs: 1 };
  const manifest = { version: 1, engine, program: "rehearsal", args: [], env: {}, limits } as const;
  return runEngine({ manifest, files: new Map([[manifest.program, idleProgram()]]) });
}

function idleProgram(): Uint8Array {
  const out = new ByteWriter();
  out.raw([0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00]);
  const section = (id: number, write: (content: ByteWriter) => void): void => {
    const content = new ByteWriter();
    write(content);
    out.byte(id);
    out.u32(content.length);
    out.raw(content.view());
  };
  section(1, (types) => types.raw([0x01, 0x60, 0x00, 0x00]));
  section(3, (functions) => {
    functions.u32(FUNCTIONS + 1);
    for (let index = 0; index <= FUNCTIONS; index += 1) functions.byte(0);
  });
  section(4, (tables) => tables.raw([0x01, 0x70, 0x00, 0x01]));
  section(5, (memory) => memory.raw([0x01, 0x00, 0x01]));
  section(6, (globals) => globals.raw([0x01, 0x7f, 0x01, 0x41, 0x00, 0x0b]));
  section(7, (exports) => {
    exports.u32(2);
    for (const [name, kind, index] of [
      ["memory", 2, 0],
      ["_start", 0, FUNCTIONS],
    ] as const) {
      exports.u32(name.length);
      exports.raw(new TextEncoder().encode(name));
      exports.byte(kind);
      exports.u32(index);
    }
  });
  section(10, (code) => {
    code.u32(FUNCTIONS + 1);
    for (let index = 0; index <= FUNCTIONS; index += 1) {
      const body = index < FUNCTIONS ? BODY : EMPTY_BODY;
      code.u32(body.length);
      code.raw(body);
    }
  });
  return out.view();
}
