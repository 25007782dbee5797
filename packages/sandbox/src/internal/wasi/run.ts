import type { Manifest } from "@quorate/core/internal";
import { NUMPY_INTERPRETER, NUMPY_PATCH } from "../../generated/numpy-patch.ts";
import {
  DIAGNOSTICS_BYTES,
  type EngineInput,
  type EngineResult,
  type EngineUsage,
  hostFailure,
  NO_USAGE,
  PAGE_BYTES,
} from "../engine.ts";
import { hasNumpyKernel, isBare, isEarlier } from "../engines.ts";
import { withNeeds } from "../headroom.ts";
import { getExitDiagnostics } from "../output.ts";
import { hashProgram, randomSeed } from "../random.ts";
import { buildResult } from "../result.ts";
import { FuelExhausted, HostFailed, OutputExceeded, ProgramExit } from "../stops.ts";
import { type CompiledProgram, warmUp } from "../warm-up.ts";
import { ModuleRejected } from "../wasm/bytes.ts";
import {
  FUEL_EXPORT,
  type InstrumentedModule,
  type InstrumentPolicy,
  instrumentModule,
  STATE_EXPORT,
} from "../wasm/instrument.ts";
import { readFunctionNames } from "../wasm/names.ts";
import { type ModulePatch, NO_PATCH } from "../wasm/patch.ts";
import { HELD_PAGES_SHIFT, StateBit } from "../wasm/rewrite-function.ts";
import { signatures } from "./abi.ts";
import { WasiHost } from "./host.ts";

const WASI_MODULE = "wasi_snapshot_preview1";
/** The state's flag bits, below the count of pages used by files. */
const STATE_BITS = 2 ** HELD_PAGES_SHIFT - 1;
/** Up to this size, compiling synchronously is faster than waiting for another thread, and optimizing is quick. */
const SMALL_MODULE_BYTES = 2 ** 18;
/** With more locals times branches, optimizing a function that only runs once could exhaust the compiler's memory. */
const MAX_EAGER_COMPLEXITY = 2 ** 18;
/** An error handler meant for bad input may also catch out-of-memory errors. */
const MEMORY_REFUSED =
  "The program was refused memory and went on, so its result may be incomplete. Check it with a higher memory limit.\n";
const I32 = 0x7f;
const I64 = 0x7e;

/** Runs a WASI preview 1 command module. */
export async function runWasi(input: EngineInput): Promise<EngineResult> {
  const { manifest, files, metered } = input;
  const { memoryBytes, fuel } = manifest.limits;
  const program = metered?.code ?? (files.get(manifest.program) as Uint8Array);
  const programHash = await hashProgram(input);

  const known = programs.get(program);
  const key = `${programHash.join()} ${manifest.engine.version} ${memoryBytes}`;
  const compiled =
    known?.key === key ? known.compiled : await compile(program, input, findPatch(manifest, programHash));
  if ("kind" in compiled) return compiled;
  programs.set(program, { key, compiled });

  const seed = await randomSeed(input, programHash);
  const run = (givenFuel: number): Promise<EngineResult> => execute(input, compiled.module, seed, givenFuel);
  return (await warmUp(compiled, input, run)) ?? run(fuel);
}

/** A package's tasks share one compiled program. The key has its hash, since bytes can change, and its settings. */
const programs = new WeakMap<Uint8Array, { readonly key: string; readonly compiled: CompiledProgram }>();

