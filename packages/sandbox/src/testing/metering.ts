// What metering costs: the same program with it and without it, in the same V8.
import type { Package } from "@quorate/core";
import { randomSeed } from "../internal/random.ts";
import { ProgramExit } from "../internal/stops.ts";
import { WasiHost } from "../internal/wasi/host.ts";
import { meteringOf } from "../internal/wasi/run.ts";
import { instrumentModule } from "../internal/wasm/instrument.ts";

/** What a measurement takes at least: the system tells a thread's time in steps of some milliseconds. V8 improves its code in as long. */
const ENOUGH_MICROSECONDS = 100_000;
const PAIRS = 9;

/** An interpreter is the program of many packages. */
const compiled = new WeakMap<Uint8Array, readonly WebAssembly.Module[]>();

/**
 * Compares the processor time of a program with and without metering.
 *
 * @param pkg Manifest and files.
 * @returns Undefined for programs of QuickJS, which is metered before it comes here.
 */
export async function meteringRatio(pkg: Package): Promise<number | undefined> {
  const { engine, program } = pkg.manifest;
  const bytes = pkg.files.get(program) as Uint8Array<ArrayBuffer>;
  if (engine.name !== "wasi-p1") return undefined;
  const modules =
    compiled.get(bytes) ??
    (await Promise.all(
      [instrumentModule(bytes, meteringOf(pkg.manifest)).bytes, bytes].map((each) =>
        WebAssembly.compile(each as Uint8Array<ArrayBuffer>),
      ),
    ));
  compiled.set(bytes, modules);
  const [metered, plain] = modules as [WebAssembly.Module, WebAssembly.Module];
  const runs = Math.max(await runsIn(metered, pkg), await runsIn(plain, pkg));
  // The machine's speed changes by a tenth within seconds, so only neighbors are compared.
  const ratios: number[] = [];
  for (let count = 0; count < PAIRS; count += 1)
    ratios.push((await timeOf(metered, pkg, runs)) / (await timeOf(plain, pkg, runs)));
  return ratios.sort((a, b) => a - b)[PAIRS >> 1];
}

/** How many runs take long enough to be measured. */
async function runsIn(module: WebAssembly.Module, pkg: Package): Promise<number> {
  let runs = 1;
  while ((await timeOf(module, pkg, runs)) < ENOUGH_MICROSECONDS) runs *= 2;
  return runs;
}

/** Processor time of some runs, microseconds, without that of the compiler's threads. */
async function timeOf(module: WebAssembly.Module, pkg: Package, runs: number): Promise<number> {
  let total = 0;
  for (let run = 0; run < runs; run += 1) total += await timeOfRun(module, pkg);
  return total;
}

async function timeOfRun(module: WebAssembly.Module, pkg: Package): Promise<number> {
  const host = new WasiHost(pkg, await randomSeed(pkg));
  const { exports } = await WebAssembly.instantiate(module, { wasi_snapshot_preview1: host.imports() });
  const { memory, _start: start } = exports as { readonly memory: WebAssembly.Memory; readonly _start: () => void };
  host.connect({ memory: () => memory.buffer, charge: () => {}, hold: () => true });
  const before = process.threadCpuUsage();
  try {
    start();
  } catch (error) {
    if (!(error instanceof ProgramExit)) throw error;
  }
  const { user, system } = process.threadCpuUsage(before);
  return user + system;
}
