import {
  type Clock,
  checkOptions,
  decodePackage,
  type Engine,
  type OptionNames,
  type Package,
  ReportCode,
  type RunLimits,
  systemClock,
} from "@quorate/core/internal";
import { NO_USAGE } from "../internal/engine.ts";
import { isKnownEngine } from "../internal/engines.ts";
import {
  decodeResult,
  encodeInput,
  frameLength,
  isMetered,
  MAX_HEADER_BYTES,
  PREFIX_BYTES,
  READY,
} from "../internal/frames.ts";
import { type PackageWithHeadroom, withHeadroom } from "../internal/headroom.ts";
import type { Headroom, RunResult, TimeShift } from "../result.ts";
import { publishResult } from "../run-package.ts";
import { childEntry, type Isolation, LIMIT_REFUSED, unavailable } from "./isolation.ts";
import { type Limiter, startLimiter } from "./limiter.ts";
import { listDescendants, readCpuTime, readPeakMemory } from "./process-usage.ts";
import { endProcess, hasSameLimits, isAlive, MAX_PRESTART_BYTES, type StartedProcess } from "./processes-ahead.ts";
import { findShared, openCached } from "./program-cache.ts";
import { type Child, killProcess, processLimits, START_TIMEOUT_MS, startProcess } from "./start-process.ts";

/** The operator's limits for one run. */
export type HostLimits = Omit<RunLimits, "fuel">;

/** Options of {@link runIsolated}. */
export type IsolatedRunOptions = {
  /** The isolation mode. A run never falls back to a weaker one. */
  readonly isolation: Isolation;
  /** Ends the process; the call rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** This host's limits. A package that exceeds them gets a report without running. */
  readonly limits?: Partial<HostLimits>;
  /** For previews, as in `runPackage`. It counts toward this host's limits. */
  readonly headroom?: Headroom | undefined;
  /** For previews, as in `runPackage`. */
  readonly timeShift?: TimeShift | undefined;
  /** For previews: adds `observed` and a project's `trace`. No fuel pays for that work, so don't set it for a job. */
  readonly trace?: boolean | undefined;
  /** Cache folder for shared programs, such as interpreters. Only this user may have write access. */
  readonly keep?: string | undefined;
  /**
   * Binary of the pinned Node version, if it's installed elsewhere than beside this package. The caller vouches for its
   * version.
   */
  readonly pinnedNode?: string;
  /** A process prestarted for this package with the same isolation. If it doesn't fit, it's replaced. */
  readonly started?: StartedProcess | undefined;
  /** Called when the process is ready and the program's wall time starts. */
  readonly onStart?: () => void;
  readonly clock?: Clock;
};

/** How much of the child's stderr is kept for the operator. */
const STDERR_BYTES = 8_192;
/** The trace that Node prints after a fatal error. */
const TRACE = "----- Native stack trace -----";
/** Instrumentation multiplies the size of a module, which is at most 128 MiB. */
const MAX_METERED_BYTES = 2 ** 30;
/** Open descriptors stay open, but no new one can be opened, even to replace a closed one. */
const NO_FURTHER_DESCRIPTORS = 0;

const ISOLATED_RUN_OPTIONS: OptionNames<IsolatedRunOptions> = {
  isolation: { bubblewrap: true, process: true },
  signal: true,
  limits: true,
  headroom: true,
  timeShift: true,
  trace: "boolean",
  keep: true,
  pinnedNode: true,
  started: true,
  onStart: true,
  clock: true,
};

/**
 * Runs a package in its own process, which is killed if it exceeds a limit.
 *
 * Anything that the engine counts gives a computed answer. Anything host-specific, such as wall time, running out of
 * memory or a crash, gives a report. If the process dies before it receives the package, the host is at fault, and the
 * call throws.
 *
 * @param pkg A package, or its untrusted encoding.
 * @throws FatalError `PACKAGE_MALFORMED`, `ISOLATION_UNAVAILABLE` naming what is missing, or the signal's reason.
 */
export async function runIsolated(pkg: Package | Uint8Array, options: IsolatedRunOptions): Promise<RunResult> {
  checkOptions("runIsolated", options, ISOLATED_RUN_OPTIONS);
  try {
    return await runInChild(pkg, options, childEntry);
  } finally {
    endProcess(options.started);
  }
}

