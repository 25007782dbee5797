import type { FailureCause, Manifest, ReportCode } from "@quorate/core/internal";
import type { Needs, Observation, TimeShift } from "../result.ts";

/**
 * An engine's input. Engines only import types from `@quorate/core`, so that the process that runs untrusted code loads
 * little else.
 */
export type EngineInput = {
  readonly manifest: Manifest;
  /** The package's own limits, if a preview has raised those in `manifest`. */
  readonly statedLimits?: Manifest["limits"] | undefined;
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The instrumented program from an earlier run on this host. If set, the program's file is empty. */
  readonly metered?: MeteredProgram | undefined;
  /** Receives the instrumented program before it starts. */
  readonly onMetered?: ((bytes: Uint8Array) => void) | undefined;
  /** Called whenever the program opens one of `files`. The program can't notice it. */
  readonly onOpen?: ((name: string) => void) | undefined;
  /** Whether the result gets `observed`, and a project's a `trace`. */
  readonly traces?: boolean | undefined;
  /** Gets a project's `TraceEvent`s as JSON. The program can't notice it. */
  readonly onTrace?: ((event: string) => void) | undefined;
  /** The program can't notice it. */
  readonly onObserve?: ((observation: Observation) => void) | undefined;
  readonly timeShift?: TimeShift | undefined;
  /** Lets a long program start over with optimized code. */
  readonly optimizer?: Optimizer | undefined;
  /** Saves a JavaScript program from compiling its prelude. */
  readonly snapshot?: PreludeSnapshot | undefined;
};

/** Control over V8, for a host that has its process to itself. */
export type Optimizer = {
  /** Frees the memory of instances that have ended. */
  collectGarbage(): void;
  /** Has modules that are compiled from now on optimize each function at its first call. */
  skipBaseline(): void;
  /** Waits for the functions that are being optimized in the background. */
  waitForCompiler(timeoutMs: number): Promise<void>;
};

/** An instrumented program that an earlier run cached. */
export type MeteredProgram = {
  /** The original program's SHA-256, in hex. */
  readonly sha256: string;
  /** The module without its initial memory. */
  readonly code: Uint8Array;
  /** That module, already compiled. */
  readonly module?: WebAssembly.Module;
  /** Writes the initial memory. */
  fill(memory: Uint8Array): void;
};

/** Resource usage as counted by the engine, which is deterministic. */
export type EngineUsage = { readonly fuel: number; readonly memoryBytes: number; readonly outputBytes: number };

/** How a run ended, with names instead of numeric codes. */
export type EngineResult =
  | {
      readonly kind: "ok";
      readonly output: Uint8Array;
      readonly needs?: Needs;
      readonly usage: EngineUsage;
      readonly diagnostics: string;
      readonly openedFiles?: readonly string[];
      readonly trace?: readonly string[];
      readonly observed?: readonly Observation[];
      readonly wasRefusedMemory?: true;
    }
  | {
      readonly kind: "failed";
      readonly cause: keyof typeof FailureCause;
      readonly needs?: Needs;
      readonly exitCode: number;
      readonly openedFiles?: readonly string[];
      readonly trace?: readonly string[];
      readonly observed?: readonly Observation[];
      readonly usage: EngineUsage;
      readonly diagnostics: string;
    }
  | {
      readonly kind: "report";
      readonly code: keyof typeof ReportCode;
      readonly detail: string;
      readonly isStackOverflow?: true;
      readonly usage: EngineUsage;
    };

/** The usage of a run that never started. */
export const NO_USAGE: EngineUsage = { fuel: 0, memoryBytes: 0, outputBytes: 0 };

/** How much of stderr is kept for the requester. */
export const DIAGNOSTICS_BYTES = 8_192;

/** The WebAssembly page size. */
export const PAGE_BYTES = 65_536;

const STACK_OVERFLOW =
  "The program calls itself, or nests its data, deeper than this host's call stack reaches. Use a loop, or smaller steps.";

/** The result for an unexpected error, which is specific to this host. */
export function hostFailure(error: unknown, usage: EngineUsage): EngineResult {
  const why = error instanceof Error ? `${error.name}: ${error.message.slice(0, DIAGNOSTICS_BYTES)}` : "unknown";
  const report = { kind: "report", code: "HostFailure", usage } as const;

  // The message in V8 and Safari, then in Firefox.
  if (/call stack|too much recursion/.test(why)) return { ...report, detail: STACK_OVERFLOW, isStackOverflow: true };
  return { ...report, detail: `The host could not go on with the run: ${why}.` };
}

/** The JavaScript interpreter's memory after it has compiled a prelude. */
export type PreludeSnapshot = {
  readonly source: string;
  /** The address of the compiled function. */
  readonly build: number;
  /** Where each block belongs. */
  readonly addresses: readonly number[];
  readonly blocks: Uint8Array;
};
