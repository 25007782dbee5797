import { PAGE_BYTES } from "../engine.ts";
import { ByteReader, ByteWriter } from "./bytes.ts";

/** A segment of a module's initial memory. */
export type MemoryPart = { readonly at: number; readonly bytes: Uint8Array };

/** A module and its initial memory. */
export type ModuleWithImage = { readonly code: Uint8Array; readonly memory: readonly MemoryPart[] };

const MEMORY_SECTION = 5;
const DATA_SECTION = 11;
const I32_CONST = 0x41;
const END = 0x0b;
/** A frame's header lists each segment, in up to 24 bytes. */
const MAX_SEGMENTS = 40_000;

/**
 * Extracts a module's data segments. They're most of a snapshotted interpreter, and compilers copy and hash every byte.
 * The compiler never sees an extracted segment, so if it might refuse one, the module is returned unchanged.
 *
 * @param module Already instrumented, so its sections are well-formed.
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
    if (count > MAX_SEGMENTS) return unchanged;
    emptied.u32(count);
    for (let index = 0; index < count; index += 1) {
      // Only kind 0 has no memory index, and compilers emit no other active kind.
      if (section.u32() !== 0 || section.byte() !== I32_CONST) return unchanged;
      const at = readAddress(section);
      if (at === undefined || section.byte() !== END) return unchanged;
      const length = section.u32();
      if (at + length > memoryBytes) return unchanged;
      memory.push({ at, bytes: module.subarray(section.pos, section.pos + length) });
      section.skip(length);
      // An active segment is also empty after instantiation.
      emptied.raw([0, I32_CONST, 0, END, 0]);
    }
    out.byte(DATA_SECTION);
    out.u32(emptied.length);
    out.raw(emptied.view());
  }
  return { code: out.view(), memory };
}

/** Reads an address, which the format encodes as a signed number. Undefined if it's negative or has stray bits. */
function readAddress(reader: ByteReader): number | undefined {
  let address = 0;
  for (let shift = 0; ; shift += 7) {
    const byte = reader.byte();
    address += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) return byte < 0x40 && address < 2 ** 31 ? address : undefined;
  }
}
