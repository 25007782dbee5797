// Runs circom, which npm has as WebAssembly. Each run gets a thread, and all share one module, so V8 optimizes it once.
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { root } from "../lib/workspace.ts";
import type { CircomRun } from "./circom-thread.ts";

let compiler: WebAssembly.Module | undefined;

/**
 * Runs the compiler. Paths in `args` are relative to the repository's root, except that `work` is the given folder.
 *
 * @throws Error with its messages if it fails.
 */
export async function runCircom(args: readonly string[], work: string): Promise<void> {
  compiler ??= new WebAssembly.Module(readFileSync(join(root, "node_modules/circom2/circom.wasm")));
  const logFile = join(work, "circom.log");
  const log = openSync(logFile, "w");

  try {
    const thread = new Worker(new URL("./circom-thread.ts", import.meta.url), {
      workerData: { compiler, args, preopens: { ".": root, work }, log } satisfies CircomRun,
      execArgv: ["--disable-warning=ExperimentalWarning"],
    });
    await once(thread, "exit");
  } catch (cause) {
    throw new Error(`circom failed:\n${readFileSync(logFile, "utf8")}`, { cause });
  } finally {
    closeSync(log);
  }
}
