import { isQuorateError } from "@quorate/core";
import type { BatchEvent, BatchOutput, BatchProblem } from "@quorate/sdk/internal/jobs";
import { formatBalanceError, type Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { withErrorCode } from "../../framework/exit-codes.ts";
import { pluralize } from "./task-trial.ts";

const LOCAL_RUNS = {
  check: (job: string): string => `checking ${job} on this computer`,
  recover: (job: string): string => `the results of ${job} didn't arrive in time. Computing them here`,
  diagnose: (job: string): string => `providers couldn't finish ${job}. Running it here to see why`,
};

const REPAIRS: Readonly<Record<string, string>> = {
  wrong: "gave results that can't be trusted",
  reported: "couldn't be run by its providers",
};

/**
 * Shows the progress of `job map`. Problems are explained at the end.
 *
 * @param wanted - Each task's number in the user's table.
 */
export function showBatchEvent(
  { output, next }: Context,
  token: Token,
  wanted: readonly number[],
  event: BatchEvent,
): void {
  if (event.type === "leftOut") {
    output.warn(`Task ${(wanted[event.task] as number) + 1} can't be finished, so it's left out. ${event.reason}`);
    return;
  }
  const job = `job ${event.number + 1}`;
  if (event.type === "opened") output.step(`${job} started. The contract holds ${token.format(event.escrow)}`);
  else if (event.type === "localRun") output.progress(LOCAL_RUNS[event.purpose](job));
  else if (event.type === "problem") output.warn(`${job} has no results.`);
  else if (event.type === "secondPanel")
    output.step(`${job} ${REPAIRS[event.reason] ?? "ended without a quorum"}. Asking a second panel of ${event.seats}`);
  else if (event.type === "stalled")
    output.step(
      `still waiting for ${job}. If one of its providers has stopped, it waits until that provider's time is ` +
        `up. See how long: ${next(`job watch ${event.jobId.slice(0, 10)}`)}`,
    );
  else if (!event.isDecided) output.warn(`This computer couldn't finish ${job}, so it wasn't checked.`);
  else if (event.dishonest.length > 0) output.warn(`${event.dishonest.join(", ")} gave a wrong result for ${job}.`);
}

/** How many jobs were spot-checked, and which providers lied. */
export function describeChecks(
  { next }: Pick<Context, "next">,
  { checked, jobCount, dishonest }: BatchOutput,
): string[] {
  return [
    `Checked ${checked} of ${pluralize(jobCount, "job")} on this computer.`,
    ...dishonest.map(
      (provider) => `${provider} gave a wrong result. To stop using them: ${next(`trust deny ${provider}`)}`,
    ),
  ];
}

/** Why a job gave no results, and what to do. */
export async function explainProblem(context: Context, { error }: BatchProblem, token: Token): Promise<string> {
  const known = isQuorateError(error) ? await formatBalanceError(context, error, token.address) : withErrorCode(error);
  return (known as Error).message;
}
