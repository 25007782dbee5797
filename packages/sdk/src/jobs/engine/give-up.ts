import { FatalError, RetryableError } from "@quorate/core";
import type { Hex } from "viem";
import type { SecondPanelPlan } from "../types.ts";
import type { Obstacle } from "./plan.ts";
import type { Session } from "./session.ts";
import {
  type Attempt,
  getCurrent,
  getDishonest,
  getOutcome,
  getSpent,
  getTaskNumbers,
  type TaskSplit,
} from "./state.ts";

const OBSTACLES: Readonly<Record<Obstacle, string>> = {
  providers:
    "There was no second panel, because too few other providers that you trust are online within your maximum price.",
  budget: "There was no second panel, because it doesn't fit within the maximum total.",
};

/**
 * Returns the error of a part that ends without a result.
 *
 * @throws Why it's too early to say so. A later call then goes on with the part.
 */
export async function explainFailure(
  session: Session,
  part: number,
  obstacle: Obstacle | undefined,
): Promise<FatalError> {
  const { state, shortages } = session;
  if (session.isOutdated) return batchOutdated(getTaskNumbers(state.split as TaskSplit, part));

  const attempt = getCurrent(state, part);
  if (attempt?.end === undefined) {
    return new FatalError(
      "BUDGET_TOO_LOW",
      "A job is still to be requested, but then the total could be more than you agreed to.",
    );
  }

  const { jobId, end, panel } = attempt;
  if (obstacle !== undefined && shortages.has(part)) throw shortages.get(part)?.error;
  if (obstacle !== undefined) await confirmSecondPanel(session, jobId, { obstacle });

  const cause = await findCause(session, attempt);
  const dishonest = end.unconfirmed ? "" : end.dishonest.join(", ");
  const sentences = [cause.message];
  if (dishonest !== "") sentences.push(`These providers revealed a wrong result: ${dishonest}.`);
  if (end.unconfirmed) sentences.push("The providers' exact engine couldn't run here, so either side may be wrong.");
  if (obstacle !== undefined) sentences.push(OBSTACLES[obstacle]);
  if (panel === "second") sentences.push("This was already the second panel.");

  const details = { ...cause.details, jobId, cost: String(getSpent(state)), dishonest };
  return new FatalError(cause.code, sentences.join(" "), {
    details,
    ...(cause.docsPath && { docsPath: cause.docsPath }),
  });
}

/** @throws FatalError `RUN_DECLINED` if the caller wants to decide later. */
export async function confirmSecondPanel({ call }: Session, jobId: Hex, plan: SecondPanelPlan): Promise<void> {
  if ((await call.confirmSecondPanel?.(plan)) !== false) return;
  throw new FatalError("RUN_DECLINED", "No second panel was requested, and you haven't paid for one.", {
    details: { jobId },
  });
}

export function resultDisputed(jobId: Hex): RetryableError {
  return new RetryableError(
    "RESULT_DISPUTED",
    `Your RPC endpoints report different results for job ${jobId}. Don't rely on either. Ask another one.`,
  );
}

function batchOutdated([first = 0, ...others]: readonly number[]): FatalError {
  const last = others.at(-1) ?? first;
  return new FatalError(
    "BATCH_OUTDATED",
    `There's no result for tasks[${first}]${last === first ? "" : ` to tasks[${last}]`}, and nothing more was paid. ` +
      "This batch began when its program or data was read differently, as by an earlier release, and results of " +
      "both kinds mustn't be mixed. Run the tasks that are left in a batch with a new id.",
    { details: { first, last } },
  );
}

async function findCause({ client, state, call }: Session, attempt: Attempt): Promise<FatalError> {
  const { jobId } = attempt;
  const { signal } = call;
  const outcome = getOutcome(attempt, getDishonest(state));

  if (attempt.failsLocally && state.split !== undefined) {
    return new FatalError(
      "JOB_FAILED",
      `The program of job ${jobId} isn't valid. It fails on this machine too, so it isn't requested again.`,
    );
  }

  const record = await client.keyStore.get(jobId);
  if (outcome === "wrong" && record?.localVote === undefined) {
    return new FatalError(
      "RESULT_WRONG",
      `Providers that were caught lying agreed on the results of job ${jobId}, so those aren't used.`,
    );
  }

  try {
    await client.requester.fetchResult(jobId, { ...(signal && { signal }), timeoutMs: 0, redelivery: false });
  } catch (error) {
    if (error instanceof FatalError) return error;
    throw error;
  }
  throw resultDisputed(jobId);
}
