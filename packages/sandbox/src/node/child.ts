/**
 * The entry point of the process that runs one program. It reads the package from stdin, writes the result to stdout
 * and exits. It loads everything before reporting ready, because the parent then revokes its ability to open files.
 */
import type { MeteredProgram } from "../internal/engine.ts";
import { engines, isEarlier } from "../internal/engines.ts";
import { decodeInput, encodeMetered, encodeResult, frameLength, PREFIX_BYTES, READY } from "../internal/frames.ts";
import { loadEngine, runEngine } from "../internal/run-engine.ts";
import { extractMemoryImage } from "../internal/wasm/memory-image.ts";
import { readCached } from "./cached-program.ts";
import { optimizer } from "./optimizer.ts";
import { readSnapshot } from "./read-snapshot.ts";
import { rehearse } from "./rehearse.ts";

// Importing it would also load its streams and promises.
const { readSync, writeSync } = process.getBuiltinModule("node:fs");

/** Triggers lazy initialization: the hashing threads, and the code that the interpreter loads on its first run. */
async function warmUp(name: string | undefined, version = ""): Promise<void> {
  await crypto.subtle.digest("SHA-256", new Uint8Array(1));
  const engine = engines.find((each) => each.name === name);
  if (engine !== undefined) await loadEngine(engine.name);
  if (name === "quickjs") {
    const { startInterpreter } = await import("../internal/quickjs/module.ts");
    await startInterpreter(2 ** 24, isEarlier({ name, version }));
    await (await import("../internal/quickjs/hash-provider.ts")).loadHashProvider();
  }
}

/**
 * Loads the cached program that the parent opened. The parent verifies it concurrently, and only uses it if it's
 * intact.
 */
async function loadCached(): Promise<Omit<MeteredProgram, "sha256"> | undefined> {
  try {
    const program = readCached();
    return { ...program, module: await WebAssembly.compile(program.code as Uint8Array<ArrayBuffer>) };
  } catch {
    return undefined;
  }
}

/** Reads or writes all bytes synchronously. Loading Node's streams takes longer than a small program. */
function transfer(bytes: Uint8Array, step: (from: number) => number): void {
  let offset = 0;
  while (offset < bytes.length) {
    try {
      const count = step(offset);
      if (count === 0) throw new Error("The other side has left.");
      offset += count;
    } catch (error) {
      // The non-blocking pipe is full or empty.
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    }
  }
}

const readAll = (bytes: Uint8Array): void =>
  transfer(bytes, (from) => readSync(0, bytes, from, Math.min(bytes.length - from, 2 ** 30), null));
const writeAll = (bytes: Uint8Array): void => transfer(bytes, (from) => writeSync(1, bytes, from));

/** Reads the package into a single buffer, so that large ones aren't held twice. */
function readInput(): Uint8Array {
  const prefix = new Uint8Array(PREFIX_BYTES);
  readAll(prefix);
  const whole = new Uint8Array(frameLength(prefix));
  whole.set(prefix);
  readAll(whole.subarray(PREFIX_BYTES));
  return whole;
}

const [, , name, version, ...notes] = process.argv;
await warmUp(name, version);
const snapshot = name === "quickjs" ? await readSnapshot() : undefined;
const kept = notes.includes("kept") ? await loadCached() : undefined;
// Nobody is waiting for a prestarted process. A precompiled program needs no instrumentation.
if (notes.includes("ahead") && name === "wasi-p1" && kept === undefined) await rehearse();
writeAll(Uint8Array.of(READY));
const { metered, keeps, ...given } = decodeInput(readInput());
const result = await runEngine({
  ...given,
  // If preparation fails, the run reports why.
  metered: metered === undefined ? undefined : { ...(kept ?? readCached()), sha256: metered },
  optimizer,
  snapshot,
  onMetered: keeps ? (program) => encodeMetered(extractMemoryImage(program)).forEach(writeAll) : undefined,
});
encodeResult(result).forEach(writeAll);
