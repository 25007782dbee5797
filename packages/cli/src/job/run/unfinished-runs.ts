import { isQuorateError } from "@quorate/core";
import { listRuns } from "@quorate/sdk/jobs";
import type { Context } from "../../framework/context.ts";
import { getRunStore } from "../../state/run-store.ts";
import { readSavedJob } from "../store/saved-jobs.ts";
import { shortId } from "./progress.ts";

/** Refusals that come from what providers publish today, which a paid job no longer depends on. */
const MARKET_REFUSALS: readonly string[] = ["PRICE_UNKNOWN", "TERMS_NOT_TAKEN", "BUDGET_TOO_LOW"];

/** If a command was refused before it could look for its earlier run, points to those with the same label. */
export async function pointToPaidRuns({ home, output, next }: Context, label: string, error: unknown): Promise<void> {
  if (!isQuorateError(error) || !MARKET_REFUSALS.includes(error.code)) return;

  for (const {
    attempts: [first],
    finishedAt,
  } of await listRuns(getRunStore(home))) {
    const job = first && finishedAt === undefined ? await readSavedJob(home, first.jobId) : undefined;
    if (job?.label !== label || !job.isSent) continue;
    output.warn(
      `An earlier command sent a payment for ${label}. Finish that job: ${next(`job resume ${shortId(job.jobId)}`)}`,
    );
  }
}
