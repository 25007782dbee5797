// What the launcher takes from the engine, before it replaces the globals.
import { TRACE_PREFIX, type TraceEvent } from "../../internal/trace.ts";

type Quorate = {
  readonly args: readonly string[];
  readonly input: { bytes(): Uint8Array };
  readonly files: {
    names(): readonly string[];
    bytes(name: string): Uint8Array;
    write(name: string, data: unknown): void;
  };
  write(data: unknown): void;
  exit(code: unknown): never;
};

export type Call = (...values: unknown[]) => unknown;

export const globals = globalThis as unknown as Record<string, unknown>;
export const quorate = globals.quorate as Quorate;
export const requireEngine = globals.require as <Module>(name: string) => Module;
export const path: typeof import("node:path") = requireEngine("path");

const traced = new Set<string>();

export function trace(...event: TraceEvent): void {
  const text = JSON.stringify(event);
  if (traced.has(text)) return;

  traced.add(text);
  try {
    quorate.files.write(TRACE_PREFIX + text, "");
  } catch {
    // The engine notes the name, and refuses it.
  }
}

/** Sets a property as the built-in ones are: replaceable, and not listed. */
export function define(target: object, name: PropertyKey, value: unknown): void {
  Object.defineProperty(target, name, { value, writable: true, configurable: true, enumerable: false });
}

export function withCode<Kind extends Error>(error: Kind, code: string): Kind {
  return Object.assign(error, { code });
}
