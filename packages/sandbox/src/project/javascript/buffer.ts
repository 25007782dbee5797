import { define } from "./engine.ts";

/** The engine's `Buffer.compare` copies both sides. Merkle trees call it for each pair of leaves. */
export function speedUpBuffer(): void {
  const load = Object.getOwnPropertyDescriptor(globalThis, "Buffer")?.get as () => typeof Buffer;

  const get = (): typeof Buffer => {
    const loaded = Object.assign(load(), { compare });
    define(globalThis, "Buffer", loaded);
    return loaded;
  };
  const set = (value: unknown): void => define(globalThis, "Buffer", value);
  Object.defineProperty(globalThis, "Buffer", { get, set, configurable: true });
}

function compare(one: Uint8Array, other: Uint8Array): number {
  if (!(one instanceof Uint8Array && other instanceof Uint8Array))
    throw new TypeError("Buffer.compare takes two buffers.");

  for (let at = 0, end = Math.min(one.length, other.length); at < end; at += 1) {
    const difference = (one[at] as number) - (other[at] as number);
    if (difference !== 0) return difference < 0 ? -1 : 1;
  }
  return Math.sign(one.length - other.length);
}
