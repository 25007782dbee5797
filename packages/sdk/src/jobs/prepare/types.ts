import type { Package } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import type { TriedTask } from "../../programs/tasks/trial.ts";
import type { BatchParameters } from "../batch/types.ts";
import type { DrawSeedParameters } from "../draws/draw-seed.ts";
import type { BegunCall, RunState } from "../engine/state.ts";
import type { Identities, Match } from "../find/match-runs.ts";
import type { FitLimitsOptions, FittedRun } from "../fit-limits.ts";
import type { RunTerms } from "../pricing/prices.ts";
import type { PlannedJob, TermsComparison } from "../steps/request/compare-terms.ts";
import type { JobOptions } from "../steps/request/job-options.ts";
import type { JobTag } from "../steps/request/request-job.ts";
import type { RunParameters } from "../types.ts";
import type { SpellOption } from "../wrong-results/types.ts";

/** Parameters before preparation. Without a price, the run gets the suggested one. */
export type Draft<Parameters extends RunTerms> = Omit<Parameters, "options"> &
  Omit<Identities, "package"> &
  BegunCall & {
    readonly options: PlannedJob["wishes"];
    /** Throws if no provider is trusted. A run that is paid for needs none. */
    readonly checkTrust?: (() => void) | undefined;
    readonly hooks?: PrepareHooks | undefined;
    /** Told if the run began with another package than its call makes today. */
    readonly warn?: ((message: string) => void) | undefined;
  };

/** A job before preparation. With `draw`, its package is a dry run that still needs a seed. */
export type JobDraft = Draft<RunParameters> & {
  readonly draw?: DrawDraft | undefined;
  /** Whether `listRuns` and `finishRuns` know the run by its `id`. A series finishes its own. */
  readonly isManaged?: boolean | undefined;
  /** If its caller gave no label, those that the same call has through another front end. */
  readonly otherLabels?: readonly (string | undefined)[] | undefined;
  /** Set for a link's job. */
  readonly tag?: JobTag | undefined;
  /** Told which paid run the call continues, or that there's none. */
  readonly onLookup?: ((paid: Match<RunState> | undefined) => Promise<void>) | undefined;
  /** Asked after the preparation, for the first job's record. */
  readonly getNotes?: (() => string | undefined) | undefined;
};

/** What is known of a job before anything is loaded. */
export type JobCall = Omit<JobDraft, "package">;

/** A draft with its seed, if it's a draw, and with its files encoded. */
export type PackagedDraft = JobCall & { readonly package: Package };

/** A batch before preparation. */
export type BatchDraft = Draft<BatchParameters> &
  Pick<RunParameters, "autoLimits"> & {
    /** Whether a few tasks run here first. */
    readonly localRun?: boolean | undefined;
    /** Caps the number of tasks that fit into a job, unless `perJob` sets it. */
    readonly maxPerJob?: number | undefined;
    /** Whether its saved batch has another package's fingerprint. */
    readonly isChanged?: boolean | undefined;
  };

/** How a draw gets its seed. */
export type DrawDraft = Omit<DrawSeedParameters, "draw" | "signal"> & {
  readonly agreement?: number | undefined;
  /** Asked before the list is locked. `maxTotal` is the most that its job can cost, in base units. */
  readonly confirm?: ((proposal: { readonly maxTotal: bigint }) => boolean | Promise<boolean>) | undefined;
};

/** A package with its final limits, and the jobs that it takes. */
export type SizedWork = {
  readonly pkg: Package;
  readonly jobs: number;
  /** A job's result on this machine. */
  readonly result?: RunResult | undefined;
  /** A batch's tasks per job. */
  readonly perJob?: number | undefined;
  /** How long a job of a batch takes on a machine like this one. */
  readonly seconds?: number | undefined;
};

/** A run that has passed every check before its first transaction. */
export type RunPlan = SizedWork & { readonly options: JobOptions };

/** How a sample of a batch's tasks ended on this machine. `tried` is empty if the whole sample failed. */
export type TaskTrial = FittedRun & { readonly tried: readonly TriedTask[] };

/** Lets a front end show a preparation, and stop it in its own words by throwing. No hook can skip a check. */
export type PrepareHooks = {
  /** Spells the options that a check's error names. Default: as in the SDK. */
  readonly spellOption?: SpellOption;
  /** Wraps the local run of a job. */
  readonly showPreview?: (pkg: Package, fit: FitPackage) => Promise<unknown>;
  /** Wraps the local run of so many sample tasks. */
  readonly showTrial?: (tasks: number, run: () => Promise<TaskTrial>) => Promise<unknown>;
  /** The last step before a new run's first transaction. */
  readonly confirmPlan?: (plan: RunPlan, providers: TermsComparison) => void | Promise<void>;
  readonly onSeed?: (source: string, pkg: Package) => void;
};

/** Runs a package with the limits that it needs. */
export type FitPackage = (onRaise?: FitLimitsOptions["onRaise"]) => Promise<FittedRun>;