/**
 * {@link runIsolated} with a custom child, for testing what a compromised child can do.
 *
 * @param mayKeep Whether an uncached shared program is first instrumented in a separate process, so that this doesn't
 *   count against its memory and time.
 */
export async function runInChild(
  pkg: Package | Uint8Array,
  options: IsolatedRunOptions,
  entryFor: (engine: Engine) => readonly string[],
  mayKeep = true,
): Promise<RunResult> {
  const { isolation, signal, clock = systemClock } = options;
  signal?.throwIfAborted();
  const stated = pkg instanceof Uint8Array ? decodePackage(pkg) : pkg;
  const decoded = { ...withHeadroom(stated, options.headroom), traces: options.trace, timeShift: options.timeShift };
  const startedAt = clock.now();
  const report = (code: ReportCode, detail: string): RunResult => ({
    kind: "report",
    code,
    detail,
    usage: { ...NO_USAGE, elapsedMs: clock.now() - startedAt },
  });
  const { engine, limits } = decoded.manifest;
  if (!isKnownEngine(engine)) {
    return report(ReportCode.EngineUnavailable, `The engine ${engine.name} ${engine.version} is not installed here.`);
  }
  for (const name of ["memoryBytes", "outputBytes", "wallTimeMs"] as const) {
    const ceiling = options.limits?.[name];
    if (ceiling !== undefined && limits[name] > ceiling) {
      return report(
        ReportCode.RequirementsExceeded,
        `The package asks ${name} of ${limits[name]}; this host gives at most ${ceiling}.`,
      );
    }
  }
  const packageBytes = [...decoded.files.values()].reduce((sum, bytes) => sum + bytes.length, 0);
  const programBytes = decoded.files.get(decoded.manifest.program)?.length ?? 0;
  const needed = processLimits(decoded.manifest, packageBytes, programBytes);
  const shared = options.keep === undefined ? undefined : findShared(options.keep, decoded);
  const isFitting =
    options.started !== undefined &&
    isAlive(options.started) &&
    hasSameLimits(options.started.coming, decoded.manifest) &&
    options.started.kept?.path === shared?.path &&
    packageBytes <= MAX_PRESTART_BYTES;
  if (!isFitting) endProcess(options.started);
  const started = isFitting ? options.started : undefined;
  const kept = started === undefined ? shared && (await openCached(shared.path)) : started.kept;
  let child: Child;
  try {
    child = started?.child ?? startProcess(isolation, entryFor(engine), needed, kept?.descriptor, options.pinnedNode);
  } catch (error) {
    // Closes the file.
    await kept?.check();
    throw error;
  }
  const run = new ChildRun(child, decoded, {
    // A prestarted process has limits for larger packages.
    takes: { isolation, dataBytes: started === undefined ? undefined : needed.dataBytes, limiter: started?.limiter },
    metered: kept && shared?.check(kept),
    mayKeep: mayKeep && shared !== undefined,
    onStart: options.onStart,
  });
  const ending = await run.wait(signal);
  // It may have died while waiting. A fresh process shows whether the host works.
  if (started !== undefined && !run.hasPackage)
    return runInChild(stated, { ...options, started: undefined }, entryFor, mayKeep);
  // Preparing a program for the cache takes more memory than running it, which must not decide the vote.
  if (run.awaitsMetered && ending.kind === "died")
    return runInChild(stated, { ...options, started: undefined }, entryFor, false);
  const elapsedMs = clock.now() - startedAt;
  switch (ending.kind) {
    case "result": {
      try {
        const result = decodeResult(ending.bytes, limits.outputBytes);
        const { cpuMs, peakProcessBytes } = ending;
        return publishResult(result, {
          elapsedMs,
          ...(cpuMs === undefined ? {} : { cpuMs }),
          ...(peakProcessBytes === undefined ? {} : { peakProcessBytes }),
        });
      } catch {
        return report(ReportCode.HostFailure, "The process returned an invalid result.");
      }
    }
    case "metered":
      await shared?.keep(ending.frame);
      return runInChild(stated, { ...options, started: undefined }, entryFor, false);
    case "wallTime":
      return report(ReportCode.WallTime, `The run took longer than its ${limits.wallTimeMs} ms.`);
    case "refused":
      throw unavailable(isolation, ending.why);
    case "died":
      return report(ReportCode.HostFailure, `The process ended without an answer: ${ending.detail}.`);
    default:
      return ending satisfies never;
  }
}

