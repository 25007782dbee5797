import type { ProgramResult, ProgramSettings, ReadyProgramName } from "@quorate/programs/internal";
import type { OriginRecipe } from "../chain/origins/recipe.ts";
import type { BatchParameters } from "../jobs/batch/types.ts";
import type { DrawDraft } from "../jobs/prepare/types.ts";
import type { SeriesParameters } from "../jobs/series/run-series.ts";
import type { JobOptions } from "../jobs/steps/request/job-options.ts";
import type { RunParameters } from "../jobs/types.ts";
import type { FileReport, ProgramSource } from "../load/types.ts";
import type { MapTask } from "../programs/tasks/package-tasks.ts";
import type { Amount } from "./amounts.ts";

/** A program, its inputs, and what you're willing to pay. */
export type JobRequest = ProgramSource &
  Omit<JobOptions, "token" | "priceCeiling" | "bond" | "carrierFee"> &
  Omit<RunParameters, "package" | "options" | "maxTotal" | "localRun" | "autoLimits" | "snapshot"> & {
    /** Data files to fetch from a chain or an earlier job. Anyone who checks the certificate fetches them again. */
    readonly origins?: readonly OriginRecipe[] | undefined;
    /** More RPC endpoints for `origins`, asked first: archive endpoints, or those of another chain. */
    readonly originRpc?: readonly string[] | undefined;
    /** The most that each provider gets. A job pays three. Default: a quarter above their published prices. */
    readonly maxPrice?: Amount | undefined;
    /**
     * The most that everything may cost together, without gas. Set this or `maxPrice`, unless a series or the
     * connection has a budget. Default: what the first and a second panel can cost.
     */
    readonly maxTotal?: Amount | undefined;
    /** What each provider locks. Default: the maximum price. */
    readonly bond?: Amount | undefined;
    /** What whoever settles the job gets. Default: what settling costs, and at least 5% of the default `maxPrice`. */
    readonly settlementFee?: Amount | undefined;
    /**
     * Whether the program runs here first, so that a failure costs nothing and a wrong result is caught. That run also
     * raises the `limits` that you leave out, as far as the program needs. Default true.
     */
    readonly localRun?: boolean | undefined;
    /**
     * Lets a draw without a seed lock its list on chain and wait for one. That can't be undone. `name` is what
     * participants were told beforehand, and becomes public. The lock comes after every check, but before offers, so
     * it has its own `confirm`.
     */
    readonly draw?: Pick<DrawDraft, "name" | "seedFrom" | "onProgress" | "confirm"> | undefined;
  };

/** A job that is finished later. A draw's lock can't be, since its job needs the list again once there's a seed. */
export type StartRequest = Omit<JobRequest, "id" | "draw"> & {
  /** The idempotency key by which you ask for the run later. */
  readonly id: string;
};

/** A ready program's name, or any other program. */
export type ProgramName = ReadyProgramName | (string & {});

/** A request whose settings are those of its program. */
export type ForProgram<Request, Name extends ProgramName> = Omit<Request, "program" | "settings"> & {
  /** The path of a script or a WebAssembly module, a key of `files`, or a ready program such as `stv` or `stv@1.1`. */
  readonly program: Name;
  /** A ready program's settings, as text or whole numbers. */
  readonly settings?: NoInfer<ProgramSettings<Name>> | undefined;
};

/** A program's output as a value. */
export type WithResult<Name extends ProgramName = string> = {
  /** `text` as a value, if it's a JSON object. A ready program's is typed. */
  readonly result: ProgramResult<Name>;
};

/** A program with many inputs. `maxPrice` is per provider and job, and `maxTotal` is for the whole batch. */
export type BatchRequest = Omit<JobRequest, "draw" | "preferred" | "excluded" | "via" | "id" | "localRun"> &
  Pick<BatchParameters, "id" | "sampleRate" | "retry"> & {
    /** Each task's `args`, `stdin` and `files`. */
    readonly tasks: readonly Partial<MapTask>[];
    /** Tasks in one job, which share its limits. Default: as many as fit by the preview, up to 100. */
    readonly perJob?: number | undefined;
    /**
     * Whether a few tasks run here first, so that a broken program costs nothing. That run also raises the memory and
     * output `limits` that you leave out. Default true.
     */
    readonly localRun?: boolean | undefined;
  };

/** The job of one period of a series. */
export type PeriodRequest = Omit<JobRequest, "id" | "draw">;

/** A job that is repeated for each month, week or day. */
export type SeriesRequest = Omit<SeriesParameters, "budget" | "getJob"> & {
  /** The most that one period may cost, with all its attempts. */
  readonly budget: Amount;
  /**
   * Returns the job of a period such as `2027-01`, or undefined if it has no data. It's only called when a new job is
   * needed.
   */
  readonly getJob: (period: string) => PeriodRequest | undefined | Promise<PeriodRequest | undefined>;
};

/** What was also passed to `onWarning`, before anything was paid. */
export type WithWarnings = {
  /** What was left out or renamed. Show them with the result. */
  readonly warnings: readonly string[];
};

/** How a table was read. */
export type TableReading = FileReport & {
  /** The reading in words, as the command line prints it. */
  readonly description: string;
  /** In a series, the period whose job read it. */
  readonly period?: string;
};

/** How each table was read. `estimateJob` tells before anything is paid. */
export type WithTables = {
  /** How each table was read. */
  readonly tables: readonly TableReading[];
};
