// How the command line uses a connection. None of this is public.
import type { BatchOptions } from "../jobs/batch/types.ts";
import type { BatchDraft, DrawDraft, JobDraft, PrepareHooks } from "../jobs/prepare/types.ts";
import type { SeriesOptions, SeriesOutput } from "../jobs/series/run-series.ts";
import type { Run, RunOptions, RunOutput } from "../jobs/types.ts";
import type { RunLinkOptions, RunLinkOutput } from "../links/types.ts";
import type { LoadedProgram } from "../load/types.ts";
import type { BatchResult } from "./batch.ts";
import type { BatchRequest, JobRequest, SeriesRequest, WithResult, WithTables } from "./job-request.ts";
import type { LinkRequest } from "./link-request.ts";
import type { Notes } from "./run-notes.ts";

/** A program with its data, and what its loader knows about it. */
export type LoadedWork = Pick<JobDraft, "autoLimits" | "snapshot" | "localRun"> & {
  readonly pkg: LoadedProgram;
};

/** A front end's own loader and prompts. */
export type FrontEnd = PrepareHooks & {
  /** Gets the request's `program`, and then the version that a list was locked for, if that's another one. */
  readonly load: (program: string) => Promise<LoadedWork>;
  /** Hash of the program, the data and the answers that the user gave, before any conversion. */
  readonly inputsHash?: string | undefined;
  /** The request's terms that the front end filled in. */
  readonly defaultTerms?: readonly string[] | undefined;
  /** Unlike the request's `label`, it doesn't tell draws apart. */
  readonly defaultLabel?: string | undefined;
  readonly batch?: Pick<BatchDraft, "fingerprint" | "earlier" | "maxPerJob" | "isChanged">;
  /** The prompts of a link's draw. */
  readonly draw?: Pick<DrawDraft, "confirm" | "onProgress"> | undefined;
};

/** A request that may come from a front end. */
export type WithFrontEnd<Request> = Request & { readonly frontEnd?: FrontEnd };

type Job = WithFrontEnd<JobRequest>;

/** A connection's `runLink`, as front ends see it. */
export type FrontEndLinkCalls = {
  runLink(request: WithFrontEnd<LinkRequest>, options?: RunLinkOptions): Promise<RunLinkOutput & Notes>;
};

/** A connection's workflows, as front ends see them. */
export type FrontEndCalls = {
  runJob(request: Job, options?: RunOptions): Promise<RunOutput & WithResult & Notes>;
  /** Publishes the request, for a later command to open. */
  publishJob(request: Job, options?: RunOptions): Promise<Run>;
  runBatch(request: WithFrontEnd<BatchRequest>, options?: BatchOptions): Promise<BatchResult & Notes>;
  runSeries(
    request: Omit<SeriesRequest, "getJob"> & { getJob(period: string): Job | undefined | Promise<Job | undefined> },
    options: SeriesOptions,
  ): Promise<SeriesOutput & WithTables>;
};