/** The restrictions applied to a process before it gets its package. */
type Restrictions = {
  /** In `process` mode, it can no longer open descriptors or spawn anything. Namespaces already prevent that. */
  readonly isolation: Isolation;
  /** The new limit on writable memory. */
  readonly dataBytes: number | undefined;
  /** The prestarted `prlimit`, if any. */
  readonly limiter: Limiter | undefined;
};

type Ending =
  | {
      readonly kind: "result";
      readonly bytes: Uint8Array;
      readonly cpuMs: number | undefined;
      readonly peakProcessBytes: number | undefined;
    }
  /** The instrumented program, which hasn't started. */
  | { readonly kind: "metered"; readonly frame: Uint8Array }
  | { readonly kind: "wallTime" }
  /** The process could not be prepared; nothing was run. */
  | { readonly kind: "refused"; readonly why: string }
  | { readonly kind: "died"; readonly detail: string };

/** One child process, from start to exit. */
class ChildRun {
  readonly #child: Child;
  readonly #pkg: PackageWithHeadroom;
  readonly #takes: Restrictions;
  readonly #onStart: (() => void) | undefined;
  readonly #chunks: Uint8Array[] = [];
  #received = 0;
  #expected: number | undefined;
  #stderr = "";
  #ready = false;
  #ending: Ending | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Resolves when `prlimit` exits, which must not outlive the run either. */
  #lowering: Promise<boolean> = Promise.resolve(true);
  readonly #metered: Promise<string | undefined> | undefined;
  readonly #mayKeep: boolean;
  #hasPackage = false;
  /** Whether the child should send the instrumented program. */
  #awaitsMetered = false;

  constructor(
    child: Child,
    pkg: PackageWithHeadroom,
    {
      takes,
      metered,
      mayKeep,
      onStart,
    }: {
      readonly takes: Restrictions;
      /** The SHA-256 of the child's preloaded program, if it matches the package. */
      readonly metered: Promise<string | undefined> | undefined;
      readonly mayKeep: boolean;
      readonly onStart: (() => void) | undefined;
    },
  ) {
    this.#child = child;
    this.#pkg = pkg;
    this.#takes = takes;
    this.#metered = metered;
    this.#mayKeep = mayKeep;
    this.#onStart = onStart;
  }

  /** Whether the child has received its package. Until then, it has seen no untrusted code. */
  get hasPackage(): boolean {
    return this.#hasPackage;
  }

  /** Whether the child was asked for the instrumented program. */
  get awaitsMetered(): boolean {
    return this.#awaitsMetered;
  }

