import type { FailureCause, ReportCode, RunLimits } from "@quorate/core/internal";

/**
 * A run's resource usage. All but the times and `peakProcessBytes` is counted by the engine, and is deterministic.
 */
export type Usage = {
  /** Instructions and host work counted by the engine, in units of fuel. */
  readonly fuel: number;
  /** Linear memory of the program at its end, in bytes. */
  readonly memoryBytes: number;
  /** Bytes written to standard output. */
  readonly outputBytes: number;
  /** Wall time in milliseconds. It varies by host, so it's never part of a vote. */
  readonly elapsedMs: number;
  /** CPU time of the process during the run, on all threads, in milliseconds. Only if the host can measure it. */
  readonly cpuMs?: number | undefined;
  /** Peak resident set size in bytes, if the run had its own process. */
  readonly peakProcessBytes?: number;
};

/** Limits to enforce where they're higher than the package's. */
export type Headroom = Partial<Omit<RunLimits, "wallTimeMs">>;

/**
 * What a run with {@link Headroom} needed, or the enforced limit where that wasn't enough. If it's all within the
 * package's own limits, the result is the one that providers get.
 */
export type Needs = Required<Headroom> & {
  /** Whether a package that states these limits may run differently, for example with other random numbers. */
  readonly dependsOnLimits: boolean;
};

/** Times other than the providers', with which a preview finds out whether a result depends on them. */
export type TimeShift = {
  /** Whole seconds to add to the wall clock. The random numbers stay the same. */
  readonly clock?: number;
  /** The seconds between one file's time and the next one's. JavaScript ignores it. */
  readonly files?: number;
};

/**
 * What a program did that works differently on its author's computer.
 *
 * - `clock`: it read the wall clock.
 * - `dataAlias`: it has no folder `data`, and listed that alias of the root, or named a new file in it.
 * - `parentFolder`: it named a path above the root.
 * - `scratchFiles`: it left something in `/tmp`.
 */
export type Observation = "clock" | "dataAlias" | "parentFolder" | "scratchFiles";

/**
 * How a run ended. `ok` and `failed` are computed answers, which are the same on every host with that engine. A
 * `report` is host-specific, and must never count against another host's answer.
 */
export type RunResult =
  | {
      readonly kind: "ok";
      /** Everything the program wrote to standard output. */
      readonly output: Uint8Array;
      /** Only for a run with `headroom`. */
      readonly needs?: Needs;
      readonly usage: Usage;
      /** The end of standard error, for the requester's own diagnosis; not part of the result. */
      readonly diagnostics: string;
      /** The package's files that the program opened, if any. Never part of a vote. */
      readonly openedFiles?: readonly string[];
      /** What a project looked for, in a form that may change. Never part of a vote. */
      readonly trace?: readonly string[];
      /** For previews, in a form that may change. Never part of a vote. */
      readonly observed?: readonly Observation[];
      /** Set if the program went on after its memory limit refused an allocation. More memory may change its result. */
      readonly wasRefusedMemory?: true;
    }
  | {
      readonly kind: "failed";
      readonly cause: FailureCause;
      /** Only for a run with `headroom`. */
      readonly needs?: Needs;
      /** The program's exit code, or 0 if it didn't exit. */
      readonly exitCode: number;
      /** The package's files that the program opened, if any. Never part of a vote. */
      readonly openedFiles?: readonly string[];
      /** What a project looked for, in a form that may change. Never part of a vote. */
      readonly trace?: readonly string[];
      /** For previews, in a form that may change. Never part of a vote. */
      readonly observed?: readonly Observation[];
      readonly usage: Usage;
      /** The end of standard error, or of a project's standard output if it exited without writing an error. */
      readonly diagnostics: string;
    }
  | {
      readonly kind: "report";
      readonly code: ReportCode;
      /** A description for the operator. Never part of a vote. */
      readonly detail: string;
      /** Set if the host's call stack overflowed. */
      readonly isStackOverflow?: true;
      readonly usage: Usage;
    };

/** Options of {@link runPackage}. */
export type RunOptions = {
  /** Aborts before the run begins and between its stages; a running program is stopped by ending its process. */
  readonly signal?: AbortSignal;
  /** For previews: lets the program go past its limits, and adds `needs` to the result. Never vote with it. */
  readonly headroom?: Headroom | undefined;
  /** For previews: moves the clock or the files' times. Never vote with it. */
  readonly timeShift?: TimeShift | undefined;
};
