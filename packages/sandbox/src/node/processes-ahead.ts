import type { Engine, Manifest, RunLimits } from "@quorate/core/internal";
import { checkOptions } from "@quorate/core/internal";
import { isKnownEngine } from "../internal/engines.ts";
import { childEntry, findTool, type Isolation } from "./isolation.ts";
import { type Limiter, startLimiter } from "./limiter.ts";
import { type CachedProgram, getCachePath, openCached } from "./program-cache.ts";
import { type Child, killProcess, processLimits, startProcess } from "./start-process.ts";

/** What a job's requirements say about a package before it arrives. */
export type PackageSpec = { readonly engine: Engine; readonly limits: RunLimits };

/** A prestarted process that hasn't run a package yet. */
export type StartedProcess = {
  readonly child: Child;
  /** What it was started for. */
  readonly coming: PackageSpec;
  /** The interpreter that it has preloaded. */
  readonly kept: CachedProgram | undefined;
  /** Waits for the package's own limits. */
  readonly limiter?: Limiter | undefined;
};

/** A package that is still downloading. */
export type ExpectedPackage = {
  /** Resolves once a process is waiting for it, or none will be. */
  readonly ready: Promise<void>;
  /**
   * Takes the prestarted process for `runIsolated`, if there is one.
   *
   * @param manifest The next package is assumed to use the same interpreter.
   */
  take(manifest: Manifest): Promise<StartedProcess | undefined>;
  /** Cancels the expectation. Does nothing after `take`. */
  end(): void;
};

/** The largest package for a prestarted process. Some limits can't be changed later, so they allow for this size. */
export const MAX_PRESTART_BYTES: number = 2 ** 28;

/**
 * Starts a process while its package is downloading, since loading Node and the engine takes longer than many programs.
 * At most one process waits, and only while a package is expected.
 */
export class ProcessesAhead {
  readonly #isolation: Isolation;
  readonly #keep: string | undefined;
  readonly #entryFor: (engine: Engine) => readonly string[];
  readonly #expected = new Map<ExpectedPackage, PackageSpec>();
  #waiting: { readonly coming: PackageSpec; readonly started: Promise<StartedProcess | undefined> } | undefined;
  /** The last shared program. A requester's jobs tend to use the same interpreter. */
  #lastProgram: string | undefined;

  /**
   * @param options The isolation mode and cache folder, as for `runIsolated`.
   * @param entryFor Overrides the child's script and arguments, for tests.
   */
  constructor(
    options: { readonly isolation: Isolation; readonly keep?: string | undefined },
    entryFor: (engine: Engine) => readonly string[] = childEntry,
  ) {
    checkOptions("ProcessesAhead", options, { isolation: { bubblewrap: true, process: true }, keep: true });
    this.#isolation = options.isolation;
    this.#keep = options.keep;
    this.#entryFor = entryFor;
  }

  /** Prestarts a process for a package with this engine and these limits. */
  expect(coming: PackageSpec): ExpectedPackage {
    const expected: ExpectedPackage = {
      ready: Promise.resolve().then(async () => {
        const started = await this.#waiting?.started;
        if (started !== undefined) await waitUntilReady(started.child);
      }),
      take: async ({ program, shared = {} }) => {
        this.#lastProgram = shared[program]?.cid;
        const waiting = this.#waiting;
        if (!this.#expected.delete(expected) || waiting === undefined || !hasSameLimits(waiting.coming, coming))
          return undefined;
        this.#waiting = undefined;
        this.#startNext();
        return await waiting.started;
      },
      end: () => {
        if (!this.#expected.delete(expected) || this.#expected.size > 0) return;
        void this.#waiting?.started.then(endProcess);
        this.#waiting = undefined;
      },
    };
    this.#expected.set(expected, coming);
    this.#startNext();
    return expected;
  }

  #startNext(): void {
    const [coming] = this.#expected.values();
    if (coming === undefined || this.#waiting !== undefined) return;
    // If starting fails, it's retried with the package, and reported then.
    this.#waiting = { coming, started: this.#start(coming).catch(() => undefined) };
  }

  async #start(coming: PackageSpec): Promise<StartedProcess | undefined> {
    // Without `prlimit`, the package's own limits couldn't be applied later.
    if (!isKnownEngine(coming.engine) || findTool("prlimit") === undefined) return undefined;
    const [folder, program] = [this.#keep, coming.engine.name === "wasi-p1" ? this.#lastProgram : undefined];
    const isKept = folder !== undefined && program !== undefined;
    const kept = isKept ? await openCached(getCachePath(folder, program, coming)) : undefined;
    const most = processLimits(coming, MAX_PRESTART_BYTES, MAX_PRESTART_BYTES);
    let limiter: Limiter | undefined;
    try {
      limiter = startLimiter();
      const child = startProcess(this.#isolation, [...this.#entryFor(coming.engine), "ahead"], most, kept?.descriptor);
      // The caller notices that it has exited when sending the package.
      child.on("error", () => {});
      child.stdin.on("error", () => {});
      for (const event of ["exit", "error"]) child.once(event, () => limiter?.end());
      return { child, coming, kept, limiter };
    } catch (error) {
      limiter?.end();
      throw error;
    } finally {
      void kept?.check();
    }
  }
}

/** Whether two packages need the same process limits. */
export function hasSameLimits(one: PackageSpec, other: PackageSpec): boolean {
  return (
    one.engine.name === other.engine.name &&
    one.engine.version === other.engine.version &&
    (["memoryBytes", "outputBytes", "wallTimeMs"] as const).every((name) => one.limits[name] === other.limits[name])
  );
}

/** Ends an unused process. */
export function endProcess(started: StartedProcess | undefined): void {
  if (started !== undefined && isAlive(started)) killProcess(started.child);
}

/** Whether a process can still accept a package. */
export function isAlive({ child }: StartedProcess): boolean {
  return child.exitCode === null && child.signalCode === null;
}

/** Waits for a process's first byte without consuming it. */
function waitUntilReady({ stdout }: Child): Promise<void> {
  return new Promise((resolve) => {
    for (const event of ["readable", "end", "close"]) stdout.once(event, () => resolve());
  });
}
