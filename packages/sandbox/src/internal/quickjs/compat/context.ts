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

/** The libraries that are compiled when a program first uses them. `scripts/generate.ts` bundles them. */
export type Libraries = {
  crypto: typeof import("./crypto.ts");
  inspect: Inspector;
  require: typeof import("./require.ts");
  table: typeof import("./table.ts");
};

/** What the layer hands to its libraries. */
export type Context = CompatBridge & {
  readonly load: <Name extends keyof Libraries>(name: Name) => Libraries[Name];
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
