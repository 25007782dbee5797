import type { Engine, Manifest, RunLimits } from "@quorate/core";
import { isKnownEngine } from "../internal/engines.ts";
import { childEntry, findTool, type Isolation } from "./isolation.ts";
import { type Limiter, startLimiter } from "./limiter.ts";
import { type CachedProgram, getCachePath, openCached } from "./metered-programs.ts";
import { type Child, killProcess, processLimits, startProcess } from "./start-process.ts";

/** What is known of a package before it is there, as its requirements say. */
export type PackageSpec = { readonly engine: Engine; readonly limits: RunLimits };

/** A process that was started before its package was there, and has run none. */
export type StartedProcess = {
  readonly child: Child;
  /** What it was started for. */
  readonly coming: PackageSpec;
  /** The interpreter that it has ready. */
  readonly kept: CachedProgram | undefined;
  /** Waits for the package's own limits. */
  readonly limiter?: Limiter | undefined;
};

/** A package that is on its way. */
export type ExpectedPackage = {
  /** Settles when a process waits for it, or none will. */
  readonly ready: Promise<void>;
  /**
   * The package is there: gives the process away, for `runIsolated`; undefined if there is none for it.
   *
   * @param manifest Of the package. The next one is expected to have the same interpreter.
   */
  take(manifest: Manifest): Promise<StartedProcess | undefined>;
  /** Says that the package doesn't come. After `take` it changes nothing. */
  end(): void;
};

/** Largest package for such a process: some of its limits can't be changed later, and leave room for that. */
export const MAX_PRESTART_BYTES: number = 2 ** 28;

/**
 * Starts the process for a package while the package is on its way: loading Node and the engine takes longer than many
 * programs run. One process waits, however many packages are expected, and none when there are none.
 */
export class ProcessesAhead {
  readonly #isolation: Isolation;
  readonly #keep: string | undefined;
  readonly #entryFor: (engine: Engine) => readonly string[];
  readonly #expected = new Map<ExpectedPackage, PackageSpec>();
  #waiting: { readonly coming: PackageSpec; readonly started: Promise<StartedProcess | undefined> } | undefined;
  /** Names the shared program that ran last: who sends many jobs sends them for the same interpreter. */
  #lastProgram: string | undefined;

  /**
   * @param options Mode, and the folder for interpreters, as `runIsolated` gets them.
   * @param entryFor Script and arguments of the child, by engine; another one for tests.
   */
  constructor(
    { isolation, keep }: { readonly isolation: Isolation; readonly keep?: string | undefined },
    entryFor: (engine: Engine) => readonly string[] = childEntry,
  ) {
    this.#isolation = isolation;
    this.#keep = keep;
    this.#entryFor = entryFor;
  }

  /**
   * Has a process ready for a package.
   *
   * @param coming Engine and limits of its manifest.
   */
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
    // What can't be started is started again with its package, and says why then.
    this.#waiting = { coming, started: this.#start(coming).catch(() => undefined) };
  }

  async #start(coming: PackageSpec): Promise<StartedProcess | undefined> {
    // Without that tool a package's own limits couldn't be set later.
    if (!isKnownEngine(coming.engine) || findTool("prlimit") === undefined) return undefined;
    const [folder, program] = [this.#keep, coming.engine.name === "wasi-p1" ? this.#lastProgram : undefined];
    const isKept = folder !== undefined && program !== undefined;
    const kept = isKept ? await openCached(getCachePath(folder, program, coming)) : undefined;
    const most = processLimits(coming, MAX_PRESTART_BYTES, MAX_PRESTART_BYTES);
    let limiter: Limiter | undefined;
    try {
      limiter = startLimiter();
      const child = startProcess(this.#isolation, [...this.#entryFor(coming.engine), "ahead"], most, kept?.descriptor);
      // Whoever gives it a package sees that it is gone.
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

/**
 * Tells whether a process that was started for one package has the limits of another.
 *
 * @param one Engine and limits.
 * @param other The same of the other.
 */
export function hasSameLimits(one: PackageSpec, other: PackageSpec): boolean {
  return (
    one.engine.name === other.engine.name &&
    one.engine.version === other.engine.version &&
    (["memoryBytes", "outputBytes", "wallTimeMs"] as const).every((name) => one.limits[name] === other.limits[name])
  );
}

/** Ends a process that gets no package. */
export function endProcess(started: StartedProcess | undefined): void {
  if (started !== undefined && isAlive(started)) killProcess(started.child);
}

/** Tells whether a process can still get a package. */
export function isAlive({ child }: StartedProcess): boolean {
  return child.exitCode === null && child.signalCode === null;
}

/** Waits for the first byte of a process, and leaves it to whoever runs a package there. */
function waitUntilReady({ stdout }: Child): Promise<void> {
  return new Promise((resolve) => {
    for (const event of ["readable", "end", "close"]) stdout.once(event, () => resolve());
  });
}
