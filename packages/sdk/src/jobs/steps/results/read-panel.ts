import type { Hex } from "viem";
import { findJobLog } from "../../../chain/actions/job-logs.ts";
import { explain, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import type { Panel } from "./panel.ts";
import { readSavedEvidence } from "./saved-evidence.ts";
import { buildPanel, takeWatchedPanel } from "./settled-panel.ts";

/**
 * Finds who voted with the quorum. Without that, deliveries are tried in any order.
 *
 * @param hashPrefix Of the result that the contract has now. A reorg may have changed it since the watch.
 */
export async function readPanel(
  context: RequesterContext,
  { jobId, createdAtBlock }: JobRecord,
  hashPrefix: Hex,
): Promise<Panel | undefined> {
  const seen = takeWatchedPanel(context, jobId);
  if (seen !== "pruned" && seen?.resultHash.startsWith(hashPrefix)) return seen;

  try {
    const saved = await readSavedEvidence(context, jobId);
    if (saved !== undefined) {
      const { opened, settled } = saved.events;
      return { ...buildPanel(opened.args.places, settled.args, settled.blockNumber), isSaved: true };
    }

    if (seen === "pruned") return undefined;

    const [opened, settled] = await Promise.all([
      findJobLog(context, jobId, "JobOpened", createdAtBlock),
      findJobLog(context, jobId, "JobSettled", createdAtBlock),
    ]);
    if (opened === undefined || settled === undefined) return undefined;
    return { ...buildPanel(opened.args.places, settled.args, settled.blockNumber), openedAt: opened.blockNumber };
  } catch (error) {
    context.logger.warn("result.panel-failed", { jobId, ...explain(error) });
    return undefined;
  }
}
