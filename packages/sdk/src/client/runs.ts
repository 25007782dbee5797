import { checkSchema } from "../common/check-schema.ts";
import { withPlainJson } from "../common/with-plain-json.ts";
import type { JobClient } from "../jobs/client.ts";
import { continueRun } from "../jobs/continue-run.ts";
import { claim } from "../jobs/engine/claim.ts";
import { getRunKey } from "../jobs/engine/identity.ts";
import {
  cancelRun,
  eraseRun,
  getRun,
  type ListedRun,
  listRunStatuses,
  type RunStatus,
  requireRun,
} from "../jobs/manage-run.ts";
import { waitForCalls } from "../jobs/reservation.ts";
import type { CanceledRequest } from "../jobs/steps/request/cancel-request.ts";
import type { RunOptions, RunOutput } from "../jobs/types.ts";
import type { ConnectionContext } from "./context.ts";
import { type FinishRunsOptions, finishRuns } from "./finish-runs.ts";
import type { WithResult, WithTables, WithWarnings } from "./job-request.ts";
import { getRunDefaults } from "./jobs.ts";
import { withResult } from "./parse-result.ts";
import { finishRunsSchema, runIdSchema, runOptionsSchema, signalSchema } from "./request-schema.ts";
import { readNotes } from "./run-notes.ts";

/** The calls of a connection that take the `id` of a `runJob` or `startJob`. A run exists from the moment of that call. */
export type RunCalls = {
  /** Says where a run stands, without continuing it. Undefined if there's none with this `id`. */
  getRun(id: string, options?: Pick<RunOptions, "signal">): Promise<RunStatus | undefined>;
  /** Lists the stored runs of single jobs, oldest first, except those that are erased or under another secret. It pays nothing. */
  listRuns(options?: Pick<RunOptions, "signal">): Promise<readonly ListedRun[]>;
  /**
   * Pays for the runs that `startJob` began, in any process, and takes them to their end. It also finishes a `runJob`
   * with an `id` that was interrupted after its payment. A run that still can't hire a panel an hour after its start fails.
   */
  finishRuns(options: FinishRunsOptions): Promise<void>;
  /**
   * Continues a run without its program and data, and returns what `runJob` does, also after it has finished. It pays
   * for an unpaid request, and waits while another call has the run.
   *
   * @throws FatalError `RUN_UNKNOWN`, `RUN_ERASED`, `JOB_CANCELED`, `REQUEST_EXPIRED`, `RESULT_EXPIRED`; what
   *   `runJob` throws.
   */
  resumeRun(id: string, options?: RunOptions): Promise<RunOutput & WithResult & WithWarnings & WithTables>;
  /**
   * Cancels a run that hasn't paid, or a batch that hasn't begun. Its call ends with `JOB_CANCELED`, and its `id` is
   * free again. If no job was requested yet, `jobId` is the zero hash.
   *
   * @throws FatalError `RUN_UNKNOWN`, `RUN_ERASED`; what `cancelJob` throws.
   */
  cancelRun(id: string, options?: Pick<RunOptions, "signal">): Promise<CanceledRequest>;
  /**
   * Deletes a run with its result and the keys of its jobs, and cancels its unpaid request. Its `id` never pays again.
   *
   * @throws FatalError `RUN_UNKNOWN`; RetryableError `RUN_LOCKED`, `JOB_NOT_SETTLED`
   */
  eraseRun(id: string, options?: Pick<RunOptions, "signal">): Promise<void>;
};

/** Binds the calls that take a run's idempotency key to a connection. */
export function createRunCalls(context: ConnectionContext, getClient: () => JobClient): RunCalls {
  const bind =
    <Result>(name: string, act: (client: JobClient, id: string, signal?: AbortSignal) => Promise<Result>) =>
    async (id: string, options: Pick<RunOptions, "signal"> = {}): Promise<Result> => {
      checkSchema(name, runIdSchema, { ...options, id });
      return await act(getClient(), id, options.signal);
    };

  return {
    getRun: bind("getRun", getRun),
    cancelRun: bind("cancelRun", cancelRun),
    eraseRun: bind("eraseRun", eraseRun),

    async listRuns(options = {}) {
      checkSchema("listRuns", signalSchema, options);
      return await listRunStatuses(getClient(), options.signal);
    },

    async finishRuns(options) {
      checkSchema("finishRuns", finishRunsSchema, options);
      await finishRuns(context, getClient(), options);
    },

    async resumeRun(id, given = {}) {
      checkSchema("resumeRun", runIdSchema, { id });
      checkSchema("resumeRun", runOptionsSchema, given);
      const options = { ...getRunDefaults(context), ...given };
      await context.market.refresh?.(options.signal);

      const client = getClient();
      const key = getRunKey(client, id);
      await waitForCalls(client.runStore, key, options.signal);

      const claimed = await claim(client, key, options.signal);
      try {
        const run = await requireRun(client, claimed);
        const notes = await readNotes(client, run);
        for (const warning of notes.warnings) context.warn(warning);

        const output = await continueRun(client, run, id, options);
        return withPlainJson({ ...withResult(output), ...notes });
      } finally {
        await claimed.unlock();
      }
    },
  };
}