function findPatch({ engine }: Manifest, programHash: Uint8Array): ModulePatch {
  const hex = Array.from(programHash, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return hasNumpyKernel(engine) && hex === NUMPY_INTERPRETER ? NUMPY_PATCH : NO_PATCH;
}

/** Instruments and compiles a program, or returns the run's result if that fails. */
async function compile(
  program: Uint8Array,
  input: EngineInput,
  patch: ModulePatch,
): Promise<CompiledProgram | EngineResult> {
  if (input.metered?.module !== undefined) return { module: input.metered.module };
  const metered = input.metered === undefined ? meter(program, input, patch) : { bytes: program, complexity: Infinity };
  if ("kind" in metered) return metered;

  try {
    const bytes = metered.bytes as Uint8Array<ArrayBuffer>;
    if (bytes.length > SMALL_MODULE_BYTES) return { module: await WebAssembly.compile(bytes) };

    const module = new WebAssembly.Module(bytes);
    return metered.complexity <= MAX_EAGER_COMPLEXITY ? { module, smallCode: bytes } : { module };
  } catch (error) {
    if (!(error instanceof WebAssembly.CompileError)) return hostFailure(error, NO_USAGE);
    if (!hasVectors()) {
      const detail = "This host's processor lacks vector instructions (SSE4.1), which programs may use.";
      return { kind: "report", code: "EngineUnavailable", detail, usage: NO_USAGE };
    }
    return failed("ProgramInvalid", error.message);
  }
}

/** The instrumentation policy for an engine and its limits. */
export function getMeteringPolicy({ engine, limits }: Manifest): InstrumentPolicy {
  return {
    maxMemoryPages: Math.floor(limits.memoryBytes / PAGE_BYTES),
    isEarlier: isEarlier(engine),
    inLocals: !isBare(engine),
  };
}

/** Instruments a program, or returns the run's result if that fails. */
function meter(
  program: Uint8Array,
  { manifest, onMetered }: EngineInput,
  patch: ModulePatch,
): InstrumentedModule | EngineResult {
  const metering = getMeteringPolicy(manifest);
  let module: InstrumentedModule;
  try {
    module = instrumentModule(program, metering, patch);
    checkInterface(module);
  } catch (error) {
    if (error instanceof ModuleRejected) return failed("ProgramInvalid", error.message);
    throw error;
  }
  if ((module.initialPages ?? 0) > metering.maxMemoryPages) {
    const mebibytes = Math.ceil(((module.initialPages ?? 0) * PAGE_BYTES) / 2 ** 20);
    return failed("MemoryExceeded", `the program begins with ${mebibytes} MiB of memory`);
  }
  onMetered?.(module.bytes);
  return module;
}

/** A minimal SIMD module, which doesn't compile on processors without SIMD. */
const VECTOR_MODULE = Uint8Array.of(
  ...[0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00, 0x01, 0x04, 0x01, 0x60, 0x00, 0x00, 0x03, 0x02, 0x01, 0x00],
  ...[0x0a, 0x17, 0x01, 0x15, 0x00, 0xfd, 0x0c, ...Array<number>(16).fill(0), 0x1a, 0x0b],
);

/** Whether this host can run every module in the accepted subset. */
function hasVectors(): boolean {
  return WebAssembly.validate(VECTOR_MODULE);
}

/** A command exports `_start` and its memory, and imports functions of preview 1 with their exact signatures. */
function checkInterface(module: InstrumentedModule): void {
  for (const { module: from, name, params, results } of module.imports) {
    const signature = from === WASI_MODULE && Object.hasOwn(signatures, name) ? signatures[name] : undefined;
    if (signature === undefined) throw new ModuleRejected(`import ${from}.${name} is not known`);
    const expected = [...signature].map((letter) => (letter === "i" ? I32 : I64));
    const returned = name === "proc_exit" ? [] : [I32];
    if (params.join() !== expected.join() || results.join() !== returned.join()) {
      const takes = [...signature].map((letter) => (letter === "i" ? "i32" : "i64")).join(", ");
      const gives = returned.length === 0 ? "" : " -> i32";
      throw new ModuleRejected(`import ${from}.${name} has another signature than (${takes})${gives}`);
    }
  }
  if (module.exports.get("memory") !== "memory") throw new ModuleRejected("no memory is exported");
  if (module.exports.get("_start") !== "function") throw new ModuleRejected("no function `_start` is exported");
}

async function execute(
  input: EngineInput,
  compiled: WebAssembly.Module,
  seed: Uint8Array,
  givenFuel: number,
): Promise<EngineResult> {
  const { limits } = input.manifest;
  const host = new WasiHost(input, seed);
  let instance: WebAssembly.Instance;
  try {
    instance = await WebAssembly.instantiate(compiled, { [WASI_MODULE]: host.imports() });
  } catch (error) {
    // An out-of-bounds segment, which is deterministic.
    if (error instanceof WebAssembly.RuntimeError) return failed("Trap", error.message);
    return hostFailure(error, NO_USAGE);
  }
  const memory = instance.exports.memory as WebAssembly.Memory;
  input.metered?.fill(new Uint8Array(memory.buffer));
  const fuel = instance.exports[FUEL_EXPORT] as WebAssembly.Global<"i64">;
  const state = instance.exports[STATE_EXPORT] as WebAssembly.Global<"i32">;
  const start = instance.exports._start as unknown;
  if (typeof start !== "function" || start.length !== 0) return failed("ProgramInvalid", "`_start` takes parameters");
  fuel.value = BigInt(givenFuel);
  /** Pages used by files. */
  let held = 0;
  /** The most memory in use before files were last resized or removed. */
  let peakBytes = 0;
  host.connect({
    memory: () => memory.buffer,
    charge: (amount) => {
      const left = fuel.value - BigInt(amount);
      fuel.value = left;
      if (left < 0n) throw new FuelExhausted();
    },
    hold: (bytes) => {
      const pages = Math.ceil(bytes / PAGE_BYTES);
      if (memory.buffer.byteLength + pages * PAGE_BYTES > limits.memoryBytes) {
        state.value |= StateBit.GrowthRefused;
        return false;
      }
      peakBytes = Math.max(peakBytes, memory.buffer.byteLength + held * PAGE_BYTES);
      held = pages;
      state.value = (state.value & STATE_BITS) | (pages << HELD_PAGES_SHIFT);
      return true;
    },
  });
  const usage = (): EngineUsage => ({
    fuel: givenFuel - Math.max(0, Number(fuel.value)),
    memoryBytes: memory.buffer.byteLength + held * PAGE_BYTES,
    outputBytes: host.output.length,
  });
  const measured = (result: EngineResult): EngineResult => {
    const wasRefused = (state.value & StateBit.GrowthRefused) !== 0;
    const memoryBytes = wasRefused ? limits.memoryBytes : Math.max(peakBytes, result.usage.memoryBytes);
    return withNeeds(input, result, { memoryBytes, outputBytes: 0, dependsOnLimits: host.hasUsedRandom });
  };
  const ended = (cause: Extract<EngineResult, { kind: "failed" }>["cause"], exitCode = 0): EngineResult => {
    const stderr = host.diagnostics.text();
    const diagnostics = cause === "NonZeroExit" ? getExitDiagnostics(input, stderr, host.output) : stderr;
    return measured({ kind: "failed", cause, exitCode, usage: usage(), diagnostics });
  };
  let exitCode = 0;
  let trapped = false;
  try {
    start();
  } catch (error) {
    if (error instanceof ProgramExit) exitCode = error.exitCode;
    else if (error instanceof OutputExceeded) return ended("OutputExceeded");
    else if (error instanceof FuelExhausted) return ended("FuelExhausted");
    else if (error instanceof WebAssembly.RuntimeError) {
      trapped = true;
      const program = input.files.get(input.manifest.program) as Uint8Array;
      // Fuel exhaustion is the engine's own trap, so its message is meaningless.
      const why = fuel.value < 0n ? "" : `${error.message}\n`;
      host.diagnostics.write(new TextEncoder().encode(`${why}${formatStackTrace(error, program)}`));
    } else {
      // Usually a native stack overflow, whose depth varies by host.
      return hostFailure(error, usage());
    }
  }
  if (host.failure !== undefined) return hostFailure(host.failure, usage());
  if ((state.value & StateBit.HostOutOfMemory) !== 0) return hostFailure(new HostFailed("out of memory"), usage());
  if (fuel.value < 0n) return ended("FuelExhausted");
  const grewBeyond = (state.value & StateBit.GrowthRefused) !== 0;
  if (trapped || exitCode !== 0) {
    if (grewBeyond) return ended("MemoryExceeded");
    return trapped ? ended("Trap") : ended("NonZeroExit", exitCode);
  }
  const files = host.written();
  const output = files && buildResult(host.output.bytes(), files, limits.outputBytes);
  if (output === undefined) {
    host.diagnostics.write(
      new TextEncoder().encode("The files that the program wrote are more than its output may be.\n"),
    );
    return ended("OutputExceeded");
  }
  if (grewBeyond) host.diagnostics.write(new TextEncoder().encode(MEMORY_REFUSED));
  return measured({
    kind: "ok",
    output,
    usage: { ...usage(), outputBytes: output.length },
    diagnostics: host.diagnostics.text(),
    ...(grewBeyond && { wasRefusedMemory: true }),
  });
}

/** The stack at a trap, innermost first, if the compiler kept function names, as `clang -g` does. */
function formatStackTrace({ stack = "" }: WebAssembly.RuntimeError, program: Uint8Array): string {
  const names = readFunctionNames(program);
  const indices = [...stack.matchAll(/wasm-function\[(\d+)\]/g)].map(([, index]) => Number(index));
  return indices.map((index) => (names.has(index) ? `    at ${names.get(index)}\n` : "")).join("");
}

function failed(cause: "ProgramInvalid" | "MemoryExceeded" | "Trap", reason: string): EngineResult {
  return { kind: "failed", cause, exitCode: 0, usage: NO_USAGE, diagnostics: reason.slice(0, DIAGNOSTICS_BYTES) };
}