  wait(signal: AbortSignal | undefined): Promise<Ending> {
    const child = this.#child;
    return new Promise((resolve, reject) => {
      const abort = (): void => this.#kill();
      signal?.addEventListener("abort", abort, { once: true });
      this.#timer = setTimeout(() => this.#end({ kind: "died", detail: "it did not start in time" }), START_TIMEOUT_MS);
      child.stdout.on("data", (chunk: Buffer) => this.#receive(chunk));
      child.stderr.on("data", (chunk: Buffer) => {
        this.#stderr = (this.#stderr + chunk.toString("latin1")).slice(-STDERR_BYTES);
      });
      // A child that dies early closes its stdin. Its exit status is more informative than the broken pipe.
      child.stdin.on("error", () => {});
      child.on("error", (error) => this.#end({ kind: "died", detail: error.message }));
      child.on("close", async (code, killedBy) => {
        clearTimeout(this.#timer);
        await this.#lowering;
        signal?.removeEventListener("abort", abort);
        if (signal?.aborted === true) {
          reject(signal.reason);
          return;
        }
        const why = killedBy === null ? `exit code ${code}` : `signal ${killedBy}`;
        const [beforeTrace = ""] = this.#stderr.split(TRACE);
        const words = beforeTrace.replaceAll(/[^\x20-\x7e]+/g, " ").trim();
        const detail = words === "" ? why : `${why}; it said: ${words.slice(-400)}`;
        const ending = this.#ending ?? { kind: "died", detail };
        if (this.#ready || ending.kind !== "died") resolve(ending);
        else resolve({ kind: "refused", why: code === LIMIT_REFUSED ? words : `no process starts (${ending.detail})` });
      });
      if (signal?.aborted === true) abort();
    });
  }

  #receive(chunk: Buffer): void {
    let rest: Uint8Array = chunk;
    if (!this.#ready) {
      if (chunk[0] !== READY) {
        this.#end({ kind: "died", detail: "it answered before it was asked" });
        return;
      }
      this.#ready = true;
      rest = chunk.subarray(1);
      void this.#begin();
    }
    this.#take(rest);
  }

  #take(rest: Uint8Array): void {
    this.#received += rest.length;
    // Cap the output here too, in case the engine is compromised. No program starts before the first frame.
    const most = this.#awaitsMetered ? MAX_METERED_BYTES : this.#pkg.manifest.limits.outputBytes;
    if (this.#received > most + MAX_HEADER_BYTES + PREFIX_BYTES) {
      this.#end({ kind: "died", detail: "its response was too large" });
    } else if (rest.length > 0) {
      this.#chunks.push(rest);
      this.#finishIfWhole();
    }
  }

  /** Kills the child once the result is complete. It would otherwise wait for its compiler threads. */
  #finishIfWhole(): void {
    if (this.#expected === undefined && this.#received >= PREFIX_BYTES) {
      this.#chunks.splice(0, this.#chunks.length, Buffer.concat(this.#chunks));
      this.#expected = frameLength(this.#chunks[0] as Uint8Array);
    }
    if (this.#expected !== undefined && this.#received >= this.#expected) {
      const bytes = Buffer.concat(this.#chunks);
      const frame = bytes.subarray(0, this.#expected);
      if (this.#awaitsMetered && isMetered(frame)) this.#end({ kind: "metered", frame });
      else {
        const { pid = 0 } = this.#child;
        this.#end({ kind: "result", bytes, cpuMs: readCpuTime(pid), peakProcessBytes: readPeakMemory(pid) });
      }
    }
  }

  /** Sends the package, without the program if the child has it preloaded. */
  #send(metered: string | undefined): void {
    const { manifest, files } = this.#pkg;
    this.#hasPackage = true;
    this.#awaitsMetered = this.#mayKeep && metered === undefined;
    const given = metered === undefined ? files : new Map([...files, [manifest.program, new Uint8Array(0)]]);
    const notes = { metered, keeps: this.#awaitsMetered };
    for (const part of encodeInput({ ...this.#pkg, files: given }, notes)) this.#child.stdin.write(part);
    this.#child.stdin.end();
  }

  /** Applies the restrictions, sends the package and starts the program's wall time. */
  async #begin(): Promise<void> {
    clearTimeout(this.#timer);
    this.#lowering = this.#lowerLimits();
    const [lowered, metered] = await Promise.all([this.#lowering, this.#metered]);
    // Lowering limits fails if the process has exited, and its exit status is more informative.
    if (this.#child.exitCode !== null || this.#child.signalCode !== null || this.#ending !== undefined) return;
    if (!lowered) {
      this.#end({ kind: "refused", why: "`prlimit` could not take a process's right to open descriptors" });
      return;
    }
    const { wallTimeMs } = this.#pkg.manifest.limits;
    this.#timer = setTimeout(() => this.#end({ kind: "wallTime" }), Math.min(wallTimeMs, 2 ** 31 - 1));
    this.#send(metered);
    if (!this.#awaitsMetered) this.#onStart?.();
  }

  async #lowerLimits(): Promise<boolean> {
    const { isolation, dataBytes } = this.#takes;
    const limits = [
      ...(isolation === "process"
        ? [`--nofile=${NO_FURTHER_DESCRIPTORS}:${NO_FURTHER_DESCRIPTORS}`, "--nproc=0:0"]
        : []),
      ...(dataBytes === undefined ? [] : [`--data=${dataBytes}:${dataBytes}`]),
    ];
    const limiter = limits.length === 0 ? undefined : (this.#takes.limiter ?? startLimiter());
    if (limiter === undefined) return dataBytes === undefined;
    const { pid = 0 } = this.#child;
    // Bubblewrap starts the engine from a process of its own.
    const engine = isolation === "process" ? pid : listDescendants(pid).at(-1);
    return await limiter.set(["--pid", String(engine), ...limits]);
  }

  /** Sets the run's outcome and kills the child. The first outcome wins. */
  #end(ending: Ending): void {
    this.#ending ??= ending;
    this.#kill();
  }

  #kill(): void {
    killProcess(this.#child);
  }
}
