import { isQuorateError, readProgramResult } from "@quorate/core/internal";
import { withPlainJson } from "../common/with-plain-json.ts";
import { drive } from "./engine/drive.ts";
import { dropRequest, readPartStatus } from "./engine/request.ts";
import { toRun } from "./engine/saved-state.ts";
import { type Attempt, getCost, getCurrent, getDishonest, type RunState } from "./engine/state.ts";
import type { CheckedResult } from "./get-job-result.ts";
import { hasLocalResult, isNew, type JobSession } from "./job-session.ts";
import { saveResult } from "./steps/results/saved-result.ts";
import { requireRecord } from "./steps/tracking/recover-job.ts";
import type { RunOptions, RunOutput } from "./types.ts";

/**
 * Takes a job's run to its end.
 *
 * @param id - The caller's own. Only with that can a result be asked for again and erased, so only then is it saved.
 */
export async function finishJob(session: JobSession, { onResult }: RunOptions, id?: string): Promise<RunOutput> {
  const { state, client } = session;
  const finish = (): Promise<void> => {
    state.finishedAt ??= client.clock.now();
    return session.save();
  };

  if (!isNew(session)) await rewind(session);
  await drive(session);

  const problem = session.problems.get(0);
  if (problem?.isFinal || isQuorateError(problem?.error, "JOB_CANCELED")) await finish();
  if (problem !== undefined) throw problem.error;

  const result = session.collected.get(0)?.result as CheckedResult;
  const output = toOutput(state, result);
  if (id !== undefined) await saveResult(client, output.jobId, result);

  await onResult?.(withPlainJson(output));
  await finish();
  return withPlainJson({ ...output, run: toRun(state) });
}

/** Goes back to the last step of a saved run that still holds. */
async function rewind(session: JobSession): Promise<void> {
  const { state, client, work, call } = session;

  // Offers for a second panel that was never paid for may have lapsed, so it's planned again.
  if (getCurrent(state, 0)?.panel === "second") {
    const status = await readPartStatus(session.client, state, 0, call.signal);
    if (status?.isUnpaid) await dropRequest(session.client, state, 0, status, call.signal);
  }

  // A reorg may have undone the payment of a job that hasn't ended.
  const attempt = getCurrent(state, 0) as Attempt;
  attempt.isOpened = attempt.end !== undefined;

  // An earlier call may have saved how the job ended without comparing it with anything.
  const record = await requireRecord(client, attempt.jobId);
  const canCompare = call.verify === true || hasLocalResult(await work.getLocal(0, record));
  if (canCompare && record.localVote === undefined) attempt.end = undefined;
}

function toOutput(state: RunState, result: CheckedResult): RunOutput {
  const { bytes, resultHash, from, confirmed = true, verified, recomputed } = result;
  return {
    jobId: (getCurrent(state, 0) as Attempt).jobId,
    bytes,
    text: new TextDecoder().decode(readProgramResult(bytes).output),
    resultHash,
    from,
    confirmed,
    verified,
    recomputed,
    ...getCost(state),
    dishonest: getDishonest(state),
    run: toRun(state),
  };
}
