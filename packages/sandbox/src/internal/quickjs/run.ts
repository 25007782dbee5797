import type { Manifest } from "@quorate/core/internal";
import { Lifetime, type QuickJSContext, type QuickJSHandle, type QuickJSRuntime } from "quickjs-emscripten-core";
import {
  DIAGNOSTICS_BYTES,
  type EngineInput,
  type EngineResult,
  type EngineUsage,
  hostFailure,
  NO_USAGE,
  PAGE_BYTES,
} from "../engine.ts";
import { hasCompatLayer, hasStreams, isBare, isEarlier, isLikeNode } from "../engines.ts";
import { withNeeds } from "../headroom.ts";
import { getExitDiagnostics, OutputBuffer, TailBuffer } from "../output.ts";
import { DeterministicRandom, randomSeed } from "../random.ts";
import { buildResult, type WrittenFile } from "../result.ts";
import { FuelExhausted, MemoryExceeded, OutputExceeded, ProgramExit } from "../stops.ts";
import { type CompiledProgram, warmUp } from "../warm-up.ts";
import type { ClockReads } from "./clock-reads.ts";
import { ConsoleLog } from "./console-log.ts";
import type { HashProvider } from "./hash-algorithms.ts";
import { loadHashProvider } from "./hash-provider.ts";
import { HostFunction } from "./host-function.ts";
import { loadPrelude } from "./load-prelude.ts";
import { splitMemoryLimit } from "./memory-limit.ts";
import { type Interpreter, QUICKJS_INITIAL_PAGES, startInterpreter } from "./module.ts";
import { OpenHashes } from "./open-hashes.ts";
import { preludeOf } from "./prelude.ts";
import { addModulePath, markAsMain, readSource } from "./source.ts";

/** The offset of the `Math.random` state in the QuickJS context. There is no setter, so a test pins this offset. */
const RANDOM_STATE_OFFSET = 224;

/** Exit codes set by the engine. */
const EXIT_UNCAUGHT = 1;
const EXIT_UNSETTLED = 13;

/** Stack trace lines shown for an uncaught error. */
const MAX_STACK_LINES = 20;

/** The fuel available for describing an uncaught error. */
const DESCRIBE_FUEL = 100_000_000n;

type Cause = Extract<EngineResult, { kind: "failed" }>["cause"];

type Collected = Pick<Extract<EngineResult, { kind: "ok" }>, "output" | "diagnostics">;

/** An exit that the interpreter reported, with a human-readable reason. */
type Ending = { readonly exitCode: number; readonly describe?: () => string };

/** Runs a JavaScript module in QuickJS. */
export async function runQuickjs(input: EngineInput): Promise<EngineResult> {
  const { manifest, files } = input;
  const refuse = (cause: "ProgramInvalid" | "MemoryExceeded", diagnostics: string): EngineResult => ({
    kind: "failed",
    cause,
    exitCode: 0,
    usage: NO_USAGE,
    diagnostics,
  });
  const source = readSource(files.get(manifest.program) as Uint8Array);
  if (source === undefined) return refuse("ProgramInvalid", "the program is empty, no UTF-8 text, or holds NUL");
  if (getStatedManifest(input).limits.memoryBytes < QUICKJS_INITIAL_PAGES * PAGE_BYTES) {
    return refuse("MemoryExceeded", `the interpreter needs ${QUICKJS_INITIAL_PAGES * PAGE_BYTES} bytes of memory`);
  }

  const seed = await randomSeed(input);
  const program = programs.get(files) ?? {};
  programs.set(files, program);

  const run = (fuel: number): Promise<EngineResult> => execute(input, source, seed, fuel);
  return (await warmUp(program, input, run)) ?? run(manifest.limits.fuel);
}

/** A package's tasks share one warm-up. */
const programs = new WeakMap<EngineInput["files"], Pick<CompiledProgram, "isWarm">>();

