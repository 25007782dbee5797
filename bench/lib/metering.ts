// Metering overhead: the same program with and without metering, in the same V8.
import type { Package } from "@quorate/core";
import { randomSeed } from "../../packages/sandbox/src/internal/random.ts";
import { ProgramExit } from "../../packages/sandbox/src/internal/stops.ts";
import { WasiHost } from "../../packages/sandbox/src/internal/wasi/host.ts";
import { getMeteringPolicy } from "../../packages/sandbox/src/internal/wasi/run.ts";
import { instrumentModule } from "../../packages/sandbox/src/internal/wasm/instrument.ts";
import { pickSize } from "./options.ts";

/**
 * V8 optimizes on background threads, which takes many seconds for an interpreter. Warm-up rounds of this length repeat
 * until those threads are idle.
 */
const WARM_UP_MS = 400;
const MAX_WARM_UPS = pickSize(40, 0);
/**
 * A round's CPU time as a multiple of its duration. Garbage collection adds a third of a core, compilation a whole one.
 */
const IDLE_CPU_RATIO = 1.5;
const MEASURE_MS = pickSize(2_000, 0);
const MIN_PAIRS = pickSize(9, 1);

/** Many packages share one interpreter. */
const compiled = new WeakMap<Uint8Array, readonly WebAssembly.Module[]>();

/**
 * Compares a program's run time with and without metering.
 *
 * @returns Undefined for QuickJS programs, since that engine is already metered.
 */
export async function meteringRatio(pkg: Package): Promise<number | undefined> {
  const { engine, program } = pkg.manifest;
  const bytes = pkg.files.get(program) as Uint8Array<ArrayBuffer>;
  if (engine.name !== "wasi-p1") return undefined;
  const modules =
    compiled.get(bytes) ??
    (await Promise.all(
      [instrumentModule(bytes, getMeteringPolicy(pkg.manifest)).bytes, bytes].map((each) =>
        WebAssembly.compile(each as Uint8Array<ArrayBuffer>),
      ),
    ));
  compiled.set(bytes, modules);
  const [metered, plain] = modules as [WebAssembly.Module, WebAssembly.Module];
  // Machine speed drifts by 10% within seconds, so only adjacent runs are compared.
  const ratiosIn = async (ms: number, leastPairs: number): Promise<number[]> => {
    const ratios: number[] = [];
    for (const end = performance.now() + ms; performance.now() < end || ratios.length < leastPairs; )
      ratios.push((await timeRun(metered, pkg)) / (await timeRun(plain, pkg)));
    return ratios.sort((a, b) => a - b);
  };
  for (let round = 0; round < MAX_WARM_UPS; round += 1) {
    const [began, used] = [performance.now(), process.cpuUsage()];
    await ratiosIn(WARM_UP_MS, 1);
    const { user, system } = process.cpuUsage(used);
    if ((user + system) / 1_000 < IDLE_CPU_RATIO * (performance.now() - began)) break;
  }
  const ratios = await ratiosIn(MEASURE_MS, MIN_PAIRS);
  return ratios[ratios.length >> 1];
}

/** Uses wall time, because the resolution of per-thread CPU time is coarser than many runs. */
async function timeRun(module: WebAssembly.Module, pkg: Package): Promise<number> {
  const host = new WasiHost(pkg, await randomSeed(pkg));
  const { exports } = await WebAssembly.instantiate(module, { wasi_snapshot_preview1: host.imports() });
  const { memory, _start: start } = exports as { readonly memory: WebAssembly.Memory; readonly _start: () => void };
  host.connect({ memory: () => memory.buffer, charge: () => {}, hold: () => true });
  const before = performance.now();
  try {
    start();
  } catch (error) {
    if (!(error instanceof ProgramExit)) throw error;
  }
  return performance.now() - before;
}
