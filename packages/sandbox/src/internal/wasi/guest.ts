import { Errno } from "./abi.ts";
import { fail } from "./call-failed.ts";
import type { TreePort } from "./tree.ts";

/** What the host needs from the running instance. */
export type HostPort = TreePort & {
  /** The program's memory. The buffer is replaced whenever memory grows. */
  memory(): ArrayBuffer;
};

const MAX_IO_VECTORS = 1_024;

/**
 * Fuel cost of host calls. Copying also costs one unit per 8 bytes, like bulk memory instructions. The `fuel` benchmark
 * compares each call's time with a plain loop that uses the same fuel.
 */
export const FuelCost = {
  call: 2_000,
  /** Per I/O vector, argument or environment variable. */
  item: 200,
  /** Per directory entry. */
  entry: 1_000,
  /** Per path byte, since each may be a separate segment. */
  pathByte: 32,
  subscription: 1_000,
  randomByte: 16,
} as const;

/** Pointers and sizes arrive as signed 32-bit integers. */
export function unsigned(value: number): number {
  return value >>> 0;
}

/** Gives host calls access to the running program's memory and fuel. */
export class Guest {
  #port: HostPort | undefined;

  connect(port: HostPort): void {
    this.#port = port;
  }

  /** See {@link TreePort.hold}. */
  hold(bytes: number): boolean {
    return this.#port?.hold(bytes) === true;
  }

  charge(fuel: number): void {
    this.#port?.charge(fuel);
  }

  chargeCopy(bytes: number): void {
    this.#port?.charge(Math.ceil(bytes / 8));
  }

  /** A bounds-checked slice of the program's memory. */
  bytes(pointer: number, length: number): Uint8Array {
    const memory = this.#port?.memory();
    const start = unsigned(pointer);
    const count = unsigned(length);
    if (memory === undefined || start + count > memory.byteLength) fail(Errno.Fault);
    return new Uint8Array(memory, start, count);
  }

  view(pointer: number, length: number): DataView {
    const bytes = this.bytes(pointer, length);
    return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** Reads an I/O vector list. All buffers are validated before any is used. */
  vectors(pointer: number, count: number): Uint8Array[] {
    const length = unsigned(count);
    if (length > MAX_IO_VECTORS) fail(Errno.Invalid);
    this.charge(length * FuelCost.item);
    const view = this.view(pointer, length * 8);
    const vectors: Uint8Array[] = [];
    for (let index = 0; index < length; index += 1) {
      vectors.push(this.bytes(view.getUint32(index * 8, true), view.getUint32(index * 8 + 4, true)));
    }
    return vectors;
  }
}
