import type { Bridge } from "../platform/bridge.ts";

/** What the prelude hands to the compatibility layer. */
export type CompatBridge = Pick<Bridge, "ask" | "bytesOf" | "encode" | "quorate" | "send"> & {
  /** Calls a host operation that takes a buffer and a number. */
  readonly askWithBuffer: (operation: number, buffer: ArrayBufferLike, number: number) => unknown;
};

/** Node's own formatter. */
export type Inspector = {
  format(...values: readonly unknown[]): string;
  inspect(value: unknown, options?: object): string;
};

/** What the layer hands to its libraries. */
export type Context = CompatBridge & {
  /** Compiles a library on first use. `scripts/generate.ts` lists them. */
  readonly load: <Library>(name: string) => Library;
  /** Returns the name of the local time zone. */
  readonly getLocalZone: () => string;
  /** The platform's `require`, for the modules that the layer builds on. */
  readonly requireBase: (specifier: string) => unknown;
};

/** Wraps a function so that it runs at most once. */
export function once<Value>(make: () => Value): () => Value {
  let value: Value | undefined;
  return () => {
    value ??= make();
    return value;
  };
}
