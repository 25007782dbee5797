import { PAGE_BYTES } from "../engine.ts";
import { ByteReader, ByteWriter } from "./bytes.ts";

/** A part of the memory that a module begins with. */
export type MemoryPart = { readonly at: number; readonly bytes: Uint8Array };

/** A module, and what it puts into its memory before it starts. */
export type ModuleWithImage = { readonly code: Uint8Array; readonly memory: readonly MemoryPart[] };

const MEMORY_SECTION = 5;
const DATA_SECTION = 11;
const I32_CONST = 0x41;
const END = 0x0b;

/**
 * Takes the contents of its memory out of a module. For an interpreter that starts from a snapshot they are most of it,
 * and compilers copy and hash every byte that they are given.
 *
 * @param module With metering, so that it is well-formed as far as sections go.
 * @returns The module as it was, and nothing beside it, where a part may not fit its memory: how that ends is up to the
 *   compiler.
 */
export function extractMemoryImage(module: Uint8Array): ModuleWithImage {
  const unchanged = { code: module, memory: [] };
  const out = new ByteWriter(module.length);
  const memory: MemoryPart[] = [];
  const reader = new ByteReader(module, 8);
  let memoryBytes = 0;
  out.copy(module, 0, 8);
  while (!reader.done) {
    const start = reader.pos;
    const id = reader.byte();
    const size = reader.u32();
    const section = new ByteReader(module, reader.pos, reader.pos + size);
    reader.skip(size);
    if (id === MEMORY_SECTION && section.u32() > 0) {
      section.byte();
      memoryBytes = section.u32() * PAGE_BYTES;
    }
    if (id !== DATA_SECTION) {
      out.copy(module, start, reader.pos);
      continue;
    }
    const emptied = new ByteWriter();
    const count = section.u32();
    emptied.u32(count);
    for (let index = 0; index < count; index += 1) {
      // Only those of the first kind name no memory: compilers write no other that is active.
      if (section.u32() !== 0 || section.byte() !== I32_CONST) return unchanged;
      const at = unsigned(section);
      if (section.byte() !== END) return unchanged;
      const length = section.u32();
      if (at + length > memoryBytes) return unchanged;
      memory.push({ at, bytes: module.subarray(section.pos, section.pos + length) });
      section.skip(length);
      // Once it has started, a segment that was put into memory has no length either.
      emptied.raw([0, I32_CONST, 0, END, 0]);
    }
    out.byte(DATA_SECTION);
    out.u32(emptied.length);
    out.raw(emptied.view());
  }
  return { code: out.view(), memory };
}

/** An address, which the format writes as a signed number. */
function unsigned(reader: ByteReader): number {
  let result = 0;
  for (let shift = 0; ; shift += 7) {
    const byte = reader.byte();
    result |= (byte & 0x7f) << shift;
    if (byte < 0x80) return ((byte & 0x40) !== 0 && shift < 28 ? result | (-1 << (shift + 7)) : result) >>> 0;
  }
}
