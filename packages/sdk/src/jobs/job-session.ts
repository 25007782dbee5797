import { RetryableError } from "@quorate/core";
import type { Hex } from "viem";
import { mayBeBrowserFault } from "../common/browser-fault.ts";
import type { PreparedPackage } from "../programs/make-package.ts";
import type { JobClient } from "./client.ts";
import { toRun } from "./engine/saved-state.ts";
import { createSession, type Session, type Work } from "./engine/session.ts";
import { type Attempt, getCurrent, type Reservation, type RunState } from "./engine/state.ts";
import type { CheckedResult } from "./get-job-result.ts";
import { fetchWholePackage, runLocally } from "./local-run.ts";
import { getMaxEscrow } from "./steps/request/build-request.ts";
import type { JobOptions } from "./steps/request/job-options.ts";
import type { JobTag } from "./steps/request/request-job.ts";
import type { JobRecord } from "./steps/storage/record.ts";
import { requireRecord } from "./steps/tracking/recover-job.ts";
import { RUN_PREFIX } from "./storage/run-index.ts";
import type { RunOptions } from "./types.ts";
import type { LocalState } from "./verify-job.ts";

export type JobSession = Session<CheckedResult>;

/** A job, as a run with one part. */
export type Job = {
  readonly state: RunState;
  /** The terms of its first panel. */
  readonly options: JobOptions;
  readonly label: string | undefined;
  readonly local: LocalState;
  /** Only needed while it has no request. */
  readonly prepared?: PreparedPackage;
  readonly notes?: JobRecord["notes"];
  readonly runId?: JobRecord["runId"];
  readonly tag?: JobTag | undefined;
  readonly reservation?: Reservation | undefined;
};

/** Sets up the engine for a job. Its local run checks every panel, so no sample is drawn. */
export function createJobSession(client: JobClient, job: Job, call: RunOptions): JobSession {
  const { state, options, label, local } = job;
  const work: Work<CheckedResult> = {
    async prepare() {
      const first = getCurrent(state, 0);
      if (first === undefined)
        return {
          prepared: job.prepared as PreparedPackage,
          label,
          local,
          notes: job.notes,
          runId: job.runId,
          tag: job.tag,
        };

      const tag = inheritTag(await requireRecord(client, first.jobId));
      return { prepared: await prepareAgain(client, first.jobId, local, call), label, local, tag };
    },
    reservation: job.reservation,
    getLocal: async () => local,
    read: (_part, _attempt, fetch) => fetch(),
  };

  // The total that was confirmed covers the second panel.
  const confirm: RunOptions["confirm"] = (proposal) =>
    getCurrent(state, 0)?.panel === "second" || (call.confirm?.(proposal) ?? true);

  const emit = createJobEmitter(state, call);
  return createSession(client, {
    state,
    work,
    options,
    sampleRate: 0,
    concurrency: 1,
    call: { ...call, confirm },
    emit,
  });
}

/** Whether its first job has yet to be requested. */
export function isNew({ state }: JobSession): boolean {
  return getCurrent(state, 0) === undefined;
}

/** Passes the engine's events on as `RunEvent`s. */
export function createJobEmitter(state: RunState, { onEvent }: RunOptions): Session["emit"] {
  return (_part, event) => {
    switch (event.type) {
      case "requested":
      case "settled":
        return onEvent?.({ ...event, run: toRun(state) });
      case "localRun":
      case "offer":
      case "selected":
      case "opened":
      case "status":
      case "secondPanel":
        return onEvent?.(event);
    }
  };
}

/** A run for a job that was requested without one. It gets no second panel, because no total was agreed. */
export function adoptJob({ jobId, createdAt, request }: JobRecord): RunState {
  const maxCost = getMaxEscrow(request);
  const attempt: Attempt = { jobId, panel: "first", maxCost };
  return {
    version: 2,
    key: `${RUN_PREFIX}${jobId.slice(2)}`,
    fingerprint: "",
    createdAt,
    secondPanel: false,
    maxTotal: maxCost,
    via: "relays",
    public: false,
    preferred: [],
    candidates: [],
    parts: [[attempt]],
  };
}

/** A second panel is found by the first one's tag. */
function inheritTag({ jobId, request, tagged }: JobRecord): JobTag | undefined {
  return tagged && { ...tagged, tag: request.nonce >> 128n, known: [...tagged.known, jobId] };
}

/** Prepares the first job's package for another request, with a local result if the first job had one. */
export async function prepareAgain(
  client: JobClient,
  jobId: Hex,
  local: LocalState,
  { signal, onEvent }: RunOptions,
): Promise<PreparedPackage> {
  const { localVote } = await requireRecord(client, jobId);
  local.package ??= await fetchWholePackage(client, jobId, signal);

  // A result's hash depends on its job, and only the hash was saved.
  if (localVote !== undefined && !hasLocalResult(local)) {
    onEvent?.({ type: "localRun", purpose: "verify" });
    local.result = await runLocally(client, local.package, signal);
    signal?.throwIfAborted();

    if (!hasLocalResult(local) || mayBeBrowserFault(local.result)) {
      throw new RetryableError(
        "LOCAL_RUN_UNFINISHED",
        "This machine ran the program before, but can't finish it now, so nothing would check a second panel. " +
          "You haven't paid for one. Try again when the machine is less busy.",
        { details: { jobId } },
      );
    }
  }

  return client.makePackage(local.package);
}

/** Whether a local run has ended in a way that a panel can be compared with. */
export function hasLocalResult({ result }: LocalState): boolean {
  return result !== undefined && result.kind !== "report";
}