async function execute(input: EngineInput, source: Uint8Array, seed: Uint8Array, fuel: number): Promise<EngineResult> {
  const { manifest } = input;
  let interpreter: Interpreter;
  let hashProvider: HashProvider;
  try {
    hashProvider = await loadHashProvider();
    const statedBytes = splitMemoryLimit(getStatedManifest(input)).memoryBytes;
    interpreter = await startInterpreter(
      splitMemoryLimit(manifest).memoryBytes,
      isEarlier(manifest.engine),
      statedBytes,
      1_000 * (input.timeShift?.clock ?? 0),
    );
  } catch (error) {
    return hostFailure(error, NO_USAGE);
  }

  const withFuel = { ...input, manifest: { ...manifest, limits: { ...manifest.limits, fuel } } };
  const run = new Run(withFuel, interpreter, seed, hashProvider);
  const result = run.execute(new TextDecoder().decode(source));
  if (run.clockReads?.hasOwnRead) input.onObserve?.("clock");

  return withNeeds(input, result, {
    memoryBytes: getNeededMemory(input, interpreter),
    outputBytes: run.peakFileBytes(),
    // How the heap grows depends on its maximum.
    dependsOnLimits: !isLikeNode(manifest.engine) || interpreter.requestedInHeadroom() !== undefined,
  });
}

function getStatedManifest({ manifest, statedLimits = manifest.limits }: EngineInput): Manifest {
  return { ...manifest, limits: statedLimits };
}

/** The stated limit if that was enough. Otherwise a lower bound, since the heap grows in coarser steps at a provider. */
function getNeededMemory(input: EngineInput, interpreter: Interpreter): number {
  const enforced = input.manifest.limits.memoryBytes;
  if (interpreter.growthRefused()) return enforced;

  const stated = getStatedManifest(input);
  const requested = interpreter.requestedInHeadroom();
  if (requested === undefined) return stated.limits.memoryBytes;

  const missing = requested - splitMemoryLimit(stated).memoryBytes;
  return stated.limits.memoryBytes + Math.max(1, missing);
}

class Run {
  peakFileBytes: () => number = () => 0;
  clockReads: ClockReads | undefined;
  readonly #input: EngineInput;
  readonly #interpreter: Interpreter;
  readonly #random: DeterministicRandom;
  readonly #hashes: OpenHashes;
  readonly #log: ConsoleLog;
  readonly #output: OutputBuffer;
  readonly #diagnostics = new TailBuffer(DIAGNOSTICS_BYTES);
  #written: () => readonly WrittenFile[] = () => [];

  constructor(input: EngineInput, interpreter: Interpreter, seed: Uint8Array, hashProvider: HashProvider) {
    this.#input = input;
    this.#interpreter = interpreter;
    this.#random = new DeterministicRandom(seed);
    this.#hashes = new OpenHashes(hashProvider, interpreter.charge);
    this.#log = new ConsoleLog(input.manifest.limits.outputBytes);
    this.#output = new OutputBuffer(input.manifest.limits.outputBytes);
  }

