import { Lifetime, type QuickJSContext, type QuickJSHandle } from "quickjs-emscripten-core";
import type { PreludeSnapshot } from "../engine.ts";
import type { Interpreter } from "./module.ts";

/** A snapshot holds the blocks of memory that compiling has changed. */
export const SNAPSHOT_BLOCK_BYTES = 4_096;

/**
 * Creates an interpreter's context, and compiles the prelude in it. That takes longer than a small program, so a
 * snapshot of the same prelude is restored instead. Both leave the same bytes in memory, and so give the same results.
 *
 * @returns The context, and the prelude's function, which hasn't been called yet.
 */
export function loadPrelude(
  interpreter: Interpreter,
  source: string,
  stackBytes: number,
  snapshot?: PreludeSnapshot,
): { readonly context: QuickJSContext; readonly build: QuickJSHandle } {
  const context = createContext(interpreter, stackBytes);
  if (snapshot?.source !== source) return { context, build: compilePrelude(context, source) };

  const heap = interpreter.heap();
  for (const [index, address] of snapshot.addresses.entries())
    heap.set(snapshot.blocks.subarray(index * SNAPSHOT_BLOCK_BYTES, (index + 1) * SNAPSHOT_BLOCK_BYTES), address);

  // The snapshot has the size that it was taken with.
  context.runtime.setMaxStackSize(stackBytes);
  return { context, build: new Lifetime(snapshot.build) as unknown as QuickJSHandle };
}

export function createContext({ quickjs }: Interpreter, stackBytes: number): QuickJSContext {
  const context = quickjs.newRuntime({ maxStackSizeBytes: stackBytes }).newContext();
  context.runtime.setModuleLoader(() => "");
  return context;
}

export function compilePrelude(context: QuickJSContext, source: string): QuickJSHandle {
  return context.unwrapResult(context.evalCode(source, "prelude.js", { type: "global", strict: true }));
}
