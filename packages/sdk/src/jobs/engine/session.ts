import { Mutex, type Request } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import type { PreparedPackage } from "../../programs/make-package.ts";
import type { JobClient } from "../client.ts";
import type { CheckedResult } from "../get-job-result.ts";
import { getOpener } from "../opener.ts";
import type { JobOpener } from "../steps/payment/job-opener.ts";
import type { JobOptions } from "../steps/request/job-options.ts";
import type { JobTag } from "../steps/request/request-job.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import type { RunEvent, RunOptions } from "../types.ts";
import type { LocalState } from "../verify-job.ts";
import type { Step, Survey } from "./plan.ts";
import { saveState } from "./saved-state.ts";
import type { Attempt, AttemptEnd, Reservation, RunState } from "./state.ts";

/** What a run computes. This is all that differs between a job and a batch. */
export type Work<Result> = {
  /** Of a job that has yet to be requested. */
  readonly reservation?: Reservation | undefined;
  /** The package of a new request for a part, and its local result if there is one. */
  prepare(
    part: number,
  ): Promise<
    { prepared: PreparedPackage; local?: LocalState; tag?: JobTag | undefined } & Pick<
      JobRecord,
      "label" | "notes" | "runId"
    >
  >;
  /** What this call has of a requested job's package and local result. */
  getLocal(part: number, record: JobRecord): Promise<LocalState>;
  /**
   * Returns a part's result, from a cache or from `fetch`.
   *
   * @param attempt Undefined for an empty part.
   * @throws FatalError `RESULT_MALFORMED` for one that no honest provider gives.
   */
  read(part: number, attempt: Attempt | undefined, fetch: () => Promise<CheckedResult>): Promise<Result>;
  /** Finds the tasks that keep providers from finishing a part, with the reasons. */
  findPoisonTasks?(part: number): Promise<ReadonlyMap<number, string>>;
};

/** What happens to a part. Jobs and batches each pass on a selection, in their own form. */
export type EngineEvent =
  | Exclude<RunEvent, { readonly run: unknown }>
  | {
      readonly type: "requested";
      readonly jobId: Hex;
      readonly request: Request;
      readonly missingRelays: readonly string[];
    }
  | { readonly type: "settled"; readonly jobId: Hex; readonly end: AttemptEnd }
  | { readonly type: "checking" | "checked" | "diagnosing" }
  | { readonly type: "leftOut"; readonly task: number; readonly reason: string }
  | { readonly type: "problem"; readonly error: unknown };

/** Why a part has no result. It's `final` if repeating the call can't change that. */
export type Problem = { readonly error: unknown; readonly isFinal: boolean };

/** What a call gives the engine. */
export type SessionParameters<Result> = {
  readonly state: RunState;
  readonly work: Work<Result>;
  /** The terms of a first panel. */
  readonly options: JobOptions;
  /** Set if `work` has other packages than the run began with. Then nothing is requested. */
  readonly isOutdated?: boolean | undefined;
  readonly sampleRate: number;
  readonly concurrency: number;
  readonly call: Omit<RunOptions, "onEvent" | "onResult">;
  readonly emit: (part: number, event: EngineEvent) => void;
  /** Sees the state that was saved, and is awaited. */
  readonly onSave?: ((saved: RunState) => void | Promise<void>) | undefined;
};

/** One call's work on a run. The caller holds the run's lock. */
export type Session<Result = unknown> = SessionParameters<Result> & {
  readonly client: JobClient;
  readonly opener: JobOpener;
  readonly running: Set<Step>;
  readonly collected: Map<number, { readonly attempt: Attempt | undefined; readonly result: Result }>;
  readonly problems: Map<number, Problem>;
  readonly shortages: Map<number, { readonly offered: readonly Address[]; readonly error: unknown }>;
  survey: Survey | undefined;
  save(): Promise<void>;
};

export function createSession<Result>(client: JobClient, parameters: SessionParameters<Result>): Session<Result> {
  const saving = new Mutex();
  const save = async (): Promise<void> => {
    // Other parts go on changing the state while it's written.
    const snapshot = structuredClone(parameters.state);
    await saveState(client.runStore, snapshot);
    await parameters.onSave?.(snapshot);
  };

  return {
    ...parameters,
    client,
    opener: getOpener(client),
    running: new Set(),
    collected: new Map(),
    problems: new Map(),
    shortages: new Map(),
    survey: undefined,
    save: () => saving.run(save),
  };
}
