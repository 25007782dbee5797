import { type ByteReader, ModuleRejected } from "./bytes.ts";
import { limit } from "./limits.ts";

/** Value types of the binary format. */
export const I32 = 0x7f;
export const I64 = 0x7e;
export const F32 = 0x7d;
export const F64 = 0x7c;
export const V128 = 0x7b;
const FUNCREF = 0x70;
const EXTERNREF = 0x6f;
const NO_TYPE = "is none of WebAssembly 2.0: build without garbage collection and exceptions";

export function valueType(reader: ByteReader): number {
  const type = reader.byte();
  if (type === I32 || type === I64 || type === F32 || type === F64 || type === V128) return type;
  if (type === FUNCREF || type === EXTERNREF) return type;
  throw new ModuleRejected(`value type 0x${type.toString(16)} ${NO_TYPE}`);
}

/** Returns a view of the value types, since a module could hold a hundred megabytes of them. */
export function valueTypes(reader: ByteReader, most: number, what: string): Uint8Array {
  const count = limit(reader.u32(), most, what);
  const start = reader.pos;
  for (let index = 0; index < count; index += 1) valueType(reader);
  return reader.bytes.subarray(start, reader.pos);
}

export function referenceType(reader: ByteReader): number {
  const type = reader.byte();
  if (type !== FUNCREF && type !== EXTERNREF) {
    throw new ModuleRejected(`reference type 0x${type.toString(16)} ${NO_TYPE}`);
  }
  return type;
}

type Limits = { readonly min: number; readonly max: number | undefined };

/** Limits with 32-bit indices, not shared: flags 0 and 1 only. */
export function readLimits(reader: ByteReader, what: string): Limits {
  const flags = reader.byte();
  if (flags > 3) throw new ModuleRejected(`a 64-bit ${what} is not accepted: build for wasm32`);
  if (flags > 1) throw new ModuleRejected(`a shared ${what} is not accepted: build without threads`);
  const min = reader.u32();
  const max = flags === 1 ? reader.u32() : undefined;
  if (max !== undefined && max < min) throw new ModuleRejected(`${what} with a maximum below its minimum`);
  return { min, max };
}
