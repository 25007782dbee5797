import type { Context, Inspector } from "./context.ts";

type Assert = { deepStrictEqual(actual: unknown, expected: unknown): void; readonly AssertionError: new () => Error };

/** Builds `node:util` from its browser shim, with Node's current formatter in place of the shim's old one. */
export function createUtil({ load }: Context): object {
  const { format, formatWithOptions, inspect, stripVTControlCharacters } = load<Inspector & Record<string, unknown>>(
    "inspect",
  );

  function isDeepStrictEqual(actual: unknown, expected: unknown): boolean {
    const assert = load<Assert>("assert");
    try {
      assert.deepStrictEqual(actual, expected);
      return true;
    } catch (error) {
      if (error instanceof assert.AssertionError) return false;
      throw error;
    }
  }

  const shim = load<{ promisify(original: unknown): unknown }>("util-shim");
  // The shim has a private symbol, and libraries use Node's shared one.
  const custom = Symbol.for("nodejs.util.promisify.custom");
  function promisify(original: unknown): unknown {
    // Timers take their callback first.
    if (original === setTimeout)
      return (ms: number, value: unknown) => new Promise((done) => setTimeout(done, ms, value));
    if (original === setImmediate) return (value: unknown) => new Promise((done) => setImmediate(done, value));
    return (original as Record<symbol, unknown> | undefined)?.[custom] ?? shim.promisify(original);
  }

  return {
    ...shim,
    format,
    formatWithOptions,
    inspect,
    isDeepStrictEqual,
    promisify: Object.assign(promisify, { custom }),
    stripVTControlCharacters,
    TextDecoder,
    TextEncoder,
  };
}
