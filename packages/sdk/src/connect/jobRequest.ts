import type { DrawOptions } from "../draws/drawOptions.ts";
import type { JobOptions } from "../jobs/options.ts";
import type { RunParameters } from "../jobs/types.ts";
import type { ProgramSource } from "../load/types.ts";
import type { Amount } from "./amounts.ts";

/** A program, its inputs, and what you're willing to pay. */
export type JobRequest = ProgramSource &
  Omit<JobOptions, "token" | "priceCeiling" | "bond" | "carrierFee"> &
  Omit<RunParameters, "package" | "options" | "maxTotal" | "localRun"> & {
    /** The most that each provider gets. A job pays three, so it isn't the total. */
    readonly maxPrice: Amount;
    /** The most that everything may cost together, without gas. Default: what the first and a second panel can cost. */
    readonly maxTotal?: Amount | undefined;
    /** What each provider locks. Default: the maximum price. */
    readonly bond?: Amount | undefined;
    /** Settlement fee. Default: 5% of the maximum price. */
    readonly carrierFee?: Amount | undefined;
    /** Whether the program runs here first, so that a failure costs nothing and a wrong result is caught. Default true. */
    readonly localRun?: boolean | undefined;
    /**
     * Lets a draw without a seed lock its list on chain and wait for one. That can't be undone. `name` is what participants were told
     * beforehand, and becomes public.
     */
    readonly draw?: (Pick<DrawOptions, "seedFrom" | "onProgress"> & { readonly name?: string | undefined }) | undefined;
  };

/** Without `maxPrice`, the estimate is for the suggested one. */
export type EstimateRequest = Omit<JobRequest, "maxPrice"> & { readonly maxPrice?: Amount | undefined };

/** What was also passed to `onWarning`, before anything was paid. */
export type WithWarnings = { readonly warnings: readonly string[] };
