import { FatalError, isQuorateError, type QuorateError, RetryableError } from "@quorate/core/internal";
import { type ResultSource, reportResults } from "../common/report-results.ts";
import { withPlainJson } from "../common/with-plain-json.ts";
import type { JobClient } from "../jobs/client.ts";
import { continueRun } from "../jobs/continue-run.ts";
import { tryClaim } from "../jobs/engine/claim.ts";
import { getRunKey } from "../jobs/engine/identity.ts";
import { dropRequest, readPartStatus } from "../jobs/engine/request.ts";
import { loadState, parseState, saveState } from "../jobs/engine/saved-state.ts";
import { getCurrent, getFirstJob, hasFailed, type RunState } from "../jobs/engine/state.ts";
import { getOpener } from "../jobs/opener.ts";
import { isStarted, listOpenKeys, markReported, markStarted } from "../jobs/storage/run-index.ts";
import type { RunOptions, RunOutput } from "../jobs/types.ts";
import type { ConnectionContext } from "./context.ts";
import type { WithResult, WithTables, WithWarnings } from "./job-request.ts";
import { getRunDefaults } from "./jobs.ts";
import { withResult } from "./parse-result.ts";
import { readNotes } from "./run-notes.ts";
import { abortOnLostLock } from "./store/lost-locks.ts";

/** A run that has ended. */
export type EndedRun = { readonly id: string } & (
  | ({ readonly status: "finished" } & RunOutput & WithResult & WithWarnings & WithTables)
  | { readonly status: "failed" | "canceled"; readonly error: QuorateError }
);

/** Options of `finishRuns`. */
export type FinishRunsOptions = {
  /** Gets each ended run, at least once. If it throws or the process dies, it gets that run again. */
  readonly onResult: (run: EndedRun) => unknown;
  /** Gets each failure, which is retried. There's no ID if the store failed. Default: a warning. */
  readonly onError?: ((error: unknown, id: string | undefined) => void) | undefined;
  /** False takes its runs that are open now to their end, and returns. Default true: it runs until the signal aborts. */
  readonly wait?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
};

const POLL_GAP_MS = 50;

/** No repetition without the call's data gets past these. */
const DEAD_ENDS = ["REQUEST_EXPIRED", "RESULT_EXPIRED"];

/** How long after its start a run may go on failing to hire a panel. Its price never rises, so waiting needn't help. */
const MAX_HIRING_MS = 3_600_000;

/** See `RunCalls.finishRuns`. */
export function finishRuns(context: ConnectionContext, client: JobClient, options: FinishRunsOptions): Promise<void> {
  const { runStore, keyStore } = client;
  const readRun = async (key: string) => parseState((await runStore.get(key)) ?? "", key);
  const finish = abortOnLostLock((id: string, call: RunOptions) => finishRun(context, client, id, call));

  const source: ResultSource<string, EndedRun> = {
    kind: "run",
    // Providers hold only a few offers per account, and make them in the order of the requests.
    async list() {
      const runs: RunState[] = [];
      for (const key of await listOpenKeys(runStore)) {
        const run = await readRun(key);
        if (run !== undefined) runs.push(run);
      }
      return runs.sort((a, b) => a.createdAt - b.createdAt).map(({ key }) => key);
    },
    async getId(key) {
      const run = await readRun(key);
      return run && (await keyStore.get(getFirstJob(run)))?.runId;
    },
    finish: (id) => finish(id, { ...getRunDefaults(context), signal: options.signal }),
    markReported: ({ id }) => markReported(runStore, getRunKey(client, id)),
    warn: context.warn,
    gapMs: POLL_GAP_MS,
  };
  return reportResults(source, options);
}

/** Undefined while another call has the run, or if it isn't this one's to finish. */
async function finishRun(
  context: ConnectionContext,
  client: JobClient,
  id: string,
  call: RunOptions,
): Promise<EndedRun | undefined> {
  const claimed = await tryClaim(client, getRunKey(client, id));
  try {
    const run = claimed?.saved;
    if (run === undefined || !(await takeOver(client, run, call.signal))) return undefined;

    await context.market.refresh?.(call.signal);
    return await endRun(client, run, id, call);
  } finally {
    await claimed?.unlock();
  }
}

/** An interrupted `runJob` is only taken over once it has paid, since its caller may have declined. */
async function takeOver(client: JobClient, run: RunState, signal: AbortSignal | undefined): Promise<boolean> {
  const { runStore } = client;
  if (await isStarted(runStore, run.key)) return true;

  const isFirst = getCurrent(run, 0)?.panel === "first";
  const payment = isFirst ? await readPartStatus(client, run, 0, signal) : undefined;
  if (run.finishedAt === undefined && payment?.isUnpaid !== true) {
    await markStarted(runStore, run.key);
    return true;
  }

  if (payment?.isLive !== true) await markReported(runStore, run.key);
  return false;
}

async function endRun(client: JobClient, run: RunState, id: string, call: RunOptions): Promise<EndedRun> {
  const notes = await readNotes(client, run);
  try {
    const output = withResult(await continueRun(client, run, id, call));
    return withPlainJson({ id, status: "finished" as const, ...output, ...notes });
  } catch (error) {
    if (!isQuorateError(error)) throw error;

    const failure = await giveUp(client, run.key, error, call.signal);
    if (failure !== undefined) return { id, status: "failed", error: failure };

    const hasEnded = run.finishedAt !== undefined && getCurrent(run, 0)?.end?.outcome !== "result";
    const isFinal = DEAD_ENDS.includes(error.code) || (hasEnded && !(error instanceof RetryableError));
    if (!isFinal) throw error;
    return { id, status: error.code === "JOB_CANCELED" ? "canceled" : "failed", error };
  }
}

/** Ends a run that has waited too long for a panel, and returns its error. Undefined if it goes on, or has ended. */
async function giveUp(
  client: JobClient,
  key: string,
  cause: QuorateError,
  signal: AbortSignal | undefined,
): Promise<FatalError | undefined> {
  const { runStore, clock } = client;
  const { code, details } = cause;

  // The call that failed may have changed its copy without saving it.
  const run = await loadState(runStore, key);
  const attempt = run && getCurrent(run, 0);
  if (run === undefined || attempt === undefined || run.finishedAt !== undefined) return undefined;

  // An outage says nothing about the run.
  const isOverdue = clock.now() - run.createdAt >= MAX_HIRING_MS && !code.endsWith("_UNREACHABLE");
  if (!isOverdue && code !== "REQUEST_EXPIRED") return undefined;

  const payment = await readPartStatus(client, run, 0, signal);
  const isHiring = payment === undefined ? hasFailed(attempt, []) : payment.isUnpaid;
  if (!isHiring) return undefined;

  if (payment !== undefined && attempt.panel === "first") {
    const message = `${cause.message} This run has ended, and has paid nothing. Its id can be started again.`;
    await getOpener(client).cancel(attempt.jobId, signal);
    await saveState(runStore, { ...run, failure: { code, message, details }, finishedAt: clock.now() });
    return new FatalError(code, message, { details, cause });
  }

  if (payment !== undefined) await dropRequest(client, run, 0, payment, signal);
  await saveState(runStore, { ...run, finishedAt: clock.now() });

  const message = `${cause.message} This run has ended without a second panel. A new id pays for a new job.`;
  return new FatalError(code, message, { details, cause });
}