  execute(source: string): EngineResult {
    let cause: Cause | undefined;
    let exitCode = 0;
    let describe: Ending["describe"];
    try {
      ({ exitCode, describe } = this.#run(source));
    } catch (error) {
      // Match each error explicitly. Any other is host-specific, especially a native stack overflow.
      if (error instanceof ProgramExit) exitCode = error.exitCode;
      else if (error instanceof OutputExceeded) cause = "OutputExceeded";
      else if (error instanceof FuelExhausted) cause = "FuelExhausted";
      else if (error instanceof MemoryExceeded) cause = "MemoryExceeded";
      else if (error instanceof WebAssembly.RuntimeError) cause = "Trap";
      else return hostFailure(error, this.#usage());
    }
    const usage = this.#usage();
    const refusedMemory = this.#interpreter.growthRefused();
    if (this.#interpreter.fuel.value < 0n) cause = "FuelExhausted";
    else if (refusedMemory && (cause === "Trap" || (cause === undefined && exitCode !== 0))) cause = "MemoryExceeded";
    else if (cause === undefined && exitCode !== 0) cause = "NonZeroExit";
    try {
      if (describe !== undefined) this.#note(describe());
    } catch (error) {
      return hostFailure(error, usage);
    }
    const diagnostics = this.#diagnostics.text();
    if (cause === undefined) {
      const result = this.#collectResult(diagnostics);
      if (result !== "OutputExceeded") {
        const ok = { kind: "ok", ...result, usage: { ...usage, outputBytes: result.output.length } } as const;
        return refusedMemory ? { ...ok, wasRefusedMemory: true } : ok;
      }
      cause = "OutputExceeded";
    }
    if (cause !== "NonZeroExit") return { kind: "failed", cause, exitCode: 0, usage, diagnostics };

    const reason = getExitDiagnostics(this.#input, diagnostics, this.#output);
    return { kind: "failed", cause, exitCode, usage, diagnostics: reason };
  }

  /** The output and files of a successful run, or its log if it has neither. */
  #collectResult(diagnostics: string): Collected | "OutputExceeded" {
    const files = this.#written();
    const logged = files.length === 0 ? this.#log.toResult() : undefined;
    if (logged !== undefined) return logged;

    const output = buildResult(this.#output.bytes(), files, this.#input.manifest.limits.outputBytes);
    if (output === undefined) return "OutputExceeded";
    return { output, diagnostics };
  }

  #note(text: string): void {
    this.#diagnostics.write(new TextEncoder().encode(`${text}\n`));
  }

  #usage(): EngineUsage {
    const limit = this.#input.manifest.limits.fuel;
    return {
      fuel: limit - Math.min(limit, Math.max(0, Number(this.#interpreter.fuel.value))),
      memoryBytes: this.#interpreter.memory.buffer.byteLength,
      outputBytes: this.#output.length,
    };
  }

  #run(source: string): Ending {
    const { rejections, fuel } = this.#interpreter;
    const { engine } = this.#input.manifest;
    const hasPlatform = !isBare(engine);
    const host = new HostFunction(this.#interpreter, this.#input, {
      output: this.#output,
      diagnostics: this.#diagnostics,
      log: this.#log,
      random: this.#random,
      hashes: this.#hashes,
    });
    this.#written = () => host.written();
    this.peakFileBytes = () => host.peakFileBytes;
    this.#interpreter.serve(host);

    const { stackBytes } = splitMemoryLimit(getStatedManifest(this.#input));
    const prelude = preludeOf(engine, host.facts.files);
    const { context, build } = loadPrelude(this.#interpreter, prelude, stackBytes, this.#input.snapshot);
    const { runtime } = context;
    if (isLikeNode(engine)) this.#seed(context);

    const call = context.newFunction("host", () => undefined);
    const facts = context.newString(JSON.stringify(host.facts));
    const parts = context.unwrapResult(context.callFunction(build, context.undefined, call, facts));
    const [run, flush, describe] = (["run", "flush", "describe"] as const).map((name) =>
      context.getProp(parts, name),
    ) as [QuickJSHandle, QuickJSHandle, QuickJSHandle];
    // Looking up features that earlier versions lack would change their fuel count.
    const tick = hasPlatform ? context.getProp(parts, "tick") : undefined;
    const start = hasCompatLayer(engine) ? context.getProp(parts, "start") : undefined;
    rejections.listen(this.#interpreter.memory, getRuntimeAddress(runtime), host);
    fuel.value = BigInt(this.#input.manifest.limits.fuel);
    if (this.#input.onObserve !== undefined) this.clockReads = this.#interpreter.watchClock();

    const uncaught = (error: QuickJSHandle): Ending => ({
      exitCode: EXIT_UNCAUGHT,
      describe: () => this.#describe(context, describe, error, host),
    });
    /** Runs the next timer; undefined if there is none. */
    const runTimer = (): Ending | true | undefined => {
      if (tick === undefined) return undefined;
      const ran = context.callFunction(tick, context.undefined);
      if (ran.error !== undefined) return uncaught(ran.error);
      const hasRun = context.dump(ran.value) as boolean;
      ran.value.dispose();
      return hasRun || undefined;
    };
    const settle = (result: ReturnType<QuickJSContext["callFunction"]>): QuickJSHandle | Ending => {
      if (result.error !== undefined) return uncaught(result.error);
      for (;;) {
        const jobs = runtime.executePendingJobs();
        if (jobs.error !== undefined) return uncaught(jobs.error);
        const state = context.getPromiseState(result.value);
        if (state.type === "fulfilled") return state.value;
        if (state.type === "rejected") return uncaught(state.error);
        const more = runTimer();
        if (typeof more === "object") return more;
        // Nothing is left that could settle it.
        if (more === undefined)
          return { exitCode: EXIT_UNSETTLED, describe: () => "The program waits for a promise that nothing settles." };
      }
    };
    const started = start && context.callFunction(start, context.undefined);
    if (started?.error !== undefined) return uncaught(started.error);
    const main = hasCompatLayer(engine) ? markAsMain(source) : source;
    const code = hasStreams(engine) ? addModulePath(main, this.#input.manifest.program) : main;
    const namespace = settle(context.evalCode(code, this.#input.manifest.program, { type: "module" }));
    if ("exitCode" in namespace) return namespace;
    // Run the program's queued jobs first, then flush its remaining output.
    const result = settle(context.callFunction(run, context.undefined, namespace));
    if ("exitCode" in result) return result;
    for (let more = runTimer(); more !== undefined; more = runTimer()) {
      if (more !== true) return more;
      const jobs = runtime.executePendingJobs();
      if (jobs.error !== undefined) return uncaught(jobs.error);
    }
    const rest = settle(context.callFunction(flush, context.undefined));
    if ("exitCode" in rest) return rest;
    const reason = rejections.first();
    return reason === undefined ? { exitCode: 0 } : uncaught(new Lifetime(reason) as unknown as QuickJSHandle);
  }

  /** Seeds `Math.random` from the package. QuickJS would use the clock, which is the same for every program. */
  #seed(context: QuickJSContext): void {
    const at = (context as unknown as { readonly ctx: { readonly value: number } }).ctx.value + RANDOM_STATE_OFFSET;
    const state = this.#interpreter.heap().subarray(at, at + 8);
    // The generator would be stuck in state 0.
    do this.#random.fill(state);
    while (state.every((byte) => byte === 0));
  }

  /** Describes an error. This may run program code, which has no effect since the run has ended. */
  #describe(context: QuickJSContext, describe: QuickJSHandle, error: QuickJSHandle, host: HostFunction): string {
    host.hasEnded = true;
    this.#interpreter.fuel.value = DESCRIBE_FUEL;
    try {
      const described = context.callFunction(describe, context.undefined, error);
      if (described.error === undefined) return `Uncaught ${shorten(context.getString(described.value))}`;
    } catch (reason) {
      if (!(reason instanceof WebAssembly.RuntimeError || reason instanceof MemoryExceeded)) throw reason;
    }
    return "Uncaught error that has no description.";
  }
}

/** Keeps the start of the message. After a stack overflow, the end is nothing but stack frames. */
function shorten(description: string): string {
  const [first = "", ...calls] = description.split("\n");
  const advice = first === "InternalError: stack overflow" ? ": the program calls itself too deeply" : "";
  const left = calls.length - MAX_STACK_LINES;
  const rest = left > 0 ? [`    and ${left} more`] : [];
  return [first + advice, ...calls.slice(0, MAX_STACK_LINES), ...rest].join("\n");
}

/** Returns a runtime's address, which the binding keeps private. */
function getRuntimeAddress(runtime: QuickJSRuntime): number {
  return (runtime as unknown as { readonly rt: { readonly value: number } }).rt.value;
}
